// Scripts in which a tear-up takes the long leg of Bob's call spread (STOP-16).

import Clearing
import Primitives

/// The violation, if Bob stays short the other leg.
func unrepairedSpread() -> String? {
  let market = spreadAgainstAlice()
  market.publishPrices(volatility: 600_000, index: 120_000)
  let lost = 50_000 - market.position(of: ScriptedMarket.bob)
  return lost > 0 && market.closedLots > lost / 2 ? nil : "a holder keeps the risk that a tear-up has handed it"
}

/// The violation, if the house closes the other leg on a carried surface.
func repairOnCarriedSurface() -> String? {
  let market = spreadAgainstAlice()
  for index in [100_000, 100_000, 120_000] as [Int64] { market.publishIndex(usd(index)) }
  let lost = 50_000 - market.position(of: ScriptedMarket.bob)
  return lost > 0 && market.closedLots == 0 ? nil : "a repair has torn up an option on a carried surface"
}

/// Bob buys fifty calls from Alice, whom a rise of 20 % takes below her stop level, and sells Carol as many of a higher strike.
private func spreadAgainstAlice() -> ScriptedMarket {
  let market = ScriptedMarket(funds: 1_000_000) { $0.liquidation = LiquidationParameters() }
  let trades = [
    (ScriptedMarket.call, ScriptedMarket.alice, ScriptedMarket.bob, usd(2_500)),
    (ScriptedMarket.otherCall, ScriptedMarket.bob, ScriptedMarket.carol, usd(500)),
  ]
  for (id, seller, buyer, price) in trades {
    market.submit(seller, [.place(PlaceOrder(instrument: id, side: .sell, quantity: 50_000, price: price))])
    market.submit(buyer, [.place(PlaceOrder(instrument: id, side: .buy, quantity: 50_000, price: price))])
  }
  return market
}

extension ScriptedMarket {
  /// The lots that Carol has lost, which only Bob's repair can take.
  fileprivate var closedLots: Quantity {
    var house = house
    return 50_000 - (house.account(AccountID(Self.carol))?.positions.first?.quantity ?? 0)
  }
}
