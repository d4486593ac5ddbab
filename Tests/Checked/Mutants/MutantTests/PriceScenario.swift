// Scripted scenarios for prices in doubt, the grace after an outage, a shard's price history and terms, and expiries in a gap.

import BlockSimulator
import Clearing
import Execution
import Governance
import Interchain
import Ledger
import Primitives
import Shards
import Sodium

enum PriceScenario: CaseIterable, Sendable {
  case forcedInDoubt, withdrawalInGrace, pausedRelayer, amendedAnchor, haltedAnchor, expiryInGap

  /// The first expectation that does not hold.
  func violation() -> String? {
    do throws(ScenarioFailure) {
      switch self {
      case .forcedInDoubt: try aForcedActionTakesNoCashInDoubt()
      case .withdrawalInGrace: try nothingLeavesInTheGrace()
      case .pausedRelayer: try aShardHasTheAnchorsMarks()
      case .amendedAnchor: try aShardHasTheAnchorsTerms()
      case .haltedAnchor: try aShardHaltsWithItsAnchor()
      case .expiryInGap: try anExpiryInAGapWaits()
      }
      return nil
    } catch {
      return error.expectation
    }
  }
}

/// An anchor and an open shard.
private struct AnchoredShard {
  let anchor: SimulatedNetwork = SimulatedNetwork("a", clock: VirtualClock(), traders: 2, symbols: ["BTC"])
  let shard: SimulatedNetwork

  init() {
    shard = SimulatedNetwork("s", shardOf: anchor)
    let second = Duration64.second
    let periods = ShardPeriods(
      segment: second, challenge: 6 * second, tick: 1_000 * second, halt: 16 * second, verdict: 12 * second)
    let terms = ShardTerms(
      name: "east", chain: shard.chain, genesisRoot: shard.genesisRoot, committee: shard.validators.map(\.publicKey),
      periods: periods, bond: dollars(1_000), stake: dollars(1_000))
    for validator in anchor.validators.prefix(3) { anchor.send(ShardAction.register(terms).request, by: validator) }
    for validator in shard.validators {
      anchor.fund(validator.account, terms.bond)
      anchor.send(ShardAction.bond(shard: shard.chain).request, by: validator)
    }
    for trader in anchor.traders {
      anchor.send(ShardAction.deposit(shard: shard.chain, amount: dollars(100_000)).request, by: trader)
    }
    deliver()
  }

  func deliver() {
    let home = shard.interchain.home
    var round = DeliveryRound(shard: shard.chain, home: home.record, pin: home.pin)
    while let names = round.wanted { round.receive(anchor.certified(names)) }
    if case .submit(let delivery) = round.outcome { shard.send(delivery.request, by: shard.validators[0]) }
  }
}

private func aForcedActionTakesNoCashInDoubt() throws(ScenarioFailure) {
  let pair = AnchoredShard()
  let (anchor, shard, alice) = (pair.anchor, pair.shard, pair.anchor.traders[0])
  let refusal = shard.trade(anchor.market.future, lots: 1_000, buyer: alice, seller: anchor.traders[1])
  try require(refusal == nil, "the shard trades")
  anchor.send(ShardAction.force(shard: shard.chain, subAccount: 0, .sendHome(dollars(1_000))).request, by: alice)
  for _ in 0..<2 { anchor.makeDividedRound([dollars(90_000)]) }
  pair.deliver()
  try require(shard.interchain.home.sentHome(by: alice.account) == 0, "no cash leaves on a price in doubt")
}

private func aShardHasTheAnchorsMarks() throws(ScenarioFailure) {
  let pair = AnchoredShard()
  let (anchor, future) = (pair.anchor, pair.anchor.market.nearFuture)
  anchor.clock.now = future.expiry - 100 * Duration64.second
  anchor.makeBlock()
  pair.deliver()
  anchor.indexPrices[0] = dollars(95_000)
  anchor.advance(by: 50 * Duration64.second)
  pair.deliver()
  try require(pair.shard.mark(future) == anchor.mark(future), "the shard has the anchor's settlement forecast")
}

private func aShardHasTheAnchorsTerms() throws(ScenarioFailure) {
  let pair = AnchoredShard()
  let fee = MarketParameter(name: "fees.takerPpm").map { MarketSetting($0, .number(200)) }
  pair.anchor.approve(.market(.settings([fee].compactMap { $0 })))
  pair.anchor.advance(by: 3 * Duration64.second)
  pair.deliver()
  try require(pair.shard.house.terms.fees.taker == 200, "the shard has the anchor's fee")
}

private func aShardHaltsWithItsAnchor() throws(ScenarioFailure) {
  let pair = AnchoredShard()
  let anchor = pair.anchor
  anchor.send(.measure(.impose(Measure(.halt, of: 0, reason: ""), seconds: 0)), by: anchor.authority)
  pair.deliver()
  let refusal = pair.shard.trade(anchor.market.future, lots: 1, buyer: anchor.traders[0], seller: anchor.traders[1])
  try require(refusal == .instrumentNotOpen, "the shard does not trade in its anchor's halt")
}

private func nothingLeavesInTheGrace() throws(ScenarioFailure) {
  let market = ScriptedMarket()
  market.place(ScriptedMarket.alice, .buy, 1, at: usd(2_500))
  market.halt(for: 11 * Duration64.second)
  let outcome = market.submit(ScriptedMarket.alice, [.withdraw(amount: usd(1), destination: [])])
  try require(outcome.rejection == .stalePrice, "no cash leaves in the grace")
}

private func anExpiryInAGapWaits() throws(ScenarioFailure) {
  let market = ScriptedMarket()
  market.halt(for: 4 * Duration64.day + Duration64.hour)
  try require(market.house.trading.tables.instruments[ScriptedMarket.call]?.state == .settling, "the expiry waits")
}
