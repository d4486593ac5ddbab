// Keeps the trusted rounds of each index for as long as a settlement price can need them (rule 27, DOUBT-5).

public import ClearingModel
import Ledger
public import Primitives

extension Oracle {
  /// The index of the latest trusted round. Nil before the first.
  public func lastTrustedIndex(of underlying: UnderlyingID) -> Price? {
    guard let round = trustedRounds[underlying]?.last else { return nil }
    return tables.history[HistoryKey(underlying, round)]?.price
  }

  /// The index of the latest trusted round up to `limit`. Nil if no such round is kept.
  public func trustedIndex(of underlying: UnderlyingID, atOrBefore limit: Round) -> Price? {
    guard let round = trustedRounds[underlying]?.last(where: { $0 <= limit }) else { return nil }
    return tables.history[HistoryKey(underlying, round)]?.price
  }

  /// Adds an index round to the history, and prunes the history as of the `previous` round. An expiry between the two has yet to
  /// settle, so the new round's time would prune too much.
  mutating func keepForSettlement(_ record: FeedRecord, of underlying: UnderlyingID, after previous: FeedRecord?) {
    if let previous { pruneHistory(of: underlying, forExpiriesAfter: previous.marketTime) }
    appendTrustedRound(record.round, HistoryRecord(marketTime: record.marketTime, price: record.price), of: underlying)
  }

  mutating func appendTrustedRound(_ round: Round, _ record: HistoryRecord, of underlying: UnderlyingID) {
    tables.history.put(record, for: HistoryKey(underlying, round))
    trustedRounds[underlying, default: []].append(round)
  }

  /// Removes the oldest rounds that no later expiry can need. A mean takes a least number of rounds, and the last round before
  /// its window, whose price the window opens with. So a round can go once its successor lies before the window too (rule 27).
  private mutating func pruneHistory(of underlying: UnderlyingID, forExpiriesAfter marketTime: Timestamp) {
    while trustedRounds[underlying]?.count ?? 0 > Limits.settlementRounds {
      guard let secondRound = trustedRounds[underlying]?[1],
        let second = tables.history[HistoryKey(underlying, secondRound)],
        second.marketTime <= marketTime - Limits.settlementWindow,
        let oldestRound = trustedRounds[underlying]?.removeFirst()
      else { return }
      tables.history.remove(HistoryKey(underlying, oldestRound))
    }
  }
}
