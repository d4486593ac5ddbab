import Ledger
import Primitives
import Storage
import Testing

@testable import StorageFixtures

/// STORE-2: compressed blocks.
@Suite struct PackedBlockTests {
  let scratch = Scratch()

  func open(_ name: String) throws -> LMDBStore { try LMDBStore(path: "\(scratch.path)/\(name)", chain: digest(0)) }

  /// With `size` random bytes and 3,000 zeros.
  func block(_ height: Height, size: Int, pause: Timestamp = Duration64.second) -> StoredBlock {
    var block = storedBlock(height, transactions: [digest(5000 + Int(height))], stateRoot: StateTree().root)
    block.timestamp = Timestamp(height) * pause
    block.batches = [noise(size, seed: height), Array(repeating: 0, count: 3000)]
    return block
  }

  /// The ledger never holds enough blocks for a run.
  @Test func store2_blocksOfEverySizeAreReadCopiedAndPruned() throws {
    let store = try open("ledger")
    var previous = block(0, size: 0)
    try store.commit(LedgerCommit(blocks: [previous]))
    for height in 1..<500 as Range<Height> {
      // Byte by byte across the first page's end, then in steps beyond the largest block that is packed.
      let new = block(height, size: height < 350 ? 3700 + Int(height) : Int(height - 350) * 467)
      try store.commit(LedgerCommit(blocks: [new]))
      try store.prune(below: previous.height, limit: 1)
      try #require(try store.verify().blocks == 2 && store.block(at: height) == new)
      if height.isMultiple(of: 10) {
        try store.copy(to: scratch.path + "/part\(height)", blocksFrom: 0)
        let part = try open("part\(height)")
        #expect(try part.verify().blocks == 2 && part.block(at: height) == new)
        #expect(try part.block(at: previous.height) == previous)
      }
      previous = new
    }
  }

  @Test func store2_aBlockJustOverAPageDoesNotTakeTwo() throws {
    let store = try open("ledger")
    try store.commit(LedgerCommit(blocks: (0..<30).map { block($0, size: 4200) }))
    #expect(try store.copySize(blocksFrom: 0) < 30 * 5000)
  }

  @Test func store2_busyChainsAreStoredPlainly() throws {
    let store = try open("ledger")
    try store.commit(LedgerCommit(blocks: (0..<30).map { block($0, size: 2000, pause: Duration64.millisecond) }))
    #expect(try store.copySize(blocksFrom: 0) > 30 * 8192)
  }
}
