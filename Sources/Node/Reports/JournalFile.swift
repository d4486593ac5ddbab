// The day as a double-entry journal in hledger's format, from the house's side: what it owes is negative.

import Clearing
import Governance
import Primitives
import Statements

struct JournalFile {
  static let clients: String = "liabilities:accounts"
  private static let opening: String = "equity:opening"
  /// Both sides of a payment pass through the account of its kind, which therefore ends the day at zero.
  private static let clearing: [String] = CashMovement.Kind.allCases.map { "clearing:\($0)" }

  let file: ReportFile
  let date: String

  static func name(of statement: Statement) -> String {
    guard statement.isHouse else { return clients + ":" + statement.account.hex }
    return switch statement.account {
    case SystemAccount.external.id: "assets:custodian"
    case SystemAccount.fees.id: "revenues:fees"
    case SystemAccount.insurance.id: "equity:insurance-fund"
    case SystemAccount.rounding.id: "equity:rounding"
    case SystemAccount.houseCapital.id: "equity:house-capital"
    case SystemAccount.variation.id: "liabilities:variation"
    case SystemAccount.withdrawals.id: "liabilities:pending-withdrawals"
    case SystemAccount.defaultFund.id: "liabilities:default-fund"
    case .bonds: "liabilities:validator-bonds"
    case .sealFees: "liabilities:sealing-fees"
    case .escrow: "liabilities:escrow"
    default: "liabilities:house:" + statement.account.hex
    }
  }

  func begin(_ summary: ReportSummary) throws {
    for field in summary.fields { try file.line("; \(field.name) \(field.value)") }
    try file.line("\ncommodity 1000.000000 USD")
  }

  /// The opening balance is assigned, so it posts nothing after the journal of the day before.
  func add(_ statement: Statement) throws {
    let (name, opening, closing) = (Self.name(of: statement), statement.opening, statement.closing)
    try file.line("\n\(date) opening balance\n    \(name)  = \(dollars(0 &- opening)) USD\n    \(Self.opening)")
    try file.line("\n\(date) movements\n    \(name)  \(dollars(opening &- closing)) USD = \(dollars(0 &- closing)) USD")
    for (account, amount) in zip(Self.clearing, statement.movements) where amount != 0 {
      try file.line("    \(account)  \(dollars(amount)) USD")
    }
  }

  /// A payout debt moves no cash until it is collected, so it is a comment and changes no balance.
  func note(debt: Amount, of statement: Statement) throws {
    try file.line("\n; payoutDebt \(Self.name(of: statement)) \(dollars(debt)) USD")
  }

  /// A correction's cash is part of the day's deposits, so this comment only explains it.
  func note(correction fields: [String]) throws { try file.line("; correction " + fields.joined(separator: ", ")) }

  func end() throws {
    try file.line("\n\(date) the books balance")
    for account in [Self.opening] + Self.clearing { try file.line("    \(account)  0 USD = 0 USD") }
    try file.line()
  }
}
