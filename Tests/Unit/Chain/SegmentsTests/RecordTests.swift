// Following a shard without executing it.

import BlockSimulator
import Clearing
import Execution
import Ledger
import Primitives
import Segments
import Shards
import Testing
import Wire

@testable import SegmentsFixtures

@Suite struct RecordTests {
  @Test func `SEG-3 records agree with a plain store under random changes`() throws {
    var random = SeededRandom(seed: 1)
    var records = try ShardRecords(snapshot: [])
    let store = InMemoryStore()
    let keys: [[UInt8]] = [[], [0], [0, 0], [1], [1, 255], Array(repeating: 7, count: 9), [255]]
    let names = [0, 1, 254, 255].flatMap { table in keys.map { (table: TableID(table), key: $0) } }
    for _ in 0..<60 {
      let changes = names.filter { _ in random.below(3) == 0 }.map {
        let value: [UInt8]? = random.below(3) == 0 ? nil : Array(repeating: 1, count: Int(random.below(3)))
        return RecordChange(table: $0.table, key: $0.key, value: value)
      }
      records = try records.applying(changes)
      try store.commit(LedgerCommit(changes: changes))
      #expect(try records.root == StateTree(of: store).root && records.count == store.recordCount())
      #expect(try ShardRecords(snapshot: records.snapshot).root == records.root)
      for (table, key) in names {
        #expect(try records.value(table: table, key: key) == store.record(table: table, key: key))
      }
    }
  }

  @Test func `SEG-3 a follower refuses what does not give the checkpoint, and keeps its records`() throws {
    let honest = try TestShard().endSegment()
    func refusal(_ sealed: SealedSegment) -> SegmentFault? {
      do { _ = try honest.before.following(sealed.bytes, to: sealed.checkpoint) } catch { return error }
      return nil
    }
    #expect(
      refusal(SealedSegment(checkpoint: honest.sealed.checkpoint, bytes: honest.sealed.bytes + [0])) == .wrongBytes)
    #expect(refusal(try honest.altered { $0.changes.removeLast() }) == .wrongRoot)
    #expect(refusal(try honest.altered { $0.changes.append($0.changes[0]) }) == .malformed)
    #expect(refusal(honest.sealed) == nil && honest.before.root == honest.predecessor.stateRoot)
    #expect(throws: SegmentFault.malformed) { try ShardRecords(snapshot: honest.before.snapshot.dropLast()) }
  }

  @Test func `SHARD-7 what was sent home is proven under the checkpoint's root`() throws {
    let shard = try TestShard()
    let owner = shard.traders[1]
    for amount in [5, 7] as [Amount] { shard.network.send(ShardAction.sendHome(amount).request, by: owner) }
    let checkpoint = try shard.endSegment().sealed.checkpoint
    let records = shard.signer.builder.records
    let claim = try #require(records.claim(for: owner.account, under: checkpoint))
    #expect(claim.sentHome == 12 && claim.isProven(under: checkpoint.stateRoot))
    #expect(records.sentHome.map(\.owner) == [owner.account])
    #expect(records.claim(for: shard.traders[0].account, under: checkpoint) == nil)
  }
}
