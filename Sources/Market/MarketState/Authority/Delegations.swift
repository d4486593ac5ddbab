// Delegated keys: an account lets another key act for it, within limits, and can take that right back (K1 to K5).
//
// For example, a fund keeps its own key offline, and gives its trading program a key that may only trade BTC in orders
// of up to 100,000 USD. If that key leaks, the thief cannot withdraw.

public import Ledger
import Primitives

public struct Delegations: StateTables {
  public struct Tables: StateTables {
    public fileprivate(set) var delegations: Table<AccountKey, DelegationsRecord> = Table(id: TableID(21))
    /// The times at which keys end, for those that have one (KEY-1).
    public fileprivate(set) var keyExpiries: Table<AccountKey, KeyExpiriesRecord> = Table(id: TableID(74), since: 3)

    public mutating func list(_ visitor: inout some TableVisitor) {
      let listed = (visitor.list(&delegations), visitor.list(&keyExpiries))
      _ = { Self.requireEveryTable(of: Self.init, in: listed) }
    }
  }

  /// A key ends at a height, and possibly at a time, so whether it is valid depends on both.
  struct Moment {
    let height: Height
    let time: Timestamp
  }

  public private(set) var tables: Tables = Tables()
  /// The valid keys at the start of the block, for the accounts that have changed them since.
  private var atBlockStart: [AccountID: [Delegation]] = [:]
  private(set) var index: DelegatorIndex = DelegatorIndex()

  public init() {}

  public mutating func list(_ visitor: inout some TableVisitor) { tables.list(&visitor) }

  mutating func beginBlock() { atBlockStart.removeAll() }

  // MARK: Reading

  func valid(of id: AccountID, at now: Moment) -> [Delegation] { all(of: id).filter { isValid($0, of: id, at: now) } }

  func valid(of id: AccountID, for signer: PublicKey, at now: Moment) -> Delegation? {
    all(of: id).first { $0.key == signer && isValid($0, of: id, at: now) }
  }

  func hasValidKey(of id: AccountID, for delegate: AccountID, at now: Moment) -> Bool {
    all(of: id).contains { AccountID($0.key) == delegate && isValid($0, of: id, at: now) }
  }

  func validAtBlockStart(of id: AccountID, now: Moment) -> [Delegation] { atBlockStart[id] ?? valid(of: id, at: now) }

  private func all(of id: AccountID) -> [Delegation] { tables.delegations[AccountKey(id)]?.delegations ?? [] }

  private func isValid(_ delegation: Delegation, of id: AccountID, at now: Moment) -> Bool {
    guard delegation.until >= now.height else { return false }
    if tables.keyExpiries.count == 0 || Mutant.has(.keyOutlivesExpiry) { return true }
    let expiry = tables.keyExpiries[AccountKey(id)]?.times[delegation.key] ?? .max
    return expiry > now.time
  }

  // MARK: Changing

  /// Adds a key, or replaces what it may do. Keys that have ended make room (K1).
  mutating func grant(_ delegation: Delegation, expiresAt: Timestamp?, of id: AccountID, at now: Moment)
    throws(Rejection)
  {
    noteBlockStart(of: id, at: now)
    var kept = valid(of: id, at: now).filter { $0.key != delegation.key }
    guard kept.count < Limits.maxDelegations else { throw Rejection(.limitReached) }
    kept.append(delegation)
    kept.sort { $0.key < $1.key }
    index.remove(all(of: id), of: id)
    index.insert(kept, of: id)
    tables.delegations.put(DelegationsRecord(delegations: kept), for: AccountKey(id))
    setExpiry(expiresAt, of: delegation.key, among: kept, of: id)
  }

  mutating func revoke(_ key: PublicKey, of id: AccountID, at now: Moment) throws(Rejection) {
    var kept = all(of: id)
    guard let index = kept.firstIndex(where: { $0.key == key }) else { throw Rejection(.unknownKey) }
    noteBlockStart(of: id, at: now)
    self.index.remove([kept.remove(at: index)], of: id)
    setExpiry(nil, of: key, among: kept, of: id)
    if kept.isEmpty {
      tables.delegations.remove(AccountKey(id))
    } else {
      tables.delegations.put(DelegationsRecord(delegations: kept), for: AccountKey(id))
    }
  }

  private mutating func noteBlockStart(of id: AccountID, at now: Moment) {
    if atBlockStart[id] == nil { atBlockStart[id] = valid(of: id, at: now) }
  }

  /// Sets or removes one key's time, and drops the times of keys that the account no longer has.
  private mutating func setExpiry(_ time: Timestamp?, of key: PublicKey, among kept: [Delegation], of id: AccountID) {
    guard time != nil || tables.keyExpiries.contains(AccountKey(id)) else { return }
    var record = tables.keyExpiries[AccountKey(id)] ?? KeyExpiriesRecord()
    record.times[key] = time
    record.times = record.times.filter { key, _ in kept.contains { $0.key == key } }
    if record.times.isEmpty {
      tables.keyExpiries.remove(AccountKey(id))
    } else {
      tables.keyExpiries.put(record, for: AccountKey(id))
    }
  }

  // MARK: Loading

  /// Takes the records of a scope out of the index before the table is rolled back, and returns their slots.
  public mutating func unload(_ scope: TableScope) -> [Int32] {
    let slots = tables.delegations.slots(in: scope)
    if case .everything = scope {
      index = DelegatorIndex()
      return slots
    }
    for (key, record) in tables.delegations.records(at: slots) { index.remove(record.delegations, of: key.id) }
    return slots
  }

  /// Adds the records in these slots to the index.
  public mutating func load(_ slots: [Int32]) {
    for (key, record) in tables.delegations.records(at: slots) { index.insert(record.delegations, of: key.id) }
  }
}
