// A page of accounts, and its JSON form.

package import APIModel
import Clearing
import Primitives

struct AccountPage: Sendable {
  /// Each as it was at one height, from `fromHeight` to that of `point`.
  var accounts: [AccountSummary]
  let fromHeight: Height
  var point: ReadPoint
  /// The cursor of the next page.
  var next: String?
}

package struct AccountListDocument: Codable {
  package struct Row: Codable {
    package let account: HashText
    package let address: String
    package let balance: DecimalText
    package let equity: DecimalText
    package let initial: DecimalText
    package let maintenance: DecimalText
    package let excess: DecimalText
    /// Initial margin divided by equity, as a decimal. Null if the account is short of margin and has no equity.
    @Nullable package var marginUse: DecimalText?
  }

  package let accounts: [Row]
  /// Each account was read at one height, from this one to height.
  package let fromHeight: UInt64
  package let height: UInt64
  package let stateRoot: HashText
  package let consistency: ConsistencyText
  /// The cursor of the next page; null on the last.
  @Nullable package var next: String?

  init(_ page: AccountPage) {
    accounts = page.accounts.map { row in
      Row(
        account: row.id.hex, address: row.id.address, balance: money(row.cash), equity: money(row.equity),
        initial: money(row.initial), maintenance: money(row.maintenance), excess: money(row.excess),
        marginUse: row.marginUse.map { Decimal.format($0, scale: 6) })
    }
    (fromHeight, height) = (page.fromHeight, page.point.height)
    (stateRoot, consistency) = (page.point.stateRoot, page.point.consistency)
    next = page.next
  }
}
