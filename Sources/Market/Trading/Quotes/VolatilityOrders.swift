// Option orders that name an implied volatility instead of a price (X1 to X4).
//
// The engine turns the volatility into a price when the order is placed, and again after each oracle round. In the book
// it is an ordinary order. A separate record for each owner lists entries: an order's number, its volatility, and the
// price that the engine last gave it. Matching and cancelling know nothing of these entries. An entry whose order is
// gone, or has another price, is stale, and is dropped when the owner's entries are next stored.

import Ledger
public import MarketState
import Pricing
import Primitives

extension Trading {
  /// Orders state a volatility in millionths, and Black-76 takes it in billionths.
  private static let pricingUnitsPerVolatilityUnit: Int64 = 1_000

  // MARK: Placing

  /// Places an ordinary order at the price of the volatility. If it rests, it follows that volatility from now on (X1).
  public mutating func place(
    _ wanted: VolatilityOrder, at actionIndex: UInt16, account: AccountIndex, in market: inout MarketState
  ) throws(Rejection) {
    var order = wanted.order
    guard Limits.observedVolatilities.contains(wanted.volatility),
      let price = optionPrice(order.instrument, order.side, at: wanted.volatility, in: market)
    else { throw Rejection(.badPrice) }
    order.price = price

    let owner = market.portfolios[account].owner
    let isMarketFull = volatilityPlaces.taken >= Limits.maxVolatilityOrders
    guard currentEntries(of: owner, in: market).count < Limits.maxVolatilityOrdersOfOwner,
      !isMarketFull || volatilityPlaces.giver(to: owner) != nil
    else { throw Rejection(.limitReached) }

    let taker = try placeOrder(order, at: actionIndex, account: account, in: &market)
    guard taker.rests else { return }
    if isMarketFull, let largestHolder = volatilityPlaces.giver(to: owner) {
      evictNewestVolatilityOrder(of: largestHolder, in: &market)
    }
    var entries = currentEntries(of: owner, in: market)
    entries.append(VolatilityRecord.Entry(order: taker.id, volatility: wanted.volatility, price: taker.price))
    storeEntries(entries, of: owner, in: market)
  }

  /// Makes room in a full market. If the owner's newest entry is stale, no order has to be cancelled (X4).
  private mutating func evictNewestVolatilityOrder(of owner: AccountIndex, in market: inout MarketState) {
    let key = market.portfolios[owner].key
    var entries = tables.volatilities[key]?.entries ?? []
    guard let newest = entries.popLast() else { return }
    if let record = tables.orders[OrderKey(newest.order)], record.price == newest.price {
      cancelOrder(newest.order, record, .limit, in: &market)
    }
    storeEntries(entries, of: owner, in: market)
  }

  // MARK: Repricing

  /// Reprices every volatility order after a completed round, in the order of their numbers (X2, X3).
  ///
  /// The caller has opened an internal transaction.
  public mutating func repriceVolatilityOrders(in market: inout MarketState) {
    market.transaction.repricesRestingOrders = true
    var owners: [AccountIndex] = []
    var orders: [(owner: AccountIndex, entry: VolatilityRecord.Entry)] = []
    for key in tables.volatilities.sortedKeys() {
      guard let owner = market.portfolios.find(key.id) else { continue }
      owners.append(owner)
      for entry in currentEntries(of: owner, in: market) { orders.append((owner, entry)) }
    }
    orders.sort { $0.entry.order < $1.entry.order }
    for index in orders.indices {
      orders[index].entry.price = reprice(orders[index].entry, in: &market)
    }

    var survivors: [AccountIndex: [VolatilityRecord.Entry]] = [:]
    for (owner, entry) in orders where tables.orders.contains(OrderKey(entry.order)) {
      survivors[owner, default: []].append(entry)
    }
    for owner in owners { storeEntries(survivors[owner, default: []], of: owner, in: market) }
  }

  /// Moves an order to the current price of its volatility, or cancels it if the amend is refused.
  ///
  /// - Returns: The price for its entry.
  private mutating func reprice(_ entry: VolatilityRecord.Entry, in market: inout MarketState) -> Price {
    let id = entry.order
    guard let record = tables.orders[OrderKey(id)], let number = market.marks.numbers[record.instrument],
      let account = market.portfolios.find(record.account), let instrument = tables.instruments[record.instrument]
    else { return entry.price }
    guard instrument.state.takesOrders, instrument.state != .postOnly,
      market.pricesPermit(.trade, for: record.instrument),
      var price = optionPrice(record.instrument, record.side, at: entry.volatility, in: market)
    else { return entry.price }
    // Repricing never takes liquidity, so the order stops a tick short of the other side. An auction's book may cross.
    if instrument.state != .auction {
      price = passivePrice(price, record.side, number, tick: instrument.tick, in: market)
    }
    guard price != record.price, price > 0 else { return entry.price }

    do throws(Rejection) {
      let change = AmendOrder(order: .order(id), quantity: record.remaining, price: price)
      try amend(change, at: 0, account: account, in: &market)
    } catch {
      // The order must not wait at an outdated price, not even while its underlying is restricted (HALT-5).
      let isRestricted = market.terms.controls.restricts(record.instrument.underlying)
      cancelOrder(id, record, Self.cancelReason(forRefusedRepricing: error, isRestricted: isRestricted), in: &market)
    }
    return price
  }

  private static func cancelReason(forRefusedRepricing rejection: Rejection, isRestricted: Bool) -> CancelReason {
    if isRestricted { return .limit }
    return rejection.code == .outsideBand ? .band : .margin
  }

  /// The Black-76 price on the expiry's forward, rounded to the tick in the owner's favour, and at least one tick. Nil
  /// unless the instrument is a listed option whose expiry has prices.
  private func optionPrice(_ id: InstrumentID, _ side: Side, at volatility: Int64, in market: MarketState) -> Price? {
    guard let kind = id.kind, kind.isOption, let feed = market.feed(FeedKey(id.underlying, id.expiry)),
      let tick = tables.instruments[id]?.tick
    else { return nil }
    // Near the expiry, part of the settlement average is known. As for the mark, its forecast replaces the forward.
    let forecast = market.marks.numbers[id].flatMap { market.marks[$0].forecast }
    let timeLeft = max(0, id.expiry - feed.marketTime)
    let horizon = forecast?.horizon(remaining: timeLeft) ?? timeLeft
    let forward = forecast?.price ?? feed.price
    let totalVolatility = Black76.totalVolatility(
      volatility: volatility * Self.pricingUnitsPerVolatilityUnit, nanoseconds: horizon)
    let exact = Black76.price(
      kind == .call ? .call : .put, forward: forward, strike: id.strike, totalVolatility: totalVolatility)

    let roundUp = side == .sell ? tick - 1 : 0
    let ticks = (exact + roundUp) / tick
    return max(1, ticks) * tick
  }

  // MARK: Entries

  /// Drops the owner's stale entries at once. An order that was amended to another price must not follow its volatility
  /// again if a later amend brings it back to the old price (X3).
  public mutating func dropRepricedVolatilityOrders(of account: AccountIndex, in market: MarketState) {
    guard tables.volatilities.count > 0 else { return }
    let owner = market.portfolios[account].owner
    let current = currentEntries(of: owner, in: market)
    let storedCount = tables.volatilities[market.portfolios[owner].key]?.entries.count ?? 0
    if current.count < storedCount { storeEntries(current, of: owner, in: market) }
  }

  /// The volatility that an open order follows. Nil for an ordinary order.
  func volatility(of id: OrderID, _ record: OrderRecord, in market: MarketState) -> Int64? {
    guard tables.volatilities.count > 0 else { return nil }
    let key = AccountKey(market.ownerID(of: record.account))
    let entry = tables.volatilities[key]?.entries.first { $0.order == id && $0.price == record.price }
    return entry?.volatility
  }

  /// The entries whose order is still open at the price that the engine gave it.
  private func currentEntries(of owner: AccountIndex, in market: MarketState) -> [VolatilityRecord.Entry] {
    let stored = tables.volatilities[market.portfolios[owner].key]?.entries ?? []
    return stored.filter { tables.orders[OrderKey($0.order)]?.price == $0.price }
  }

  /// Replaces the owner's entries, and keeps its count against the limits in step.
  private mutating func storeEntries(
    _ entries: [VolatilityRecord.Entry], of owner: AccountIndex, in market: MarketState
  ) {
    let key = market.portfolios[owner].key
    let storedCount = tables.volatilities[key]?.entries.count ?? 0
    volatilityPlaces.change(owner, by: entries.count - storedCount)
    if entries.isEmpty {
      tables.volatilities.remove(key)
    } else {
      tables.volatilities.put(VolatilityRecord(entries: entries), for: key)
    }
  }
}
