// An exit lasts as long as the position that it guards, no longer and no shorter (REDUCE-6).
//
// For example, Alice guards five futures with a stop at 90,000, and sells them by hand. The stop is cancelled with that sale,
// so it cannot sell the five that she buys a week later. If instead her program dies and its lease runs out, her orders are
// cancelled, but the stop stays.
//
// A position can close in the middle of a match, when the book must not change. So a trade only notes it, and the house has
// the exits ended after each action and each step of its own.

import Ledger
public import MarketState
import Primitives

extension Trading {
  // MARK: When the position ends

  /// Notes whether a move of `lots`, which are negative for a sale, has closed or reversed either party's position.
  @inline(__always)
  mutating func noteClosedPositions(
    after lots: Quantity, of number: InstrumentIndex, to receiver: AccountIndex, from giver: AccountIndex,
    in market: borrowing MarketState
  ) {
    guard triggerQueues.count > 0 || !reducingOrders.isEmpty else { return }
    noteIfClosed(by: lots, at: (receiver, number), in: market)
    noteIfClosed(by: 0 - lots, at: (giver, number), in: market)
  }

  /// The same for one party, whether or not anybody has an exit yet.
  mutating func noteIfClosed(by lots: Quantity, at place: OrderPlace, in market: borrowing MarketState) {
    guard market.era.guardsPositions, !Mutant.has(.exitOutlivesPosition) else { return }
    let after = market.portfolios.held(place.account, place.instrument)
    let before = after &- lots
    guard before != 0, before.signum() != after.signum() else { return }
    closedPositions.append(ClosingSide(before > 0 ? .sell : .buy, at: place))
  }

  /// Cancels the reduce-only triggers and orders of the positions that have closed since the last call.
  @inline(__always)
  public mutating func endExitsOfClosedPositions(in market: inout MarketState) {
    guard !closedPositions.isEmpty else { return }
    for position in closedPositionsInOrder(in: market) { endExits(of: position, in: &market) }
    forgetClosedPositions()
  }

  /// Call it after an action that was refused, since that has closed nothing.
  public mutating func forgetClosedPositions() { closedPositions.removeAll(keepingCapacity: true) }

  /// By account and instrument, and without repeats. The notes themselves are in no useful order, because a forced sale leaves
  /// some in its trials.
  private func closedPositionsInOrder(in market: borrowing MarketState) -> [ClosingSide] {
    var named: [(account: AccountID, instrument: InstrumentID, position: ClosingSide)] = []
    for position in Set(closedPositions) {
      named.append((market.portfolios[position.account].id, market.marks[position.instrument].id, position))
    }
    named.sort {
      ($0.account, $0.instrument, $0.position.side.sign) < ($1.account, $1.instrument, $1.position.side.sign)
    }
    return named.map(\.position)
  }

  private mutating func endExits(of position: ClosingSide, in market: inout MarketState) {
    // The trade may have been rolled back.
    guard position.side.sign * market.portfolios.held(position.account, position.instrument) >= 0 else { return }
    let instrument = market.marks[position.instrument].id
    market.block.charge(work: triggerQueues.owned[market.portfolios[position.account].id]?.count ?? 0)
    let exits = triggers(of: position.account, in: market) {
      $0.order.reduceOnly && $0.order.instrument == instrument && $0.order.side == position.side
        && $0.order.quantity > 0
    }
    var orders = reducingOrders.ids(closing: position)
    for id in exits {
      guard let exit = tables.triggers[OrderKey(id)] else { continue }
      let link = tables.links[OrderKey(exit.parent)]?.kind
      if link == .oneTriggersOther {
        // Its entry still rests, and what that fills from now on is a new position to guard.
        changeTrigger(id, in: &market) { $0.order.quantity = 0 }
        continue
      }
      if link == .oneCancelsOther { orders.append(exit.parent) }
      cancelTrigger(id, exit, .reduceOnly, in: &market)
    }
    if !orders.isEmpty { cancelOrders(orders, .reduceOnly, in: &market) }
  }

  // MARK: While the position lasts

  /// Takes from these triggers the power to open a position, when their owner is absent or in liquidation. One that would
  /// close a position stays, as reduce-only, and any other entry is cancelled (TRIG-3).
  mutating func keepOnlyExits(among ids: [OrderID], _ reason: CancelReason, in market: inout MarketState) {
    for id in ids {
      guard let record = tables.triggers[OrderKey(id)], let place = Self.place(of: record, in: market) else { continue }
      let isExit = record.order.reduceOnly || exitLots(record.order.side, at: place, in: market) > 0
      if !isExit || Mutant.has(.leaseTakesStop) {
        cancelTrigger(id, record, reason, in: &market)
      } else if !record.order.reduceOnly {
        changeTrigger(id, in: &market) { $0.order.reduceOnly = true }
      }
    }
  }
}
