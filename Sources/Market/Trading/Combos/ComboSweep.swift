// Matches resting combo orders against the books of their legs, at the end of a block (SPREAD-5).
//
// An order that arrives for a leg does not look at combos. So the legs' books can come to offer what a resting combo
// order wants, and the sweep then lets that order act as a taker. A block has a budget of attempts for this.

import Ledger
public import MarketState
import Primitives

extension Trading {
  /// Lets resting combo orders take what the books of their legs offer by now.
  public mutating func sweepCombos(in market: inout MarketState) {
    guard hasComboOrders(in: market) else { return }
    market.portfolios.beginStep()
    var attemptsLeft = Limits.maxComboSweeps
    let combos = market.marks.sorted(market.marks.combos)
    // Orders that never trade can use up the attempts, so each block begins with other combos.
    let start = Int(market.height % UInt64(combos.count)) * Limits.combosSwept % combos.count
    for number in combos[start...] + combos[..<start] where hasOrders(number) {
      let standing = market.priceStanding(of: number)
      guard market.permits(.trade, standing), market.mayChangeHands(number) else { continue }
      for side in [Side.buy, .sell] {
        while attemptsLeft > 0, sweepBestOrder(of: number, side, attemptsLeft: &attemptsLeft, in: &market) {}
      }
    }
  }

  private func hasComboOrders(in market: MarketState) -> Bool {
    for number in market.marks.combos where hasOrders(number) { return true }
    return false
  }

  /// Makes one step with the best order of a side. Returns whether another step may achieve something.
  private mutating func sweepBestOrder(
    of number: InstrumentIndex, _ side: Side, attemptsLeft: inout Int, in market: inout MarketState
  ) -> Bool {
    guard let order = orderBooks[number, side].bestOrder(after: 0) else { return false }
    guard let record = tables.orders[OrderKey(order.id)] else { return false }
    guard let implied = impliedPrice(number, side, in: market), side.accepts(implied, limit: record.price) else {
      return false
    }
    guard market.portfolios.hasRoom(order.account), market.houseHasRoom() else { return false }
    attemptsLeft -= 1
    guard market.portfolios.isCovered(order.account) else {
      cancelOrder(order.id, record, .margin, in: &market)
      return true
    }
    var lotsMax = record.reduceOnly ? reducibleComboLots(record, order.account, number, in: market) : record.remaining
    guard lotsMax > 0 else {
      cancelOrder(order.id, record, .reduceOnly, in: &market)
      return true
    }
    if record.quote, let protectionLimit = protectedLots(record, in: market) { lotsMax = min(lotsMax, protectionLimit) }
    guard lotsMax > 0 else {
      pullQuotes(ProtectionKey(record.account, record.instrument.underlying), order.account, in: &market)
      return true
    }

    let asArriving = PlaceOrder(
      instrument: record.instrument, side: side, quantity: lotsMax, price: record.price, selfTrade: record.selfTrade)
    var taker = Taker(asArriving, id: order.id, account: order.account, instrument: number, priority: record.priority)
    let outcome = matchAgainstLegs(&taker, attemptsLeft: &attemptsLeft, in: &market)
    let filled = lotsMax - taker.remaining
    if filled > 0 {
      fillRestingOrder(order, record, filled, instrument: number, in: &market)
      if record.quote { countQuoteFill(record, order.account, instrument: number, lots: filled, in: &market) }
    }
    if taker.stopped, let remainder = tables.orders[OrderKey(order.id)] {
      let reason: CancelReason = taker.stopReason == .margin ? .margin : .selfTrade
      cancelOrder(order.id, remainder, reason, in: &market)
      return true
    }
    return outcome == .traded
  }

  /// Tries for one trade, and again while the legs' books change and their price stays acceptable. The caller has
  /// counted the first attempt.
  private mutating func matchAgainstLegs(
    _ taker: inout Taker, attemptsLeft: inout Int, in market: inout MarketState
  ) -> ImpliedMatchOutcome {
    comboLimits.removeAll(keepingCapacity: true)
    var outcome = matchAgainstLegs(&taker, reportsFills: false, in: &market)
    while outcome == .booksChanged, attemptsLeft > 0, !taker.stopped {
      guard acceptableImpliedPrice(for: taker, in: market) != nil else { break }
      attemptsLeft -= 1
      outcome = matchAgainstLegs(&taker, reportsFills: false, in: &market)
    }
    return outcome
  }
}
