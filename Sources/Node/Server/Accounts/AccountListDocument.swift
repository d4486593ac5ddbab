// A page of accounts, and its JSON form.

import APIModel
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

struct AccountListDocument: Encodable {
  private struct Row: Encodable {
    let account: String
    let address: String
    let balance: String
    let equity: String
    let initial: String
    let maintenance: String
    let excess: String
    @Nullable var marginUse: String?
  }

  private let accounts: [Row]
  private let fromHeight: UInt64
  private let height: UInt64
  private let stateRoot: String
  private let consistency: String
  @Nullable private var next: String?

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
