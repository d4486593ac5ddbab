// Fully collateralised accounts (W1 to W4): no scenarios; their cash covers the most that they can lose, wherever each expiry
// settles.
//
// What an account has in an expiry is worth a broken line in the settlement price, and its open orders at worst lower it by
// what each would lose (the maxima over prices and subsets of orders commute, as in the scenarios). All bends that turn
// upwards are at strikes, so the least value is at one of them or at zero, unless the line falls for ever.

import Ledger
import Primitives

/// A position, or an order that whoever trades with it may make one.
private struct Claim {
  var kind: InstrumentKind
  /// Per lot, like all prices here.
  var strike: Int128
  /// Underlying and expiry.
  var series: FeedKey
  /// Signed.
  var lots: Int128
  /// What settlement has to make up for: the entry of a future, the price of an order.
  var paid: Int128
  var isOrder = false
  /// Of the taker, for what is not traded yet.
  var fee: Int128 = 0
  /// Cash that it takes when it is filled. What others are worth at settlement does not pay that.
  var outlay: Int128 = 0
  /// -1 takes away what is counted elsewhere.
  var times: Int128 = 1

  func value(at price: Int128) -> Int128 {
    let payoff =
      switch kind {
      case .future: price
      case .call: max(0, price - strike)
      case .put: max(0, strike - price)
      }
    return count(lots * payoff - paid)
  }

  /// Change for each step of the price beyond all strikes.
  var slope: Int128 { kind == .put ? 0 : count(lots) }

  /// Only the loss of an order counts.
  private func count(_ value: Int128) -> Int128 { times * (isOrder ? min(0, value) : value) }
}

extension Portfolios {
  public func isCollateralised(_ account: AccountIndex) -> Bool { record(account).isCollateralised }

  /// W3: each order is looked at with all others at every strike, so there are few.
  public func checkCollateralised(_ order: PlaceOrder, _ account: AccountIndex, _ instrument: InstrumentIndex)
    throws(Rejection)
  {
    guard isCollateralised(account) else { return }
    guard !order.instrument.isCombo else { throw Rejection(.noCombos) }
    let more = (holding(account, instrument) == nil ? 1 : 0) + (order.timeInForce.isImmediate ? 0 : 1)
    guard items(account) + more <= Limits.maxCollateralisedItems else { throw Rejection(.limitReached) }
  }

  /// W3, after positions have come to the account otherwise.
  public func checkItems(_ account: AccountIndex) throws(Rejection) {
    guard !isCollateralised(account) || items(account) <= Limits.maxCollateralisedItems else {
      throw Rejection(.limitReached)
    }
  }

  /// Instruments and open orders.
  private func items(_ account: AccountIndex) -> Int {
    self[account].holdings.count + self[account].openOrders
  }

  /// W2: what such an account needs. `scenarios` is what an account with scenarios would: it counts where somebody else's
  /// default has closed a hedge (W4).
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
    // The fees of open orders grow with the index. That can cost these orders their place, and calls nobody.
    if let held = greatestLoss(account, hypothesis, withOrders: false), held <= cash {
      return Requirement(equity: Int64(clamping: cash), initial: Int64(clamping: cash + missing), maintenance: 0)
    }
    let initial = max(Int128(scenarios.initial), Int128(scenarios.equity) + missing)
    return Requirement(
      equity: scenarios.equity, initial: Int64(clamping: initial), maintenance: scenarios.maintenance,
      isExact: scenarios.isExact)
  }

  /// The most that positions and open orders can lose, with the taker's fees of the orders; nil if that has no limit, or if
  /// there are too many of them (W3).
  private func greatestLoss(_ account: AccountIndex, _ hypothesis: Hypothesis?, withOrders: Bool = true) -> Int128? {
    guard items(account) <= Limits.maxCollateralisedItems else { return nil }
    let claims = (claims(of: account) + supposed(hypothesis, account)).filter { withOrders || !$0.isOrder }
    var loss: Int128 = 0
    for series in Set(claims.map(\.series)) {
      let mine = claims.filter { $0.series == series }
      guard mine.reduce(0, { $0 + $1.slope }) >= 0 else { return nil }
      loss += Self.loss(atStrikesOf: mine)
    }
    return claims.reduce(loss) { $0 + $1.times * $1.fee }
  }

  private static func loss(atStrikesOf claims: [Claim]) -> Int128 {
    var least = claims.reduce(0) { $0 + $1.value(at: 0) }
    for strike in Set(claims.map(\.strike)) { least = min(least, claims.reduce(0) { $0 + $1.value(at: strike) }) }
    return max(claims.reduce(0) { $0 + $1.times * $1.outlay }, -least)
  }

  /// COVER-1: W2 for the positions alone, without fees.
  func collateral(of account: AccountIndex, after fill: Hypothesis?) -> Cover.Collateral {
    var (spare, naked) = (Int128(cash(account)), Int128(0))
    if let fill { spare -= outlay(account, fill.instrument, fill.lots, fill.price) }
    let claims = (claims(of: account) + supposed(fill, account)).filter { !$0.isOrder }
    for mine in Dictionary(grouping: claims, by: \.series).values {
      spare -= Self.loss(atStrikesOf: mine)
      naked -= min(0, mine.reduce(0) { $0 + $1.slope })
    }
    return (Amount(clamping: spare), Quantity(clamping: naked))
  }

  private func claims(of account: AccountIndex) -> [Claim] {
    var claims: [Claim] = []
    for place in self[account].holdings {
      let (holding, instrument) = (store[place], store[place].instrument)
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

  private func supposed(_ hypothesis: Hypothesis?, _ account: AccountIndex) -> [Claim] {
    guard let hypothesis else { return [] }
    var order = orderClaim(account, hypothesis.instrument, hypothesis.lots, hypothesis.price)
    guard hypothesis.fills else { return [order] }
    var fill = order
    fill.isOrder = false
    // Moved already.
    fill.paid -= outlay(account, hypothesis.instrument, hypothesis.lots, hypothesis.price)
    fill.outlay = 0
    guard hypothesis.wasResting else { return [fill] }
    order.times = -1
    return [fill, order]
  }

  private func claim(_ instrument: InstrumentIndex, _ lots: Quantity, paid: Int128) -> Claim {
    let (id, kind) = (marks[instrument].id, marks[instrument].kind)
    return Claim(
      kind: kind, strike: Int128(id.strike / Limits.pricePerLot), series: FeedKey(id.underlying, id.expiry),
      lots: Int128(lots), paid: paid)
  }

  /// Cash that a trade takes at once: the premium, or what the part of a future that it closes has lost, with a unit for each
  /// lot, because it may be closed in parts that are rounded.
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
