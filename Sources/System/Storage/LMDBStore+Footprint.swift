// What the ledger's pages are used for, and how much of that the oldest blocks take.

public import Ledger
public import Primitives

/// Bytes of the pages that hold data. The rest of the file is free pages, which later commits reuse.
public struct LedgerFootprint: Hashable, Sendable {
  /// Records, which pruning never removes.
  public var state: Int
  /// Blocks with their certificates, events, indices and notes.
  public var history: Int
  /// The part of `history` that is keyed by hash, where each insertion or removal rewrites another page.
  public var index: Int

  public var live: Int { state + history }

  public init(state: Int, history: Int, index: Int) {
    self.state = state
    self.history = history
    self.index = index
  }
}

extension LMDBStore {
  /// Takes constant time.
  public func footprint() throws(StoreError) -> LedgerFootprint {
    try environment.read { (view) throws(StoreError) in
      let all: Int = Schema.allCases.reduce(0) { $0 + view.size($1) }
      let state: Int = view.size(.meta) + view.size(.records)
      return LedgerFootprint(state: state, history: all - state, index: view.size(.heights) + view.size(.transactions))
    }
  }

  /// Counts blocks from the oldest on until they add up to `bytes` as stored, or `end` is reached. Returns the height after
  /// the last block counted, and the sum.
  public func oldestBlocks(
    upTo bytes: Int, below end: Height
  ) throws(StoreError) -> (end: Height, bytes: Int) {
    try environment.read { (view) throws(StoreError) in
      var found: (end: Height, bytes: Int) = (0, 0)
      try view.scanLengths(.blocks) { key, length in
        let height: Height = Height(keyBytes: key)
        guard height < end else {
          // A run takes its room until its last block goes.
          if let span = RunTable.span(ofKey: key), span.first < end { found.end = end }
          return false
        }
        found = (height + 1, found.bytes + length)
        return found.bytes < bytes
      }
      return found
    }
  }

  /// The first of `heights` whose block is not older than `time`, or the end of the range. Block times never decrease.
  public func firstHeight(since time: Timestamp, in heights: Range<Height>) throws(StoreError) -> Height {
    var (low, high): (Height, Height) = (heights.lowerBound, heights.upperBound)
    while low < high {
      let middle: Height = low + (high - low) / 2
      if try latestTime(of: middle) < time { low = middle + 1 } else { high = middle }
    }
    return low
  }

  /// A damaged block is no newer than the next one that can be read.
  private func latestTime(of height: Height) throws(StoreError) -> Timestamp {
    for next in stride(from: height, through: try head()?.height ?? 0, by: 1) {
      let time = try unlessDamaged { () throws(StoreError) -> Timestamp? in try block(at: next)?.timestamp ?? .max }
      if let time { return time }
    }
    return .max
  }
}
