// Sensitivities of instruments and accounts, by the arithmetic of `Pricing` on the prices in final state.

import Ledger
import Pricing
public import Primitives

extension ExpiryMarket {
  /// Of an instrument of this expiry. Nil for a combo, and for an option without a surface.
  public func greeks(_ id: InstrumentID) -> InstrumentGreeks? {
    guard !id.isCombo, let kind = id.kind else { return nil }
    guard kind.isOption else {
      return InstrumentGreeks(
        instrument: id, forward: forward, volatility: 0, remaining: remaining,
        values: byIndex(.forward(forward)))
    }
    guard !pillars.isEmpty else { return nil }
    let volatility = volatility(lnStrike: FixedMath.lnQ56(id.strike))
    let values = TheoreticalPrice.evaluate(
      kind == .call ? .call : .put, forward: forward, strike: id.strike, nanoseconds: horizon,
      volatility: volatility)
    return InstrumentGreeks(
      instrument: id, forward: forward, volatility: volatility, remaining: remaining,
      values: byIndex(values))
  }

  /// MARK-1: turns sensitivities to the expected settlement price and its horizon into those to the index and to time.
  private func byIndex(_ values: TheoreticalPrice) -> TheoreticalPrice {
    guard let forecast else { return values }
    var values: TheoreticalPrice = values
    values.delta = forecast.open(values.delta)
    values.gamma = forecast.open(forecast.open(values.gamma))
    values.thetaPerYear = forecast.open(forecast.open(values.thetaPerYear))
    return values
  }
}

extension ClearingHouse {
  /// Nil if there is no such instrument, or no price of it.
  public func greeks(_ id: InstrumentID) -> InstrumentGreeks? {
    id.isCombo ? greeks(ofCombo: id) : expiryMarket(of: id)?.greeks(id)
  }

  /// The annual volatility, in 1e-9, at which an option is worth this price. Nil for any other instrument, and for a price
  /// that no volatility gives.
  public func impliedVolatility(of id: InstrumentID, at price: Price) -> Int64? {
    guard !id.isCombo, let kind = id.kind, kind.isOption, let expiry = expiryMarket(of: id) else { return nil }
    return Black76.impliedVolatility(
      kind == .call ? .call : .put, price: price, forward: expiry.forward, strike: id.strike,
      nanoseconds: expiry.horizon)
  }

  private func expiryMarket(of id: InstrumentID) -> ExpiryMarket? {
    guard let record = trading.tables.instruments[id], !record.state.hasExpired else { return nil }
    return market.expiryMarket(FeedKey(id.underlying, id.expiry))
  }

  /// The sums over its legs. A combo ends with the leg that expires first, so it has that leg's forward and time.
  private func greeks(ofCombo id: InstrumentID) -> InstrumentGreeks? {
    guard let legs = trading.tables.combos[id]?.legs else { return nil }
    let ofLegs = legs.compactMap { greeks($0.instrument) }
    guard ofLegs.count == legs.count, var combo = ofLegs.min(by: { $0.instrument.expiry < $1.instrument.expiry })
    else { return nil }
    combo.instrument = id
    combo.volatility = 0
    let figures: [WritableKeyPath<TheoreticalPrice, Int64>] = [
      \.price, \.delta, \.gamma, \.vega, \.vegaPerPoint, \.thetaPerYear, \.thetaPerDay,
    ]
    for figure in figures {
      var sum: Int128 = 0
      for (leg, ofLeg) in zip(legs, ofLegs) { sum += Int128(leg.ratio) * Int128(ofLeg.values[keyPath: figure]) }
      combo.values[keyPath: figure] = Int64(clamping: sum)
    }
    return combo
  }

  /// Nil if there is no such account.
  public func greeks(of account: AccountID) -> AccountGreeks? {
    market.portfolios.find(account).map { GreeksInputs(of: $0, in: self).greeks }
  }
}

/// An account's positions and their markets. Copying those out is quick, and the Greeks can then be computed on any thread.
struct GreeksInputs: Sendable {
  private var positions: [(id: InstrumentID, quantity: Quantity)] = []
  private var markets: [FeedKey: ExpiryMarket] = [:]
  private let indexes: [Price]

  init(of account: AccountIndex, in house: borrowing ClearingHouse) {
    indexes = house.market.marks.rates.map(\.price)
    for holding in house.market.portfolios.positions(of: account) {
      let id = house.market.marks[holding.instrument].id
      guard house.trading.tables.instruments[id]?.state.hasExpired == false else { continue }
      positions.append((id, holding.quantity))
      let key = FeedKey(id.underlying, id.expiry)
      if markets[key] == nil { markets[key] = house.market.expiryMarket(key) }
    }
  }

  var greeks: AccountGreeks {
    let priced = positions.sorted { $0.id < $1.id }.compactMap { id, quantity in
      markets[FeedKey(id.underlying, id.expiry)]?.greeks(id).map {
        AccountGreeks.Position(quantity: quantity, greeks: $0)
      }
    }
    let underlyings = Set(priced.map(\.greeks.instrument.underlying)).sorted()
    return AccountGreeks(
      positions: priced, totals: underlyings.map { total(of: $0, priced) },
      expiries: underlyings.flatMap { expiries(of: $0, priced) })
  }

  private func expiries(of underlying: UnderlyingID, _ positions: [AccountGreeks.Position]) -> [AccountGreeks.Expiry] {
    let mine = positions.filter { $0.greeks.instrument.underlying == underlying }
    return Dictionary(grouping: mine, by: \.greeks.instrument.expiry).sorted { $0.key < $1.key }.map {
      AccountGreeks.Expiry(expiry: $0.key, total: total(of: underlying, $0.value))
    }
  }

  private func total(of underlying: UnderlyingID, _ positions: [AccountGreeks.Position]) -> PortfolioGreeks {
    let mine = positions.filter { $0.greeks.instrument.underlying == underlying }
    func sum(_ value: (TheoreticalPrice) -> Int64) -> Int64 {
      let lots = mine.reduce(Int128(0)) { $0 + Int128($1.quantity) * Int128(value($1.greeks.values)) }
      return Int64(clamping: lots / Int128(Limits.lotsPerContract))
    }
    let delta = sum(\.delta)
    let index = indexes[Int(underlying)]
    return PortfolioGreeks(
      underlying: underlying, delta: delta, gamma: sum(\.gamma), vegaPerPoint: sum(\.vegaPerPoint),
      thetaPerDay: sum(\.thetaPerDay),
      deltaValue: Int64(clamping: Int128(delta) * Int128(index) / 1_000_000_000_000))
  }
}
