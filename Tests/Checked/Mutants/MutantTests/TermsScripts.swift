// Scripts for cheap coins, safe parameters and notices. Each returns what went wrong.

import Clearing
import Governance
import Ledger
import Primitives

func doubtFromRounding() -> String? {
  let market = ScriptedMarket()
  market.publishIndex(80_900)
  return market.house.market.oracle.tables.feeds[FeedKey(0)]?.confidence == 1_000_000
    ? nil : "COIN-1: an undisputed price is in doubt"
}

func noticeInOutage() -> String? {
  guard let parameter = MarketParameter(name: "risk.priceRangePpm") else { return "the parameter is missing" }
  let market = ScriptedMarket()
  market.detectsOutages = true
  market.decide(.market(.settings([MarketSetting(parameter, .number(250_000))])))
  market.halt(for: Duration64.hour)
  return market.house.marginNoticeEnd == nil ? "PERIOD-3: a notice ran out in an outage" : nil
}

func unsafeMaintenance() -> String? {
  guard let parameter = MarketParameter(name: "risk.maintenancePpm") else { return "the parameter is missing" }
  let market = ScriptedMarket()
  market.decide(.market(.settings([MarketSetting(parameter, .number(80))])))
  return market.house.amendments.announced.isEmpty ? nil : "SAFE-1: a maintenance margin of 80 ppm was accepted"
}
