// BLAKE2b-256 of public data on vector instructions. Secrets and keyed hashes stay in libsodium.

import CBlake2
public import Primitives

/// An implementation of BLAKE2b-256. All give the same digests; only tests have a reason to choose one.
public struct Blake2bBackend: Equatable, Sendable {
  private let level: Int32

  private init(_ level: some BinaryInteger) { self.level = Int32(level) }

  static var avx512: Blake2bBackend { Blake2bBackend(CBLAKE2_AVX512) }

  /// The fastest one on this processor.
  public static let best: Blake2bBackend = Blake2bBackend(cblake2_best_backend())

  /// All that this processor can run, the portable one first.
  public static var supported: [Blake2bBackend] { (0...best.level).map { Blake2bBackend($0) } }

  public func hash(_ bytes: UnsafeRawBufferPointer) -> Digest {
    Digest(words: cblake2_hash(level, bytes.baseAddress, bytes.count).words)
  }

  /// Computes `Blake2b.hashPair` for each pair, several at a time. No result may lie among the children.
  public func hash(pairs: UnsafeBufferPointer<Blake2bPair>, tag: UInt8) {
    pairs.withMemoryRebound(to: cblake2_pair.self) { cblake2_hash_pairs(level, tag, $0.baseAddress, $0.count) }
  }

  /// Appends the digests of messages that are laid out as `cblake2_hash_many` describes.
  func hash(padded blocks: [UInt8], lengths: [Int], into digests: inout [Digest]) {
    digests.append(addingCapacity: lengths.count) { span in
      span.withUnsafeMutableBufferPointer { room, count in
        room.withMemoryRebound(to: cblake2_digest.self) {
          cblake2_hash_many(level, blocks, lengths, lengths.count, $0.baseAddress)
        }
        count = lengths.count
      }
    }
  }
}

/// One node of a Merkle tree that is hashed in place. The layout is that of `cblake2_pair`.
@frozen public struct Blake2bPair {
  @usableFromInline let children: UnsafeRawPointer
  @usableFromInline let result: UnsafeMutableRawPointer

  /// `children` points to two adjacent values of `Digest`, and `result` to one.
  @inlinable public init(children: UnsafeRawPointer, result: UnsafeMutableRawPointer) {
    self.children = children
    self.result = result
  }
}

extension Blake2b {
  /// `hashPair` of the first and second digest, of the third and fourth, and so on. An odd last digest is ignored.
  public static func hashAdjacentPairs(tag: UInt8, _ digests: [Digest]) -> [Digest] {
    let count: Int = digests.count / 2
    return [Digest](unsafeUninitializedCapacity: count + 1) { results, initialized in
      digests.withUnsafeBufferPointer { digests in
        guard let children = digests.baseAddress, let result = results.baseAddress else { return }
        let pairs: [Blake2bPair] = (0..<count).map { Blake2bPair(children: children + 2 * $0, result: result + $0) }
        pairs.withUnsafeBufferPointer { Blake2bBackend.best.hash(pairs: $0, tag: tag) }
        initialized = count
      }
    }
  }
}
