// An open shard under its anchor, and the segments that an honest signer makes of its blocks.

import BlockSimulator
import Clearing
import Consensus
import Execution
import Interchain
import Ledger
import Primitives
import Segments
import Shards
import Sodium
import Testing
import Wire

/// A segment with all that is needed to judge it.
struct Case {
  let genesis: Genesis
  let period: Timestamp
  let before: ShardRecords
  let predecessor: ShardCheckpoint
  let sealed: SealedSegment

  var segment: Segment { get throws { try WireReader.decode(Segment.self, from: sealed.bytes) } }

  var coldReplay: SegmentReplay {
    SegmentReplay(genesis: genesis, records: before, after: predecessor, period: period, scheme: .standIn)
  }

  func verdict(on other: SealedSegment? = nil) -> SegmentVerdict {
    var replay = coldReplay
    return replay.judge((other ?? sealed).bytes, against: (other ?? sealed).checkpoint)
  }

  /// What a committee would sign after changing the segment.
  func altered(_ change: (inout Segment) -> Void) throws -> SealedSegment {
    var segment = try segment
    change(&segment)
    return SealedSegment(checkpoint: sealed.checkpoint, segment: segment)
  }
}

struct HonestSigner {
  let genesis: Genesis
  let period: Timestamp
  private(set) var builder: SegmentBuilder
  private(set) var cases: [Case] = []

  init(_ genesis: Genesis, period: Timestamp) throws {
    let records = try ShardRecords(genesis: genesis)
    let terms = ShardTerms(
      name: "s", chain: genesis.chain, genesisRoot: records.root, committee: genesis.validators.map(\.key))
    (self.genesis, self.period) = (genesis, period)
    builder = try SegmentBuilder(
      genesis: genesis, records: records, after: terms.genesisCheckpoint, parent: nil, period: period, scheme: .standIn)
  }

  mutating func append(_ block: SegmentBlock) throws {
    let (before, predecessor) = (builder.records, builder.checkpoint)
    guard let sealed = try builder.append(block) else { return }
    cases.append(Case(genesis: genesis, period: period, before: before, predecessor: predecessor, sealed: sealed))
  }
}

final class TestShard {
  static let funds = dollars(100_000)

  let clock = VirtualClock()
  let anchor: SimulatedNetwork
  let network: SimulatedNetwork
  private(set) var signer: HonestSigner

  var traders: [Signer] { network.traders }
  var market: SimulatedMarket { anchor.market }

  /// Each of its four traders has deposited `funds`.
  init(period: Timestamp = Duration64.second, adjust: (inout Genesis) -> Void = { _ in }) throws {
    anchor = SimulatedNetwork("anchor", clock: clock, traders: 4, symbols: ["BTC"])
    network = SimulatedNetwork("shard", shardOf: anchor, adjust: adjust)
    signer = try HonestSigner(network.genesis, period: period)
    let terms = ShardTerms(
      name: "s", chain: network.chain, genesisRoot: network.genesisRoot, committee: network.validators.map(\.publicKey))
    for validator in anchor.validators { anchor.submit(ShardAction.register(terms).request, by: validator) }
    for validator in network.validators {
      anchor.fund(validator.account, terms.bond)
      try #require(anchor.send(ShardAction.bond(shard: terms.chain).request, by: validator) == nil)
    }
    for trader in traders {
      anchor.submit(ShardAction.deposit(shard: terms.chain, amount: Self.funds).request, by: trader)
    }
    try deliver()
    try #require(network.cash(traders[3].account) == Self.funds)
  }

  /// Makes a block on each network. The shard's has the anchor's prices and messages.
  func deliver() throws {
    anchor.makeBlock()
    let home = network.interchain.home
    var round = DeliveryRound(shard: network.chain, home: home.record, pin: home.pin)
    while let names = round.wanted { round.receive(anchor.certified(names)) }
    if case .submit(let delivery) = round.outcome { network.submit(delivery.request, by: network.validators[0]) }
    network.makeBlock()
  }

  /// Lets the period pass, and returns the segment that this ends.
  @discardableResult func endSegment() throws -> Case {
    let count = signer.cases.count
    while true {
      for block in network.blocks.dropFirst(Int(signer.builder.height)) {
        try signer.append(SegmentBlock(block.proposal, batches: block.batches))
      }
      if signer.cases.count > count, signer.builder.checkpoint.height == network.height { break }
      clock.now += signer.period
      try deliver()
    }
    return try #require(signer.cases.last)
  }

  /// What the network's validators would sign for the honest segment's blocks, given their own records.
  func asExecuted(_ honest: Case) throws -> SealedSegment {
    let after = try honest.before.following(honest.sealed.bytes, to: honest.sealed.checkpoint)
    let theirs = network.records()
    var differences = theirs.filter { after.value(table: $0.table, key: $0.key) != $0.value }
    try RecordCoding.scan(after.snapshot) { table, key, _ in
      if network.value(table, key: Array(key)) == nil {
        differences.append(RecordChange(table: table, key: Array(key), value: nil))
      }
      return true
    }
    return try #require(honest.sealed.altering(differences, over: honest.before))
  }

  func order(
    _ side: Side, _ instrument: InstrumentID, _ lots: Quantity, at price: Int64, force: TimeInForce = .gtc
  ) -> Action {
    .place(PlaceOrder(instrument: instrument, side: side, quantity: lots, price: dollars(price), timeInForce: force))
  }

  func trade(_ instrument: InstrumentID, _ lots: Quantity, at price: Int64, buyer: Int, seller: Int) throws {
    try #require(network.send(order(.sell, instrument, lots, at: price), by: traders[seller]) == nil)
    try #require(network.send(order(.buy, instrument, lots, at: price, force: .fok), by: traders[buyer]) == nil)
  }
}
