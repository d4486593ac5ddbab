// A place to return to inside a block: what makes all-or-nothing and fill-or-kill atomic.

import Ledger
import Primitives

struct Savepoint {
  let marks: TableMarks
  let touched: Int
  let events: Int
  let fills: Int
  let orders: Int
  let withdrawals: Int
  let combos: Int
  let commands: Int
  let totals: TotalsRecord
  let defaults: DefaultBudget
}

extension ClearingHouse {
  mutating func savepoint() -> Savepoint {
    invariant(transaction.isOpen, "a savepoint outside a transaction")
    portfolios.recordGapDebts()
    return Savepoint(
      marks: tables.mark(), touched: portfolios.touched.count, events: block.events.count,
      fills: transaction.outcome.fills.count, orders: transaction.outcome.orders.count,
      withdrawals: transaction.outcome.withdrawals.count, combos: transaction.outcome.combos.count,
      commands: live.commands.unstored.count, totals: totals, defaults: block.defaults)
  }

  /// Rule 5: whether the account's owner may have more taken back in this block.
  func mayTakeBack(_ account: AccountIndex) -> Bool { block.mayRollBack(owner: portfolios[account].owner) }

  /// Everything since `point` has not happened, for the account wanted all of it or nothing. `others`: took part, beside the
  /// makers of trades that were told. What it counts follows from the state alone, so all nodes count alike.
  mutating func takeBack(to point: Savepoint, of account: AccountIndex, with others: [AccountIndex] = []) {
    if block.events.count > point.events || !others.isEmpty {
      var work = Limits.eventWork * (block.events.count - point.events)
      // Each was compared with all others.
      work += (transaction.outcome.combos.count - point.combos) * marks.combos.count
      var parties = others
      parties.reserveCapacity(8)
      parties.append(account)
      for fill in transaction.outcome.fills[point.fills...] {
        if let maker = portfolios.find(fill.maker) { parties.append(maker) }
      }
      for place in point.events..<block.events.count {
        guard case .orderCancelled(_, let id, _, _, _) = block.events[place].kind, let party = portfolios.find(id)
        else { continue }
        parties.append(party)
      }
      parties.sort()
      for (index, party) in parties.enumerated() where index == 0 || party != parties[index - 1] {
        work += portfolios[party].openOrders + portfolios[party].holdingCount
      }
      block.chargeRollback(work, to: portfolios[account].owner)
    }
    restore(point)
  }

  /// Everything since `point` has not happened.
  mutating func restore(_ point: Savepoint) {
    invariant(transaction.isOpen, "the savepoint belongs to a closed transaction")
    totals = point.totals
    block.findings.rollBack(portfolios.touched, to: point.touched)
    live.commands.rollBack(to: point.commands)
    reload(.since(point.marks)) { $0.tables.rollback(to: point.marks) }
    portfolios.forgetTouches(after: point.touched)
    block.events.removeLast(block.events.count - point.events)
    transaction.outcome.fills.removeLast(transaction.outcome.fills.count - point.fills)
    transaction.outcome.orders.removeLast(transaction.outcome.orders.count - point.orders)
    transaction.outcome.withdrawals.removeLast(transaction.outcome.withdrawals.count - point.withdrawals)
    transaction.outcome.combos.removeLast(transaction.outcome.combos.count - point.combos)
    block.defaults.rollBack(to: point.defaults)
  }
}
