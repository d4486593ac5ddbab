// What the API may ask about instruments and combos. Nothing here changes state.

import Ledger
public import MarketState
public import Primitives

/// An expiry of one underlying. Expiries fall on whole hours.
private struct ListedExpiry: Hashable {
  let underlying: UnderlyingID
  let expiry: Timestamp
}

extension Trading {
  /// The lots that are held long, over all instruments.
  public var openInterest: Quantity {
    var sum: Quantity = 0
    tables.instruments.forEach { _, _, record in sum &+= record.openInterest }
    return sum
  }

  /// The expiries of listed instruments that lie after a market time, ascending by underlying and then by time. These
  /// need prices, so perpetuals are left out.
  public func openExpiries(at marketTime: Timestamp) -> [(underlying: UnderlyingID, expiry: Timestamp)] {
    var expiries: Set<ListedExpiry> = []
    tables.instruments.forEach { id, _, _ in
      if id.expiry > marketTime, !id.isPerpetual {
        expiries.insert(ListedExpiry(underlying: id.underlying, expiry: id.expiry))
      }
    }
    return expiries.map { (underlying: $0.underlying, expiry: $0.expiry) }.sorted(by: <)
  }

  /// Every instrument except combos, ascending by identity.
  public func instruments(in market: MarketState) -> [InstrumentView] {
    market.marks.numbers.keys.sorted().compactMap { instrument($0, in: market) }
  }

  /// The same as `instruments(in:)`, but much quicker if `known`, an earlier result, has the same instruments.
  public func instruments(updating known: consuming [InstrumentView], in market: MarketState) -> [InstrumentView] {
    let listedCount = market.marks.numbers.keys.count(where: { !$0.isCombo })
    guard known.count == listedCount else { return instruments(in: market) }
    for index in known.indices {
      guard refresh(&known[index], in: market) else { return instruments(in: market) }
    }
    return known
  }

  /// Nil unless the instrument is listed.
  public func instrument(_ id: InstrumentID, in market: MarketState) -> InstrumentView? {
    guard let record = tables.instruments[id],
      var view = InstrumentView(id, record, underlyings: market.terms.underlyings)
    else { return nil }
    return refresh(&view, in: market) ? view : nil
  }

  /// Every combo, ascending by identity.
  public func combos(in market: MarketState) -> [ComboView] {
    market.marks.sorted(market.marks.combos).compactMap { combo($0, in: market) }
  }

  /// Nil unless the combo is listed.
  public func combo(_ id: InstrumentID, in market: MarketState) -> ComboView? {
    market.marks.numbers[id].flatMap { combo($0, in: market) }
  }

  private func combo(_ number: InstrumentIndex, in market: MarketState) -> ComboView? {
    let id = market.marks[number].id
    guard let legs = tables.combos[id]?.legs, let record = tables.instruments[id] else { return nil }
    // The implied bid is what a seller would get from the books of the legs, and the implied ask what a buyer would pay.
    return ComboView(
      id: id, legs: legs, tick: record.tick, lot: record.lot, volume: record.volume,
      markPrice: market.marks[number].price, bestBid: orderBooks[number, .buy].best,
      bestAsk: orderBooks[number, .sell].best, impliedBid: impliedPrice(number, .sell, in: market),
      impliedAsk: impliedPrice(number, .buy, in: market), lastPrice: record.volume > 0 ? record.lastPrice : nil)
  }

  /// Brings the changing fields of a view up to date. Returns false if the instrument is no longer listed.
  private func refresh(_ view: inout InstrumentView, in market: MarketState) -> Bool {
    let id = view.id
    guard let number = market.marks.numbers[id] else { return false }
    // The view starts from the stored state, which `record(of:in:)` would already have restricted.
    let record = tables.instruments[slot: market.marks[number].slot]
    view.update(from: record)
    view.state = Self.effectiveState(of: id, stored: record.state, in: market)
    view.markPrice = market.marks[number].price
    view.index = market.referencePrice(of: number, .index)
    view.bestBid = orderBooks[number, .buy].best
    view.bestAsk = orderBooks[number, .sell].best
    view.auction = record.state == .auction ? auctionView(of: number, in: market) : nil
    return true
  }

  /// What the auction would trade if it ended now.
  private func auctionView(of number: InstrumentIndex, in market: MarketState) -> AuctionView? {
    guard let auction = tables.auctions[market.marks[number].id] else { return nil }
    let indicative = callPrice(number, in: market)
    return AuctionView(
      reason: auction.reason, until: auction.until, price: indicative?.price, quantity: indicative?.quantity ?? 0)
  }

  /// The stored state, tightened by stale prices or by a halt of the underlying. Released verifiers accept no other
  /// difference between a view and its record.
  private static func effectiveState(
    of id: InstrumentID, stored state: InstrumentState, in market: MarketState
  ) -> InstrumentState {
    guard state.takesOrders || state == .cancelOnly, state != .auction else { return state }
    guard let age = market.priceAge(id), age <= Limits.haltAfter, !market.terms.controls.halts(id.underlying) else {
      return .halted
    }
    return age > orderPriceAgeMax(under: market.era.rules) ? .cancelOnly : state
  }

  /// The oldest price on which any order is accepted (rule 19).
  private static func orderPriceAgeMax(under rules: ProtocolRules) -> Timestamp {
    guard rules.tradesOnlyOnUsablePrices else { return Limits.cancelOnlyAfter }
    return Limits.freshFor
  }
}
