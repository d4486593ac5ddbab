import Ledger
import Primitives
import Sodium
import Storage
import Testing
import Wire

@testable import StorageFixtures

/// STORE-6: blocks that are compressed together.
@Suite struct BlockRunTests {
  let scratch = Scratch()

  func open(_ name: String) throws -> LMDBStore { try LMDBStore(path: "\(scratch.path)/\(name)", chain: digest(0)) }

  /// With a lane's batch of transactions, one of which has no receipt, and a receipt whose transaction is in no batch.
  func block(_ height: Height, transactions count: Int, _ random: inout SeededRandom) -> StoredBlock {
    let transactions = (0...count).map { _ in
      digest(Int(random.below(1 << 40))).bytes + [UInt8](repeating: 1, count: 150)
    }
    var batch = WireWriter()
    for _ in 0..<42 { batch.write(UInt8(2)) }
    batch.write(UInt32(transactions.count))
    for transaction in transactions { batch.write(bytes: transaction) }
    let hashes = transactions.dropFirst().reversed().map { Blake2b.hash($0) } + [digest(90_000 + Int(height))]
    var block = storedBlock(height, transactions: hashes, stateRoot: StateTree().root)
    block.batches.append(batch.bytes)
    block.receipts = hashes.map { random.below(9) == 0 ? [5] : $0.bytes + [6] }
    return block
  }

  func events(_ height: Height) -> [UInt8]? {
    height % 3 == 0 ? nil : Array(digest(Int(height)).bytes.prefix(Int(height % 9)))
  }

  /// In commits of every size.
  func fill(_ store: LMDBStore, count: Int, seed: UInt64) throws -> [StoredBlock] {
    var random = SeededRandom(seed: seed)
    var blocks: [StoredBlock] = []
    while blocks.count < count {
      let new = (blocks.count...blocks.count + Int(random.below(random.below(5) == 0 ? 150 : 4))).map {
        block(Height($0), transactions: random.below(60) == 0 ? 700 : Int(random.below(4)), &random)
      }
      var commit = LedgerCommit(blocks: new)
      commit.events = new.compactMap { block in
        events(block.height).map { StoredEvents(height: block.height, bytes: $0) }
      }
      try store.commit(commit)
      blocks += new
    }
    return blocks
  }

  func expect(_ store: LMDBStore, holds blocks: ArraySlice<StoredBlock>) throws {
    #expect(try store.verify().blocks == blocks.count)
    for block in blocks {
      try #require(try store.block(at: block.height) == block)
      try #require(try store.events(at: block.height) == events(block.height))
      #expect(try store.place(of: block.transactions[0])?.height == block.height)
    }
    guard let pruned = blocks.first?.height.subtracting(1) else { return }
    #expect(try store.block(at: pruned) == nil && store.events(at: pruned) == nil)
  }

  @Test(arguments: 1...3 as ClosedRange<UInt64>) func store6_runsAreReadCopiedPrunedAndReopened(seed: UInt64) throws {
    var blocks: [StoredBlock] = []
    do {
      let store = try open("ledger")
      blocks = try fill(store, count: 300, seed: seed)
      try expect(store, holds: blocks[...])
      try store.copy(to: scratch.path + "/part", blocksFrom: 131)
      for end in [1, 37, 100, 101, 211] {
        try store.prune(below: Height(end), limit: 1000)
        try expect(store, holds: blocks[end...])
      }
    }
    try expect(open("ledger"), holds: blocks[211...])
    try expect(open("part"), holds: blocks[131...])
  }

  @Test func store6_runsTakeLessRoomAndPruningFreesIt() throws {
    let runs = try open("runs")
    let blocks = try fill(runs, count: 1000, seed: 4)
    let size = try runs.copySize(blocksFrom: 0)
    #expect(size < blocks.reduce(0) { $0 + $1.wireBytes.count } * 6 / 10)
    try runs.prune(below: Height(blocks.count - 1), limit: 10_000)
    #expect(try runs.copySize(blocksFrom: 0) < size / 4)
  }
}
