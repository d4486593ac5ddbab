// The attester's own metrics, beside those that every service has.

import Client
import Ethereum
import Primitives
import ServiceKit

enum VaultMetrics {
  private static let unitsPerDollar: Double = 1e6

  /// Nothing but the counters is given while the vault cannot be read, so that no alert rests on an old figure.
  /// `pass` is nil if only the newest block could be read.
  static func text(
    of survey: VaultSurvey?, finalized: EthereumBlock?, pass: AttesterPass?, sent: [AttestationSender.Kind: Int]
  )
    -> PrometheusText
  {
    var text = PrometheusText()
    text.add(
      .counter(
        "novation_vault_attestations_total",
        "Attestations of this process that the network accepted, by `kind`: deposit, paid or unpaid."),
      AttestationSender.Kind.allCases.map { ([("kind", $0.rawValue)], Double(sent[$0] ?? 0)) })
    guard let survey else { return text }
    let report = survey.report
    if let reserves = survey.reserves {
      text.add(
        .gauge(
          "novation_vault_surplus_usd",
          "What the vault has beyond the books, allowing for money under way. Negative for a shortfall."),
        Double(reserves.surplus) / unitsPerDollar)
      text.add(
        .gauge(
          "novation_vault_deposit_numbers_ahead",
          "Deposit numbers that the books have used and the vault has not reached."),
        Double(reserves.numbersAhead))
    }
    text.add(.gauge("novation_vault_balance_usd", "The vault's tokens."), Double(report.balance) / unitsPerDollar)
    text.add(
      .gauge("novation_vault_allowance_usd", "What the vault's daily limit lets it pay now."),
      Double(report.allowance) / unitsPerDollar)
    text.add(.gauge("novation_vault_frozen", "1 while the vault is frozen."), report.isFrozen ? 1 : 0)
    text.add(
      .gauge("novation_vault_change_announced", "1 while the guardian has announced a change."),
      report.announcement == nil ? 0 : 1)
    guard let finalized else { return text }
    text.add(
      .gauge("novation_vault_finalized_age_seconds", "Age of Ethereum's finalized block, by the network's time."),
      Double(survey.age(ofSeconds: finalized.seconds) / Duration64.second))
    guard let pass else { return text }
    text.add(
      .gauge("novation_vault_deposits_waiting", "Deposits that are finalized but not credited."),
      Double(pass.waitingDeposits))
    text.add(
      .gauge("novation_vault_withdrawals_waiting", "Authorised withdrawals without a finalized payment."),
      Double(survey.unpaidCount))
    return text
  }
}
