import Ledger
import Primitives
import Storage
import Testing

@testable import StorageFixtures

/// STORE-2: compressed blocks.
@Suite struct PackedBlockTests {
  let scratch = Scratch()

  func open(_ name: String) throws -> LMDBStore { try LMDBStore(path: "\(scratch.path)/\(name)", chain: digest(0)) }

  /// Blocks `pause` apart, each with `noise(height)` random bytes and 3,000 zeros.
  func fill(
    _ store: LMDBStore, count: Height, pause: Timestamp = Duration64.second, compressed: Bool = true,
    noise: (Height) -> Int
  ) throws -> [StoredBlock] {
    var random = SeededRandom(seed: 1)
    let blocks = (0..<count).map { height in
      var block = storedBlock(height, transactions: [digest(5000 + Int(height))], stateRoot: StateTree().root)
      block.timestamp = Timestamp(height) * pause
      block.batches = [
        (0..<noise(height)).map { _ in UInt8(truncatingIfNeeded: random.next()) }, Array(repeating: 0, count: 3000),
      ]
      return block
    }
    var commit = LedgerCommit(blocks: blocks)
    commit.allowsCompression = compressed
    try store.commit(commit)
    return blocks
  }

  @Test func store2_blocksOfEverySizeAreReadCopiedAndPruned() throws {
    let store = try open("ledger")
    // Byte by byte across the first page's end, then in steps beyond the largest block that is packed.
    let blocks = try fill(store, count: 500) { $0 < 350 ? 3700 + Int($0) : Int($0 - 350) * 467 }
    try store.copy(to: scratch.path + "/part", blocksFrom: 100)
    #expect(try store.verify().blocks == 500)
    #expect(try blocks.allSatisfy { try store.block(at: $0.height) == $0 })
    try store.prune(below: 360, limit: 1000)
    #expect(try store.verify().blocks == 140)
    let part = try open("part")
    #expect(try part.verify().blocks == 400)
    #expect(try blocks[100...].allSatisfy { try part.block(at: $0.height) == $0 })
  }

  @Test func store2_aBlockJustOverAPageDoesNotTakeTwo() throws {
    let store = try open("ledger")
    _ = try fill(store, count: 400) { _ in 4200 }
    #expect(try store.copySize(blocksFrom: 0) < 400 * 5000)
  }

  @Test(arguments: [(Duration64.second, false), (Duration64.millisecond, true)])
  func store2_version1AndBusyChainsAreStoredPlainly(pause: Timestamp, compressed: Bool) throws {
    let store = try open("ledger")
    _ = try fill(store, count: 100, pause: pause, compressed: compressed) { _ in 2000 }
    #expect(try store.copySize(blocksFrom: 0) > 100 * 8192)
  }
}
