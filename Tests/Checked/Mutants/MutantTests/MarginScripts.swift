// Scripts for the margin rules that the optimiser reaches seldom or never.

import Clearing
import Governance
import Primitives

/// Each expiry loses most at its own strike, one below the index and one above it.
func expiriesHideNoLossFromEachOther() throws(ScenarioFailure) {
  var question = WhatIf()
  let market = ScriptedMarket { genesis in
    let legs: [(Int64, InstrumentKind, Int64, Quantity)] = [
      (2, .future, 0, 1), (2, .put, 97_750, 4), (3, .future, 0, -1), (3, .call, 102_250, 4),
    ]
    question.trades = legs.compactMap { hours, kind, strike, contracts in
      InstrumentID(underlying: 0, kind: kind, expiry: genesis.time + hours * Duration64.hour, strike: usd(strike))
        .map { WhatIf.Trade(instrument: $0, lots: 1_000 * contracts) }
    }
    genesis.listings = question.trades.map { Listing(instrument: $0.instrument, tick: ScriptedMarket.tick, lot: 1) }
  }
  market.publishPrices(volatility: 400_000, isFlat: true)
  let margin = try? market.house.whatIf(AccountID(ScriptedMarket.alice), question).after.margin
  try require(margin?.initial ?? 0 > usd(1_000), "the margin covers both losses")
}

func anUpgradeAnnouncesItsMargin() throws(ScenarioFailure) {
  let market = ScriptedMarket(version: 2)
  market.decide(.upgrade(Upgrade(version: 3, from: 12)))
  for _ in 0..<10 { market.applyBlock() }
  try require(market.house.protocolVersion == 3 && market.house.marginNoticeEnd != nil, "the notice is running")
}

/// STOP-9
func stopLevelWithoutNotice() -> String? {
  let market = ScriptedMarket(version: 3)
  market.decide(.upgrade(Upgrade(version: 4, from: 12)))
  for _ in 0..<10 { market.applyBlock() }
  return market.house.protocolVersion == 4 && market.house.marginNoticeEnd != nil ? nil : "no notice is running"
}

/// MARGIN-8: the butterfly is short in the middle, and loses about 9,000 if only the volatility there rises by eight points.
func butterflyWithoutMargin() -> String? {
  var question = WhatIf()
  let market = ScriptedMarket { genesis in
    let legs: [(InstrumentKind, Int64, Quantity)] = [
      (.call, 90_000, 7_000), (.call, 100_000, -10_000), (.call, 110_000, 5_000), (.future, 0, -1_700),
    ]
    question.trades = legs.compactMap { kind, strike, lots in
      InstrumentID(underlying: 0, kind: kind, expiry: genesis.time + 30 * Duration64.day, strike: usd(strike))
        .map { WhatIf.Trade(instrument: $0, lots: lots) }
    }
    genesis.listings = question.trades.map { Listing(instrument: $0.instrument, tick: ScriptedMarket.tick, lot: 1) }
  }
  for _ in 0..<2 { market.publishPrices(volatility: 500_000, isFlat: true) }
  let margin = try? market.house.whatIf(AccountID(ScriptedMarket.alice), question).after.margin
  return margin?.initial ?? 0 > usd(20_000) ? nil : "MARGIN-8: a butterfly's margin ignores a bend of its smile"
}

/// MARGIN-9
func smileShapesWithoutNotice() -> String? {
  let market = ScriptedMarket(version: 5)
  market.decide(.upgrade(Upgrade(version: 6, from: 12)))
  for _ in 0..<10 { market.applyBlock() }
  return market.house.protocolVersion == 6 && market.house.marginNoticeEnd != nil ? nil : "no notice is running"
}
