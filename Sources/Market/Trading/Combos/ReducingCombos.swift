// Reduce-only orders in a combo, which never open or flip a position in any leg (SPREAD-7).
//
// Nobody holds a combo, so its legs say what such an order can close. An arriving order must close all of its quantity, and
// only its own fills change the positions while it matches. A resting order is measured again before each fill.
//
// For example, Alice holds 10 calls and is short 3 futures, and offers all of that as one combo. She then sells 4 of the
// calls by themselves. Her order now trades at most 0.6, which is 6 calls and 1.8 futures.

import MarketState
import Primitives

extension Trading {
  /// Whether an arriving order is for a combo, and closes each leg beside the account's resting orders.
  static func reducesEveryLeg(
    _ order: PlaceOrder, _ account: AccountIndex, _ number: InstrumentIndex, in market: MarketState
  ) -> Bool {
    guard market.era.rules.extendsCombos else { return false }
    let lots = order.side.sign * order.quantity
    return market.onlyClosesLegs(
      Hypothesis(instrument: number, lots: lots, price: order.price, fills: false), of: account)
  }

  /// How much a resting combo order can trade before it has closed one of its legs, in whole lots of the combo.
  func reducibleComboLots(
    _ order: OrderRecord, _ account: AccountIndex, _ number: InstrumentIndex, in market: MarketState
  ) -> Quantity {
    if Mutant.has(.reducingComboIgnoresLegs) { return order.remaining }
    guard let combo = market.marks[number].combo else { return 0 }
    var lots = order.remaining
    for leg in combo.legs {
      let closable = 0 - order.side.ofLeg(leg.ratio).sign * market.portfolios.held(account, leg.number)
      lots = min(lots, max(0, closable) / Int64(leg.ratio.magnitude))
    }
    return lots - lots % max(1, record(of: number, in: market).lot)
  }
}
