// The steps by which the custodian, or a quorum, books what a resumed chain's dropped blocks did outside (RESUME-7).
//
// A *payout* debits a withdrawal that was paid but is no longer in the state. A *correction* moves cash between the fee account
// and an account. *Finish* ends the hold. The fee account advances whatever an account cannot pay.

import Defaults
import Ledger
import MarketState
import Primitives
import Trading

extension Custody {
  /// How many steps of one validator may wait for a quorum.
  private static let waitingStepsMax: Int = 1_024

  /// Throws unless the step can be true and is still open.
  func validate(_ step: ReconciliationStep, from signer: PublicKey, during hold: PayoutHold, in market: MarketState)
    throws(Rejection)
  {
    let held = -Int128(market.portfolios.cash(.external))
    switch step {
    case .finish: return try requireReportsOnDebtors(in: market)
    case .payout(let source, let number, _, let amount):
      guard market.terms.pays(from: source) else { throw Rejection(.unknownSource) }
      guard number >= hold.firstLost, number < hold.firstNew, withdrawal(number) == nil else {
        throw Rejection(.unknownWithdrawal)
      }
      guard amount > 0, amount <= Limits.maxTransfer else { throw Rejection(.badAmount) }
      guard !tables.deposits.contains(hold.reference(of: step)) else { throw Rejection(.duplicateReference) }
      guard Int128(amount) <= held else { throw Rejection(.notHeld) }
    case .correction(let number, _, let amount):
      guard number > 0, amount != 0, amount.magnitude <= Limits.maxTransfer else { throw Rejection(.badAmount) }
      guard !tables.deposits.contains(hold.reference(of: step)) else { throw Rejection(.duplicateReference) }
      // A credit may overdraw the fee account, but not by more than the house holds.
      guard amount < 0 || Int128(amount) - Int128(market.portfolios.cash(.fees)) <= held else {
        throw Rejection(.notHeld)
      }
    }
    // Joining a step that waits already adds no record.
    if tables.attestations.contains(step.attestation.key) { return }
    guard waitingSteps(of: signer) < Self.waitingStepsMax else { throw Rejection(.limitReached) }
  }

  private func waitingSteps(of signer: PublicKey) -> Int {
    var waiting = 0
    tables.attestations.forEach { _, _, record in
      waiting += record.entries.count { $0.validator == signer && ReconciliationStep($0.attestation) != nil }
    }
    return waiting
  }

  /// Executes a step that has passed `validate`. Nothing has changed when this throws.
  mutating func execute(
    _ step: ReconciliationStep, during hold: PayoutHold, trading: inout Trading, defaults: DefaultManagement,
    in market: inout MarketState
  ) throws(Rejection) {
    switch step {
    case .finish:
      collectFromHeldWithdrawals(defaults: defaults, in: &market)
      endHold(trading: &trading, in: market)
    case .correction(_, let id, let amount):
      let account = try book(amount, for: id, as: hold.reference(of: step), in: market)
      if amount > 0 {
        let beyondDebt = market.payoutDebts.reduce(by: amount, for: id)
        Self.payFromFees(beyondDebt, to: account, in: &market)
      } else {
        let payable = demand(-amount, of: account, during: hold, trading: &trading, defaults: defaults, in: &market)
        Self.payFromFees(-payable, to: account, in: &market)
      }
    case .payout(let source, let number, let id, let amount):
      let account = try book(-amount, for: id, as: hold.reference(of: step), in: market)
      let payable = demand(amount, of: account, during: hold, trading: &trading, defaults: defaults, in: &market)
      Self.payFromFees(amount - payable, to: account, in: &market)
      market.portfolios.move(amount, from: account, to: .external)
      market.log.countWithdrawal(amount)
      if market.terms.hasSources { countPayment(amount, by: source) }
      market.emit(.withdrawalRequested(number: number, account: id, amount: amount))
      market.emit(.withdrawalClosed(number: number, account: id, amount: amount, paid: true))
    }
  }

  /// Records a step's signed amount among the deposits, so that it cannot be repeated. Returns the account that it concerns.
  private mutating func book(_ amount: Amount, for id: AccountID, as reference: DepositKey, in market: MarketState)
    throws(Rejection) -> AccountIndex
  {
    guard !id.isReserved, let account = market.portfolios.find(id) else { throw Rejection(.unknownAccount) }
    guard amount < 0 || market.portfolios.hasRoom(account) else { throw Rejection(.badAmount) }
    let record = DepositRecord(account: id, amount: amount, height: market.height)
    if !Mutant.has(.lostPayoutRepeatable) { tables.deposits.put(record, for: reference) }
    return account
  }
}

extension PayoutHold {
  /// A payout's number counts once for ever, and a correction's once in each hold.
  fileprivate func reference(of step: ReconciliationStep) -> DepositKey {
    let scope: UInt64 = if case .correction = step { firstNew } else { 0 }
    return DepositKey(Digest(words: (.max, .max, scope, step.attestation.key.number)))
  }
}

extension Digest {
  /// Whether it has the form in which a reconciliation's steps are recorded among the deposits.
  var isOfReconciliation: Bool { words.0 == .max && words.1 == .max }
}
