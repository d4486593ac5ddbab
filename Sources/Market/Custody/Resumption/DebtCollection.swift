// How much of a reconciliation's debit an account pays at once, and how the rest is collected later (RESUME-7).
//
// Positions always keep their margin, so that a debit never causes a default whose loss other traders would bear.

public import Defaults
public import MarketState
import Primitives
import Trading

extension Custody {
  /// Returns what the account can pay of `amount`, and books the rest as its debt. If necessary, it first cancels the account's
  /// withdrawals on this chain, and then its orders.
  mutating func demand(
    _ amount: Amount, of account: AccountIndex, during hold: PayoutHold, trading: inout Trading,
    defaults: DefaultManagement, in market: inout MarketState
  ) -> Amount {
    let id = market.portfolios[account].id
    if Self.spareCash(of: account, defaults: defaults, in: &market) < amount {
      for (number, record) in withdrawals(from: hold.firstNew, limit: .max) where record.account == id {
        close(number, record, paid: false, in: &market)
      }
    }
    let spare = Self.spareCash(of: account, defaults: defaults, in: &market)
    if spare < min(amount, market.portfolios.cash(account)) {
      let orders = market.portfolios.orders(of: account).flatMap(\.ids)
      trading.cancelOrders(orders, .margin, in: &market)
    }
    let payable = Self.payablePart(of: amount, by: account, defaults: defaults, in: &market)
    let rules = market.era.rules
    market.payoutDebts.add(amount - payable, for: id, under: rules)
    return payable
  }

  /// In the first block of each round, debtors pay what they can.
  public func collectDebts(defaults: DefaultManagement, in market: inout MarketState) {
    let timeBefore = market.block.timeBefore
    guard market.currentRound > market.round(at: timeBefore) else { return }
    for id in market.payoutDebts.debtors {
      guard let account = market.portfolios.find(id), market.pricesPermit(.irreversible, account: account) else {
        continue
      }
      Self.collectDebt(of: account, defaults: defaults, in: &market)
    }
  }

  /// The account pays the fee account as much of its debt as it can spare.
  static func collectDebt(of account: AccountIndex, defaults: DefaultManagement, in market: inout MarketState) {
    let id = market.portfolios[account].id
    let debt = market.payoutDebts[id]
    let payable = payablePart(of: debt, by: account, defaults: defaults, in: &market)
    guard payable > 0 else { return }
    market.payoutDebts.reduce(by: payable, for: id)
    payFromFees(-payable, to: account, in: &market)
  }

  /// As much of `amount` as the account can spare, halved until paying it passes the solvency check.
  static func payablePart(
    of amount: Amount, by account: AccountIndex, defaults: DefaultManagement, in market: inout MarketState
  ) -> Amount {
    var part = min(amount, spareCash(of: account, defaults: defaults, in: &market))
    while part > 0 {
      do {
        try market.requireSolvency(of: account, paying: part, withRaise: false)
        break
      } catch {
        part /= 2
      }
    }
    return part
  }

  /// The cash above the initial margin. An account that owes the waterfall has none to spare (LIQ-9).
  private static func spareCash(of account: AccountIndex, defaults: DefaultManagement, in market: inout MarketState)
    -> Amount
  {
    guard !defaults.owesWaterfall(market.portfolios[account].key) else { return 0 }
    let excess = market.portfolios.requirement(account).base.excess
    return max(0, min(market.portfolios.cash(account), excess))
  }

  /// A debit is a negative amount from the fee account, because history and statements book a transfer to that account as a fee.
  static func payFromFees(_ amount: Amount, to account: AccountIndex, in market: inout MarketState) {
    guard amount != 0 else { return }
    let payee = market.portfolios[account].id
    market.portfolios.move(amount, from: .fees, to: account)
    market.emit(.transfer(from: SystemAccount.fees.id, to: payee, amount: amount))
  }
}
