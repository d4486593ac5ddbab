// Invariants of liquidation and default under versions 1 to 3, from the events of a block.

import Clearing
import Ledger
import Primitives

enum EarlierRules {
  static func checkLossSharing(_ events: [Event], by audit: BlockAudit) -> [Violation] {
    audit.checkWaterfall(events) + audit.checkTearUps(events) + audit.checkCloseOuts(events)
  }

  /// INV-11: whom the house acted on was short of margin or on sale (POOL-4), on a fresh index, in the state of the block before.
  static func fault(_ decision: LiquidationEvent, by audit: BlockAudit) -> String? {
    if decision.height != audit.market.block.parent { return "a liquidation on the state of height \(decision.height)" }
    if !audit.isShortOfMarginOrOnSale(decision) { return "\(decision.account) was liquidated with enough equity" }
    return audit.hasFreshIndex(decision) || decision.stage == .debt
      ? nil : "\(decision.account) was liquidated on old prices"
  }
}

extension BlockAudit {
  /// INV-5: the waterfall pays what is missing and no more, and for a gain that is cut there is a claim. INV-15: its layers pay
  /// in their order.
  fileprivate func checkWaterfall(_ events: [Event]) -> [Violation] {
    var found: [Violation] = []
    var (debtor, missing, last): (AccountID?, Int128, UInt8) = (nil, 0, 0)
    // DEFAULT-2: the most that the slices of a turn can lose. Events do not give their marks.
    var slippage: Int128 = 0
    var cuts: [ClaimRecord] = []
    for event in events {
      switch event.kind {
      case .liquidation(let decision):
        (debtor, missing, last) = (decision.account, -Int128(decision.equity), 0)
        slippage = Int128(max(0, decision.equity)) + Int128(CloseOutRecord.largestBudget(for: decision.maintenance))
      case .trade(let trade) where trade.taker == debtor:
        missing += market.era.rules.boundsDefaultCosts ? slippage : Int128(trade.takerFee)
        slippage = 0
      case .waterfall(let account, let layer, let payer, let amount) where account == debtor:
        missing -= Int128(amount)
        if missing < 0 {
          found.append(Violation(invariant: 5, detail: "event \(event.sequence): \(-missing) more than is missing"))
        }
        if layer < last {
          found.append(Violation(invariant: 15, detail: "event \(event.sequence): layer \(layer) after \(last)"))
        }
        last = layer
        if layer == 8 { cuts.append(ClaimRecord(account: payer, amount: amount)) }
      default: break
      }
    }
    // Nothing was paid for them yet.
    for (place, cut) in cuts.reversed().enumerated() {
      let claim = defaults.claims[ClaimKey(market.totals.nextClaim &- 1 &- UInt64(place))]
      if claim?.account != cut.account || claim?.amount != cut.amount {
        found.append(Violation(invariant: 5, detail: "\(cut.account) has no claim for \(cut.amount)"))
      }
    }
    return found
  }

  /// INV-27: a close-out belongs to a liquidation, and neither spends nor offers more than its largest budget (DEFAULT-1).
  fileprivate func checkCloseOuts(_ events: [Event]) -> [Violation] {
    guard market.era.rules.boundsDefaultCosts else { return [] }
    var faulty: [AccountID] = []
    defaults.closeOuts.forEach { key, _, record in
      if !defaults.isInLiquidation(key) || record.spent > CloseOutRecord.largestBudget(for: record.peakMargin) {
        faulty.append(key.id)
      }
    }
    for case .liquidation(let turn) in events.lazy.map(\.kind) where turn.equity < 0 {
      if turn.reward > CloseOutRecord.largestBudget(for: turn.maintenance) { faulty.append(turn.account) }
    }
    return faulty.map { Violation(invariant: 27, detail: "the close-out of \($0) has no budget for its costs") }
  }

  /// INV-13: tearing up closes all that an account without equity holds of an instrument. Before version 3 it closes those who
  /// have no gain only where nobody with one is left.
  fileprivate func checkTearUps(_ events: [Event]) -> [Violation] {
    let torn = shrinkingMoves(events).filter { $0.value.values.contains(13) }
    guard !torn.isEmpty else { return [] }
    var found: [Violation] = []
    var insolvent: Set<AccountID> = []
    var closed: [TornPosition] = []
    // Who else changed such a position in the block, and by how much afterwards.
    var (sides, traded): (Set<PositionKey>, [PositionKey: Quantity]) = ([], [:])
    for event in events {
      if case .liquidation(let decision) = event.kind, decision.equity < 0 { insolvent.insert(decision.account) }
      if torn[event.sequence] != nil, case .positionMoved(let from, let to, let id, let lots, let price, _) = event.kind
      {
        sides.insert(PositionKey(to, id))
        guard closed.last?.key != PositionKey(from, id) else { continue }
        closed.append(
          TornPosition(key: PositionKey(from, id), price: price, side: -lots.signum(), event: event.sequence))
      } else {
        let isLater = event.sequence >= progress.firstOfCommands
        for move in Self.moves(event) { traded[move.key, default: 0] += isLater ? move.lots : 0 }
      }
    }
    for position in closed {
      func note(_ detail: String) {
        found.append(Violation(invariant: 13, detail: "event \(position.event): \(detail)"))
      }
      let left = (market.portfolios.tables.positions[position.key]?.quantity ?? 0) - traded[position.key, default: 0]
      if left != 0, insolvent.contains(position.key.account) { note("\(left) lots are left") }
      if !market.era.rules.boundsDefaultCosts, isOutOfTurn(position, sides, Set(traded.keys)) {
        note("closed without a gain, and others have one")
      }
    }
    return found
  }

  private struct TornPosition {
    var key: PositionKey
    var price: Price
    /// Sign of those that it was closed against.
    var side: Quantity
    var event: UInt64
  }

  /// Whether somebody without a gain was closed, and somebody with one was not. `traded`: who did something else with such a
  /// position in the block is not looked at.
  private func isOutOfTurn(_ torn: TornPosition, _ sides: Set<PositionKey>, _ traded: Set<PositionKey>) -> Bool {
    var (isLoserClosed, isWinnerLeft) = (false, false)
    market.portfolios.tables.positions.forEach { key, _, position in
      guard key.instrument == torn.key.instrument, position.quantity.signum() == torn.side, !traded.contains(key) else {
        return
      }
      let gain = Int128(position.quantity) * Int128(torn.price / Limits.pricePerLot) - Int128(position.entry)
      // What is left of a position that was closed in part has its average price, but for a unit.
      if sides.contains(key) {
        isLoserClosed = isLoserClosed || gain < -1
      } else {
        isWinnerLeft = isWinnerLeft || gain >= Int128(position.quantity.magnitude)
      }
    }
    return isLoserClosed && isWinnerLeft
  }
}
