// The requirement of a fully collateralised account (W1 to W4). It uses no scenario: the account's cash must cover the
// most that it can lose, at whatever price each expiry settles. Selling a 90,000 put, for example, locks 90,000.
//
// As a function of the settlement price, what an account has in one expiry is a line that bends only at strikes. At any
// price the worst subset of its open orders is that of the orders which lose there, and their losses bend the line only
// downwards or at their own strikes. So the least value is at a strike or at zero, unless the line falls for ever.

import Primitives

/// A position, or an open order that may become one, as a payoff at settlement.
private struct Claim {
  var kind: InstrumentKind
  /// The strike for one lot, which is the unit of all prices in this type.
  var strike: Int128
  /// The underlying and the expiry. Only claims of the same series offset each other.
  var series: FeedKey
  /// The lots, which are negative for a short position or a sell order.
  var lots: Int128
  /// What settlement has to make up for: the entry value of a future, or the price of an order.
  var paid: Int128
  var isOrder: Bool = false
  /// The taker's fee on lots that have not traded yet.
  var fee: Int128 = 0
  /// The cash that it takes when it fills. What other claims will be worth at settlement cannot pay that.
  var outlay: Int128 = 0
  /// This is -1 for a claim that cancels another one, such as the resting order of a supposed fill.
  var times: Int128 = 1

  /// What it gains if the expiry settles at this price.
  func value(at price: Int128) -> Int128 {
    let payoff =
      switch kind {
      case .future: price
      case .call: max(0, price - strike)
      case .put: max(0, strike - price)
      }
    return count(lots * payoff - paid)
  }

  /// What it gains for each unit by which the price rises beyond all strikes.
  var slope: Int128 { kind == .put ? 0 : count(lots) }

  /// An order may or may not fill, so only its loss counts.
  private func count(_ value: Int128) -> Int128 { times * (isOrder ? min(0, value) : value) }
}

extension Portfolios {
  public func isCollateralised(_ account: AccountIndex) -> Bool { record(account).isCollateralised }

  /// Refuses an order that a fully collateralised account may not place. Each of its orders is valued with all others
  /// at every strike, so it may have only a few, and none for a combo (W3).
  public func checkCollateralised(_ order: PlaceOrder, _ account: AccountIndex, _ instrument: InstrumentIndex)
    throws(Rejection)
  {
    guard isCollateralised(account) else { return }
    guard !order.instrument.isCombo else { throw Rejection(.noCombos) }
    try requireMayHold(order.instrument, account)
    let newItems = (holding(account, instrument) == nil ? 1 : 0) + (order.timeInForce.isImmediate ? 0 : 1)
    guard items(account) + newItems <= Limits.maxCollateralisedItems else { throw Rejection(.limitReached) }
  }

  /// Refuses a perpetual for a fully collateralised account. Funding has no bound, so no cash could cover it (PERP-8).
  public func requireMayHold(_ id: InstrumentID, _ account: AccountIndex) throws(Rejection) {
    guard id.isPerpetual, isCollateralised(account), !Mutant.has(.fullCollateralHoldsPerpetual) else { return }
    throw Rejection(.noPerpetuals)
  }

  /// Checks the same limit after positions have come to the account without an order, as by a transfer (W3).
  public func checkItems(_ account: AccountIndex) throws(Rejection) {
    guard !isCollateralised(account) || items(account) <= Limits.maxCollateralisedItems else {
      throw Rejection(.limitReached)
    }
  }

  /// The number of an account's instruments and open orders together.
  private func items(_ account: AccountIndex) -> Int {
    self[account].holdings.count + self[account].openOrders
  }

  /// The requirement of a fully collateralised account (W2).
  ///
  /// `scenarios` is what the account would need with portfolio margin. It counts if the cash no longer covers even the
  /// positions, as when somebody else's default has closed a hedge (W4).
  func collateralised(_ scenarios: Requirement, _ account: AccountIndex, _ hypothesis: Hypothesis?) -> Requirement {
    var cash = Int128(self.cash(account))
    if let hypothesis, hypothesis.fills {
      cash -= outlay(account, hypothesis.instrument, hypothesis.lots, hypothesis.price)
    }
    let loss = greatestLoss(account, hypothesis)
    if let loss, loss <= cash {
      return Requirement(equity: Int64(clamping: cash), initial: Int64(clamping: loss), maintenance: 0)
    }
    let missing = loss.map { $0 - cash } ?? Int128(Limits.maxCash)
    // The fees of open orders grow with the index. That can cost the orders their place, but causes no margin call.
    if let positionLoss = greatestLoss(account, hypothesis, withOrders: false), positionLoss <= cash {
      return Requirement(equity: Int64(clamping: cash), initial: Int64(clamping: cash + missing), maintenance: 0)
    }
    let initial = max(Int128(scenarios.initial), Int128(scenarios.equity) + missing)
    return Requirement(
      equity: scenarios.equity, initial: Int64(clamping: initial), maintenance: scenarios.maintenance,
      isExact: scenarios.isExact)
  }

  /// The most that the positions and open orders can lose, with the taker's fees of the orders. It is nil if the loss has
  /// no limit, or if the account has too many items (W3).
  private func greatestLoss(_ account: AccountIndex, _ hypothesis: Hypothesis?, withOrders: Bool = true) -> Int128? {
    guard items(account) <= Limits.maxCollateralisedItems else { return nil }
    let claims = (claims(of: account) + supposed(hypothesis, account)).filter { withOrders || !$0.isOrder }
    var loss: Int128 = 0
    for series in Set(claims.map(\.series)) {
      let ofSeries = claims.filter { $0.series == series }
      guard ofSeries.reduce(0, { $0 + $1.slope }) >= 0 else { return nil }
      loss += Self.loss(atStrikesOf: ofSeries)
    }
    return claims.reduce(loss) { $0 + $1.times * $1.fee }
  }

  /// The most that the claims of one series lose at zero or at a strike, or the cash that their fills take if that is more.
  private static func loss(atStrikesOf claims: [Claim]) -> Int128 {
    var least = claims.reduce(0) { $0 + $1.value(at: 0) }
    for strike in Set(claims.map(\.strike)) { least = min(least, claims.reduce(0) { $0 + $1.value(at: strike) }) }
    return max(claims.reduce(0) { $0 + $1.times * $1.outlay }, -least)
  }

  /// How well the cash covers the positions alone, without orders and fees (W2, COVER-1).
  func collateral(of account: AccountIndex, after fill: Hypothesis?) -> Cover.Collateral {
    var spare = Int128(cash(account))
    var naked: Int128 = 0
    if let fill { spare -= outlay(account, fill.instrument, fill.lots, fill.price) }
    let claims = (claims(of: account) + supposed(fill, account)).filter { !$0.isOrder }
    for ofSeries in Dictionary(grouping: claims, by: \.series).values {
      spare -= Self.loss(atStrikesOf: ofSeries)
      naked -= min(0, ofSeries.reduce(0) { $0 + $1.slope })
    }
    return (Amount(clamping: spare), Quantity(clamping: naked))
  }

  private func claims(of account: AccountIndex) -> [Claim] {
    var claims: [Claim] = []
    for place in self[account].holdings {
      let holding = store[place]
      let instrument = holding.instrument
      if holding.quantity != 0 {
        claims.append(
          claim(instrument, holding.quantity, paid: marks[instrument].kind == .future ? Int128(holding.entry) : 0))
      }
      for order in store[ordersAt: place].entries where order.lots != 0 {
        claims.append(orderClaim(account, instrument, order.lots, order.price))
      }
    }
    return claims
  }

  /// The claims that a supposed order or fill would add to the account's own.
  private func supposed(_ hypothesis: Hypothesis?, _ account: AccountIndex) -> [Claim] {
    guard let hypothesis else { return [] }
    var order = orderClaim(account, hypothesis.instrument, hypothesis.lots, hypothesis.price)
    guard hypothesis.fills else { return [order] }
    var fill = order
    fill.isOrder = false
    // The caller has taken the outlay from the cash already, so settlement need not make up for it.
    fill.paid -= outlay(account, hypothesis.instrument, hypothesis.lots, hypothesis.price)
    fill.outlay = 0
    guard hypothesis.wasResting else { return [fill] }
    order.times = -1
    return [fill, order]
  }

  private func claim(_ instrument: InstrumentIndex, _ lots: Quantity, paid: Int128) -> Claim {
    let id = marks[instrument].id
    let kind = marks[instrument].kind
    return Claim(
      kind: kind, strike: Int128(id.strike / Limits.pricePerLot), series: FeedKey(id.underlying, id.expiry),
      lots: Int128(lots), paid: paid)
  }

  /// The cash that a trade takes at once. For an option that is the premium. For a future it is what the closed lots
  /// have lost, plus one unit for each of them, because they may be closed in parts that are rounded.
  private func outlay(_ account: AccountIndex, _ instrument: InstrumentIndex, _ lots: Quantity, _ price: Price)
    -> Int128
  {
    let paid = Int128(lots) * Int128(price / Limits.pricePerLot)
    guard marks[instrument].kind == .future else { return paid }
    guard let held = holding(account, instrument), held.quantity.signum() * lots.signum() < 0 else { return 0 }
    let closing = Int128(min(held.quantity.magnitude, lots.magnitude))
    return Int128(held.entry) * closing / Int128(held.quantity.magnitude) + paid * closing / Int128(lots.magnitude)
      + closing
  }

  private func orderClaim(_ account: AccountIndex, _ instrument: InstrumentIndex, _ lots: Quantity, _ price: Price)
    -> Claim
  {
    var claim = claim(instrument, lots, paid: Int128(lots) * Int128(price / Limits.pricePerLot))
    claim.isOrder = true
    claim.outlay = max(0, outlay(account, instrument, lots, price))
    claim.fee = Int128(lots.magnitude) * Int128(marks.rates[marks[instrument].underlying].takerFee)
    return claim
  }
}
