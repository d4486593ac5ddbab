// Collateral of validators, apart from the money that they trade with (rules G1 to G5).
//
// G1  A bond is posted from the main account of the validator's identity key, out of money that its margin does not need.
// G2  Bonds lie in an account of the house that holds nothing else. They carry no margin and earn nothing.
// G3  A bond is locked while its key is a validator's, while a decided change makes it one, and until the evidence window
//     after the last committee that it was in is over: as long as there can be evidence against it.
// G4  What is slashed goes to the insurance fund, and never more than there is.
// G5  A bond is its key's: whoever replaces its key posts one for the new key.

public import Ledger
public import Primitives
public import Wire

/// The collateral of one key.
public struct BondRecord: TableRecord, Hashable {
  /// More than 0.
  public var amount: Amount

  init(amount: Amount) { self.amount = amount }
  public func encode(to writer: inout WireWriter) { writer.write(amount) }
  public init(from reader: inout WireReader) throws(WireError) { amount = try reader.read() }
}

extension AccountID {
  /// G2. Opened by the first bond, so that it takes no number from the accounts of a ledger that has none.
  public static var bonds: AccountID { AccountID(words: (0, 0, 0, 9)) }
}

/// The state of the account that holds all bonds (G2).
public enum BondAccount: Sendable {
  /// `hasRoom`: its balance is far enough from the limit to receive money.
  case open(hasRoom: Bool)
  /// `canOpen`: the ledger has room for another account.
  case missing(canOpen: Bool)
}

/// Records how much each key has bonded. The money moves when the engine applies the returned effects.
public struct BondBook: StateTables {
  private var records: Table<AccountKey, BondRecord> = Table(id: GovernanceTable.bonds)

  public mutating func list(_ visitor: inout some TableVisitor) {
    let listed = visitor.list(&records)
    _ = { Self.requireEveryTable(of: Self.init, in: listed) }
  }

  public func amount(of id: AccountID) -> Amount { records[AccountKey(id)]?.amount ?? 0 }

  /// Every bond, in an order that differs between nodes: for audits only.
  public func forEach(_ body: (AccountID, Amount) -> Void) {
    records.forEach { key, _, record in body(key.id, record.amount) }
  }

  /// G1
  mutating func post(
    _ amount: Amount, from id: AccountID, into account: BondAccount
  ) throws(GovernanceError) -> [GovernanceEffect] {
    invariant(amount > 0, "the engine did not check the amount of a bond")
    if case .open(hasRoom: false) = account { throw .badAmount }
    guard let total = self.amount(of: id).adding(amount) else { throw .badAmount }
    if case .missing(canOpen: false) = account { throw .limitReached }
    records.put(BondRecord(amount: total), for: AccountKey(id))
    return [
      .ensureAccount(.bonds), .transfer(amount, from: id, to: .bonds),
      .bondChanged(account: id, change: amount, amount: total),
    ]
  }

  /// G3
  mutating func release(_ amount: Amount, to id: AccountID) -> [GovernanceEffect] {
    let bonded: Amount = self.amount(of: id)
    setBond(bonded - amount, of: id)
    return [
      .transfer(amount, from: .bonds, to: id), .bondChanged(account: id, change: -amount, amount: bonded - amount),
    ]
  }

  /// G4: what was taken.
  mutating func slash(_ id: AccountID, _ partsPerMillion: Int64) -> Amount {
    guard partsPerMillion > 0, let record = records[AccountKey(id)] else { return 0 }
    let part: Int128 = (Int128(record.amount) * Int128(partsPerMillion) + 999_999) / 1_000_000
    let taken: Amount = min(record.amount, Int64(clamping: part))
    setBond(record.amount - taken, of: id)
    return taken
  }

  private mutating func setBond(_ amount: Amount, of id: AccountID) {
    invariant(amount >= 0, "more was taken from a bond than it holds")
    if amount > 0 {
      records.put(BondRecord(amount: amount), for: AccountKey(id))
    } else {
      records.remove(AccountKey(id))
    }
  }
}
