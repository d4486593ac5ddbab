// Ed25519 verification through `CEdwards`, with libsodium's verdict on every input (docs/spec/cryptography/signatures.md).

import CEdwards
public import Primitives

/// The code that does public curve arithmetic with one instruction set. All backends give the same results.
public struct CurveBackend: Hashable, Sendable {
  /// The position in `supported`.
  public let index: Int

  /// The backends that run on this processor, fastest first.
  public static let supported: [CurveBackend] = (0...).prefix { edwards_backend_at($0) != nil }.map {
    CurveBackend(index: $0)
  }

  public static var fastest: CurveBackend { CurveBackend(index: 0) }

  /// "avx512-ifma", "avx2" or "portable".
  public var name: String { String(cString: edwards_backend_name(edwards_backend_at(index))) }
}

/// Verifies signatures (SIG-1), and keeps tables for the keys that sign most often (SIG-2). `Ed25519.verify` uses one
/// verifier for the whole process; tests and benchmarks can make their own.
public final class Ed25519Verifier: @unchecked Sendable {  // the cache has its own lock
  /// The most tables that the process keeps. Each takes 10 KiB, and is allocated when a key earns it.
  public static let sharedCapacity: UInt16 = 384

  static let shared: Ed25519Verifier = Ed25519Verifier(capacity: sharedCapacity)

  /// How many messages are copied out for one call of the C code, which gains nothing from more.
  private static let groupSize: Int = 32

  private let backend: OpaquePointer?
  private let cache: OpaquePointer?

  /// - Parameter capacity: the most keys that have a table at one time; zero for none.
  public init(backend: CurveBackend = .fastest, capacity: UInt16) {
    self.backend = edwards_backend_at(backend.index)
    cache = edwards_cache_create(capacity)
  }

  deinit { edwards_cache_destroy(cache) }

  public func hasTable(for key: PublicKey) -> Bool { key.withPointer { edwards_cache_contains(cache, $0) } }

  public func verify(_ signature: Signature, _ message: UnsafeRawBufferPointer, by key: PublicKey) -> Bool {
    var item: edwards_signed_message = Self.item(signature, message, key)
    var verdict: Bool = false
    edwards_verify(backend, cache, &item, &verdict, 1)
    return verdict
  }

  /// One verdict for each signature, the same as it would get alone.
  public func verify(all batch: [SignedMessage]) -> [Bool] {
    [Bool](unsafeUninitializedCapacity: batch.count) { verdicts, initialized in
      guard let first = verdicts.baseAddress else { return }
      for start in stride(from: 0, to: batch.count, by: Self.groupSize) {
        verify(batch[start..<min(start + Self.groupSize, batch.count)], into: first + start)
      }
      initialized = batch.count
    }
  }

  /// Copies the messages into one buffer, because Swift lends the storage of only one array at a time.
  private func verify(_ group: ArraySlice<SignedMessage>, into verdicts: UnsafeMutablePointer<Bool>) {
    let total: Int = group.reduce(0) { $0 + $1.message.count }
    withUnsafeTemporaryAllocation(byteCount: total, alignment: 1) { buffer in
      var offset: Int = 0
      let items: [edwards_signed_message] = group.map { signed in
        let copy = UnsafeMutableRawBufferPointer(rebasing: buffer[offset..<offset + signed.message.count])
        signed.message.withUnsafeBytes { copy.copyMemory(from: $0) }
        offset += copy.count
        return Self.item(signed.signature, UnsafeRawBufferPointer(copy), signed.key)
      }
      edwards_verify(backend, cache, items, verdicts, items.count)
    }
  }

  private static func item(_ signature: Signature, _ message: UnsafeRawBufferPointer, _ key: PublicKey)
    -> edwards_signed_message
  {
    edwards_signed_message(
      r: signature.r.inByteOrder, s: signature.s.inByteOrder, key: key.inByteOrder, message: message.pointer,
      length: message.count)
  }
}

extension Bytes32 {
  /// Words whose bytes in memory are these 32 bytes.
  fileprivate var inByteOrder: (UInt64, UInt64, UInt64, UInt64) {
    (words.0.bigEndian, words.1.bigEndian, words.2.bigEndian, words.3.bigEndian)
  }
}
