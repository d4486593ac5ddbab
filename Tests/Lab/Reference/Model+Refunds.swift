// The debtor pays first, and what it recovers goes back to those who paid for it: CHARGE-7 and CHARGE-8. Bonds are here too,
// because they matter to the model only as money of a debtor's (G1 to G3).

import Clearing
import Governance
import Primitives

/// Somebody who has paid for others in one layer of the waterfall.
struct Payer: Hashable {
  var id: AccountID
  var layer: UInt8
}

extension Model {
  // MARK: G1 to G3

  mutating func postBond(_ amount: Amount, _ account: AccountID, _ signer: PublicKey) throws(Rejection) {
    guard account.words == signer.words else { throw Rejection(.notAuthorized) }
    try requireFree(amount, account, .cashTransfer)
    if state.accounts[.bonds] == nil { state.open(.bonds) }
    changeBond(of: account, by: amount)
  }

  mutating func releaseBond(_ amount: Amount, _ account: AccountID, _ signer: PublicKey) throws(Rejection) {
    guard account.words == signer.words else { throw Rejection(.notAuthorized) }
    guard amount > 0, amount <= state.bonds[account] ?? 0, hasRoom(account) else { throw Rejection(.badAmount) }
    guard !isBondLocked(account) else { throw Rejection(.bondLocked) }
    changeBond(of: account, by: -amount)
  }

  /// The model's committee never changes.
  private func isBondLocked(_ account: AccountID) -> Bool { genesis.validators.contains { $0.words == account.words } }

  private mutating func changeBond(of account: AccountID, by change: Amount) {
    let amount = state.bonds[account, default: 0] + change
    state.bonds[account] = amount > 0 ? amount : nil
    state.move(change, from: account, to: .bonds)
    state.emit(.bond(account: account, change: change, amount: amount))
  }

  // MARK: CHARGE-7

  /// Gives each account with negative equity its waiting withdrawals back, the newest first, and then its bond, until it
  /// has 1 % of its maintenance margin.
  mutating func recallMoneyOfDebtors() {
    let debtors = state.positions.keys.filter { stepEquity($0) < 0 }
    func missing(_ id: AccountID) -> Int128 {
      debtors.contains(id) ? cover(held(by: id)).maintenance / 100 - stepEquity(id) : 0
    }
    for (number, pending) in state.withdrawals.sorted(by: { $0.key > $1.key })
    where pending.from > state.timestamp && missing(pending.account) > 0 {
      try? closeWithdrawal(number, false)
      reach(.withdrawalRecalled)
    }
    for id in inOrder(state.bonds.keys) where missing(id) > 0 && !isBondLocked(id) {
      changeBond(of: id, by: -min(state.bonds[id] ?? 0, Amount(clamping: missing(id))))
      reach(.bondRecalled)
    }
  }

  // MARK: CHARGE-8

  /// Passes on what debtors have repaid to the insurance fund, from the last layer of the waterfall to the first.
  mutating func payRefunds() {
    let layers: [(layer: UInt8, reached: BystanderCase)] = [
      (7, .refundToWinner), (6, .refundOfAssessment), (5, .refundToFundShare), (4, .refundToInsurance),
      (3, .refundToHouse),
    ]
    var left = min(state.recovered, Int128(state.cash(SystemAccount.insurance.id)))
    state.recovered = 0
    for (layer, reached) in layers {
      let payers = inOrder(state.payments.keys.filter { $0.layer == layer }.map(\.id)).filter(hasRoom)
      let paid = payers.map { state.payments[Payer(id: $0, layer: layer)] ?? 0 }
      for (id, part) in zip(payers, Self.divide(left, over: paid)) where part > 0 {
        refund(part, to: Payer(id: id, layer: layer))
        left -= part
        reach(reached)
        if !state.events.contains(where: { if case .waterfall = $0.kind { true } else { false } }) {
          reach(.laterRefund)
        }
      }
    }
  }

  private mutating func refund(_ amount: Int128, to payer: Payer) {
    let rest = state.payments[payer, default: 0] - amount
    state.payments[payer] = rest > 0 ? rest : nil
    guard payer.layer != 4 else { return }
    pay(amount, from: SystemAccount.insurance.id, to: payer.id)
    let surplus = amount - Int128(state.liquidations[payer.id]?.covered ?? 0)
    guard payer.layer == 5, surplus > 0 else { return }

    // What the member does not owe itself goes back into its share, and begins no new notice.
    let since = state.fundShares[payer.id]?.since
    state.move(Amount(surplus), from: payer.id, to: SystemAccount.defaultFund.id)
    changeShare(payer.id, by: Amount(surplus))
    if let since { state.fundShares[payer.id]?.since = since }
  }

  /// What an account still owes at the end of its liquidation comes off its own payments, beginning with the last layer.
  mutating func setOffDebt(of id: AccountID) {
    var owed = Int128(state.liquidations[id]?.covered ?? 0)
    for payer in state.payments.keys.filter({ $0.id == id }).sorted(by: { $0.layer > $1.layer }) {
      let rest = state.payments[payer, default: 0] - owed
      state.payments[payer] = rest > 0 ? rest : nil
      owed = max(0, -rest)
    }
  }

  /// After a block's debts, and after its turns. The payments are forgotten once only debtors in the stage `debt` owe anything.
  mutating func finishRefunds() {
    payRefunds()
    if state.liquidations.values.allSatisfy({ $0.covered == 0 || $0.stage == .debt }) { state.payments = [:] }
  }
}
