// What the risk manager's measures must not let anybody earn (HALT-7, HALT-8).

import Clearing
import Governance
import Ledger
import Primitives

struct MeasureWatch {
  /// What a buyer may earn under a raise, in percent of the margin freed.
  static let offerPercent: Int64 = 2

  /// Orders that the mark had passed when the last block ended, and that no auction will protect after their halt.
  private var stale: [(id: OrderID, underlying: UnderlyingID)] = []

  /// Whether some position with a usable price had its margin raised in the last 61 minutes. No quorum confirms one here.
  /// From version 5, a raise limits no offer (HALT-11).
  static func isRaised(_ holdings: Holdings, _ prices: Prices, in venue: Venue) -> Bool {
    guard venue.read({ !$0.rules.protectsBystanders }) else { return false }
    let controls = venue.read { $0.terms.controls }
    return holdings.held.contains {
      guard let end = controls.cooldownEnd(of: .margin, in: prices.contracts[$0].underlying) else { return false }
      return prices.isUsable[$0] && venue.time - (end - RiskControls.cooldown) < 61 * Duration64.minute
    }
  }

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
