// An anchor that restricts its market and changes its terms, and a shard that has to follow.
//
//   shard version=N [to=N]
//
// The anchor upgrades first, so for a while the shard hears of decisions that its own version does not have.

import BlockSimulator
import Clearing
import Execution
import Governance
import Interchain
import Primitives
import Shards
import Sodium

struct ShardRun {
  private let versions: ClosedRange<ProtocolVersion>

  init(_ settings: inout RunSettings) throws(RunFault) { versions = try settings.versions() }

  func play(_ recorder: Recorder) throws(RunFault) {
    let pair = AnchorAndShard(version: versions.lowerBound, recorder: recorder)
    pair.restrictMarket()
    pair.admitShard()
    pair.tradeOnShard()
    pair.reopenMarket()
    for _ in versions.dropFirst() {
      _ = pair.anchor.upgrade()
      pair.changeTerms()
      pair.restrictMarket()
      _ = pair.shard.upgrade()
      pair.reopenMarket()
    }
    pair.changeTerms()
    pair.restrictMarket()
    pair.reopenMarket()
    pair.floodAnchor()
    let version = pair.shard.house.protocolVersion
    guard version == versions.upperBound else { throw RunFault("the shard ends at version \(version)") }
  }
}

private struct AnchorAndShard {
  let anchor: SimulatedNetwork
  let shard: SimulatedNetwork

  private var future: InstrumentID { anchor.market.future }
  private var traders: [Signer] { Array(anchor.traders.prefix(2)) }

  init(version: ProtocolVersion, recorder: Recorder) {
    anchor = SimulatedNetwork("anchor", clock: VirtualClock()) { $0.version = version }
    shard = SimulatedNetwork("shard", shardOf: anchor)
    for network in [anchor, shard] { network.show(to: recorder.observe) }
  }

  func admitShard() {
    let terms = ShardTerms(
      name: "east", chain: shard.chain, genesisRoot: shard.genesisRoot, committee: shard.validators.map(\.publicKey),
      bond: dollars(1_000))
    for validator in anchor.validators.prefix(3) { anchor.send(ShardAction.register(terms).request, by: validator) }
    for member in shard.validators { anchor.fund(member.account, dollars(50_000)) }

    // One member has a position without a fresh price when it posts its bond (DUTY-1), and tries again when the prices are back.
    anchor.trade(future, lots: 1, buyer: shard.validators[0], seller: traders[0])
    anchor.publishesPrices = false
    anchor.advance(by: 4 * Duration64.second)
    for member in shard.validators { anchor.send(ShardAction.bond(shard: shard.chain).request, by: member) }
    anchor.publishesPrices = true
    anchor.advance(by: 2 * Duration64.second)
    anchor.send(ShardAction.bond(shard: shard.chain).request, by: shard.validators[0])
    deliver()
  }

  func tradeOnShard() {
    for trader in traders {
      anchor.send(ShardAction.deposit(shard: shard.chain, amount: dollars(100_000)).request, by: trader)
    }
    deliver()
    let price = shard.mark(future) ?? dollars(100_000)
    for (trader, side) in zip(traders, [Side.buy, .sell]) {
      shard.send(.place(PlaceOrder(instrument: future, side: side, quantity: 1_000, price: price)), by: trader)
    }
  }

  /// Before version 4 a measure does not decode.
  func restrictMarket() {
    anchor.send(.setState(anchor.market.put, .halted), by: anchor.authority)
    let measures = [
      Measure(.margin, of: 0, raisePercent: 50, reason: "a storm"), Measure(.halt, of: 1, reason: "a fork"),
    ]
    for measure in measures {
      anchor.approve(.market(.measure(.impose(measure, seconds: 600)))); anchor.advance(by: Duration64.second)
    }
    deliver()
  }

  func reopenMarket() {
    anchor.send(.setState(anchor.market.put, .open), by: anchor.authority)
    for underlying: UnderlyingID in [0, 1] {
      anchor.approve(.market(.measure(.lift(underlying: underlying, kind: nil))))
      anchor.advance(by: Duration64.second)
    }
    deliver()
  }

  /// Each version takes those of the settings that it knows.
  func changeTerms() {
    let step = Int64(anchor.height)
    let fee = MarketParameter(name: "fees.takerPpm").map { MarketSetting($0, .number(500 + step)) }
    let gapAllowance = MarketSetting(code: 128, value: .number(dollars(1_000_000 + step)))
    for setting in [fee, gapAllowance].compactMap({ $0 }) {
      anchor.approve(.market(.settings([setting])))
      anchor.advance(by: Duration64.second)
    }
    deliver()
  }

  /// Refused requests use up their sender's budget (WORK-1).
  func floodAnchor() {
    for _ in 0..<800 { anchor.submit(LinkAction.collect(parcel: .zero).request, by: traders[0]) }
    anchor.makeBlock()
  }

  /// Relays what the anchor has for the shard, until that is nothing or a delivery is refused.
  private func deliver() {
    for _ in 0..<8 {
      let home = shard.interchain.home
      var round = DeliveryRound(shard: shard.chain, home: home.record, pin: home.pin)
      while let names = round.wanted { round.receive(anchor.certified(names)) }
      if let generation = round.wantedProof, let proof = anchor.committeeProof(generation) { round.receive(proof) }
      guard case .submit(let delivery) = round.outcome, shard.send(delivery.request, by: shard.validators[0]) == nil
      else {
        return
      }
    }
  }
}
