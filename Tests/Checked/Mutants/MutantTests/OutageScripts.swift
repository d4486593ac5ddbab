// Scripted scenarios for the outage add-on (DSR-7, DSR-8), which takes days to build up.

import Clearing
import Outage
import Primitives

private let alice: PublicKey = ScriptedMarket.alice
private let bob: PublicKey = ScriptedMarket.bob

/// Alice is short one call. After two halts of a day the add-on is 0.1 %.
private func marketAfterHalts() -> ScriptedMarket {
  let market: ScriptedMarket = ScriptedMarket(funds: 100_000) { $0.liquidation.grace = 0 }
  market.place(bob, .buy, 1_000, at: usd(2_500))
  market.place(alice, .sell, 1_000, at: usd(2_500))
  for _ in 0..<2 { market.halt(for: Duration64.day) }
  return market
}

func addOnAppliesOnlyToNewRisk() throws(ScenarioFailure) {
  let market = marketAfterHalts()
  guard let margin = market.margin(of: alice), margin.outageAddOn > 0 else {
    throw ScenarioFailure(expectation: "there is an add-on")
  }
  let free: Amount = margin.excess - margin.outageAddOn
  try require(
    market.submit(alice, [.withdraw(amount: free + 1, destination: [])]).rejection == .insufficientMargin,
    "the add-on cannot be withdrawn")
  try require(market.submit(alice, [.withdraw(amount: free, destination: [])]).rejection == nil, "the rest can")
  let hedge: PlaceOrder = PlaceOrder(
    instrument: ScriptedMarket.otherCall, side: .buy, quantity: 100, price: ScriptedMarket.tick)
  try require(market.submit(alice, [.place(hedge)]).rejection == nil, "a hedge is accepted")
  let before: MarginView? = market.margin(of: alice)
  try require(before.map { $0.excess < $0.outageAddOn } == true, "the hedge leaves the add-on uncovered")
  market.turnAddOnOff()
  try require(market.margin(of: alice)?.outageAddOn == 0, "the add-on is off")
  try require(market.margin(of: alice)?.maintenance == before?.maintenance, "maintenance does not depend on it")
}

func addOnKeepsItsPace() throws(ScenarioFailure) {
  let market: ScriptedMarket = marketAfterHalts()
  try require(market.house.outageReport(of: 0)?.schedule.addOnPpm == 1_000, "the first step is 0.1 points")
  for index in [70_000, 100_000, 100_000] as [Int64] { market.halt(for: Duration64.hour, index: index) }
  market.halt(for: Duration64.day)
  try require(market.house.outageReport(of: 0)?.schedule.addOnPpm == 1_000, "a rise is skipped after a crash")
}
