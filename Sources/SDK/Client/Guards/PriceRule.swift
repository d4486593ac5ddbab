// Decides which prices are refused, from what a client remembers of the market. It reads nothing.
//
// A price that is far from the mark is refused, whatever the book shows. The book may change before the order arrives, and what
// looks like depth may be the sender's own order.

import APIModel
import ClearingModel
import Platform
import Primitives

struct PriceRule {
  struct Objection {
    let remark: String
    var advice: String = "check the side and the price, which is in USD per contract"
  }

  private static let lotsPerContract: Int128 = 1000

  private let known: MarketMemory
  private let underlyings: [UnderlyingTerms]

  init(_ known: MarketMemory, underlyings: [UnderlyingTerms]) {
    self.known = known
    self.underlyings = underlyings
  }

  /// Those of the request, of its amendments whose orders are known, and of its volatility orders.
  func limits(in request: PricedRequest) -> [PriceLimit] {
    request.limits + request.amendments.compactMap { limit(of: $0, by: request.account) }
      + amendedTriggers(in: request).map { PriceLimit($0.trigger) } + request.volatilityOrders.compactMap(limit)
  }

  /// The known triggers as the amendments would leave them.
  func amendedTriggers(in request: PricedRequest) -> [GuardedTrigger] {
    request.amendments.compactMap { known.order($0.order, of: request.account)?.waiting?.amended(by: $0) }
  }

  func onlyReduces(_ request: PricedRequest) -> Bool {
    request.limits.allSatisfy(\.isReduceOnly) && request.volatilityOrders.isEmpty
      && request.amendments.allSatisfy { known.order($0.order, of: request.account)?.isReduceOnly == true }
  }

  /// Whether everything that the request is compared with has been read since then.
  func hasMarks(for request: PricedRequest, since oldest: ContinuousClock.Instant) -> Bool {
    let hasOrders = request.amendments.allSatisfy { known.order($0.order, of: request.account) != nil }
    let hasForwards = request.volatilityOrders.isEmpty || known.hasForwards(since: oldest)
    return (hasOrders || known.hasOrders(of: request.account, since: oldest)) && hasForwards
      && limits(in: request).flatMap(\.legs).allSatisfy { leg in
        guard leg.instrument.isCombo else { return known.contracts.knows(name(leg.instrument), since: oldest) }
        let contracts = listing(leg.instrument)?.legs ?? []
        return known.combos.knows(name(leg.instrument), since: oldest)
          && contracts.allSatisfy { known.contracts.knows($0.name, since: oldest) }
      }
  }

  /// Whether the remembered marks are not enough to pass it.
  func doubts(_ request: PricedRequest) -> Bool {
    objection(to: request) != nil || limits(in: request).contains { prices(of: $0) == nil }
      || request.amendments.contains { known.order($0.order, of: request.account) == nil }
  }

  func objection(to request: PricedRequest) -> Objection? {
    request.quotes.compactMap(swappedSides).first ?? limits(in: request).compactMap(objection).first
  }

  func objection(to limit: PriceLimit) -> Objection? {
    let subject = limit.instrument.map(name) ?? "these legs"
    if limit.use == .besidePositions { return objectionToCash(in: limit) }
    if let objection = objectionToCombo(in: limit, named: subject) { return objection }
    guard var prices = prices(of: limit) else {
      // The network takes no order without a mark. What is signed outside the books can wait for one.
      guard limit.use == .binding else { return nil }
      return Objection(remark: "there is no mark for \(subject)", advice: "check that it is listed and has a price")
    }
    let trade = "\(limit.side == .buy ? "buying" : "selling") \(subject) at"
    let coinPrice = coinPrice(in: limit, mark: prices.mark)
    if case .triggered(let level?) = limit.use {
      prices.mark = level
      guard prices.isFar(limit.price, for: limit) else { return nil }
      return coinPrice
        ?? Objection(remark: "\(trade) \(limit.price.usdText) is far from its trigger at \(level.usdText)")
    }
    guard limit.indexLevel == nil ? prices.isFar(limit.price, for: limit) : isFarAtIndexLevel(limit, from: prices)
    else {
      return limit.indexLevel == nil ? nil : coinPrice
    }
    let far = "is far from the mark of \(prices.mark.usdText)"
    if let volatility = limit.volatility {
      let percent = HumanText.decimal(Decimal.format(volatility / 1000, scale: 1))
      return Objection(
        remark: "\(trade) a volatility of \(percent)%, or \(limit.price.usdText) USD, \(far)",
        advice: "check the side and the volatility")
    }
    var objection = Objection(remark: "\(trade) \(limit.price.usdText) \(far)")
    if limit.use == .immediate {
      objection.advice = "check the side and the limit or slippage, make it reduce-only if it closes a position"
    } else if limit.isReduceOnly, !limit.isUrgent {
      objection.advice = "check the price, close with a reduce-only market order"
    }
    return coinPrice ?? objection
  }

  func name(_ instrument: InstrumentID) -> String { InstrumentName.format(instrument, underlyings: underlyings) }

  private func limit(of amendment: AmendOrder, by account: AccountID) -> PriceLimit? {
    guard let order = known.order(amendment.order, of: account), order.waiting == nil,
      let price = amendment.price, price != order.price,
      let instrument = InstrumentName.parse(order.instrument, underlyings: underlyings)
    else { return nil }
    var limit = PriceLimit(instrument, order.side, price, .resting, isReduceOnly: order.isReduceOnly)
    limit.formerPrice = order.price
    return limit
  }

  private func limit(of wanted: VolatilityOrder) -> PriceLimit? {
    guard let price = known.forwards?.price(of: wanted, named: name(wanted.order.instrument)) else { return nil }
    var limit = PriceLimit(wanted.order, at: price)
    limit.volatility = wanted.volatility
    return limit
  }

  /// The positions count as one combo, of which the largest has the ratio 1. The cash makes its price worse than the mark.
  private func objectionToCash(in limit: PriceLimit) -> Objection? {
    let marked = limit.legs.map { prices(of: $0.instrument) }
    guard var combo = MarkedPrices(legs: marked.map { (1, $0) }) else {
      return Objection(remark: "a position has no mark", advice: "check that each is listed and has a price")
    }
    let largest = max(1, limit.legs.map { abs(Int128($0.ratio)) }.max() ?? 0)
    let parts = zip(limit.legs, marked).map { Int128($0.ratio) * Int128($1?.mark ?? 0) / largest }
    combo.mark = Price(clamping: parts.reduce(0, +))
    let extra = Int128(limit.price) * Self.lotsPerContract / largest
    guard combo.isFar(Price(clamping: Int128(combo.mark) + extra), for: limit) else { return nil }
    return Objection(
      remark: "paying \(limit.price.usdText) USD on top of these positions is far from the mark",
      advice: "they are paid for at their marks anyway, so give only the difference as cash")
  }

  /// These can lie within the tolerance, or on the side of the mark that is never far.
  private func objectionToCombo(in limit: PriceLimit, named subject: String) -> Objection? {
    let legs = limit.instrument.flatMap(listing)?.comboLegs(underlyings: underlyings) ?? limit.legs
    // Honest prices cross the ends of the range a little: a box has one value only, and a mark near zero changes its sign.
    guard let range = PayoffRange(legs: legs), prices(of: limit)?.isClose(limit.price) != true else { return nil }
    let trade = "\(limit.side == .buy ? "buying" : "selling") \(subject) at \(limit.price.usdText)"
    if range.excludes(limit.price, for: limit.side) {
      return Objection(
        remark: "\(trade) is outside the possible value of the legs, which is \(range.text)",
        advice: "check the signs of the legs and of the price")
    }
    guard let former = limit.formerPrice,
      prices(of: limit)?.isUnturnedAmendment(from: former, to: limit.price, for: limit.side) == true
    else { return nil }
    return Objection(
      remark: "\(trade) would reverse or multiply the order's price of \(former.usdText)",
      advice: "give the price for the combo's listed legs, as the order shows it")
  }

  /// Nobody knows what an option will be worth at a level of the index, but it moves no further than the index does.
  private func isFarAtIndexLevel(_ limit: PriceLimit, from prices: MarkedPrices) -> Bool {
    let index = limit.instrument.flatMap(listing)?.index ?? 0
    let distance = abs(Int128(limit.indexLevel ?? index) - Int128(index))
    var worst = prices
    worst.mark = max(0, Price(clamping: Int128(prices.mark) + distance * Int128(limit.side.sign)))
    return prices.isSlip(limit.price, for: limit.side) || worst.isFar(limit.price, for: limit)
  }

  /// The network would place the high bid, and reject only the ask.
  private func swappedSides(of quote: Quote) -> Objection? {
    guard quote.bidQuantity > 0, quote.askQuantity > 0, quote.bidPrice > quote.askPrice else { return nil }
    let prices = "\(quote.bidPrice.usdText), is above its ask, \(quote.askPrice.usdText)"
    return Objection(remark: "the bid for \(name(quote.instrument)), \(prices)", advice: "swap them")
  }

  private func coinPrice(in limit: PriceLimit, mark: Price) -> Objection? {
    guard limit.side == .sell, limit.volatility == nil, let option = limit.instrument, option.kind?.isOption == true,
      let index = listing(option)?.index
    else { return nil }
    return CoinPriceCheck.remark(on: limit.price, of: name(option), mark: mark, index: index)
      .map { Objection(remark: $0, advice: "give the price in USD per contract") }
  }

  private func prices(of limit: PriceLimit) -> MarkedPrices? {
    MarkedPrices(legs: limit.legs.map { ($0.ratio, prices(of: $0.instrument)) })
  }

  private func prices(of instrument: InstrumentID) -> MarkedPrices? {
    guard let found = listing(instrument) else { return nil }
    guard instrument.isCombo else { return found.prices }
    return MarkedPrices(legs: found.legs.map { ($0.ratio, known.contracts.listing($0.name)?.prices) })
  }

  private func list(of instrument: InstrumentID) -> MarketMemory.List {
    instrument.isCombo ? known.combos : known.contracts
  }

  private func listing(_ instrument: InstrumentID) -> MarketMemory.Listing? {
    list(of: instrument).listing(name(instrument))
  }
}
