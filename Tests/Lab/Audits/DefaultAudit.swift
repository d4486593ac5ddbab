// Invariants of liquidation and default, from the events of a block.

import Clearing
import Ledger
import Primitives

extension BlockAudit {
  /// INV-27: others pay no more than a debt and the limit of its sale. INV-15: the layers pay in their order.
  func checkCharges(_ events: [Event]) -> [Violation] {
    var found: [Violation] = []
    var (left, last): ([AccountID: Int128], UInt8) = ([:], 0)
    for event in events {
      if case .liquidation(let turn) = event.kind {
        if !progress.isForced(event.sequence) { left[turn.account] = -Int128(turn.equity) }
        if turn.stage == .backstop { left[turn.account] = Int128(turn.reward) }
      }
      guard case .waterfall(let debtor, let layer, _, let amount) = event.kind else { continue }
      left[debtor, default: 0] -= Int128(amount)
      if left[debtor, default: 0] < 0 {
        found.append(Violation(invariant: 27, detail: "event \(event.sequence) pays too much"))
      }
      if progress.isForced(event.sequence) ? layer > 4 : layer < last {
        found.append(Violation(invariant: 15, detail: "event \(event.sequence): layer \(layer) is out of turn"))
      }
      last = layer
    }
    return found
  }

  /// What the house did in its turns, by event: whose positions it may only make smaller, and by which
  /// invariant. Those of a debtor (INV-11), and when they are torn up those of the other sides (INV-13).
  func shrinkingMoves(_ events: [Event]) -> [UInt64: [AccountID: Int]] {
    var moves: [UInt64: [AccountID: Int]] = [:]
    var (debtor, isTorn): (AccountID?, Bool) = (nil, false)
    for event in events where progress.isForced(event.sequence) {
      switch event.kind {
      case .liquidation(let decision): (debtor, isTorn) = (decision.account, decision.stage == .tearUp)
      case .trade(let trade) where trade.taker == debtor:
        // A repair may reopen the futures that a tear-up has taken (STOP-16).
        guard !defaults.hasReopened(PositionKey(trade.taker, trade.instrument)) else { continue }
        moves[event.sequence] = [trade.taker: 11]
      case .positionMoved(let from, let to, _, _, _, _) where from == debtor:
        moves[event.sequence] = isTorn ? [from: 11, to: 13] : [from: 11]
      default: break
      }
    }
    return moves
  }
}
