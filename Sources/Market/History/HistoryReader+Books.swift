// HISTORY-7: an account's books now and at a past cut-off. These reads touch only that account's records.

public import ClearingModel
public import Ledger
public import Primitives
import Wire

extension HistoryReader {
  /// The oldest block after which `books(_:before:)` is right. Pruning raises it, so ask after reading the books.
  public func journalStart() throws(StoreError) -> Height {
    let coverage: ProfitJournal.Coverage? = try record(HistoryKeys.journalCoverage)
    return coverage?.start ?? .max
  }

  /// The saved books, with every instrument that the account has held since a market time. Nothing may be saved during the call.
  ///
  /// - Parameter open: The instruments that it holds now.
  /// - Returns: Nil if it has ended more than `endedMax` positions since that day began. An instrument counts once a day.
  public func books(
    of account: AccountID, holding open: [InstrumentID], since time: Timestamp, endedMax: Int = AccountBooks.endedMax
  ) throws(StoreError) -> AccountBooks? {
    let prefix = HistoryKeys.endedPositions(of: account)
    var ended: [InstrumentID] = []
    try store.scan(from: HistoryKeys.endedPosition(of: account, in: InstrumentID(raw: 0), at: time)) { key, _ in
      guard key.starts(with: prefix) else { return false }
      ended.append(InstrumentID(raw: HistoryKeys.lastNumber(of: key)))
      return ended.count <= endedMax
    }
    guard ended.count <= endedMax else { return nil }
    var books = AccountBooks(account: account, profit: try profit(of: account))
    for instrument in Set(open + ended) { books.positions[instrument] = try position(of: account, in: instrument) }
    return books
  }

  /// The books after the last block before `cutOff`, without marks. Later blocks may be saved during the call.
  ///
  /// - Parameters:
  ///   - present: From `books(of:holding:since:)`, with a time that is no later than `cutOff`.
  ///   - cutOff: A whole minute of market time, which the block of `present` has reached.
  public func books(_ present: AccountBooks, before cutOff: Timestamp) throws(StoreError) -> AccountBooks {
    let account = present.account
    var past = AccountBooks(
      account: account, profit: try firstEntry(of: account, in: nil, from: cutOff) ?? present.profit)
    for (instrument, position) in present.positions {
      past.positions[instrument] = try firstEntry(of: account, in: instrument, from: cutOff) ?? position
    }
    return past
  }

  private func firstEntry<Record: WireDecodable>(
    of account: AccountID, in instrument: InstrumentID?, from time: Timestamp
  ) throws(StoreError) -> Record? {
    let prefix = HistoryKeys.journal(of: account, in: instrument)
    var found: Record?
    try store.scan(from: HistoryKeys.journal(of: account, in: instrument, at: time)) {
      (key, value) throws(StoreError) in
      if key.starts(with: prefix) { found = try Self.decode(value) as Record }
      return false
    }
    return found
  }
}
