// DEFAULT-7 and DEFAULT-8: relief for an account that another's default has left short of margin.
//
// It excuses only the amount that the default took away, so having a single lot torn up protects nobody.

public import Ledger
public import Primitives
public import Wire

public struct ReliefRecord: TableRecord {
  /// Real time.
  private static let period: Timestamp = 10 * Duration64.minute

  /// By how much defaults have lowered the account's equity less its maintenance margin.
  public private(set) var amount: Amount = 0
  /// The end of its time to hedge again.
  public private(set) var until: Timestamp = 0

  init() {}

  /// The time starts again only if the amount at least doubles, so small tear-ups cannot prolong it.
  mutating func add(_ more: Amount, at now: Timestamp) {
    if more >= amount { until = now.saturatingAdding(Self.period) }
    amount = amount.saturatingAdding(more)
  }

  /// Whether the account is solvent, and would cover its maintenance margin but for the defaults.
  func excuses(_ state: Requirement) -> Bool { state.equity >= max(0, state.maintenance - amount) }

  /// PERIOD-3
  mutating func pause(for span: Timestamp) { until = until.saturatingAdding(span) }

  public func encode(to writer: inout WireWriter) {
    writer.write(amount)
    writer.write(until)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    amount = max(0, try reader.read())
    until = try reader.read()
  }
}

extension ReleasedRules {
  func relief(of account: AccountIndex) -> ReliefRecord? { tables.reliefs[self[account].key] }

  /// Called after a tear-up or a haircut has changed the account.
  func grantRelief(to account: AccountIndex, since before: Requirement) {
    let after = portfolios.requirement(account)
    let lost = Int128(before.equity) - Int128(before.maintenance) - Int128(after.equity) + Int128(after.maintenance)
    guard lost > 0, after.excess < 0 else { return }
    var record = relief(of: account) ?? ReliefRecord()
    record.add(Amount(clamping: lost), at: totals.timestamp)
    tables.reliefs.put(record, for: self[account].key)
  }

  /// Relief ends once the account covers its initial margin, or its maintenance margin after the time is over.
  func reviewRelief(_ account: AccountIndex, _ state: Requirement) {
    guard let record = relief(of: account), state.equity >= state.maintenance, !holdsPriceInDoubt(account) else {
      return
    }
    let key = self[account].key
    if state.excess >= 0 || record.until <= totals.timestamp && !tables.isInLiquidation(key) {
      tables.reliefs.remove(key)
    }
  }

  /// Before new prices, so that relief cannot outlast a new hedge and excuse risk that was taken afterwards.
  func endReliefOfCovered() {
    for key in tables.reliefs.sortedKeys() {
      guard let account = find(key.id), !holdsPriceInDoubt(account) else { continue }
      if portfolios.requirement(account).excess >= 0 { tables.reliefs.remove(key) }
    }
  }

  /// DEFAULT-7: its liquidation does not begin.
  func hasTimeToHedge(_ account: AccountIndex, _ state: Requirement) -> Bool {
    guard let record = relief(of: account), !Mutant.has(.noTimeToHedge) else { return false }
    return totals.timestamp < record.until && record.excuses(state)
  }

  /// DEFAULT-8: its liquidation pays no fee or reward.
  func isExcused(_ account: AccountIndex, _ state: Requirement) -> Bool {
    !state.isOnSale && relief(of: account)?.excuses(state) == true && !Mutant.has(.excusedAccountCharged)
  }

  /// The maintenance margin that the account's own trades have brought about.
  func ownMargin(_ account: AccountIndex, _ state: Requirement) -> Amount {
    max(0, state.maintenance - (relief(of: account)?.amount ?? 0))
  }
}
