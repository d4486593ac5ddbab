// HISTORY-8: an account's funding by the hour. FundingTracker.swift explains the records. A page reads only the account's own and
// the perpetuals' hours, and skips the time in which the account held nothing.

public import ClearingModel
public import Ledger
public import Primitives

/// An account's funding in one perpetual and one hour.
public struct FundingPayment: Hashable, Sendable {
  /// The start of the hour.
  public let time: Timestamp
  public let instrument: InstrumentID
  /// Negative if the account paid.
  public fileprivate(set) var received: Amount

  fileprivate var cursor: HistoryCursor { HistoryCursor(time, instrument.raw) }
}

extension HistoryReader {
  /// The payments of the hours that overlap the range, newest first. Nothing may be saved during the call.
  ///
  /// The hour in which the range starts counts from the account's last fill at or before that start, if it has one. Payments of
  /// zero count towards the limit but are left out, so a page can be short and still have a `next`.
  public func funding(of account: AccountID, in perpetuals: [InstrumentID], _ page: HistoryPage) throws(StoreError) -> (
    payments: [FundingPayment], next: HistoryCursor?
  ) {
    let first = page.first
    let firstHour = CandleInterval.hour.start(of: page.since)
    var found: [FundingPayment] = []
    for id in perpetuals {
      var range = HistoryPage(limit: page.limit + 1)
      range.since = firstHour
      // A page can end between two perpetuals of one hour.
      range.until = id.raw <= first.number ? first.time : first.time.saturatingAdding(-1)
      let position = PositionKey(account, id)
      for var payment in try payments(of: position, range) {
        if payment.time < page.since { payment.received &-= try lastNote(of: position, until: page.since) }
        found.append(payment)
      }
    }
    found.sort { ($0.time, $0.instrument.raw) > ($1.time, $1.instrument.raw) }
    return (found.prefix(page.limit).filter { $0.received != 0 }, found.dropFirst(page.limit).first?.cursor)
  }

  /// Goes back from one change of the position to the one before, until it has the range's limit or more.
  private func payments(of position: PositionKey, _ range: HistoryPage) throws(StoreError) -> [FundingPayment] {
    let id = position.instrument
    var found: [FundingPayment] = []
    var until = range.until
    while found.count < range.limit, until >= range.since, let (hour, held) = try lastHeld(position, until: until) {
      if held.quantity != 0 {
        var unchanged = HistoryPage(limit: range.limit - found.count)
        unchanged.since = max(range.since, hour.saturatingAdding(1))
        unchanged.until = until
        for later in try hours(of: id, unchanged) {
          found.append(FundingPayment(time: later.time, instrument: id, received: 0 &- held.quantity &* later.change))
        }
      }
      guard hour >= range.since, found.count < range.limit else { break }
      let paid: FundingHour? = try record(HistoryKeys.fundingHours(of: id, in: .accounts) + HistoryCursor(hour, 0).key)
      found.append(FundingPayment(time: hour, instrument: id, received: held.received(after: paid?.change ?? 0)))
      until = hour - 1
    }
    return found
  }

  private func lastHeld(_ position: PositionKey, until time: Timestamp) throws(StoreError) -> (Timestamp, HeldHour)? {
    var range = HistoryPage(limit: 1)
    range.until = time
    var found: (Timestamp, HeldHour)?
    try store.scan(HistoryKeys.heldHours(of: position.account, in: position.instrument), range) {
      (place, value) throws(StoreError) in
      found = (place.time, try Self.decode(value) as HeldHour)
      return false
    }
    return found
  }

  /// What the account had received in the hour of `time`, at its last fill until then.
  private func lastNote(of position: PositionKey, until time: Timestamp) throws(StoreError) -> Amount {
    var range = HistoryPage(limit: 1)
    range.since = CandleInterval.hour.start(of: time)
    range.until = time
    let prefix = HistoryKeys.fundingNotes(of: position.account, in: position.instrument)
    let notes: [FundingNote] = try store.records(prefix, range).found
    return notes.first?.received ?? 0
  }

  private func hours(of id: InstrumentID, _ range: HistoryPage) throws(StoreError) -> [FundingHour] {
    try store.records(HistoryKeys.fundingHours(of: id, in: .accounts), range).found
  }
}
