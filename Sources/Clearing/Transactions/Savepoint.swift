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
    live.hasSavepoint = true
    return Savepoint(
      marks: tables.mark(), undo: live.undo.count, events: events.count, fills: outcome.fills.count,
      orders: outcome.orders.count, withdrawals: outcome.withdrawals.count, combos: outcome.combos.count,
      clientOrders: commands.orders.count,
      used: commands.used.count, totals: totals, drawn: drawn)
  }

  /// Rule 5: whether the account's owner may have more taken back in this block.
  func mayTakeBack(_ account: Int32) -> Bool { takenBack[owner(account), default: 0] < Limits.maxTakenBack }

  /// Everything since `point` has not happened, for the account wanted all of it or nothing. `others`: took part, beside the
  /// makers of trades that were told. What it counts follows from the state alone, so all nodes count alike.
  mutating func takeBack(to point: Savepoint, of account: Int32, with others: [Int32] = []) {
    if events.count > point.events || !others.isEmpty {
      var work = Limits.eventWork * (events.count - point.events)
      // Each was compared with all others.
      work += (outcome.combos.count - point.combos) * live.combos.count
      var known: Set<Int32> = []
      var parties = [account] + others
      for fill in outcome.fills[point.fills...] { if let maker = accountNumber(fill.maker) { parties.append(maker) } }
      for event in events[point.events...] {
        guard case .orderCancelled(_, let id, _, _, _) = event.kind, let party = accountNumber(id) else { continue }
        parties.append(party)
      }
      for party in parties where known.insert(party).inserted {
        work += live.accounts[Int(party)].openOrders + live.accounts[Int(party)].holdings.count
      }
      takenBack[owner(account), default: 0] += work
    }
    restore(point)
  }

  /// Everything since `point` has not happened.
  mutating func restore(_ point: Savepoint) {
    tables.rollback(to: point.marks)
    undoLive(to: point.undo)
    events.removeLast(events.count - point.events)
    outcome.fills.removeLast(outcome.fills.count - point.fills)
    outcome.orders.removeLast(outcome.orders.count - point.orders)
    outcome.withdrawals.removeLast(outcome.withdrawals.count - point.withdrawals)
    outcome.combos.removeLast(outcome.combos.count - point.combos)
    commands.orders.removeLast(commands.orders.count - point.clientOrders)
    commands.used.removeLast(commands.used.count - point.used)
    totals = point.totals
    drawn = point.drawn
  }
}
