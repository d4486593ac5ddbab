// The way from an old block to the history root in a later header (PROOF-5 of docs/spec/cryptography/proofs.md).

public import Primitives

/// A Merkle path in a `HistoryTree`. Folding its peaks gives the tree of RFC 9162, so the path is as in section 2.1.3 there.
public struct HistoryPath: Hashable, Sendable {
  /// The number of leaves, which are all the ancestors of the later header.
  public var blocks: UInt64
  /// Lowest first.
  public var siblings: [Digest]

  public init(blocks: UInt64, siblings: [Digest]) {
    self.blocks = blocks
    self.siblings = siblings
  }

  /// The path of leaf `index` among `blocks`. `mark` gives the mark of any leaf, and is asked at most once for each level.
  /// Nil if there is no such leaf, or a mark is not known.
  public init?<Failure>(
    to index: UInt64, of blocks: UInt64, mark: (_ index: UInt64) throws(Failure) -> HistoryMark?
  ) throws(Failure) {
    guard index < blocks, blocks <= ordinalLimit, var earlierPeaks = try mark(index)?.earlier.peaks else { return nil }
    var siblings: [Digest] = []
    // The node on the path covers at most `width` leaves, from `start` on.
    var width: UInt64 = 1
    while width < blocks {
      let start = index / width * width
      if index & width != 0 {
        guard let peak = earlierPeaks.popLast() else { return nil }
        siblings.append(peak)
      } else if start + width < blocks {
        let end = min(start + 2 * width, blocks)
        guard let last = try mark(end - 1) else { return nil }
        siblings.append(last.subtree(from: start + width))
      }
      width *= 2
    }
    self.init(blocks: blocks, siblings: siblings)
  }

  /// Whether `block` is the hash of the block that lies `depth` below a header with this history root. Its parent has depth 1.
  public func proves(_ block: Digest, depth: UInt64, under root: Digest) -> Bool {
    guard depth > 0, var place = blocks.subtracting(depth) else { return false }
    var node = HistoryTree.leaf(block)
    var width = blocks
    var rest = siblings[...]
    while width > 1 {
      if place ^ 1 < width {
        guard let sibling = rest.popFirst() else { return false }
        node = place & 1 == 0 ? HistoryTree.node(node, sibling) : HistoryTree.node(sibling, node)
      }
      place /= 2
      width -= width / 2
    }
    return rest.isEmpty && (HistoryTree.root(top: node, count: blocks) == root || Mutant.has(.historyRootUnchecked))
  }
}
