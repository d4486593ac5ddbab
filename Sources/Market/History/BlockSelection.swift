// The blocks that a search for one account's events has to read (HISTORY-9).

public import Primitives

/// Within the range that the index knows, these are the blocks with the account's events. Outside it they are all blocks, so
/// a search finds the same events however little the index knows.
public struct BlockSelection: Sendable {
  /// For a search without an index.
  public static let all: BlockSelection = BlockSelection([], among: 0..<0)

  private let known: Range<Height>
  /// Ascending.
  private var heights: ArraySlice<Height>

  init(_ heights: ArraySlice<Height>, among known: Range<Height>) {
    self.heights = heights
    self.known = known
  }

  /// The first block to read from `height` on. A later call must not give a lower height.
  public mutating func advance(to height: Height) -> Height {
    guard known.contains(height) else { return height }
    heights = heights.drop { $0 < height }
    return heights.first ?? known.upperBound
  }
}
