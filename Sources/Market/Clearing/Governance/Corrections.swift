// Applies the corrections of bookings that a quorum has approved (CORRECT-2).

import Governance
import Primitives

enum Corrections {
  static func decided(in market: MarketState) -> [(id: ChangeID, correction: BookingCorrection)] {
    guard market.era.rules.correctsBookings else { return [] }
    return market.rulebook.governance.decidedMarketChanges.compactMap { id, change in
      change.correction.map { (id, $0) }
    }
  }

  /// It is judged once more, because another correction or a reversal may have come first.
  static func enact(
    _ correction: BookingCorrection, _ id: ChangeID, trading: inout Trading, custody: inout Custody,
    defaults: DefaultManagement, in market: inout MarketState
  ) {
    let change = MarketChange.correction(correction)
    market.rulebook.governance.finishMarketChange(id)
    guard MarketChanges.fault(of: change, custody: custody, in: market) == nil else {
      MarketChanges.report(change, id, .refused, in: &market)
      return
    }
    MarketChanges.report(change, id, .inForce, in: &market)
    custody.apply(correction, trading: &trading, defaults: defaults, in: &market)
  }
}
