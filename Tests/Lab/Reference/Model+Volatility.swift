// Orders in volatility: rules X1 to X4.

import Clearing
import Primitives

extension Model {
  mutating func placeInVolatility(
    _ wanted: VolatilityOrder, _ place: UInt16, _ account: AccountID
  ) throws(Rejection) {
    guard (10_000...20_000_000).contains(wanted.volatility),
      let price = price(wanted.order.instrument, wanted.order.side, wanted.volatility)
    else { throw Rejection(.badPrice) }
    let own = state.orders.values.count { owner($0.account) == owner(account) && isFollowing($0) }
    guard own < 128 else { throw Rejection(.limitReached) }
    var order = wanted.order
    order.price = price
    let placed = try self.place(order, place, account, path: .volatilityOrder)
    guard placed.rests else { return }
    state.followings[placed.order.id] = Following(volatility: wanted.volatility, price: placed.order.price)
  }

  func isFollowing(_ order: Order) -> Bool { state.followings[order.id]?.price == order.price }

  /// X1: cut to the tick in favour of who orders, at least a tick.
  private func price(_ id: InstrumentID, _ side: Side, _ volatility: Int64) -> Price? {
    guard let terms = Terms(id), terms.kind != .future, let feed = state.feeds[terms.series],
      let tick = state.instruments[id]?.tick
    else { return nil }
    let (expectation, left) = (state.sources[id]?.expectation, max(0, terms.expiry - feed.marketTime))
    let root = Outlook.rootYears(expectation?.time(left) ?? left)
    let forward = expectation?.price ?? feed.price
    let exact = Outlook.black(
      terms.kind, (forward, Exact.ln(forward), 0), terms.strike, lnStrike: Exact.ln(terms.strike),
      total: Outlook.total(volatility * 1_000, root))
    let cut = side == .buy ? exact - exact % tick : (exact + tick - 1) / tick * tick
    return max(tick, cut)
  }

  /// X2, X3.
  mutating func followVolatilities() {
    for (id, following) in state.followings.sorted(by: { $0.key < $1.key }) {
      guard let order = state.orders[id], isFollowing(order) else {
        state.followings[id] = nil
        continue
      }
      guard let market = state.instruments[order.instrument]?.state, market.isTrading, market != .postOnly,
        let age = priceAge(order.instrument), age <= 3 * Self.second,
        var price = price(order.instrument, order.side, following.volatility)
      else { continue }
      if market != .auction { price = passivePrice(price, order.side, order.instrument) }
      guard price != order.price, price > 0 else { continue }
      let saved = state
      do throws(Rejection) {
        try amend(AmendOrder(order: .order(id), quantity: order.remaining, price: price), 0, order.account, path: nil)
        state.followings[id] = Following(volatility: following.volatility, price: price)
      } catch {
        state = saved
        remove(order, isRestricted(order.instrument.underlying) ? .limit : error.code == .outsideBand ? .band : .margin)
      }
    }
  }
}
