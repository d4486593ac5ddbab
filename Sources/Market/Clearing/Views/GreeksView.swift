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
  /// Nil if there is no such option or future, or no price of it. A combo has none of its own: see its legs.
  public func greeks(_ id: InstrumentID) -> InstrumentGreeks? {
    guard let record = trading.tables.instruments[id], !record.state.hasExpired,
      let expiry = market.expiryMarket(FeedKey(id.underlying, id.expiry))
    else { return nil }
    return expiry.greeks(id)
  }

  /// Nil if there is no such account.
  public func greeks(of account: AccountID) -> AccountGreeks? {
    guard let number = market.portfolios.find(account) else { return nil }
    var positions: [AccountGreeks.Position] = []
    for holding in market.portfolios.positions(of: number) {
      guard let greeks = greeks(market.marks[holding.instrument].id) else { continue }
      positions.append(.init(quantity: holding.quantity, greeks: greeks))
    }
    positions.sort { $0.greeks.instrument < $1.greeks.instrument }
    let underlyings = Set(positions.map(\.greeks.instrument.underlying)).sorted()
    return AccountGreeks(positions: positions, totals: underlyings.map { total(of: $0, positions) })
  }

  private func total(of underlying: UnderlyingID, _ positions: [AccountGreeks.Position]) -> PortfolioGreeks {
    let mine = positions.filter { $0.greeks.instrument.underlying == underlying }
    func sum(_ value: (TheoreticalPrice) -> Int64) -> Int64 {
      let lots = mine.reduce(Int128(0)) { $0 + Int128($1.quantity) * Int128(value($1.greeks.values)) }
      return Int64(clamping: lots / Int128(Limits.lotsPerContract))
    }
    let delta = sum(\.delta)
    let index = market.marks.rates[Int(underlying)].price
    return PortfolioGreeks(
      underlying: underlying, delta: delta, gamma: sum(\.gamma), vegaPerPoint: sum(\.vegaPerPoint),
      thetaPerDay: sum(\.thetaPerDay),
      deltaValue: Int64(clamping: Int128(delta) * Int128(index) / 1_000_000_000_000))
  }
}
