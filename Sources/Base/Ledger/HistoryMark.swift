// What a ledger notes of the history tree, so that a path takes few reads (PROOF-6 of docs/spec/cryptography/proofs.md).

public import Primitives
public import Wire

/// The history tree at the moment before one block is appended. It has every left sibling of that block's path, and gives every
/// subtree that ends with the block. So a mark is of use without any earlier mark or block, as on a pruned node.
public struct HistoryMark: Hashable, Sendable, WireCodable {
  /// A ledger keeps the mark of the last leaf of every so many. It is a power of two, so all larger subtrees end at such a leaf.
  public static let spacing: UInt64 = 256
  /// How the names of these notes begin.
  public static let notePrefix: String = "history/"

  public let earlier: HistoryTree
  public let block: Digest

  public init(earlier: HistoryTree, block: Digest) {
    self.earlier = earlier
    self.block = block
  }

  /// The name of the note for the block at `height`. Names sort as their heights do.
  public static func note(at height: Height) -> String {
    notePrefix + Hex.encode(withUnsafeBytes(of: height.bigEndian) { Array($0) })
  }

  /// The first leaf from `index` on whose mark a ledger keeps.
  public static func nextKept(from index: UInt64) -> UInt64 { index | (spacing - 1) }

  /// The tree that ends with this block.
  public var tree: HistoryTree {
    var tree = earlier
    tree.append(block)
    return tree
  }

  /// The node over the leaves from `start` through this block. One of the earlier peaks, or the block itself, must begin there.
  func subtree(from start: UInt64) -> Digest {
    let peaks = earlier.peaks.suffix((earlier.count &- start).nonzeroBitCount)
    return peaks.reversed().reduce(HistoryTree.leaf(block)) { HistoryTree.node($1, $0) }
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(earlier)
    writer.write(block)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    earlier = try HistoryTree(from: &reader)
    block = try reader.readBytes32()
  }
}
