// A script in which an order fills while its amendment is on the way. It returns what went wrong.

import Clearing
import Ledger
import Primitives

func totalAfterFill() -> String? {
  let market = ScriptedMarket()
  let id = market.house.statistics.nextOrder
  market.place(ScriptedMarket.alice, .sell, 10, at: usd(2_500))
  market.place(ScriptedMarket.bob, .buy, 5, at: usd(2_500))
  market.submit(ScriptedMarket.alice, [.amend(AmendOrder(order: .order(id), total: 9, price: usd(2_500)))])
  return market.house.order(id)?.remaining == 4 ? nil : "AMEND-1: a new total left out what had been filled"
}
