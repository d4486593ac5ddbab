// The Merkle mountain range over all block hashes. Each header carries its root over every ancestor, so that one
// certificate proves any older block (Todd, "Merkle Mountain Ranges", 2012; RFC 9162 hashes leaves and nodes apart).

public import Primitives
import Sodium
public import Wire

/// The peaks of the range: enough to append and to compute the root, O(log n) digests.
public struct HistoryTree: Hashable, Sendable {
  /// Number of leaves.
  public private(set) var count: UInt64 = 0
  /// Roots of the perfect subtrees, tallest first: one for each set bit of `count`.
  public private(set) var peaks: [Digest] = []

  public init() {}

  /// Adds a block hash as the next leaf.
  public mutating func append(_ block: Digest) {
    var node = Self.leaf(block)
    var carry = count
    while carry & 1 == 1, let left = peaks.popLast() {
      node = Self.node(left, node)
      carry >>= 1
    }
    peaks.append(node)
    count &+= 1
  }

  /// The range before its last leaf; nil where that cannot be told any more, for its number is even.
  public var withoutLast: HistoryTree? {
    guard count & 1 == 1 else { return nil }
    var earlier = self
    earlier.count -= 1
    earlier.peaks.removeLast()
    return earlier
  }

  /// The peaks folded from the smallest to the tallest, bound to the count; zero for no leaf.
  public var root: Digest {
    guard var folded = peaks.last else { return .zero }
    for peak in peaks.dropLast().reversed() { folded = Self.node(peak, folded) }
    return Self.root(top: folded, count: count)
  }

  /// The range over the first `leaves`; nil unless a peak ends there, since others cannot be told any more.
  public func prefix(_ leaves: UInt64) -> HistoryTree? {
    guard leaves == 0 || (leaves <= count && (count - leaves) >> leaves.trailingZeroBitCount == 0) else { return nil }
    var earlier = self
    earlier.count = leaves
    earlier.peaks = Array(peaks.prefix(leaves.nonzeroBitCount))
    return earlier
  }

  static func leaf(_ block: Digest) -> Digest { Blake2b.hashPair(tag: 0, block, .zero) }
  static func node(_ left: Digest, _ right: Digest) -> Digest { Blake2b.hashPair(tag: 1, left, right) }
  static func root(top: Digest, count: UInt64) -> Digest {
    Blake2b.hashPair(tag: 2, top, Digest(words: (count, 0, 0, 0)))
  }
}

extension HistoryTree: WireCodable {
  public func encode(to writer: inout WireWriter) {
    writer.write(count)
    for peak in peaks { writer.write(peak) }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    count = try reader.readOrdinal()
    for _ in 0..<count.nonzeroBitCount { peaks.append(try reader.readBytes32()) }
  }
}
