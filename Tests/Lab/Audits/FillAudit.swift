// Checks how a block's orders were filled, from its events and the state after it.

import Clearing
import Ledger
import Primitives

extension Trading {
  /// Checks that every fill is in whole lots. A fill in continuous trading must also be at the maker's price, within the
  /// price band, and in the order of price and time (INV-7).
  ///
  /// - Parameter isForced: Whether the event with this sequence number comes from a forced sale.
  func checkFills(_ events: [Event], isForced: (UInt64) -> Bool, in market: MarketState) -> [Violation] {
    let changes = LastChanges(in: events)
    var found: [Violation] = []
    var restingPrices: [OrderID: Price] = [:]
    for event in events {
      if case .book(let change) = event.kind { restingPrices[change.order] = change.price }
      guard case .trade(let trade) = event.kind, let instrument = tables.instruments[trade.instrument] else { continue }

      var fault: String?
      if !trade.quantity.isMultiple(of: instrument.lot) {
        fault = "trade \(trade.trade) is not in whole lots"
      } else if event.sequence > max(changes.terms, changes.auctionEnds[trade.instrument] ?? 0) {
        let mayImprove = Self.mayImprovePrice(at: event.sequence, isForced: isForced, in: market)
        fault = matchingFault(
          of: trade, makerPrice: restingPrices[trade.makerOrder] ?? trade.price, mayImprove: mayImprove,
          isAtCurrentMark: event.sequence > changes.prices, in: market)
      }
      if let fault { found.append(Violation(invariant: 7, detail: "event \(event.sequence): \(fault)")) }
    }
    return found + Self.checkUsablePrices(of: events, after: max(changes.prices, changes.terms), in: market)
  }

  /// Checks that no position has changed hands in a step that its mark had moved in already (INV-17).
  private static func checkUsablePrices(of events: [Event], after sequence: UInt64, in market: MarketState)
    -> [Violation]
  {
    guard market.era.rules.tradesOnlyOnUsablePrices else { return [] }
    // A sealed batch may have traded under the version before.
    guard !events.contains(where: { $0.kind.tag == .sealOpened }) else { return [] }
    return events.compactMap { event in
      let moved: [InstrumentID] =
        switch event.kind {
        case .trade(let trade): [trade.instrument]
        case .comboTrade(let trade): trade.legs.map(\.instrument)
        case .negotiatedTrade(let trade): trade.trades.map(\.instrument)
        case .positionMoved(_, _, let instrument, _, _, _): [instrument]
        default: []
        }
      guard event.sequence > sequence, moved.contains(where: market.portfolios.tables.steps.hasMoved) else {
        return nil
      }
      return Violation(invariant: 17, detail: "event \(event.sequence): a position changes hands in an open step")
    }
  }

  /// Whether the trade with this sequence number may give its maker a better price than it asked for. Only a forced sale
  /// may (STOP-5).
  private static func mayImprovePrice(at sequence: UInt64, isForced: (UInt64) -> Bool, in market: MarketState) -> Bool {
    guard market.era.checksSolvency else { return false }
    return isForced(sequence)
  }

  /// Describes the first rule of continuous matching that a trade breaks. Nil if it keeps them all.
  private func matchingFault(
    of trade: TradeEvent, makerPrice: Price, mayImprove: Bool, isAtCurrentMark: Bool, in market: MarketState
  ) -> String? {
    guard trade.honours(makerPrice, mayImprove: mayImprove) else {
      return "trade \(trade.trade) is not at the price of its maker"
    }
    guard let number = market.marks.numbers[trade.instrument] else { return nil }
    if isAtCurrentMark, market.terms.trading.hasBand,
      !isWithinBand(trade.price, of: number, isForcedSale: mayImprove, in: market)
    {
      return "trade \(trade.trade) is outside the band"
    }
    guard let passed = orderPassedOver(by: trade, makerPrice: makerPrice, number, in: market) else { return nil }
    return "trade \(trade.trade) passed over order \(passed)"
  }

  private func isWithinBand(
    _ price: Price, of number: InstrumentIndex, isForcedSale: Bool, in market: MarketState
  ) -> Bool {
    guard isForcedSale else { return tradeBand(number, in: market).contains(price) }
    let distanceFromMark = abs(price - (market.marks[number].price ?? 0))
    return distanceFromMark <= forcedSaleWidth(number, in: market)
  }
}

/// The sequence numbers of a block's last changes, or 0. The state after the block can judge only the trades after them.
private struct LastChanges {
  private(set) var prices: UInt64 = 0
  private(set) var terms: UInt64 = 0
  private(set) var auctionEnds: [InstrumentID: UInt64] = [:]

  init(in events: [Event]) {
    for event in events {
      if event.kind.tag == .marketChange { terms = event.sequence }
      if case .price = event.kind { prices = event.sequence }
      if case .auctionEnded(let id, _, _) = event.kind { auctionEnds[id] = event.sequence }
    }
  }
}

extension TradeEvent {
  /// Whether the trade is at the maker's price or, where that is allowed, at a better one for the maker.
  fileprivate func honours(_ makerPrice: Price, mayImprove: Bool) -> Bool {
    guard mayImprove else { return price == makerPrice }
    return takerSide.sign * (price - makerPrice) >= 0
  }
}
