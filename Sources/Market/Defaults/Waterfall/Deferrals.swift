// Hidden debts: negative equity at the firm marks that an open step may yet make good (CHARGE-6).
//
// Paying such a debt would close an account whose hedge merely has a late price. Ignoring it would let the winners leave with
// money that may never arrive. So the debtor's loss and the winners' shares are both deferred to the open step. The winners
// keep the gain as equity, but cannot use it until that step ends or the debtor recovers.

import Primitives

enum Deferrals {
  /// Defers the debtor's loss and the winner's gain of one charge until `step` ends.
  static func add(_ charge: Winners.Charge, until step: FeedKey, after steps: StepGains, in market: inout MarketState) {
    let payment = charge.payment
    let lossOrigin = charge.underlying ?? mainUnderlying(of: payment.debtor, sign: -1, after: steps, in: market)
    market.portfolios.add(Deferral(-payment.amount, of: payment.debtor, in: UnderlyingID(lossOrigin), until: step))
    let gainOrigin = charge.underlying ?? mainUnderlying(of: payment.payer, sign: 1, after: steps, in: market)
    market.portfolios.add(Deferral(payment.amount, of: payment.payer, in: UnderlyingID(gainOrigin), until: step))
  }

  /// The first underlying in which an account gained most or, with a `sign` of -1, lost most.
  private static func mainUnderlying(
    of account: AccountIndex, sign: Amount, after steps: StepGains, in market: MarketState
  ) -> Int {
    let results = market.portfolios.gains(of: account, in: steps).map { sign &* $0 }
    guard let largest = results.max() else { return 0 }
    return results.firstIndex(of: largest) ?? 0
  }

  /// Ends as much of each deferred loss as its account can bear by now, and as much of the gains that wait for the same step.
  /// Both then count in the steps that have just ended.
  static func release(into steps: inout StepGains, in market: inout MarketState) {
    for deferrals in market.portfolios.deferrals {
      let borne = endLosses(among: deferrals, into: &steps, in: &market)
      // Gains are released first in the underlying of the loss, and what is left over in any.
      var waiting = deferrals.map(\.amount)
      var leftOver: Amount = 0
      for (underlying, amount) in borne.sorted(by: { $0.key < $1.key }) {
        let unmatched = endGains(amount, in: underlying, among: deferrals, waiting: &waiting, into: &steps, in: &market)
        leftOver = leftOver.saturatingAdding(unmatched)
      }
      _ = endGains(leftOver, in: nil, among: deferrals, waiting: &waiting, into: &steps, in: &market)
    }
  }

  /// Ends the losses as far as their accounts have equity, and returns the amounts by underlying.
  private static func endLosses(among deferrals: [Deferral], into steps: inout StepGains, in market: inout MarketState)
    -> [UnderlyingID: Amount]
  {
    var borne: [UnderlyingID: Amount] = [:]
    for loss in deferrals where loss.amount < 0 {
      let bearable = min(0 &- loss.amount, market.portfolios.stepEquity(loss.account))
      guard bearable > 0 else { continue }
      market.portfolios.end(-bearable, of: loss, into: &steps)
      borne[loss.underlying] = bearable.saturatingAdding(borne[loss.underlying] ?? 0)
    }
    return borne
  }

  /// Ends `amount` of the gains in one underlying or in all, pro-rata. Returns the part for which there were no gains.
  ///
  /// - Parameter waiting: What is left of each of the `deferrals`.
  private static func endGains(
    _ amount: Amount, in underlying: UnderlyingID?, among deferrals: [Deferral], waiting: inout [Amount],
    into steps: inout StepGains, in market: inout MarketState
  ) -> Amount {
    let weights = zip(deferrals, waiting).map { deferral, gain in
      underlying == nil || deferral.underlying == underlying ? gain : 0
    }
    var unmatched = amount
    for (index, part) in ProRata.split(amount, over: weights).enumerated() {
      market.portfolios.end(part, of: deferrals[index], into: &steps)
      waiting[index] -= part
      unmatched -= part
    }
    invariant(unmatched >= 0, "more gains are released than losses have ended")
    return unmatched
  }
}
