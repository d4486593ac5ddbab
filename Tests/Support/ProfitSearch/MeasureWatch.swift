// A halt must not let anybody trade against an order that the mark has passed meanwhile (HALT-7).

import Clearing
import Governance
import Ledger
import Primitives

struct MeasureWatch {
  /// Orders that the mark had passed when the last block ended, and that no auction will protect after their halt.
  private var stale: [(id: OrderID, underlying: UnderlyingID)] = []

  /// `prices` and `venue` are those after the block.
  mutating func follow(_ events: [Event], _ prices: Prices, in venue: Venue, _ card: Scorecard) {
    let terms = venue.read { $0.terms }
    for (id, underlying) in stale where !terms.controls.halts(underlying) {
      let isCancelled = events.contains { if case .orderCancelled(id, _, _, _, _) = $0.kind { true } else { false } }
      if !isCancelled { card.breach("HALT-7: an order keeps its old price after a halt", "order \(id)") }
    }
    stale = []
    guard terms.controls.restrictsAny, terms.trading.outageAuction == 0 else { return }
    let instruments = venue.house.trading.tables.instruments
    venue.house.trading.tables.orders.forEach { key, _, order in
      guard terms.controls.halts(order.instrument.underlying), instruments[order.instrument]?.state == .open,
        let contract = prices.contracts.firstIndex(of: order.instrument),
        order.side.sign * (order.price - prices.marks[contract] * Limits.pricePerLot) > 0
      else { return }
      stale.append((key.id, order.instrument.underlying))
    }
  }
}
