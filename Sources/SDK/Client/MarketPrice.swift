// What a market order is: an immediate one, a little worse than the best price of the other side. So a thin book costs no
// more than was allowed.

import APIModel
public import ClearingModel
public import Platform
public import Primitives

private typealias Listing = MarketMemory.Listing

extension NodeAPI {
  /// The price of a market order of an account for an instrument or combo, measured from the best price that others offer: an
  /// order of its owner trades with none of the owner's own (rule 13). `protection`: the largest part of the best price by
  /// which it may be worse, in 1e-6. Throws where there is nobody to trade with, or only at an absurd price.
  public func marketPrice(
    _ side: Side, _ instrument: InstrumentID, for account: AccountID, protection: Int64, terms: NetworkTerms,
    timeout: Duration
  ) async throws(CommandFailure) -> Price {
    let name = InstrumentName.format(instrument, underlyings: terms.underlyings)
    let own = try await orders(ofOwnerOf: account, timeout)
    var offers = [try await best(side, name, besides: own, timeout)].compactMap { $0 }
    let book: Listing
    var legs: [Listing] = []
    if instrument.isCombo {
      let combo = try await combo(name, timeout)
      book = Listing(combo)
      if let implied = try await implied(side, combo, besides: own, timeout) { offers.append(implied) }
      for leg in combo.legs { legs.append(try await listed(leg.instrument, timeout)) }
    } else {
      book = try await listed(name, timeout)
    }
    guard let best = side == .buy ? offers.min() : offers.max() else {
      throw CommandFailure(
        .failed, "\(name) has no \(side == .buy ? "asks" : "bids") from other accounts",
        hint: "place a limit order with --price instead")
    }
    try MarkDistance.check(best, for: side, in: book, instruments: legs)
    return Self.marketPrice(side, best: best, protection: protection, in: book, terms: terms)
  }

  /// The price of a sealed market order. It comes from the lists of all instruments and all combos, so the requests do not
  /// tell the node which book or side is meant. The lists have only the best prices, which may be the account's own.
  public func listedMarketPrice(
    _ side: Side, _ instrument: InstrumentID, protection: Int64, terms: NetworkTerms, timeout: Duration
  ) async throws(CommandFailure) -> Price {
    let name: String = InstrumentName.format(instrument, underlyings: terms.underlyings)
    let books = try await allListed(timeout) + combos(timeout).map(Listing.init)
    guard let book = books.first(where: { $0.name == name }) else {
      throw CommandFailure(
        .failed, "\(name) is not listed",
        hint: "see `novation \(instrument.isCombo ? "combo list" : "query instrument")`")
    }
    guard let best = side == .buy ? book.bestAsk : book.bestBid else {
      throw CommandFailure(
        .failed, "\(name) has no \(side == .buy ? "asks" : "bids")", hint: "place a limit order with --price instead")
    }
    try MarkDistance.check(best, for: side, in: book, instruments: books)
    return Self.marketPrice(side, best: best, protection: protection, in: book, terms: terms)
  }

  /// With `isSealed` it reads all instruments, so that the node does not learn which is meant.
  public func stopMarketLimits(
    _ instrument: InstrumentID, source: TriggerSource, protection: Int64, isSealed: Bool, terms: NetworkTerms,
    timeout: Duration
  ) async throws(CommandFailure) -> StopMarketLimits {
    guard !instrument.isCombo else { throw CommandFailure(.failed, "a combo takes no stop or take-profit orders") }
    guard source == .mark || instrument.kind == .future else {
      throw CommandFailure(
        .usage, "an index level does not bound an option's price",
        hint: "use --trigger mark, or give each its limit: --price or --trigger-price, and --take-profit-limit")
    }
    let name = InstrumentName.format(instrument, underlyings: terms.underlyings)
    let books = isSealed ? try await allListed(timeout) : [try await listed(name, timeout)]
    guard let book = books.first(where: { $0.name == name }) else {
      throw CommandFailure(.failed, "\(name) is not listed", hint: "see `novation query instrument`")
    }
    guard let mark = book.prices?.mark, let watched = source == .mark ? mark : book.index,
      let basis = mark.subtracting(watched)
    else { throw CommandFailure(.failed, "\(name) has no mark price yet", hint: "see `novation query oracle`") }
    return StopMarketLimits(basis: basis, protection: protection, tick: max(1, book.tick ?? 1))
  }

  /// On the tick, and never better than the best price.
  public static func marketPrice(_ side: Side, best: Price, protection: Int64, tick: Price) -> Price {
    let room = Int64(clamping: Int128(best.magnitude) * Int128(protection) / 1_000_000) / tick * tick
    // Only what the books of a combo's legs offer can be beside its tick.
    let rest = best % tick
    let near = best - rest
    return side == .buy
      ? near.saturatingAdding(rest > 0 ? tick : 0).saturatingAdding(room)
      : near.saturatingAdding(rest < 0 ? -tick : 0).saturatingAdding(-room)
  }

  /// A combo's order stays at the best price if its protection would reach a price that the combo cannot be worth.
  private static func marketPrice(_ side: Side, best: Price, protection: Int64, in book: Listing, terms: NetworkTerms)
    -> Price
  {
    let tick = max(1, book.tick ?? 1)
    let limit = marketPrice(side, best: best, protection: protection, tick: tick)
    let range = PayoffRange(legs: book.comboLegs(underlyings: terms.underlyings))
    return range?.excludes(limit, for: side) == true ? marketPrice(side, best: best, protection: 0, tick: tick) : limit
  }

  /// Ids of the open orders of all accounts of an owner.
  private func orders(ofOwnerOf member: AccountID, _ timeout: Duration) async throws(CommandFailure) -> Set<String> {
    func account(_ id: String) async throws(CommandFailure) -> AccountDocument {
      try await read(AccountDocument.self, at: RequestPath("accounts", id), timeout: timeout)
    }
    var main = try await account(member.hex)
    if let owner = main.owner { main = try await account(owner) }
    var orders = main.orders
    for sub in main.subAccounts { orders += try await account(sub.account).orders }
    return Set(orders.map(\.id))
  }

  /// The best price in a book that an order of this side can have, if there is one.
  private func best(
    _ side: Side, _ name: String, besides own: Set<String>, _ timeout: Duration
  ) async throws(CommandFailure) -> Price? {
    // Each of one's own orders hides one price at most.
    let path = RequestPath("books", name, "orders").with("depth", String(min(1000, own.count + 1)))
    let book = try await read(OrderBookReadDocument.self, at: path, timeout: timeout)
    return Price(usd: (side == .buy ? book.asks : book.bids).first { !own.contains($0.order) }?.price)
  }

  private func listed(_ name: String, _ timeout: Duration) async throws(CommandFailure) -> Listing {
    Listing(
      try await read(InstrumentReadDocument.self, at: RequestPath("instruments", name), timeout: timeout).instrument)
  }

  private func allListed(_ timeout: Duration) async throws(CommandFailure) -> [Listing] {
    try await read(InstrumentsDocument.self, at: RequestPath("instruments"), timeout: timeout).contracts.map(
      Listing.init)
  }

  private func combos(_ timeout: Duration) async throws(CommandFailure) -> [ComboDocument] {
    try await read(CombosDocument.self, at: RequestPath("combos"), timeout: timeout).combos
  }

  private func combo(_ name: String, _ timeout: Duration) async throws(CommandFailure) -> ComboDocument {
    guard let combo = try await combos(timeout).first(where: { $0.name == name }) else {
      throw CommandFailure(.failed, "unknown combo \(name)", hint: "see `novation combo list`")
    }
    return combo
  }

  /// What a combo costs or brings in the books of its legs; nil where one has no price, or is not open.
  private func implied(
    _ side: Side, _ combo: ComboDocument, besides own: Set<String>, _ timeout: Duration
  ) async throws(CommandFailure) -> Price? {
    guard Price(usd: side == .buy ? combo.impliedAsk : combo.impliedBid) != nil else { return nil }
    var sum: Price = 0
    for leg in combo.legs {
      guard let best = try await best(leg.ratio > 0 ? side : side.opposite, leg.instrument, besides: own, timeout),
        let price = best.multiplied(by: leg.ratio)
      else { return nil }
      sum = sum.saturatingAdding(price)
    }
    return sum
  }
}

/// A stop-market order is a trigger whose immediate order is a little worse than the trigger's level.
public struct StopMarketLimits: Sendable {
  /// The mark minus the price that the trigger watches.
  let basis: Price
  let protection: Int64
  let tick: Price

  public func limit(_ side: Side, at level: Price) -> Price {
    max(tick, NodeAPI.marketPrice(side, best: level.saturatingAdding(basis), protection: protection, tick: tick))
  }
}

/// Refuses a market order that would meet an absurd offer. `PriceGuard` lets a reduce-only order take such an offer if its limit
/// names that very price, but the sender of a market order has not seen it.
private enum MarkDistance {
  /// `instruments` has the legs of a combo. A book without a mark takes no orders anyway.
  static func check(_ best: Price, for side: Side, in book: Listing, instruments: [Listing]) throws(CommandFailure) {
    let legs = book.legs.map { leg in (ratio: leg.ratio, prices: instruments.first { $0.name == leg.name }?.prices) }
    guard let prices = legs.isEmpty ? book.prices : MarkedPrices(legs: legs), prices.isSlip(best, for: side)
    else { return }
    throw CommandFailure(
      .failed,
      "the best \(side == .buy ? "ask" : "bid"), \(best.usdText), is far from the mark of \(prices.mark.usdText)",
      hint: "to trade there, give --price with --time-in-force ioc, and --reduce-only or --allow-far-price")
  }
}
