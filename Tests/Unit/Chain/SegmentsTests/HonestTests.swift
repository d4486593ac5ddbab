// An honest shard's segments are the same for every signer, and are never judged invalid.

import BlockSimulator
import Clearing
import Consensus
import Execution
import Gossip
import Ledger
import Primitives
import Segments
import Shards
import Simulator
import Sodium
import TestSupport
import Testing

@testable import SegmentsFixtures

@Suite struct HonestTests: HonestFixture {
  @Test(arguments: TestVolume.choose(quick: [1], full: [1, 2, 3] as [UInt64]))
  func `SEG-4 rebuilt indices give the live engine's root after every block`(seed: UInt64) throws {
    // With no period, each block is a segment, and the cold replay loads the state before it.
    let shard = try TestShard(period: 0)
    let (network, market) = (shard.network, shard.market)
    var random = SeededRandom(seed: seed)
    // The fall in step 20 takes this buyer's margin.
    try shard.trade(market.future, 3_500, at: 100_000, buyer: 0, seller: 1)
    for step in 0..<40 {
      for (number, trader) in shard.traders.enumerated() {
        let instrument = [market.call, market.future, market.nearFuture][Int(random.below(3))]
        let price = (network.mark(instrument) ?? dollars(1)) / dollars(1) + Int64(random.below(5)) - 2
        let side: Side = (number == 0 || random.below(2) == 0) ? .buy : .sell
        let force: TimeInForce = random.below(3) == 0 ? .ioc : .gtc
        let order = shard.order(side, instrument, 1 + Int64(random.below(1_500)), at: price, force: force)
        network.submit(random.below(8) == 0 ? .cancel(.instrument(instrument)) : order, by: trader)
      }
      shard.clock.now += step == 30 ? 2 * Duration64.hour : 400 * Duration64.millisecond
      if step == 20 { shard.anchor.indexPrices[0] = dollars(75_000) }
      try shard.deliver()
    }
    // CLOCK-2
    for _ in 0..<16 {
      shard.clock.now += 59 * Duration64.second
      try shard.deliver()
    }
    try shard.endSegment()
    #expect(shard.signer.cases.map(\.sealed.checkpoint.stateRoot) == network.blocks.map(\.executed.stateRoot))
    try expectValid(shard.signer.cases)
    let totals = network.house.statistics
    #expect(totals.volume > 0 && totals.settledInstruments == 2 && totals.marginCalls > 0)
  }

  @Test func `SEG-2 the period runs from a segment's first block, however old the genesis is`() throws {
    let shard = try TestShard(period: Duration64.minute)
    let start = shard.network.blocks[0].header.timestamp
    shard.clock.now = start + Duration64.minute - 1 - SimulatedNetwork.blockTime
    shard.network.makeBlock()
    shard.network.makeBlock()
    let first = try shard.endSegment().sealed.checkpoint
    #expect(first.number == 1 && first.height == 3)
    #expect(
      first.messagesExecuted == shard.network.interchain.home.record.messagesExecuted && first.messagesExecuted > 4)
  }

  @Test func `SEG-2 work ends a segment before its period`() throws {
    let shard = try TestShard(period: Duration64.hour)
    // Key generation messages are charged by their length, even if they do not decode.
    for _ in 0..<5 {
      for _ in 0..<24 { shard.network.submit(bytes: [UInt8](repeating: 0xf0, count: 128 << 10)) }
      shard.network.makeBlock()
    }
    try shard.endSegment()
    let first = shard.signer.cases[0]
    #expect(first.sealed.checkpoint.time < VirtualClock.start + Duration64.minute)
    #expect(first.sealed.bytes.count < SegmentLimits.bytes && first.verdict() == .valid)
  }

  @Test func `SEG-1 signatures and certificates, which may differ between nodes, are left out`() throws {
    let shard = try TestShard()
    let honest = try shard.endSegment()
    var other = try HonestSigner(honest.genesis, period: honest.period)
    for block in shard.network.blocks {
      var (proposal, batches) = (block.proposal, block.batches)
      proposal.signature = shard.traders[0].sign([1])
      for index in batches.indices { batches[index].signature = proposal.signature }
      try other.append(SegmentBlock(proposal, batches: batches))
    }
    #expect(other.cases.last?.sealed == honest.sealed)
  }

  @Test func `a signer restarts from a snapshot and the checkpoint's block`() throws {
    let shard = try TestShard()
    try shard.endSegment()
    try shard.trade(shard.market.put, 10, at: 900, buyer: 2, seller: 3)
    let second = try shard.endSegment()
    func restart(parent: Height) throws -> SegmentBuilder {
      try SegmentBuilder(
        genesis: second.genesis, records: try ShardRecords(snapshot: second.before.snapshot), after: second.predecessor,
        parent: shard.network.block(at: parent).proposal, period: second.period, scheme: .standIn)
    }
    #expect(throws: SegmentFault.wrongParent) { try restart(parent: 1) }
    var builder = try restart(parent: second.predecessor.height)
    let sealed = try shard.network.blocks.dropFirst(Int(builder.height)).compactMap {
      try builder.append(SegmentBlock($0.proposal, batches: $0.batches))
    }
    #expect(sealed == [second.sealed])
  }
}
