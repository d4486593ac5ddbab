// A debtor's withdrawals that are still waiting return to its account before anybody else pays for it (CHARGE-7).
//
// The debtor could cancel such a withdrawal itself, so the money is still its own and still in the house.

public import Defaults
import Ledger
public import MarketState
import Primitives

extension Custody {
  /// Cancels waiting withdrawals, the newest first, until each account's debt is covered, and returns the debts that are left. A
  /// withdrawal returns whole, because its amount is part of what its payer verifies. This reads the table once.
  public mutating func recallWithdrawals(for debts: [AccountAmount], in market: inout MarketState) -> [AccountAmount] {
    var owed: [AccountID: Amount] = [:]
    for (account, amount) in debts { owed[market.portfolios[account].id] = amount }
    var numbers: [UInt64] = []
    let now = market.now
    tables.withdrawals.forEach { key, _, record in
      if owed[record.account] != nil, !record.isAuthorised(at: now) { numbers.append(key.number) }
    }

    for number in numbers.sorted(by: >) {
      // One from before a resumption may have been paid in a block that was dropped (RESUME-6).
      guard let record = withdrawal(number), payoutHold?.isInherited(number) != true,
        let debt = owed[record.account], debt > 0
      else { continue }
      close(number, record, paid: false, in: &market)
      owed[record.account] = debt - record.amount
    }
    return debts.map { ($0.account, owed[market.portfolios[$0.account].id] ?? 0) }.filter { $0.amount > 0 }
  }
}
