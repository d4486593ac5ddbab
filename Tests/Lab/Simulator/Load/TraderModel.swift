// The actions of simulated traders. An informed trader reads its account and the market first, so the engine accepts
// most of what it sends. A careless one reads nothing, which exercises the rejections.

import Clearing
import Primitives

struct TraderModel {
  /// Lots of the largest order.
  private static let quantityMax: Quantity = 5_000
  /// A trader expects an order to need one part in so many of its notional value as margin.
  private static let leverage: Int64 = 5
  private static let tick: Price = 10_000

  private var random: SeededRandom
  private let accounts: [AccountID]
  private let funds: Amount
  private var lastClientID: UInt64 = 0

  init(accounts: [AccountID], funds: Amount, random: SeededRandom) {
    self.accounts = accounts
    self.funds = funds
    self.random = random
  }

  // MARK: Informed

  /// One action that should be accepted. `account` is updated for the following actions of the same transaction.
  mutating func action(for account: inout AccountView, in market: MarketSnapshot, index: [Price]) -> Action {
    let chosen: Action? =
      switch random.below(32) {
      case 0: cancelAll(&account)
      case 1: nil
      case 2, 3: cancelOrder(&account, market)
      case 4...6: amend(&account, market, index)
      case 7, 8: transfer(&account, market)
      case 9: withdraw(&account, market)
      case 10, 11: reduce(&account, market, index)
      default: place(&account, market, index) ?? reduce(&account, market, index)
      }
    return chosen ?? cancelInstrument(&account, market)
  }

  private func cancelAll(_ account: inout AccountView) -> Action {
    account.orders = []
    return .cancel(.all)
  }

  /// Needs no price and no order, so it is what a trader does when nothing else is possible.
  private mutating func cancelInstrument(_ account: inout AccountView, _ market: MarketSnapshot) -> Action {
    guard let instrument = random.element(of: market.listed) else { return cancelAll(&account) }
    account.orders.removeAll { $0.instrument == instrument }
    return .cancel(.instrument(instrument))
  }

  /// Only where prices are fresh: a node whose prices are old may also show orders that are gone.
  private mutating func takeOrder(_ account: inout AccountView, _ market: MarketSnapshot) -> OrderView? {
    guard let order = random.element(of: account.orders), market.tradable.contains(order.instrument) else { return nil }
    account.orders.removeAll { $0.id == order.id }
    return order
  }

  private mutating func cancelOrder(_ account: inout AccountView, _ market: MarketSnapshot) -> Action? {
    takeOrder(&account, market)?.clientID.map { .cancel(.client($0)) }
  }

  /// A smaller quantity, at the same price or at a new one.
  private mutating func amend(_ account: inout AccountView, _ market: MarketSnapshot, _ index: [Price]) -> Action? {
    guard let order = takeOrder(&account, market), let client = order.clientID else { return nil }
    let keepsPrice: Bool = order.postOnly || account.margin.excess <= 0 || random.below(2) == 0
    return .amend(
      AmendOrder(
        order: .client(client), quantity: random.between(1, order.remaining),
        price: keepsPrice ? order.price : price(of: order.instrument, index)))
  }

  private mutating func transfer(_ account: inout AccountView, _ market: MarketSnapshot) -> Action? {
    let sender: AccountID = account.account
    guard let receiver = random.element(of: accounts.filter { $0 != sender }) else { return nil }
    return spend(upTo: funds / 500, &account, market).map { .transfer(to: receiver, amount: $0) }
  }

  private mutating func withdraw(_ account: inout AccountView, _ market: MarketSnapshot) -> Action? {
    spend(upTo: funds / 200, &account, market).map { .withdraw(amount: $0, destination: [1, 2, 3]) }
  }

  private mutating func spend(upTo limit: Amount, _ account: inout AccountView, _ market: MarketSnapshot) -> Amount? {
    let free: Amount = min(limit, account.cash / 2, account.margin.excess / 2)
    guard free > 0, market.isPriced(account) else { return nil }
    let amount: Amount = random.between(1, free)
    account.cash -= amount
    account.margin.excess -= amount
    return amount
  }

  /// A reduce-only order for part of a position that no other order closes yet.
  private mutating func reduce(_ account: inout AccountView, _ market: MarketSnapshot, _ index: [Price]) -> Action? {
    guard let position = random.element(of: account.positions), market.tradable.contains(position.instrument),
      !account.orders.contains(where: { $0.instrument == position.instrument })
    else { return nil }
    account.positions.removeAll { $0.instrument == position.instrument }
    var order: PlaceOrder = limitOrder(position.instrument, upTo: abs(position.quantity), index)
    order.side = position.quantity > 0 ? .sell : .buy
    order.reduceOnly = true
    return .place(order)
  }

  /// An order that may use all of the account's free margin.
  private mutating func place(_ account: inout AccountView, _ market: MarketSnapshot, _ index: [Price]) -> Action? {
    guard account.margin.mode != .marginCall, let instrument = random.element(of: market.tradable) else { return nil }
    let marginPerLot: Amount = max(1, index[Int(instrument.underlying)] / Limits.pricePerLot / Self.leverage)
    let affordable: Quantity = min(Self.quantityMax, account.margin.excess / marginPerLot)
    guard affordable > 0 else { return nil }
    var order: PlaceOrder = limitOrder(instrument, upTo: affordable, index)
    addConditions(to: &order, market)
    let best: BookLevelView? = market.bestLevel(against: order.side, in: instrument)
    if order.timeInForce == .fok {
      if let best {
        (order.price, order.quantity) = (best.price, min(order.quantity, best.quantity))
      } else {
        order.timeInForce = .gtc
      }
    }
    if order.postOnly, let best, order.side == .buy ? order.price >= best.price : order.price <= best.price {
      order.slides = true
    }
    account.margin.excess -= order.quantity * marginPerLot
    return .place(order)
  }

  // MARK: Careless

  /// An action that ignores balances, prices, expiries and whose orders are whose.
  mutating func carelessAction(on instrument: InstrumentID, in market: MarketSnapshot, index: [Price]) -> Action {
    let client: UInt64 = lastClientID &- random.below(20)
    switch random.below(12) {
    case 0: return .cancel(.instrument(instrument))
    case 1: return .cancel(.client(client))
    case 2:
      return .amend(
        AmendOrder(
          order: .client(client), quantity: random.between(1, Self.quantityMax),
          price: random.between(1, 100_000) * Self.tick))
    case 3: return .transfer(to: random.element(of: accounts) ?? .zero, amount: random.between(1, funds / 20))
    case 4: return .withdraw(amount: random.between(1, funds / 20), destination: [1, 2, 3])
    default:
      var order: PlaceOrder = limitOrder(instrument, upTo: Self.quantityMax, index)
      addConditions(to: &order, market)
      order.reduceOnly = random.below(10) == 0
      return .place(order)
    }
  }

  // MARK: Orders

  private mutating func limitOrder(_ instrument: InstrumentID, upTo lots: Quantity, _ index: [Price]) -> PlaceOrder {
    lastClientID += 1
    let side: Side = random.below(2) == 0 ? .buy : .sell
    let selfTrade: SelfTradePrevention = [.cancelMaker, .cancelTaker, .cancelBoth][Int(random.below(3))]
    return PlaceOrder(
      instrument: instrument, side: side, quantity: random.between(1, lots), price: price(of: instrument, index),
      timeInForce: .gtc, selfTrade: selfTrade, clientID: lastClientID)
  }

  /// Draws the time in force and whether the order is post-only.
  private mutating func addConditions(to order: inout PlaceOrder, _ market: MarketSnapshot) {
    order.timeInForce = [TimeInForce.gtc, .gtc, .gtc, .ioc, .fok, .gtt, .gth][Int(random.below(7))]
    switch order.timeInForce {
    case .gtt: order.goodTill = market.wall + random.between(1, 60) * Duration64.second
    case .gth: order.goodTill = Int64(clamping: market.clearing.height) + random.between(1, 60)
    case .gtc:
      order.postOnly = random.below(4) == 0
      order.slides = order.postOnly && random.below(2) == 0
    default: break
    }
  }

  /// Within 1 % of a common estimate of the contract's value, so that many orders match.
  private mutating func price(of instrument: InstrumentID, _ indices: [Price]) -> Price {
    let index: Price = indices[Int(instrument.underlying)]
    let value: Price =
      switch instrument.kind {
      case .call: max(0, index - instrument.strike) + index / 50
      case .put: max(0, instrument.strike - index) + index / 50
      default: index
      }
    return max(Self.tick, value / 1_000 * random.between(990, 1_010)) / Self.tick * Self.tick
  }
}
