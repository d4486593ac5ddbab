// The upgrade to version 6. Earlier versions marked each expiry on its reported forward, and stored no basis.

import ClearingModel
import Ledger
import Portfolios
import Rulebook

extension EarlierRules {
  /// Starts an expiry at the basis of its latest record, so that its first round under version 6 is bounded like any other
  /// (BASIS-1). Does nothing unless that record and the index of its round are both trusted.
  static func startAtMarkedBasis(of key: FeedKey, under rulebook: Rulebook, in oracle: inout Oracle) {
    guard let last = oracle.tables.feeds[key], !last.isInDoubt else { return }
    // A carried record keeps the number of an old round, and has the time of its index.
    let round = max(last.round, rulebook.round(at: last.time))
    guard let index = oracle.tables.history[HistoryKey(key.underlying, round)] else { return }
    oracle.tables.bases.start(key, at: Basis(marketTime: last.marketTime, index: index.price, forward: last.price))
  }
}
