// Which deposits can be reversed, and which references a reversal has opened again (CUSTODY-11). This file moves no money.
//
// A deposit to a mistyped key can be taken back as long as that key has never signed. The state forgets nonces after minutes, so
// "has never signed" needs a record of its own, which lasts from the deposit that opens an account until its first signature.

public import Ledger
public import MarketState
public import Primitives
import Wire

public struct DepositReversals: StateTables {
  private struct Tables: StateTables {
    var unclaimed: Table<AccountKey, UnclaimedRecord> = Table(id: TableID(115), since: 4)
    /// What each reference that is open again had credited.
    var reversed: Table<DepositKey, DepositRecord> = Table(id: TableID(116), since: 4)

    mutating func list(_ visitor: inout some TableVisitor) {
      let listed = (visitor.list(&unclaimed), visitor.list(&reversed))
      _ = { Self.requireEveryTable(of: Self.init, in: listed) }
    }
  }

  private var tables: Tables = Tables()

  public init() {}

  public mutating func list(_ visitor: inout some TableVisitor) { tables.list(&visitor) }

  /// The block in which a deposit opened the account, or nil once the account has signed.
  public func opening(of account: AccountID) -> Height? { tables.unclaimed[AccountKey(account)]?.opened }

  /// Whether a reference that has been used may book this: the reversal of its credit, or after that a different credit. The
  /// same credit again is taken for a late retry.
  public func permits(_ booking: Deposit) -> Bool {
    guard booking.amount < 0 else {
      guard let former = tables.reversed[DepositKey(booking.reference)] else { return false }
      return former.account != booking.account || former.amount != booking.amount
    }
    // The lowest amount has no negation. It wraps to itself, and is refused as not positive.
    let credit = Deposit(account: booking.account, amount: 0 &- booking.amount, reference: booking.reference)
    return credit.amount > 0 && tables.unclaimed[AccountKey(booking.account)]?.credits.contains(credit) == true
  }

  /// Whether the reference's credit was reversed, and nothing has taken its place.
  func isReversed(_ reference: Digest) -> Bool { tables.reversed.contains(DepositKey(reference)) }

  /// Makes one credit irreversible.
  mutating func forgetCredit(_ reference: Digest, of account: AccountID) {
    tables.unclaimed.update(AccountKey(account)) { $0.credits.removeAll { $0.reference == reference } }
  }

  /// Ends the reference's opening for another deposit, because one has taken the place of the reversed one.
  mutating func close(_ reference: Digest) { tables.reversed.remove(DepositKey(reference)) }

  mutating func noteOpening(of account: AccountID, at height: Height) {
    tables.unclaimed.put(UnclaimedRecord(opened: height), for: AccountKey(account))
  }

  /// Notes a credit, a permitted reversal, or the amount 0 that closes a number.
  mutating func note(_ booking: Deposit, at height: Height) {
    let account = AccountKey(booking.account)
    if booking.amount < 0 {
      forgetCredit(booking.reference, of: booking.account)
      let former = DepositRecord(account: booking.account, amount: -booking.amount, height: height)
      tables.reversed.put(former, for: DepositKey(booking.reference))
      return
    }
    close(booking.reference)
    guard booking.amount > 0 else { return }
    tables.unclaimed.update(account) { $0.add(booking) }
  }

  /// Somebody has shown that the account is theirs, so its deposits are final.
  mutating func claim(_ account: AccountID) {
    guard tables.unclaimed.count > 0, !Mutant.has(.signedAccountReversed) else { return }
    tables.unclaimed.remove(AccountKey(account))
  }
}

/// An account that a deposit has opened, and that has never signed.
private struct UnclaimedRecord: TableRecord {
  private static let creditsMax: Int = 16

  let opened: Height
  /// The newest deposits that have not been reversed.
  var credits: [Deposit] = []

  init(opened: Height) { self.opened = opened }

  /// The oldest credit becomes final if there are too many.
  mutating func add(_ credit: Deposit) { credits = Array((credits + [credit]).suffix(Self.creditsMax)) }

  func encode(to writer: inout WireWriter) {
    writer.write(opened)
    writer.write(credits)
  }

  init(from reader: inout WireReader) throws(WireError) {
    opened = try reader.read()
    credits = try reader.readArray(limit: Self.creditsMax)
  }
}
