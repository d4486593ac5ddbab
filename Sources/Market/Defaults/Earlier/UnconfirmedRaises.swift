// Version 4's guard against a risk manager who empties a book by raising margins, and then buys from forced sales (HALT-8).
//
// Version 5 has dropped it, because the lower offer turned every honest raise in a fast market into tear-ups (HALT-11).

import Governance
import Primitives

extension EarlierRules {
  /// Whoever can empty a book by raising margins must not be able to buy at a discount there.
  @inline(never) static func highestOffer(
    within limit: Amount, for firm: FirmAccount, margin: Amount, in market: MarketState
  ) -> Amount {
    guard isUnderUnconfirmedRaise(firm, in: market) else { return limit }
    return min(limit, CostLimit.share(market.terms.liquidation.discountStart, of: margin))
  }

  /// After the book turns, such a raise also keeps the offer from rising.
  @inline(never) static func isOfferHeldDown(
    of firm: FirmAccount, areBookTurnsOver: Bool, in market: inout MarketState
  ) -> Bool {
    firm.isMostlyRestricted(in: &market) || (areBookTurnsOver && isUnderUnconfirmedRaise(firm, in: market))
  }

  /// Whether a margin raise by the risk manager alone may have kept makers out of a book in which the account has to close.
  private static func isUnderUnconfirmedRaise(_ firm: FirmAccount, in market: MarketState) -> Bool {
    let controls = market.terms.controls
    // A second is enough to empty a book, so every raise counts for its longest lifetime, and a minute for makers to return.
    // A raise is that recent exactly if its cooldown ends after this horizon.
    let horizon = market.now.saturatingAdding(RiskControls.cooldown - RiskControls.lifetime - Duration64.minute)
    for number in firm.usable {
      let cooldownEnd = controls.cooldownEnd(of: .margin, in: market.marks[number].id.underlying)
      if let cooldownEnd, cooldownEnd > horizon { return true }
    }
    return controls.measures.contains {
      $0.source == .riskManager && $0.measure.kind == .margin && (firm.underlyings >> $0.measure.underlying) & 1 != 0
    }
  }
}
