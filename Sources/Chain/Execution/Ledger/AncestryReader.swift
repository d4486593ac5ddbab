// Reads from a ledger how an old block leads to a certified one (PROOF-5 and PROOF-6 of docs/spec/cryptography/proofs.md).

public import ChainModel
import Consensus
public import Ledger
public import Primitives
import Wire

/// Made for one proof. However long the chain is, a history path takes one note for each level of the tree, and at most
/// `HistoryMark.spacing` blocks at each of its two ends.
public struct AncestryReader {
  private let store: any LedgerStore
  private let base: Height
  /// The hashes that were read, by leaf.
  private var hashes: [UInt64: Digest] = [:]

  /// `base` is the height of the chain's first block, which is leaf 0.
  public init(store: any LedgerStore, base: Height) {
    self.store = store
    self.base = base
  }

  /// The headers of `heights`, and their way to the block at `certified`, which is left out of them. That way is a list of all
  /// the headers between if they are at most `plainMax`, and otherwise a history path. Nil if the ledger has neither.
  public mutating func ancestry(
    of heights: ClosedRange<Height>, certified: Height, plainMax: Int
  ) throws(StoreError) -> Ancestry? {
    guard heights.lowerBound >= base, heights.upperBound <= certified else { return nil }
    let distance = certified - heights.lowerBound
    let reach = min(certified, heights.lowerBound + Height(Ancestry.headersMax))
    // The oldest blocks of a pruned ledger lack the mark before them, so parent links lead on to the next one.
    var anchor = heights.upperBound
    while distance > plainMax, anchor < reach {
      if let path = try path(of: anchor, under: certified) {
        return try headers(heights.lowerBound..<anchor + 1).map { Ancestry(headers: $0, history: path) }
      }
      anchor = base + HistoryMark.nextKept(from: anchor - base + 1)
    }
    guard reach == certified else { return nil }
    return try headers(heights.lowerBound..<certified).map { Ancestry(headers: $0) }
  }

  /// Nothing vouches for the notes of a restored ledger, so the path is checked before anybody gets it.
  private mutating func path(of height: Height, under certified: Height) throws(StoreError) -> HistoryPath? {
    let path = try HistoryPath(to: height - base, of: certified - base) { (index) throws(StoreError) in
      try mark(of: index)
    }
    guard let path, let block = try hash(of: height - base), let root = try store.header(at: certified)?.historyRoot,
      path.proves(block, depth: certified - height, under: root)
    else { return nil }
    return path
  }

  /// The stored mark, or one that is computed from the stored mark before it and the blocks between.
  private mutating func mark(of index: UInt64) throws(StoreError) -> HistoryMark? {
    if HistoryMark.nextKept(from: index) == index, let stored = try store.historyMark(of: index, base: base) {
      return stored
    }
    let start = index - index % HistoryMark.spacing
    guard var tree = start == 0 ? HistoryTree() : try store.historyMark(of: start - 1, base: base)?.tree else {
      return nil
    }
    for leaf in start..<index {
      guard let hash = try hash(of: leaf) else { return nil }
      tree.append(hash)
    }
    return try hash(of: index).map { HistoryMark(earlier: tree, block: $0) }
  }

  private mutating func hash(of leaf: UInt64) throws(StoreError) -> Digest? {
    if hashes[leaf] == nil { hashes[leaf] = try store.block(at: base + leaf)?.hash }
    return hashes[leaf]
  }

  private func headers(_ heights: Range<Height>) throws(StoreError) -> [Header]? {
    var headers: [Header] = []
    for height in heights {
      guard let header = try store.header(at: height) else { return nil }
      headers.append(header)
    }
    return headers
  }
}

extension LedgerStore {
  /// Nil if the block is not kept, or stands for the genesis.
  func header(at height: Height) throws(StoreError) -> Header? {
    try block(at: height).flatMap { try? WireReader.decode(Proposal.self, from: $0.proposal) }?.header
  }
}
