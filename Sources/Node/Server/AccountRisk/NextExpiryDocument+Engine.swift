// From an account's next expiry and its outlook to their part of the account's document.

import APIModel
import Clearing
import Platform
import Pricing
import Primitives
import Survival

extension AccountRiskDocument.NextExpiry {
  /// The outlook can be older than `countdown`. Its figures are left out if they are those of another expiry, such as one that
  /// has settled since.
  init(
    _ countdown: ExpiryCountdown, outlook: OutlookWorker.Cache.Answer?, exposures: [Portfolio.Exposure],
    underlyings: [UnderlyingTerms]
  ) {
    let expiry = countdown.expiry
    var after: AccountRiskDocument.AfterExpiry?
    if let outlook, let figures = outlook.value.expiry, figures.expiry == expiry {
      after = AccountRiskDocument.AfterExpiry(figures, in: outlook, exposures: exposures, underlyings: underlyings)
    }
    self.init(
      expiry: ExpiryName.format(expiry.time), expiresAt: ISO8601.format(expiry.time),
      secondsToExpiry: countdown.seconds(until: expiry.time), fadesAt: ISO8601.format(expiry.fadeStart),
      secondsToFade: countdown.seconds(until: expiry.fadeStart), after: after)
  }
}

extension AccountRiskDocument.AfterExpiry {
  fileprivate init(
    _ figures: ExpiryOutlook, in answer: OutlookWorker.Cache.Answer, exposures: [Portfolio.Exposure],
    underlyings: [UnderlyingTerms]
  ) {
    typealias Level = AccountRiskDocument.Level
    let equity = figures.after.equity
    let levels = RiskOutlook.Level.allCases.compactMap { level in
      figures.after.amount(of: level).map { Level(.init(level), amount: $0, equity: equity) }
    }
    let deltas = exposures.map { exposure in
      let delta = figures.greeksAfter.first { $0.underlying == exposure.underlying }?.delta ?? 0
      return AccountRiskDocument.Delta(
        underlying: underlyings.symbol(of: exposure.underlying),
        delta: Decimal.format(delta, scale: TheoreticalPrice.deltaScale))
    }
    self.init(
      equity: money(equity), levels: levels, deltas: deltas,
      breach: figures.breach.map { Level(.init($0.level), amount: $0.amount, equity: $0.equity) },
      height: answer.height, isOutdated: answer.isOutdated)
  }
}
