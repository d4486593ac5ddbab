// Tells the custodian of a version 4 network that it would release a debtor's withdrawals. Later versions prevent that themselves
// (RESUME-10), and earlier ones record no debts.

import APIModel
import ChainModel
import Clearing
import Client
import Ledger
import Platform
import Primitives

struct DebtorCheck {
  let api: NodeAPI
  let timeout: Duration

  /// Throws if finishing the reconciliation would authorise a withdrawal of an account that has a payout debt.
  func run() async throws(CommandFailure) {
    let rules = try await api.progress(timeout: timeout).rules
    guard !rules.collectsFromHeldWithdrawals else { return }
    let numbers = try await withdrawalsOfDebtors().map(String.init).joined(separator: ", ")
    guard !numbers.isEmpty else { return }
    throw CommandFailure(
      .failed,
      "protocol version \(rules.version) would pay accounts that owe the house, by these withdrawals: \(numbers)",
      hint: """
        report each with `novation attest payment`, as paid or not; with funding sources, upgrade to version 5 first; or \
        add --pay-debtors
        """)
  }

  private func withdrawalsOfDebtors() async throws(CommandFailure) -> [UInt64] {
    var found: [UInt64] = []
    var first: UInt64 = 1
    while true {
      let path = RequestPath("withdrawals").with("from", String(first))
      let page = try await api.read(WithdrawalsDocument.self, at: path, timeout: timeout)
      let open = page.withdrawals.compactMap { entry in
        AccountID(hex: entry.account).map { (number: entry.withdrawal, account: $0) }
      }
      guard let last = open.last, (first..<UInt64.max).contains(last.number) else { return found }
      let names = open.map { RecordName(PayoutDebts.tableID, AccountKey($0.account)) }
      let debts = try await api.records(names, atLeast: page.height, timeout: timeout).values
      found += zip(open, debts).filter { $1 != nil }.map(\.0.number)
      first = last.number + 1
    }
  }
}
