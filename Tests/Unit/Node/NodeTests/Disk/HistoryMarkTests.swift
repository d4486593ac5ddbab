// PROOF-6: history paths from a real LMDB file, whatever has happened to it.

import ChainModel
import Consensus
import Execution
import Ledger
import Node
import Primitives
import Storage
import TestSupport
import Testing
import Wire

/// A chain of empty blocks that begins at a height of 1,000, as a resumed one does.
private struct EmptyChain {
  static let base: Height = 1_000

  private var blocks: [StoredBlock] = []
  /// The history through each block.
  private var trees: [HistoryTree] = []

  init(leaves: Int) {
    var tree = HistoryTree()
    for height in Self.base..<Self.base + Height(leaves) {
      let header = Header(
        epoch: 0, view: height, height: height, parentHash: blocks.last?.hash ?? .zero, parentView: 0, cutHash: .zero,
        executedHeight: 0, executedRoot: .zero, timestamp: 0, validatorSetHash: .zero, historyRoot: tree.root, leader: 0
      )
      let block = StoredBlock(
        height: height, hash: header.hash(chain: .zero), timestamp: 0, stateRoot: .zero,
        proposal: Proposal(header: header, signature: .zero, cut: []).wireBytes, batches: [], certificates: [],
        transactions: [], receipts: [])
      tree.append(block.hash)
      blocks.append(block)
      trees.append(tree)
    }
  }

  /// Commits as a node does. Without `marks`, it does so as release 0.6.0 did.
  func write(_ leaves: Range<Int>, to store: LMDBStore, marks: Bool = true) throws {
    let writer = LedgerWriter(store: store, policy: RetentionPolicy())
    // A ledger begins with one block: that of the genesis, or of a checkpoint.
    var rest = leaves
    while !rest.isEmpty {
      let part = rest.prefix(try store.head() == nil ? 1 : 100)
      let commit = LedgerCommit(
        blocks: Array(blocks[part]), meta: [LedgerMeta.history: trees[part.upperBound - 1].wireBytes])
      if marks { try writer.commit(commit) } else { try store.commit(commit) }
      rest = rest.dropFirst(part.count)
    }
  }

  /// How many headers go with the leaf's history path under the last block; nil if it has no such path.
  func headers(of leaf: Int, in store: LMDBStore) throws -> Int? {
    var reader = AncestryReader(store: store, base: Self.base)
    let (height, top) = (blocks[leaf].height, blocks[blocks.count - 1].height)
    guard let ancestry = try reader.ancestry(of: height...height, certified: top, plainMax: 0),
      let path = ancestry.history, let last = ancestry.headers.last
    else { return nil }
    #expect(ancestry.headers.map(\.height) == Array(height...last.height))
    #expect(path.proves(last.hash(chain: .zero), depth: top - last.height, under: trees[trees.count - 2].root))
    return ancestry.headers.count
  }
}

@Suite struct HistoryMarkTests {
  private let directory: TemporaryDirectory = TemporaryDirectory()
  /// The last block has leaf 1,900, and the whole tree has peaks that end at 1,024, 1,536 and 1,792.
  private let chain: EmptyChain = EmptyChain(leaves: 1_901)

  private func open(_ name: String = "ledger") throws -> LMDBStore {
    try LMDBStore(path: directory.path + "/" + name, chain: .zero)
  }

  private func headers(of leaves: [Int], in store: LMDBStore) throws -> [Int?] {
    try leaves.map { try chain.headers(of: $0, in: store) }
  }

  /// Returns how many marks it derived.
  @discardableResult private func backfill(_ store: LMDBStore) throws -> Int {
    var backfill = try HistoryBackfill(store, base: EmptyChain.base)
    while try backfill.step() {}
    return backfill.derived
  }

  @Test func `PROOF-6: commits write the marks, and a copy of the ledger has them`() throws {
    let store = try open()
    try chain.write(0..<1_901, to: store)
    let leaves = [1, 254, 255, 256, 700, 1_023, 1_024, 1_791, 1_792, 1_899]
    #expect(try headers(of: leaves, in: store).allSatisfy { $0 == 1 })
    #expect(try backfill(store) == 0)
    try store.copy(to: directory.path + "/copy", blocksFrom: EmptyChain.base + 512)
    #expect(try headers(of: [511, 512, 700, 1_899], in: open("copy")) == [nil, 1, 1, 1])
  }

  @Test func `PROOF-6: a ledger of an earlier release gets its marks, and new blocks need not wait for that`() throws {
    let store = try open()
    try chain.write(0..<1_100, to: store, marks: false)
    try chain.write(1_100..<1_901, to: store)
    #expect(try headers(of: [1, 1_280], in: store) == [1_279, 1])
    #expect(try backfill(store) == 4)
    #expect(try headers(of: [1, 255, 700, 1_099, 1_100], in: store).allSatisfy { $0 == 1 })
  }

  @Test func `PROOF-6: pruning removes marks, and leaves a proof for every block that stays`() throws {
    let store = try open()
    try chain.write(0..<1_901, to: store)
    try store.prune(below: EmptyChain.base + 600, limit: .max)
    #expect(try headers(of: [599, 600, 767, 768, 1_500], in: store) == [nil, 168, 1, 1, 1])
    #expect(try store.meta(HistoryMark.note(at: EmptyChain.base + 511)) == nil)
    try store.prune(below: EmptyChain.base + 768, limit: .max)
    #expect(try headers(of: [768], in: store) == [1])
  }

  @Test func `PROOF-6: a ledger that began with a fetched state proves all its blocks`() throws {
    let store = try open()
    try chain.write(300..<1_901, to: store)
    #expect(try headers(of: [300, 511, 512, 1_899], in: store) == [212, 1, 1, 1])
  }

  @Test func `PROOF-6: a ledger that was pruned without marks gets them from its next peak on`() throws {
    let store = try open()
    try chain.write(0..<1_901, to: store, marks: false)
    try store.prune(below: EmptyChain.base + 600, limit: .max)
    #expect(try backfill(store) == 3)
    #expect(try headers(of: [600, 1_279, 1_280, 1_899], in: store) == [680, 1, 1, 1])
  }

  @Test func `PROOF-6: a false mark gives no path`() throws {
    let store = try open()
    try chain.write(0..<1_901, to: store)
    let name = HistoryMark.note(at: EmptyChain.base + 255)
    let mark = try WireReader.decode(HistoryMark.self, from: try #require(try store.meta(name)))
    try store.commit(LedgerCommit(meta: [name: HistoryMark(earlier: mark.earlier, block: .zero).wireBytes]))
    #expect(try headers(of: [300], in: store) == [212])
  }
}
