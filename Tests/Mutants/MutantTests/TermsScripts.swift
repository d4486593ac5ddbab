// Scripts for cheap coins and safe parameters. Each returns what went wrong.

import Clearing
import Governance
import Ledger
import Primitives

func doubtFromRounding() -> String? {
  let market = ScriptedMarket()
  market.publishIndex(80_900)
  return market.house.tables.feeds[FeedKey(0)]?.confidence == 1_000_000
    ? nil : "COIN-1: an undisputed price is in doubt"
}

func unsafeMaintenance() -> String? {
  guard let parameter = MarketParameter(name: "risk.maintenancePpm") else { return "the parameter is missing" }
  let market = ScriptedMarket()
  market.decide(.market(.settings([MarketSetting(parameter, .number(80))])))
  return market.house.amendments.announced.isEmpty ? nil : "SAFE-1: a maintenance margin of 80 ppm was accepted"
}
