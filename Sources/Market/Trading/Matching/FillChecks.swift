// The checks before each fill. Prices and positions have changed since a resting order was admitted, so it is checked
// again. First `tradableLots` finds how much the resting order may give. Then `mayFill` puts that fill to the solvency
// check, which judges the margin of both parties (INV-9).

import MarketState
import Primitives

extension Trading {
  /// How many of `wanted` lots a resting order may trade at the price. If that is none, the order has been cancelled.
  mutating func tradableLots(
    _ maker: BookOrder, _ record: OrderRecord, _ instrument: InstrumentIndex, lots wanted: Quantity, price: Price,
    in market: inout MarketState
  ) -> Quantity {
    var lots = wanted
    if record.reduceOnly || market.terms.controls.restricts(record.instrument.underlying) {
      let reducible =
        record.instrument.isCombo
        ? reducibleComboLots(record, maker.account, instrument, in: market)
        : Self.reducibleLots(record, maker.account, instrument, in: market)
      lots = min(lots, reducible)
      guard lots > 0 else {
        cancelOrder(maker.id, record, .reduceOnly, in: &market)
        return 0
      }
    }
    if record.quote, let limit = protectedLots(record, in: market) {
      lots = min(lots, limit)
      guard lots > 0 else {
        pullQuotes(ProtectionKey(record.account, record.instrument.underlying), maker.account, in: &market)
        return 0
      }
    }
    guard Self.canBookFill(of: record, for: maker.account, instrument, lots: lots, at: price, in: &market) else {
      cancelOrder(maker.id, record, .margin, in: &market)
      return 0
    }
    return lots
  }

  /// How many lots the order can trade before it has closed its account's position.
  static func reducibleLots(
    _ record: OrderRecord, _ account: AccountIndex, _ instrument: InstrumentIndex, in market: MarketState
  ) -> Quantity {
    max(0, 0 - record.side.sign * market.portfolios.held(account, instrument))
  }

  /// Whether a fill of the resting order can be booked to its account, which needs room so that no balance overflows.
  @inline(__always)
  private static func canBookFill(
    of record: OrderRecord, for account: AccountIndex, _ instrument: InstrumentIndex, lots: Quantity, at price: Price,
    in market: inout MarketState
  ) -> Bool {
    guard market.era.checksSolvency else {
      return EarlierRules.hasMargin(account, toFill: record, instrument, lots: lots, at: price, in: &market)
    }
    return market.portfolios.hasRoom(account)
  }

  /// Whether both parties pass the solvency check with this fill. The party that fails loses the rest of its order
  /// (COVER-3).
  @inline(__always)
  mutating func mayFill(
    _ taker: inout Taker, _ lots: Quantity, of maker: BookOrder, at price: Price, in market: inout MarketState
  ) -> Bool {
    guard market.era.checksSolvency else { return true }
    let fill = Hypothesis(instrument: taker.instrument, lots: taker.side.sign * lots, price: price, fills: true)
    guard let failure = failure(of: fill, for: (taker.account, taker.role), from: maker.account, in: &market) else {
      return true
    }
    if failure.account == maker.account {
      cancelOrders([maker.id], .margin, in: &market)
    } else {
      taker.stop(failure.rejection, in: &market)
    }
    return false
  }

  /// Inlined into a mutating method, its closure would copy all of `self`.
  @inline(never)
  private func failure(
    of fill: Hypothesis, for taker: MarketState.Party, from maker: AccountIndex, in market: inout MarketState
  )
    -> MarketState.Refusal?
  {
    market.failure(of: fill, for: taker, from: maker) {
      fees(of: fill, taker: taker.account, maker: maker, waivesTakerFee: taker.role == .forced, in: $0)
    }
  }
}

extension Taker {
  /// Whether the order is below its limit of fills, and no fill can overflow its account's balance or the house's
  /// (rule 15).
  @inline(__always)
  func hasRoomForFill(in market: MarketState) -> Bool {
    fills < Limits.maxFillsPerOrder && market.portfolios.hasRoom(account) && market.houseHasRoom()
  }
}
