// The most that can leave an account. It is found by asking the check that a payment has to pass, so that no rule
// exists twice.
//
// Mostly cash or the initial margin binds, and two questions settle it. Otherwise a bisection takes up to sixty. None of
// them looks at another account.

import MarketState
import Primitives

struct Withdrawable {
  /// The largest amount that is known to pass. Paying nothing needs no permission.
  private(set) var amount: Amount = 0
  /// The rule that refuses `refused`.
  private(set) var limitedBy: BindingRule = .cash
  /// The smallest amount that is known to be refused. In the end it is one unit more than `amount`.
  private var refused: Amount
  private let account: AccountIndex

  /// Call it between blocks. All gap debts are recorded then, so the checks change nothing but caches.
  init(from account: AccountIndex, defaults: borrowing DefaultManagement, in market: inout MarketState) {
    self.account = account
    refused = min(max(0, market.portfolios.cash(account)), Limits.maxTransfer) + 1
    // What the last block found out about the account's prices may be of a block that was rolled back since.
    market.judgePrices(at: nil, for: account)

    let guess = min(refused - 1, market.portfolios.requirement(account).free)
    for trial in [guess, max(0, guess) + 1, 1] where amount < trial && trial < refused {
      ask(trial, defaults: defaults, in: &market)
    }
    while refused - amount > 1 { ask(amount + (refused - amount) / 2, defaults: defaults, in: &market) }
  }

  private mutating func ask(_ trial: Amount, defaults: DefaultManagement, in market: inout MarketState) {
    guard let rule = refusal(of: trial, defaults: defaults, in: &market) else {
      amount = trial
      return
    }
    refused = trial
    limitedBy = rule
  }

  private func refusal(of trial: Amount, defaults: DefaultManagement, in market: inout MarketState) -> BindingRule? {
    // The allowance is checked last. Once it has refused a larger amount, no other rule can refuse this one, and the
    // margin of a large portfolio need not be computed again.
    if limitedBy == .gapAllowance { return market.hasGapRoom(account, paying: trial) ? nil : .gapAllowance }
    do throws(Rejection) {
      try defaults.requireFree(trial, account, in: &market)
      return nil
    } catch {
      let rule = error.ruleOfPayment
      return rule == .gapAllowance && Mutant.has(.withdrawableIgnoresAllowance) ? nil : rule
    }
  }
}

extension Rejection {
  /// The rule that refused a payment, also where the code says it all.
  fileprivate var ruleOfPayment: BindingRule {
    if let rule { return rule }
    switch code {
    case .badAmount: return .cash
    case .stalePrice: return .stalePrice
    case .degradedSurface: return .reserve
    case .tooEarly: return .debt
    default: return .initialMargin
    }
  }
}
