// What a run did, block by block. Only its digest is committed.

public import Primitives
import Sodium

public struct Trail {
  public struct Block: Equatable, CustomStringConvertible {
    let height: Height
    public let version: ProtocolVersion
    let state: Digest
    let events: Digest
    let receipts: Digest
    let work: Int
    /// Of the audits and, in some blocks, of the read-only views.
    let views: Digest
    /// They are no part of the digest, so that new ones can be added.
    let situations: [Situation]

    public var description: String {
      let parts = zip(["state", "events", "receipts", "views"], [state, events, receipts, views]).map { name, digest in
        "\(name) \(hexadecimal(digest.words.0))"
      }
      let words = ["height \(height)", "version \(version)"] + parts + ["work \(work)"] + situations.map(\.rawValue)
      return words.joined(separator: ", ")
    }
  }

  public private(set) var blocks: [Block] = []

  mutating func append(_ block: Block) { blocks.append(block) }

  /// 128 bits in hexadecimal.
  public var digest: String {
    var hash = Blake2bStream()
    for block in blocks {
      for part in [block.state, block.events, block.receipts, block.views] { hash.update(part) }
      hash.update(Digest(words: (block.height, UInt64(block.version), UInt64(block.work), 0)))
    }
    let words = hash.finish().words
    return hexadecimal(words.0) + hexadecimal(words.1)
  }

  func firstDifference(from other: Trail) -> Int? {
    let shared = min(blocks.count, other.blocks.count)
    return (0..<shared).first { blocks[$0] != other.blocks[$0] } ?? (blocks.count == other.blocks.count ? nil : shared)
  }
}

private func hexadecimal(_ word: UInt64) -> String {
  let digits = String(word, radix: 16)
  return String(repeating: "0", count: 16 - digits.count) + digits
}
