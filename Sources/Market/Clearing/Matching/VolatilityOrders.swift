// Orders priced in volatility (X1 to X4): the engine makes a price of the volatility, and again after each round.
//
// What follows which volatility is kept for each account beside its orders. Whatever else happens to an order is none of its
// concern: an entry whose order is gone, or was given another price, is dropped when prices are made the next time.

import Ledger
import Pricing
import Primitives

extension ClearingHouse {
  /// X1: an order like others, at the price of the volatility.
  mutating func place(_ wanted: VolatilityOrder, at place: UInt16, account: AccountIndex) throws(Rejection) {
    var order = wanted.order
    guard Self.volatilityRange.contains(wanted.volatility),
      let price = price(order.instrument, order.side, at: wanted.volatility)
    else { throw Rejection(.badPrice) }
    order.price = price
    let owner = portfolios[account].owner
    let isFull = live.followerPlaces.taken >= Limits.maxVolatilityOrders
    guard openEntries(owner).count < Limits.maxVolatilityOrdersOfOwner,
      !isFull || live.followerPlaces.giver(to: owner) != nil
    else { throw Rejection(.limitReached) }
    let taker = try self.place(order, at: place, account: account)
    guard taker.rests else { return }
    if isFull, let giver = live.followerPlaces.giver(to: owner) { dropYoungest(of: giver) }
    let entry = VolatilityRecord.Entry(order: taker.id, volatility: wanted.volatility, price: taker.price)
    store(openEntries(owner) + [entry], of: owner)
  }

  /// X4.
  private mutating func dropYoungest(of owner: AccountIndex) {
    var entries = tables.volatilities[portfolios[owner].key]?.entries ?? []
    guard let last = entries.popLast() else { return }
    if let record = tables.orders[OrderKey(last.order)], record.price == last.price {
      cancelOrder(last.order, record, .limit)
    }
    store(entries, of: owner)
  }

  private mutating func store(_ entries: [VolatilityRecord.Entry], of owner: AccountIndex) {
    let key = portfolios[owner].key
    let change = entries.count - (tables.volatilities[key]?.entries.count ?? 0)
    live.followerPlaces.change(owner, by: change)
    if entries.isEmpty {
      tables.volatilities.remove(key)
    } else {
      tables.volatilities.put(VolatilityRecord(entries: entries), for: key)
    }
  }

  /// X3: an order that was given another price follows no more, also if it comes back to the old one.
  mutating func endFollowing(of account: AccountIndex) {
    guard tables.volatilities.count > 0 else { return }
    let owner = portfolios[account].owner
    let open = openEntries(owner)
    let known = tables.volatilities[portfolios[owner].key]?.entries.count ?? 0
    if open.count < known { store(open, of: owner) }
  }

  /// Those whose order is still open at the price that the engine gave it.
  private func openEntries(_ owner: AccountIndex) -> [VolatilityRecord.Entry] {
    (tables.volatilities[portfolios[owner].key]?.entries ?? []).filter {
      tables.orders[OrderKey($0.order)]?.price == $0.price
    }
  }

  /// Black-76 on the forward of the expiry, cut to the tick in favour of the order's owner; nil without prices.
  private func price(_ id: InstrumentID, _ side: Side, at volatility: Int64) -> Price? {
    guard let kind = id.kind, kind.isOption, let feed = tables.feeds[FeedKey(id.underlying, id.expiry)],
      let tick = tables.instruments[id]?.tick
    else { return nil }
    let left = max(0, id.expiry - feed.marketTime)
    let forecast = marks.numbers[id].flatMap { marks[$0].forecast }
    let horizon: Int64 = forecast?.horizon(remaining: left) ?? left
    let exact = Black76.price(
      kind == .call ? .call : .put, forward: forecast?.price ?? feed.price, strike: id.strike,
      totalVolatility: Black76.totalVolatility(volatility: volatility * 1_000, nanoseconds: horizon))
    return max(1, (exact + (side == .sell ? tick - 1 : 0)) / tick) * tick
  }

  /// X3: after completed rounds, in the order of the orders' numbers.
  mutating func followVolatilities() {
    guard tables.volatilities.count > 0 else { return }
    openTransaction()
    transaction.repricesRestingOrders = true
    let owners = tables.volatilities.sortedKeys().compactMap { portfolios.find($0.id) }
    var open: [(owner: AccountIndex, entry: VolatilityRecord.Entry)] = []
    for owner in owners { open += openEntries(owner).map { (owner, $0) } }
    open.sort { $0.entry.order < $1.entry.order }
    for place in open.indices { open[place].entry.price = follow(open[place].entry) }
    var entries: [AccountIndex: [VolatilityRecord.Entry]] = [:]
    for (owner, entry) in open where tables.orders.contains(OrderKey(entry.order)) {
      entries[owner, default: []].append(entry)
    }
    for owner in owners { store(entries[owner, default: []], of: owner) }
    transaction.close()
  }

  /// Moves an order to the price of now. It never takes by that: it stays a tick behind what it would meet. The price that
  /// it has then.
  private mutating func follow(_ entry: VolatilityRecord.Entry) -> Price {
    let id = entry.order
    guard let record = tables.orders[OrderKey(id)], let number = marks.numbers[record.instrument],
      let account = portfolios.find(record.account), let instrument = tables.instruments[record.instrument],
      instrument.state.takesOrders, instrument.state != .postOnly, pricesPermit(.trade, for: record.instrument),
      var price = price(record.instrument, record.side, at: entry.volatility)
    else { return entry.price }
    if instrument.state != .auction { price = passivePrice(price, record.side, number, tick: instrument.tick) }
    guard price != record.price, price > 0 else { return entry.price }
    do throws(Rejection) {
      try amend(AmendOrder(order: .order(id), quantity: record.remaining, price: price), at: 0, account: account)
    } catch {
      // HALT-5: it must not wait at an old price.
      let isRestricted = terms.controls.restricts(record.instrument.underlying)
      cancelOrder(id, record, isRestricted ? .limit : error.code == .outsideBand ? .band : .margin)
    }
    return price
  }

  /// The volatility that an open order follows.
  func volatility(of id: OrderID, _ record: OrderRecord) -> Int64? {
    guard tables.volatilities.count > 0 else { return nil }
    return tables.volatilities[AccountKey(ownerID(of: record.account))]?.entries.first {
      $0.order == id && $0.price == record.price
    }?
    .volatility
  }
}
