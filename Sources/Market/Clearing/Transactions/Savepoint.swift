// A place to return to inside a block: what makes all-or-nothing and fill-or-kill atomic.

import Ledger
import Primitives

struct Savepoint {
  let marks: TableMarks
  let undo: Int
  let events: Int
  let fills: Int
  let orders: Int
  let withdrawals: Int
  let combos: Int
  let clientOrders: Int
  let used: Int
  let totals: TotalsRecord
  let drawn: Amount
}

extension ClearingHouse {
  mutating func savepoint() -> Savepoint {
    invariant(transaction.isOpen, "a savepoint outside a transaction")
    live.hasSavepoint = true
    return Savepoint(
      marks: tables.mark(), undo: live.undo.count, events: block.events.count, fills: transaction.outcome.fills.count,
      orders: transaction.outcome.orders.count, withdrawals: transaction.outcome.withdrawals.count,
      combos: transaction.outcome.combos.count,
      clientOrders: block.commands.orders.count,
      used: block.commands.used.count, totals: totals, drawn: block.drawn)
  }

  /// Rule 5: whether the account's owner may have more taken back in this block.
  func mayTakeBack(_ account: Int32) -> Bool { block.mayRollBack(owner: owner(account)) }

  /// Everything since `point` has not happened, for the account wanted all of it or nothing. `others`: took part, beside the
  /// makers of trades that were told. What it counts follows from the state alone, so all nodes count alike.
  mutating func takeBack(to point: Savepoint, of account: Int32, with others: [Int32] = []) {
    if block.events.count > point.events || !others.isEmpty {
      var work = Limits.eventWork * (block.events.count - point.events)
      // Each was compared with all others.
      work += (transaction.outcome.combos.count - point.combos) * live.combos.count
      var known: Set<Int32> = []
      var parties = [account] + others
      for fill in transaction.outcome.fills[point.fills...] {
        if let maker = accountNumber(fill.maker) { parties.append(maker) }
      }
      for event in block.events[point.events...] {
        guard case .orderCancelled(_, let id, _, _, _) = event.kind, let party = accountNumber(id) else { continue }
        parties.append(party)
      }
      for party in parties where known.insert(party).inserted {
        work += live.accounts[Int(party)].openOrders + live.accounts[Int(party)].holdings.count
      }
      block.chargeRollback(work, to: owner(account))
    }
    restore(point)
  }

  /// Everything since `point` has not happened.
  mutating func restore(_ point: Savepoint) {
    invariant(live.hasSavepoint, "the savepoint belongs to a closed transaction")
    tables.rollback(to: point.marks)
    undoLive(to: point.undo)
    block.events.removeLast(block.events.count - point.events)
    transaction.outcome.fills.removeLast(transaction.outcome.fills.count - point.fills)
    transaction.outcome.orders.removeLast(transaction.outcome.orders.count - point.orders)
    transaction.outcome.withdrawals.removeLast(transaction.outcome.withdrawals.count - point.withdrawals)
    transaction.outcome.combos.removeLast(transaction.outcome.combos.count - point.combos)
    block.commands.orders.removeLast(block.commands.orders.count - point.clientOrders)
    block.commands.used.removeLast(block.commands.used.count - point.used)
    totals = point.totals
    block.drawn = point.drawn
  }
}
