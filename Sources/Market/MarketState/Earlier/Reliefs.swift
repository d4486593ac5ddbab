// Relief for an account that another's default has left short of margin, under version 3 (DEFAULT-7, DEFAULT-8).
//
// If a tear-up closes an account's hedge and so raises its maintenance margin by 5,000 USD, the account gets ten
// minutes to hedge again, as long as it lacks no more than those 5,000 USD. Relief excuses only what the default took
// away, so having a single lot torn up protects nobody. Version 4 grants none, and lets those that are running end.

public import Ledger
public import Primitives
public import Wire

public struct ReliefRecord: TableRecord {
  /// The time to hedge again, in real time.
  private static let period: Timestamp = 10 * Duration64.minute

  /// By how much defaults have lowered the account's equity less its maintenance margin.
  public private(set) var amount: Amount = 0
  /// The end of its time to hedge again.
  public private(set) var until: Timestamp = 0

  fileprivate init() {}

  /// The time starts again only if the amount at least doubles, so small tear-ups cannot prolong it.
  fileprivate mutating func add(_ more: Amount, at now: Timestamp) {
    if more >= amount { until = now.saturatingAdding(Self.period) }
    amount = amount.saturatingAdding(more)
  }

  fileprivate mutating func pause(for span: Timestamp) { until = until.saturatingAdding(span) }

  /// Whether the account is solvent, and would cover its maintenance margin but for the defaults.
  public func excuses(_ state: Requirement) -> Bool { state.equity >= max(0, state.maintenance - amount) }

  public func encode(to writer: inout WireWriter) {
    writer.write(amount)
    writer.write(until)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    amount = max(0, try reader.read())
    until = try reader.read()
  }
}

public struct Reliefs: StateTables {
  public private(set) var table: Table<AccountKey, ReliefRecord> = Table(id: TableID(37), since: 3)

  public init() {}

  public mutating func list(_ visitor: inout some TableVisitor) { _ = visitor.list(&table) }

  public subscript(key: AccountKey) -> ReliefRecord? { table[key] }
  public func contains(_ key: AccountKey) -> Bool { table.contains(key) }
  public var count: Int { table.count }
  /// The accounts with relief, in the order of their bytes.
  public var keys: [AccountKey] { table.sortedKeys() }

  /// Adds what a default has just cost the account.
  public mutating func grant(_ amount: Amount, to key: AccountKey, at now: Timestamp) {
    var record = table[key] ?? ReliefRecord()
    record.add(amount, at: now)
    table.put(record, for: key)
  }

  public mutating func end(_ key: AccountKey) { table.remove(key) }

  /// The time to hedge does not run during an outage (PERIOD-3). `time` is when that began.
  public mutating func prolong(by outage: Timestamp, runningAt time: Timestamp) {
    for key in table.sortedKeys() where table[key]?.until ?? 0 > time {
      table.update(key) { $0.pause(for: outage) }
    }
  }
}
