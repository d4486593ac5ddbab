// Who pays how much of which debt within one layer of the waterfall. It is arithmetic only, and moves no money (LIQ-9).

public import Primitives

/// A debtor with its debt, or a payer with the most that it pays.
public typealias AccountAmount = (account: AccountIndex, amount: Amount)

/// The payers share the total in proportion to their limits, and the debts are paid in their order.
///
/// For example, take debts of 30 and 10, and payers with limits of 60 and 20. The first payer owes 30 and pays the first debt,
/// and the second owes 10 and pays the second. Pairing them off like this needs fewer payments than there are parties.
struct Allocation {
  struct Payment {
    let amount: Amount
    let payer: AccountIndex
    let debtor: AccountIndex
  }

  private(set) var payments: [Payment] = []
  /// What each payer pays in all, in the order of the payers.
  let paid: [Amount]
  /// The debts that the payers could not cover, in their order.
  let unpaid: [AccountAmount]

  init(of debts: [AccountAmount], among payers: [AccountAmount]) {
    let total = debts.reduce(Amount(0)) { $0.saturatingAdding($1.amount) }
    paid = ProRata.split(total, over: payers.map(\.amount))
    var open = debts.filter { $0.amount > 0 }[...]
    for (payer, share) in zip(payers, paid) {
      var due = share
      while due > 0, let debt = open.first {
        let amount = min(due, debt.amount)
        payments.append(Payment(amount: amount, payer: payer.account, debtor: debt.account))
        due -= amount
        if amount == debt.amount {
          open.removeFirst()
        } else {
          open[open.startIndex].amount -= amount
        }
      }
      invariant(due == 0, "the payers' shares exceed the debts")
    }
    unpaid = Array(open)
  }
}
