// The value of each side of a perpetual's book, from which the premium of its funding rate follows (PERP-6).
//
// A side has a value only where a taker could trade against it at a profit over the index, after the fee. Whoever holds the
// premium up therefore gives money to the first who takes it. A period counts the least value that it has seen, so an order
// earns nothing unless it stood there throughout.
//
// Every doubt counts against the premium. A trader can therefore push it towards zero, for example with tiny orders that use up
// a measurement, but can raise it only by offering money.
//
// For example, the index is 100,000, the fee is 30 and the depth is one contract. Half a contract is bid at 100,130, and more
// at 100,000. The first bid pays 100 beyond the index and the fee, and the others nothing, so the bids' value is 50.

import Ledger
public import MarketState
import Primitives

extension Trading {
  /// The *depth* is the open interest divided by this, and at least `depthValueMin`. A side's value is averaged over it, so that a
  /// small order has a small weight.
  private static var depthDivisor: Quantity { 100 }
  /// 10,000 USD at the index.
  private static var depthValueMin: Amount { 10_000_000_000 }
  /// The most orders of one side that a measurement reads.
  private static var measuredOrdersMax: Int { 64 }

  /// Counts the present book of a perpetual in its running period. The marks must be up to date.
  public func measurePremium(of number: InstrumentIndex, in market: inout MarketState) {
    let id = market.marks[number].id
    if market.terms.controls.halts(id.underlying) { market.funding.voidPeriod(of: id) }
    guard let period = market.funding[id]?.period else { return }

    // A value cannot fall below zero, where both usually are. So most measurements read no order.
    if period.leastValue(of: .buy) > 0 { measure(.buy, of: number, in: &market) }
    if period.leastValue(of: .sell) > 0 { measure(.sell, of: number, in: &market) }
  }

  private func measure(_ side: Side, of number: InstrumentIndex, in market: inout MarketState) {
    let isOpen = record(of: number, in: market).state == .open
    let value = isOpen ? value(of: side, number, in: &market) : 0
    let id = market.marks[number].id
    market.funding.note(value, of: side, in: id)
  }

  /// What the best orders up to the depth pay beyond the index and the fee, for each contract of the whole depth.
  private func value(of side: Side, _ number: InstrumentIndex, in market: inout MarketState) -> Price {
    let rates = market.marks.rates[market.marks[number].underlying]
    let breakEven = rates.price + side.sign * rates.takerFee * Limits.pricePerLot
    let depth = depth(of: number, indexPerLot: rates.index, in: market)
    let band = matchingBand(number, in: market)
    // What earlier steps have found out about an account's cover is not known to a node that has restarted since.
    market.portfolios.beginStep()

    var sum: Int128 = 0
    var lotsLeft = depth
    var ordersLeft = Self.measuredOrdersMax
    for level in orderBooks[number, side].levels.reversed() {
      let profit = side.sign * (level.price - breakEven)
      guard profit > 0, lotsLeft > 0, ordersLeft > 0 else { break }
      let orders = level.queue.prefix(ordersLeft)
      ordersLeft -= orders.count
      guard band?.contains(level.price) ?? true else {
        if Mutant.has(.premiumPassesBlockedBook) { continue }
        // A taker stops at an order beyond the band, and never reaches those behind it (B2).
        break
      }
      for order in orders where lotsLeft > 0 {
        let lots = min(lotsLeft, firmLots(of: order, number, in: &market))
        sum += Int128(lots) * Int128(profit)
        lotsLeft -= lots
      }
    }
    return Price(sum / Int128(depth))
  }

  private func depth(of number: InstrumentIndex, indexPerLot: Amount, in market: MarketState) -> Quantity {
    let lotsMin = (Self.depthValueMin - 1) / max(1, indexPerLot) + 1
    return max(lotsMin, record(of: number, in: market).openInterest / Self.depthDivisor)
  }

  /// The lots that a resting order shows and would have to give. An order that a taker would only cancel costs its owner nothing,
  /// so it must earn nothing.
  private func firmLots(of order: BookOrder, _ number: InstrumentIndex, in market: inout MarketState) -> Quantity {
    // The position behind a reduce-only order can be moved away without a change in the book.
    guard let record = tables.orders[OrderKey(order.id)], !record.reduceOnly else { return 0 }
    guard market.portfolios.isCovered(order.account) || Mutant.has(.premiumCountsUncoveredOrder) else { return 0 }
    // Resting orders reserve no room in a gap allowance, and anybody can fill that. So they count only if they need none.
    let openLots = market.portfolios.lots(order.account, number).open(record.side)
    let fill = Hypothesis(instrument: number, lots: record.side.sign * openLots, price: record.price, fills: true)
    guard market.portfolios.hasNoGapDebt(order.account, after: fill) || Mutant.has(.premiumIgnoresGapAllowance) else {
      return 0
    }
    guard record.quote, let lotsMax = protectedLots(record, in: market) else { return order.shown }
    return min(order.shown, lotsMax)
  }
}
