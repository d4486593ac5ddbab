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
    let status = try await api.read(RequestPath("status"), timeout: timeout)
    let rules = ProtocolRules(version: ProtocolVersion(clamping: status["protocolVersion"]?.integer ?? 1))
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

  private func withdrawalsOfDebtors() async throws(CommandFailure) -> [Int64] {
    var found: [Int64] = []
    var first: Int64 = 1
    while true {
      let page = try await api.read(RequestPath("withdrawals").with("from", String(first)), timeout: timeout)
      let open = (page["withdrawals"]?.array ?? []).compactMap(Self.numberAndAccount)
      guard let last = open.last, last.number >= first else { return found }
      let names = open.map { RecordName(PayoutDebts.tableID, AccountKey($0.account)) }
      let height = Height(clamping: page["height"]?.integer ?? 0)
      let debts = try await api.records(names, atLeast: height, timeout: timeout).values
      found += zip(open, debts).filter { $1 != nil }.map(\.0.number)
      first = last.number.saturatingAdding(1)
    }
  }

  private static func numberAndAccount(of withdrawal: JSONValue) -> (number: Int64, account: AccountID)? {
    guard let number = withdrawal["withdrawal"]?.integer,
      let account = withdrawal["account"]?.string.flatMap({ AccountID(hex: $0) })
    else { return nil }
    return (number, account)
  }
}
