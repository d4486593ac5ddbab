// Changes of an instrument's state: by the listing authority, after a halt, and at expiry (PHASE-1).
//
// A book may cross only in the states in which nothing trades on arrival. So every way back to continuous trading leads
// through an auction if the book is crossed.

public import Governance
import Ledger
public import MarketState
public import Primitives

extension Trading {
  // MARK: The listing authority

  /// Sets any state but those of expiry. Combos have no state of their own to set. Nothing stored has changed when this
  /// throws (PHASE-5).
  public mutating func setState(
    _ id: InstrumentID, _ state: InstrumentState, in market: inout MarketState
  ) throws(Rejection) {
    guard let current = tables.instruments[id]?.state, let number = market.marks.numbers[id] else {
      throw Rejection(.unknownInstrument)
    }
    guard !current.hasExpired, !state.hasExpired, !id.isCombo else { throw Rejection(.instrumentNotOpen) }
    noteForShards(id, in: market)
    guard current != state else { return }

    if state == .auction {
      callAuction(number, .called, until: Self.openEnded, in: &market)
    } else if state == .open, current == .auction {
      // The auction is due at once, so that continuous trading begins from its price.
      let now = market.now
      tables.auctions.update(id) { $0.until = now }
    } else if state == .open, opensThroughAuction(number, from: current, in: market) {
      callAuction(number, .called, in: &market)
    } else {
      guard state.mayCross || !isCrossed(number) else { throw Rejection(.instrumentNotOpen) }
      if !state.mayCross { cancelAuctionOnly(number, in: &market) }
      tables.auctions.remove(id)
      tables.instruments.update(id) { $0.state = state }
      market.emit(.stateChanged(id, state))
    }
  }

  /// Notes that the instrument's state was set in this block, so that the shards are told of it (HALT-9).
  private mutating func noteForShards(_ id: InstrumentID, in market: MarketState) {
    guard market.era.rules.hasRiskControls else { return }
    restated.insert(id)
  }

  private func opensThroughAuction(
    _ number: InstrumentIndex, from state: InstrumentState, in market: MarketState
  ) -> Bool {
    if isCrossed(number) { return true }
    return market.terms.trading.outageAuction > 0 && (state == .halted || state == .pending)
  }

  // MARK: After a risk measure

  /// Reopens an underlying after a halt. The resting orders are as old as the halt, so they meet in an auction, and
  /// auctions that would end sooner are extended (HALT-7).
  public mutating func reopen(_ underlying: UnderlyingID, in market: inout MarketState) {
    let length = max(market.terms.trading.outageAuction, market.terms.trading.volatilityAuction)
    guard length > 0 else { return }
    let until = market.now.saturatingAdding(length)
    let instruments = market.marks.groups.filter { $0.key.underlying == underlying }.flatMap(\.instruments)
    for number in market.marks.sorted(instruments) {
      let id = market.marks[number].id
      let auctionEnd = tables.auctions[id]?.until ?? Self.openEnded
      if tables.instruments[id]?.state == .open || auctionEnd < until {
        callAuction(number, .called, until: until, in: &market)
      }
    }
  }

  /// Cancels the orders that the mark has passed during a measure, when their owners may have been unable to move them.
  /// Instruments that do not trade continuously are left out (HALT-7).
  public mutating func cancelStaleOrders(after measure: Measure, in market: inout MarketState) {
    let stale = staleOrders(after: measure, in: market)
    cancelOrders(stale, .band, in: &market)
  }

  /// The result is in no particular order.
  private func staleOrders(after measure: Measure, in market: MarketState) -> [OrderID] {
    var stale: [OrderID] = []
    for (id, number) in market.marks.numbers where id.underlying == measure.underlying {
      guard !record(of: number, in: market).state.mayCross, let mark = market.marks[number].price else { continue }
      for side in [Side.buy, .sell] {
        for level in orderBooks[number, side].levels where side.sign * (level.price - mark) > 0 {
          for order in level.queue {
            // Except in a halt, an account could still move orders that only close its position.
            let lots = market.portfolios.lots(order.account, number)
            if measure.kind.halts || lots.open(side) > -side.sign * lots.quantity { stale.append(order.id) }
          }
        }
      }
    }
    return stale
  }

  // MARK: Expiry

  /// Ends trading in an instrument whose time has come, and cancels its orders and triggers (Rule 26).
  public mutating func expire(_ number: InstrumentIndex, in market: inout MarketState) {
    let id = market.marks[number].id
    tables.instruments.update(slot: market.marks[number].slot) { $0.state = .settling }
    tables.auctions.remove(id)
    tables.cooldowns.remove(id)
    market.emit(.stateChanged(id, .settling))
    cancelOrders(orderBooks.ids(in: number), .expiry, in: &market)
    cancelTriggers(triggerQueues.ids(of: id).sorted(), .expiry, in: &market)
  }

  /// Records the final settlement price of an expired instrument. Paying the positions is the caller's job (Rule 28).
  public mutating func markSettled(_ number: InstrumentIndex, at price: Price, in market: inout MarketState) {
    tables.instruments.update(slot: market.marks[number].slot) {
      $0.state = .settled
      $0.settlementPrice = price
      $0.openInterest = 0
    }
    market.log.countSettledInstrument()
  }
}
