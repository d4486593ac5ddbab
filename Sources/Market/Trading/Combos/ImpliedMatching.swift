// Trades a combo order against the books of its legs (SPREAD-5).
//
// A leg that has traded cannot be undone if the next one fails. So every fill is first planned and checked, and only a
// complete plan is executed (INV-8). If a resting order cannot give its part, it is cancelled or capped, and the caller
// tries again.

import Ledger
import MarketState
import Primitives

/// The outcome of one attempt to trade against the legs' books.
enum ImpliedMatchOutcome {
  case traded
  /// A resting order has left its book, or was found to give less than it shows. Another attempt may succeed.
  case booksChanged
  case unavailable
}

/// A planned fill of one resting order in a leg's book.
struct LegFill {
  /// The leg's position in the combo.
  var legIndex: Int
  var instrument: InstrumentIndex
  var order: BookOrder
  var record: OrderRecord
  var lots: Quantity

  /// The fill as the resting order's owner sees it.
  var forMaker: Hypothesis {
    Hypothesis(instrument: instrument, lots: record.side.sign * lots, price: record.price, fills: true)
  }
}

extension Trading {
  /// Trades as many lots as the best prices of all legs give, in whole ratios.
  mutating func matchAgainstLegs(
    _ taker: inout Taker, reportsFills: Bool, in market: inout MarketState
  ) -> ImpliedMatchOutcome {
    guard let combo = market.marks[taker.instrument].combo else { return .unavailable }
    let lots = impliedLots(taker.instrument, taker.side, wanted: taker.remaining, within: comboLimits, in: market)
    guard lots > 0 else { return .unavailable }

    var plan: [LegFill] = []
    plan.reserveCapacity(combo.legs.count)
    for (legIndex, leg) in combo.legs.enumerated() {
      var wanted = lots * Int64(leg.ratio.magnitude)
      var makers = 0
      while wanted > 0, let order = restingOrder(for: leg, taker.side, after: makers)?.order {
        guard let record = tables.orders[OrderKey(order.id)] else { return .unavailable }
        let fill = LegFill(
          legIndex: legIndex, instrument: leg.number, order: order, record: record, lots: min(wanted, order.shown))
        if let outcome = screenLegFill(fill, after: plan, for: &taker, in: &market) { return outcome }
        plan.append(fill)
        wanted -= fill.lots
        makers += 1
      }
      invariant(wanted == 0, "a leg's book gives fewer lots than were counted in it")
    }

    if let failure = solvencyFailure(of: plan, for: taker, lots: lots, in: &market) {
      if failure.account == taker.account { taker.stop(failure.rejection, in: &market) }
      let failedOrders = plan.filter { $0.order.account == failure.account }.map(\.order.id)
      cancelOrders(failedOrders, .margin, in: &market)
      return taker.stopped ? .unavailable : .booksChanged
    }
    execute(plan, of: combo, lots: lots, for: &taker, reportsFills: reportsFills, in: &market)
    return .traded
  }

  /// Checks the plan as a whole: the taker gets the combo at the net price, and each maker gets all of its fills at
  /// once (COVER-3).
  private func solvencyFailure(
    of plan: [LegFill], for taker: Taker, lots: Quantity, in market: inout MarketState
  ) -> MarketState.Refusal? {
    guard market.era.checksSolvency else { return nil }
    var premium: Amount = 0
    for fill in plan { premium -= fill.forMaker.lots * (fill.record.price / Limits.pricePerLot) }
    let signedLots = taker.side.sign * lots
    let takerFill = Hypothesis(
      instrument: taker.instrument, lots: signedLots, price: premium / signedLots * Limits.pricePerLot, fills: true)
    guard !areClearlySolvent(taker.account, after: takerFill, andMakersOf: plan, in: &market) else { return nil }

    var check = SolvencyCheck()
    for fill in plan {
      let maker = fill.order.account
      let makerFills = plan.filter { $0.order.account == maker }.map(\.forMaker)
      market.include((maker, .covered), filling: makerFills, in: &check)
    }
    check.include(taker.account, as: .covered, fills: [takerFill], in: &market.portfolios)
    for fill in plan {
      let maker = fill.order.account
      check.count(
        fees(of: fill.forMaker, taker: taker.account, maker: maker, in: market), taker: taker.account, maker: maker)
    }
    return market.failure(of: check, askedBy: taker.account)
  }

  /// A cheap, sufficient test that spares most trades the full solvency check.
  private func areClearlySolvent(
    _ taker: AccountIndex, after takerFill: Hypothesis, andMakersOf plan: [LegFill], in market: inout MarketState
  ) -> Bool {
    let parties = plan.count + 1
    guard market.portfolios.isClearlySolvent(taker, after: takerFill, parties: parties) else { return false }
    for fill in plan {
      // Gap debts are convex, so a maker's n fills together add no more than n times the worst of them.
      let maker = fill.order.account
      var scaled = fill.forMaker
      scaled.lots *= Int64(plan.count { $0.order.account == maker })
      guard abs(scaled.lots) <= Limits.maxOrderQuantity else { return false }
      guard market.portfolios.isClearlySolvent(maker, after: scaled, parties: parties) else { return false }
    }
    return true
  }

  private mutating func execute(
    _ plan: [LegFill], of combo: LiveCombo, lots: Quantity, for taker: inout Taker, reportsFills: Bool,
    in market: inout MarketState
  ) {
    var trades: [TradeEvent] = []
    trades.reserveCapacity(plan.count)
    var netPrice: Price = 0
    var previousLegIndex: Int?
    for fill in plan {
      let leg = combo.legs[fill.legIndex]
      // All fills of a leg have the same price, which counts once.
      if fill.legIndex != previousLegIndex { netPrice += leg.ratio * fill.record.price }
      previousLegIndex = fill.legIndex
      fillRestingOrder(fill.order, fill.record, fill.lots, instrument: fill.instrument, in: &market)
      let deal = Deal(
        instrument: fill.instrument, price: fill.record.price, lots: fill.lots, takerSide: taker.side.ofLeg(leg.ratio),
        taker: taker.account, takerOrder: taker.id, maker: fill.order.account, makerOrder: fill.order.id,
        isAuction: false, combo: market.marks[taker.instrument].id)
      trades.append(novate(deal, in: &market))
    }
    recordComboTrade(&taker, lots: lots, price: netPrice, legs: trades, reportsFills: reportsFills, in: &market)
    // Quote protection can cancel a maker's other quotes, so it waits until every leg has traded.
    for fill in plan where fill.record.quote {
      countQuoteFill(fill.record, fill.order.account, instrument: fill.instrument, lots: fill.lots, in: &market)
    }
  }
}
