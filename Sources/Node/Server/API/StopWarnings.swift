// Warns of stop and take-profit orders that outlast a position.
//
// A reduce-only trigger ends with its position (REDUCE-6). Any other trigger stays, and so does every trigger before protocol
// version 7. It would then guard the next position at a level that was chosen for the old one. So the receipt that closes a
// position names the triggers that remain, and the receipt that opens one names the older triggers that now apply.

import APIModel
import Clearing
import Execution
import Ledger
import Node
import Platform
import Primitives
import Replica

enum StopWarnings {
  /// What a transaction has done to one position. Lots are negative where it sold.
  private struct PositionChange {
    var traded: [Quantity] = []
    var resting: Quantity = 0
  }

  /// What it means for the triggers on one side of an instrument, if there are any.
  private struct Effect {
    let instrument: InstrumentID
    let side: Side
    let kind: StopWarningDocument.Kind
    let onceFilled: Bool
  }

  /// A message names no more triggers than this. The document lists them all.
  private static let namedMax: Int = 8

  /// Call it on the replica's loop, as the receipt is handed out. An account without triggers costs at most one lookup.
  static func find(after submitted: SubmitOutcome, of input: TransactionInput, _ host: ReplicaHost)
    -> [StopWarningDocument]
  {
    guard case .final(let receipt) = submitted else { return [] }
    return host.withReplica { replica in
      guard replica.clearing.trading.tables.triggers.count > 0, let transaction = input.transaction else { return [] }
      return find(after: receipt.outcome, of: transaction, in: replica.clearing)
    }
  }

  private static func find(
    after outcome: TransactionOutcome, of transaction: Transaction, in clearing: borrowing ClearingHouse
  ) -> [StopWarningDocument] {
    guard outcome.status == .executed, clearing.trading.hasTriggers(transaction.account),
      let account = clearing.market.portfolios.find(transaction.account)
    else { return [] }
    // Most orders neither open nor close a position, and their receipts need no look at the triggers.
    var effects: [Effect] = []
    for (instrument, change) in changes(by: outcome, of: transaction) {
      guard let number = clearing.market.marks.numbers[instrument] else { continue }
      let held = clearing.market.portfolios.held(account, number)
      for side in [Side.sell, .buy] {
        guard let (kind, onceFilled) = effect(of: change, endingAt: held, on: side) else { continue }
        effects.append(Effect(instrument: instrument, side: side, kind: kind, onceFilled: onceFilled))
      }
    }
    guard !effects.isEmpty else { return [] }
    // What came with the transaction, or is linked to one of its orders, is meant for the new position.
    let own = Set(outcome.orders.map(\.id))
    let instruments = Set(effects.map(\.instrument))
    let older = clearing.triggers(of: transaction.account).filter { trigger in
      instruments.contains(trigger.order.instrument) && trigger.order.quantity > 0 && !own.contains(trigger.id)
        && trigger.parent.map(own.contains) != true
    }
    var warnings: [StopWarningDocument] = []
    for effect in effects.sorted(by: { $0.instrument < $1.instrument }) {
      var triggers = older.filter { $0.order.instrument == effect.instrument && $0.order.side == effect.side }
      if effect.kind == .remains {
        // These end by themselves once the position is closed.
        let endsExits = clearing.rules.guardsPositions
        triggers.removeAll { $0.fired != nil || endsExits && $0.order.reduceOnly }
      }
      guard !triggers.isEmpty else { continue }
      let name = InstrumentName.format(effect.instrument, underlyings: clearing.terms.underlyings)
      let text = message(effect.kind, onceFilled: effect.onceFilled, about: triggers, on: effect.side, in: name)
      warnings.append(
        StopWarningDocument(
          instrument: name, kind: effect.kind, onceFilled: effect.onceFilled, orders: triggers.map { String($0.id) },
          message: text))
    }
    return warnings
  }

  private static func changes(by outcome: TransactionOutcome, of transaction: Transaction)
    -> [InstrumentID: PositionChange]
  {
    var changes: [InstrumentID: PositionChange] = [:]
    for fill in outcome.fills {
      changes[fill.instrument, default: PositionChange()].traded.append(signed(fill.quantity, fill.side))
    }
    for place in transaction.actions.indices {
      guard case .transferPositions(let transfer) = transaction.actions[place],
        !outcome.errors.contains(where: { Int($0.action) == place })
      else { continue }
      for moved in transfer.positions {
        changes[moved.instrument, default: PositionChange()].traded.append(0 &- moved.quantity)
      }
    }
    // A resting order gets no receipt when it fills, so this is the only chance to speak of it.
    if transaction.actions.count == 1, case .place(let order) = transaction.actions[0],
      let result = outcome.orders.first, result.state == .open
    {
      changes[order.instrument, default: PositionChange()].resting = signed(result.remaining, order.side)
    }
    return changes
  }

  private static func signed(_ lots: Quantity, _ side: Side) -> Quantity { side == .buy ? lots : -lots }

  /// What the change means for triggers on `side`. Nil if they had a position to close throughout, or never had one.
  private static func effect(of change: PositionChange, endingAt held: Quantity, on side: Side)
    -> (kind: StopWarningDocument.Kind, onceFilled: Bool)?
  {
    func kind(at position: Quantity) -> StopWarningDocument.Kind {
      let isClosable = side == .sell ? position > 0 : position < 0
      return isClosable ? .applies : .remains
    }
    // Going back fill by fill also finds a position that one transaction has closed and opened again.
    var earlier = held
    for lots in change.traded.reversed() {
      earlier &-= lots
      if kind(at: earlier) != kind(at: held) { return (kind(at: held), false) }
    }
    let later = kind(at: held &+ change.resting)
    return later == kind(at: held) ? nil : (later, true)
  }

  private static func message(
    _ kind: StopWarningDocument.Kind, onceFilled: Bool, about triggers: [TriggerView], on side: Side, in name: String
  ) -> String {
    let isOne = triggers.count == 1
    var named = triggers.prefix(namedMax).map { "\($0.id) (at \(HumanText.decimal(money($0.level))))" }.joined(
      separator: ", ")
    if triggers.count > namedMax { named += " and \(triggers.count - namedMax) more" }
    let orders = "stop or take-profit \(isOne ? "order" : "orders") \(named)"
    let position = "\(side == .sell ? "long" : "short") position in \(name)"
    var sentences: [String] = []
    switch kind {
    case .remains:
      let opening = onceFilled ? "Once this order fills, the" : "The"
      sentences.append(
        "\(opening) \(position) is closed, but \(orders) \(isOne ? "remains" : "remain"), and would apply to the next one."
      )
      if triggers.contains(where: { !$0.order.reduceOnly }) {
        sentences.append("An order that is not reduce-only can also open a position when it fires.")
      }
    case .applies:
      let opening = onceFilled ? "Once this order fills, the" : "The"
      sentences.append("\(opening) older \(orders) \(isOne ? "applies" : "apply") to the new \(position).")
    }
    let cancel = isOne ? "it with `novation order cancel \(triggers[0].id)`" : "each with `novation order cancel ID`"
    sentences.append("Unless you want that, cancel \(cancel).")
    return sentences.joined(separator: " ")
  }
}
