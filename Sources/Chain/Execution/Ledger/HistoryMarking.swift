// Writes a ledger's history marks (PROOF-6 of docs/spec/cryptography/proofs.md): those of new blocks with their commit, and
// those that an earlier release has left out in the background.

public import Ledger
public import Primitives
import Wire

extension LedgerCommit {
  /// Adds the marks that are due among these blocks, which follow the head of `store`. Most commits have none, and read nothing.
  /// A mark can be derived again, so an unreadable note does not fail the commit.
  public mutating func addHistoryMarks(following store: any LedgerStore) {
    guard let after = meta[LedgerMeta.history].flatMap({ try? WireReader.decode(HistoryTree.self, from: $0) }),
      let first = after.count.subtracting(UInt64(blocks.count)), HistoryMark.nextKept(from: first) < after.count,
      var tree = try? store.historyTree(), tree.count == first
    else { return }
    for block in blocks {
      if HistoryMark.nextKept(from: tree.count) == tree.count {
        meta[HistoryMark.note(at: block.height)] = HistoryMark(earlier: tree, block: block.hash).wireBytes
      }
      tree.append(block.hash)
    }
  }
}

/// One pass over a ledger that is in use, which derives the marks that it lacks. It reads blocks only where a mark is missing,
/// so a pass that was interrupted loses little.
public struct HistoryBackfill {
  /// Each write is durable, and delays the node's own commits.
  private static let marksPerWrite: Int = 64

  private let store: any LedgerStore
  private let base: Height
  /// Over all blocks at the beginning of the pass. Later ones get their marks from their commits.
  private let whole: HistoryTree
  private var leaf: UInt64
  /// Over the leaves before `leaf`; nil where the ledger cannot tell.
  private var tree: HistoryTree?
  private var unwritten: [String: [UInt8]] = [:]

  /// How many marks this pass has derived.
  public private(set) var derived: Int = 0

  /// `base` is the height of the chain's first block.
  public init(_ store: any LedgerStore, base: Height) throws(StoreError) {
    self.store = store
    self.base = base
    // The store reports a damaged note by itself.
    whole = (try? store.historyTree()) ?? HistoryTree()
    let oldest = try store.firstHeight()?.subtracting(base) ?? 0
    leaf = oldest - oldest % HistoryMark.spacing
    if leaf > 0 { tree = try? store.historyMark(of: leaf - 1, base: base)?.tree }
  }

  /// Reads at most one note and one block. Returns false when the pass is over.
  public mutating func step() throws(StoreError) -> Bool {
    let marked = HistoryMark.nextKept(from: leaf)
    guard marked < whole.count else {
      try write()
      return false
    }
    if leaf.isMultiple(of: HistoryMark.spacing) {
      if let stored = try unlessRotten({ () throws(StoreError) in try store.historyMark(of: marked, base: base) }) {
        (tree, leaf) = (stored.tree, marked + 1)
        return true
      }
      // A pruned ledger without marks can go on only where one of the whole tree's peaks begins.
      tree = tree ?? whole.prefix(leaf)
    }
    guard let earlier = tree,
      let block = try unlessRotten({ () throws(StoreError) in try store.block(at: base + leaf) })
    else {
      (tree, leaf) = (nil, marked + 1)
      return true
    }
    let mark = HistoryMark(earlier: earlier, block: block.hash)
    if leaf == marked {
      unwritten[HistoryMark.note(at: block.height)] = mark.wireBytes
      derived += 1
    }
    (tree, leaf) = (mark.tree, leaf + 1)
    if unwritten.count >= Self.marksPerWrite { try write() }
    return true
  }

  private mutating func write() throws(StoreError) {
    if !unwritten.isEmpty { try store.commit(LedgerCommit(meta: unwritten)) }
    unwritten = [:]
  }

  /// The store has reported the damage, and the next pass finds it repaired.
  private func unlessRotten<Value>(_ read: () throws(StoreError) -> Value?) throws(StoreError) -> Value? {
    do {
      return try read()
    } catch {
      guard error.isRot else { throw error }
      return nil
    }
  }
}

extension LedgerStore {
  fileprivate func historyTree() throws(StoreError) -> HistoryTree? {
    try meta(LedgerMeta.history).flatMap { try? WireReader.decode(HistoryTree.self, from: $0) }
  }

  func historyMark(of leaf: UInt64, base: Height) throws(StoreError) -> HistoryMark? {
    let mark = try meta(HistoryMark.note(at: base + leaf)).flatMap {
      try? WireReader.decode(HistoryMark.self, from: $0)
    }
    return mark?.earlier.count == leaf ? mark : nil
  }
}
