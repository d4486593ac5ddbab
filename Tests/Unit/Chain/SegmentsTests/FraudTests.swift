// What a corrupt committee can sign, and what the replay says of it.

import BlockSimulator
import Clearing
import Consensus
import Execution
import Gossip
import Governance
import Interchain
import Ledger
import Primitives
import Segments
import Shards
import Sodium
import Testing
import Wire

@testable import SegmentsFixtures

@Suite struct FraudTests {
  /// The anchor's validators would attest it, and only the replay refuses it.
  private func expectWrongRoot(_ forged: SealedSegment, _ honest: Case) throws {
    #expect(try honest.before.following(forged.bytes, to: forged.checkpoint).root == forged.checkpoint.stateRoot)
    #expect(honest.verdict(on: forged) == .invalid(.wrongRoot))
    #expect(honest.verdict() == .valid)
  }

  private func tradedSegment() throws -> (shard: TestShard, honest: Case) {
    let shard = try TestShard()
    try shard.endSegment()
    try shard.trade(shard.market.call, 1_000, at: 5_000, buyer: 0, seller: 1)
    return (shard, try shard.endSegment())
  }

  @Test func `SEG-4 minting one micro-dollar is found`() throws {
    let (shard, honest) = try tradedSegment()
    // One account that the segment changes, and one that it does not.
    for trader in [shard.traders[0], shard.traders[3]] {
      try expectWrongRoot(try #require(honest.sealed.minting(1, for: trader.account, over: honest.before)), honest)
    }
    #expect(honest.sealed.minting(1, for: SimulatedNetwork.signer("nobody").account, over: honest.before) == nil)
  }

  @Test func `SEG-4 skipping the best order is found`() throws {
    let shard = try TestShard()
    let (network, call) = (shard.network, shard.market.call)
    network.send(shard.order(.sell, call, 1_000, at: 5_000), by: shard.traders[1])
    network.send(shard.order(.sell, call, 1_000, at: 6_000), by: shard.traders[2])
    try shard.endSegment()
    let orders = network.records().filter { $0.table == Trading().tables.orders.id }
    network.overwrite([RecordChange(table: orders[0].table, key: orders[0].key, value: nil)])
    network.send(shard.order(.buy, call, 1_000, at: 6_000), by: shard.traders[0])
    network.overwrite([orders[0]])
    #expect(network.lots(shard.traders[2].account, call) == -1_000)
    let honest = try shard.endSegment()
    try expectWrongRoot(try shard.asExecuted(honest), honest)
  }

  @Test(arguments: [false, true])
  func `SEG-4 a forged transaction may be ordered, but not executed`(isExecuted: Bool) throws {
    let shard = try TestShard()
    try shard.endSegment()
    var theft = shard.network.transaction([.transfer(to: shard.traders[1].account, amount: 7)], by: shard.traders[0])
    theft.signature = shard.traders[1].sign(theft.signingBytes)
    shard.network.submit(bytes: theft.wireBytes, asValid: isExecuted)
    shard.network.submit(bytes: [0xff, 1, 2])
    let honest = try shard.endSegment()
    #expect(shard.network.cash(shard.traders[1].account) == TestShard.funds + (isExecuted ? 7 : 0))
    #expect(honest.verdict(on: try shard.asExecuted(honest)) == (isExecuted ? .invalid(.wrongRoot) : .valid))
  }

  @Test func `SEG-4 a price that the anchor never had is found`() throws {
    let (shard, honest) = try tradedSegment()
    let (table, key) = (Oracle().tables.feeds.id, FeedKey(0).wireBytes)
    var feed = try WireReader.decode(FeedRecord.self, from: try #require(shard.network.value(table, key: key)))
    feed.price /= 2
    let forged = honest.sealed.altering(
      [RecordChange(table: table, key: key, value: feed.wireBytes)], over: honest.before)
    try expectWrongRoot(try #require(forged), honest)
  }

  @Test func `SEG-4 every field of a checkpoint is compared`() throws {
    let (_, honest) = try tradedSegment()
    for field in SegmentFault.CheckpointField.allCases {
      var forged = honest.sealed
      switch field {
      case .chain: forged.checkpoint.chain = .zero
      case .number: forged.checkpoint.number += 1
      case .header: forged.checkpoint.header = .zero
      case .height: forged.checkpoint.height += 1
      case .time: forged.checkpoint.time -= 1
      case .messages: forged.checkpoint.messagesExecuted += 1
      case .committee: forged.checkpoint.committee.swapAt(0, 1)
      case .load: forged.checkpoint.load += 1
      }
      #expect(honest.verdict(on: forged) == .invalid(.wrongField(field)))
    }
  }

  @Test func `SEG-4 altered blocks are refused by name`() throws {
    let (_, honest) = try tradedSegment()
    let first = honest.predecessor.height + 1
    let alterations: [(SegmentFault, (inout Segment) -> Void)] = [
      (.wrongParent, { $0.parent.header.timestamp -= 1 }),
      (.wrongParent, { $0.parent.cut = LaneCut().wireBytes }),
      (.badHeader(first), { $0.blocks[0].header.parentHash = .zero }),
      (.badHeader(first + 1), { $0.blocks[0].header.height += 1 }),
      (.badHeader(first), { $0.blocks[0].header.view = $0.parent.header.view }),
      (.badHeader(first), { $0.blocks[0].header.parentView += 1 }),
      (.badHeader(first), { $0.blocks[0].header.leader = .max }),
      (.badHeader(first + 1), { $0.blocks.removeFirst() }),
      (.badTimestamp(first), { $0.blocks[0].header.timestamp = $0.parent.header.timestamp }),
      (.wrongCommittee(first), { $0.blocks[0].header.epoch += 1 }),
      (.wrongCommittee(first), { $0.blocks[0].header.validatorSetHash = .zero }),
      (.wrongCommittee(first), { $0.blocks[0].header.extensionSlot = nil }),
      (.badCut(first), { $0.blocks[0].cut = $0.parent.cut }),
      (.badCut(first), { $0.blocks[0].batches = [] }),
      (.badCut(first), { $0.blocks[0].batches[0].transactions.append([1]) }),
      (.badCut(first), { $0.blocks[0].batches[0].lane = .max }),
      (
        .blockTooLarge(first),
        {
          $0.blocks[0].batches[0].transactions = [Array(repeating: 1, count: LaneLimits.transactionBytes)]
          $0.blocks[0].batches = Array(repeating: $0.blocks[0].batches[0], count: 51)
        }
      ),
      (.wrongBoundary(honest.sealed.checkpoint.height - 1), { $0.blocks.removeLast() }),
      (.wrongBoundary(honest.sealed.checkpoint.height), { $0.blocks.append($0.blocks[0]) }),
      (.wrongChanges, { $0.changes.removeLast() }),
      (.wrongChanges, { $0.changes.append(RecordChange(table: TableID(255), key: [], value: nil)) }),
      (.malformed, { $0.changes.swapAt(0, 1) }),
      (.malformed, { $0.blocks = [] }),
      (.malformed, { $0.parent.batches = $0.blocks[0].batches }),
    ]
    for (number, (fault, change)) in alterations.enumerated() {
      #expect(honest.verdict(on: try honest.altered(change)) == .invalid(fault), "alteration \(number)")
    }
  }

  @Test func `SEG-4 more blocks than any segment can have are refused unread`() throws {
    let (_, honest) = try tradedSegment()
    let forged = try honest.altered {
      $0.blocks[0].cut = Array(repeating: 0, count: ConsensusLimits.cutBytes)
      $0.blocks = Array(repeating: $0.blocks[0], count: SegmentLimits.bytes / ConsensusLimits.cutBytes + 9)
    }
    #expect(honest.verdict(on: forged) == .invalid(.malformed))
  }

  @Test func `SEG-4 no changed byte passes, and a warm replay agrees with a cold one`() throws {
    let (shard, honest) = try tradedSegment()
    var warm = shard.signer.cases[0].coldReplay
    for earlier in shard.signer.cases.dropLast() {
      #expect(warm.judge(earlier.sealed.bytes, against: earlier.sealed.checkpoint) == .valid)
    }
    var random = SeededRandom(seed: 1)
    for _ in 0..<40 {
      var (forged, replay) = (honest.sealed, warm)
      forged.bytes[Int(random.below(UInt64(forged.bytes.count)))] ^= 1 << UInt8(random.below(8))
      forged.checkpoint.segment = Segment.hash(of: forged.bytes)
      let verdict = replay.judge(forged.bytes, against: forged.checkpoint)
      guard case .invalid = verdict else { throw SegmentFault.malformed }
      #expect(verdict == honest.verdict(on: forged))
      #expect(replay.judge(honest.sealed.bytes, against: honest.sealed.checkpoint) == .valid)
    }
  }

  @Test func `SEG-4 the caller's wrong files give no verdict`() throws {
    let (shard, honest) = try tradedSegment()
    #expect(
      honest.verdict(on: SealedSegment(checkpoint: honest.sealed.checkpoint, bytes: honest.sealed.bytes.dropLast()))
        == .undecided(.wrongBytes))
    #expect(shard.signer.cases[0].verdict(on: honest.sealed) == .undecided(.wrongState))
    for (genesis, records) in [(shard.anchor.genesis, honest.before), (honest.genesis, shard.signer.builder.records)] {
      var replay = SegmentReplay(
        genesis: genesis, records: records, after: honest.predecessor, period: honest.period, scheme: .standIn)
      #expect(replay.judge(honest.sealed.bytes, against: honest.sealed.checkpoint) == .undecided(.wrongState))
    }
  }

  @Test func `SEG-4 nothing is valid after a state that does not load`() throws {
    let (shard, honest) = try tradedSegment()
    let damages = [
      RecordChange(table: TableID(250), key: [1], value: [1]),
      RecordChange(table: Portfolios().tables.accounts.id, key: shard.traders[0].account.wireBytes, value: [1]),
      RecordChange(table: EventLog().table.id, key: [0], value: nil),
    ]
    let noValidators = shard.network.records().filter { $0.table == GovernanceTable.members }.map {
      RecordChange(table: $0.table, key: $0.key, value: nil)
    }
    for damage in damages.map({ [$0] }) + [noValidators] {
      let records = try honest.before.applying(damage)
      var (predecessor, claimed) = (honest.predecessor, honest.sealed.checkpoint)
      predecessor.stateRoot = records.root
      claimed.predecessor = predecessor.hash
      var replay = SegmentReplay(
        genesis: honest.genesis, records: records, after: predecessor, period: honest.period, scheme: .standIn)
      #expect(replay.judge(honest.sealed.bytes, against: claimed) == .invalid(.unusableState))
    }
  }
}
