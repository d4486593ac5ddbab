// A resumed chain authorises no withdrawal of an account that has a payout debt (RESUME-10).
//
// Alice has 1,000,000 USD, and asks for all of it, which has to wait. In blocks that are later dropped, she cancels that request
// and is paid 90,000 USD. The resumed chain still has the request, so her account is empty and the payout becomes her debt. At
// the end of the hold the request returns to her account and pays the debt, which leaves her 910,000 USD.
//
// The house returns by itself only what the owner could have cancelled. A withdrawal that the former chain had authorised may be
// on its way to the debtor, so the hold cannot end until the custodian has said whether it was paid.

import Defaults
import Ledger
import MarketState
import Primitives

extension Custody {
  /// Whether the withdrawal must not be authorised, because its account has a payout debt.
  static func isWithheld(_ record: WithdrawalRecord, in market: MarketState) -> Bool {
    guard market.era.rules.collectsFromHeldWithdrawals, !Mutant.has(.heldWithdrawalPaysDebtor) else { return false }
    return market.payoutDebts[record.account] > 0
  }

  /// Whether this is a debtor's withdrawal that a former chain had authorised. Only the custodian knows if it was paid.
  func awaitsReport(_ number: UInt64, _ record: WithdrawalRecord, in market: MarketState) -> Bool {
    let hadNoDelayLeft = record.payableFrom == WithdrawalRecord.heldFrom
    return hadNoDelayLeft && payoutHold?.isInherited(number) == true && Self.isWithheld(record, in: market)
  }

  /// Refuses to end the hold while a withdrawal awaits its report.
  func requireReportsOnDebtors(in market: MarketState) throws(Rejection) {
    for (number, record) in withdrawals(from: 0, limit: .max) where awaitsReport(number, record, in: market) {
      throw Rejection(.notDue)
    }
  }

  /// Just before the hold ends, returns each debtor's withdrawals, the newest first, until its debt is paid.
  mutating func collectFromHeldWithdrawals(defaults: DefaultManagement, in market: inout MarketState) {
    for (number, record) in withdrawals(from: 0, limit: .max).reversed() where Self.isWithheld(record, in: market) {
      invariant(!awaitsReport(number, record, in: market), "the hold ends without a report on a debtor's withdrawal")
      guard let account = market.portfolios.find(record.account) else { continue }
      // Cash that has arrived since the debit may make the return unnecessary.
      Self.collectDebt(of: account, defaults: defaults, in: &market)
      guard Self.isWithheld(record, in: market) else { continue }
      close(number, record, paid: false, in: &market)
      // Validators who are no quorum may have attested its payment.
      tables.attestations.remove(Attestation.payment(withdrawal: number, paid: true).key)
      Self.collectDebt(of: account, defaults: defaults, in: &market)
    }
  }
}
