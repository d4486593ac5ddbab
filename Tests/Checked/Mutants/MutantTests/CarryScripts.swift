// Scripts for a market whose validators report the index, but no surfaces (CARRY-1, CARRY-4).

import Clearing
import Governance
import Primitives

/// The violation, if a jump that only one round has reported is carried, and so confirms itself.
func carriedJump() -> String? {
  let market = ScriptedMarket { $0.risk.surfaceMove = 150_000 }
  let before = market.markOfCall
  market.publishPrices(volatility: 1_200_000)
  market.loseSurfaces(forRounds: 4)
  return abs(market.markOfCall - before) < usd(10) ? nil : "a carried mark follows a jump that nobody has confirmed"
}

/// The violation, if a trader sells options on a surface that has been carried for longer than the parameter allows.
func riskOnOverdueSurface() -> String? {
  let market = ScriptedMarket()
  market.decide(.parameter(ParameterValue(.surfaceCarrySeconds, 5)))
  market.loseSurfaces(forRounds: 6)
  let order = market.place(ScriptedMarket.alice, .sell, 1_000, at: usd(2_600))
  return order?.error == .degradedSurface ? nil : "new option risk was accepted on an overdue surface"
}

/// The violation, if a mark follows a forward that jumps while its index stands still.
func forwardJumpsAlone() -> String? {
  let market = ScriptedMarket()
  let before = market.markOfCall
  market.publishPrices(volatility: 600_000, basis: -10_000)
  return before - market.markOfCall < usd(100) ? nil : "a mark follows a jump of the basis"
}

extension ScriptedMarket {
  fileprivate var markOfCall: Price { house.instrument(Self.call)?.markPrice ?? 0 }

  fileprivate func loseSurfaces(forRounds rounds: Int) {
    for _ in 0..<rounds { publishIndex(usd(100_000)) }
  }
}
