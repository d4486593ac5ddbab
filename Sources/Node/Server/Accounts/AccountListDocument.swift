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
    package let account: String
    package let address: String
    package let balance: String
    package let equity: String
    package let initial: String
    package let maintenance: String
    package let excess: String
    @Nullable package var marginUse: String?
  }

  package let accounts: [Row]
  package let fromHeight: UInt64
  package let height: UInt64
  package let stateRoot: String
  package let consistency: String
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
