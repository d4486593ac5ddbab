// CUSTODY-11: which deposits can be reversed, and which references a reversal has opened again. It moves no money.
//
// The state forgets nonces after minutes, so "has never signed" needs a record: from the deposit that opens an account until its
// first signature.

public import Ledger
public import Primitives
import Wire

public struct DepositReversals: StateTables {
  private struct Tables: StateTables {
    var unclaimed: Table<AccountKey, UnclaimedRecord> = Table(id: TableID(115), since: 4)
    /// What each open reference had credited.
    var reversed: Table<DepositKey, DepositRecord> = Table(id: TableID(116), since: 4)

    mutating func list(_ visitor: inout some TableVisitor) {
      let listed = (visitor.list(&unclaimed), visitor.list(&reversed))
      _ = { Self.requireEveryTable(of: Self.init, in: listed) }
    }
  }

  private var tables: Tables = Tables()

  public init() {}

  public mutating func list(_ visitor: inout some TableVisitor) { tables.list(&visitor) }

  /// The block in which a deposit opened the account. Nil once it has signed.
  public func opening(of account: AccountID) -> Height? { tables.unclaimed[AccountKey(account)]?.opened }

  /// Whether a reference that has been used may book this: the reversal of its credit, or after that another credit. The same
  /// credit again is a late retry.
  func permits(_ booking: Deposit) -> Bool {
    guard booking.amount < 0 else {
      guard let former = tables.reversed[DepositKey(booking.reference)] else { return false }
      return (former.account, former.amount) != (booking.account, booking.amount)
    }
    let credit = Deposit(account: booking.account, amount: 0 &- booking.amount, reference: booking.reference)
    return credit.amount > 0 && tables.unclaimed[AccountKey(booking.account)]?.credits.contains(credit) == true
  }

  mutating func noteOpening(of account: AccountID, at height: Height) {
    tables.unclaimed.put(UnclaimedRecord(opened: height), for: AccountKey(account))
  }

  /// A credit, a permitted reversal, or the amount 0 that closes a number.
  mutating func note(_ booking: Deposit, at height: Height) {
    let (account, reference) = (AccountKey(booking.account), DepositKey(booking.reference))
    if booking.amount < 0 {
      tables.unclaimed.update(account) { $0.credits.removeAll { $0.reference == booking.reference } }
      tables.reversed.put(
        DepositRecord(account: booking.account, amount: -booking.amount, height: height), for: reference)
      return
    }
    tables.reversed.remove(reference)
    guard booking.amount > 0 else { return }
    tables.unclaimed.update(account) { $0.credits = Array(($0.credits + [booking]).suffix(UnclaimedRecord.creditsMax)) }
  }

  /// Somebody has shown that the account is theirs, so its deposits are final.
  mutating func claim(_ account: AccountID) {
    if tables.unclaimed.count > 0, !Mutant.has(.signedAccountReversed) { tables.unclaimed.remove(AccountKey(account)) }
  }
}

private struct UnclaimedRecord: TableRecord {
  static let creditsMax: Int = 16

  let opened: Height
  /// The newest deposits that have not been reversed.
  var credits: [Deposit] = []

  init(opened: Height) { self.opened = opened }

  func encode(to writer: inout WireWriter) {
    writer.write(opened)
    writer.write(credits)
  }

  init(from reader: inout WireReader) throws(WireError) {
    opened = try reader.read()
    credits = try reader.readArray(limit: Self.creditsMax)
  }
}
