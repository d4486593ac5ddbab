// Between the documents of margin and Greeks and the engine's values.

public import ClearingModel
import Pricing
public import Primitives

extension MarginDocument {
  public init(_ account: AccountView, underlyings: [UnderlyingTerms]) {
    let view = account.margin
    self.init(
      mode: view.mode.rawValue, equity: money(view.equity), initial: money(view.initial),
      maintenance: money(view.maintenance), excess: money(view.excess), outageAddOn: money(view.outageAddOn),
      announcedMaintenance: view.announcedMaintenance.map { money($0) },
      noticeEnd: view.noticeEnd.map { ISO8601.format($0) }, stopLevel: view.stopLevel.map { money($0) })
    guard let limits = account.limits else { return }
    withdrawable = money(limits.withdrawable)
    withdrawableLimitedBy = limits.limitedBy.rawValue
    gaps = limits.gaps.map {
      AccountGapDocument(
        underlying: underlyings.symbol(of: $0.underlying), allowance: money($0.allowance), fallDebt: money($0.fallDebt),
        riseDebt: money($0.riseDebt), fallRoom: money($0.fallRoom), riseRoom: money($0.riseRoom))
    }
  }
}

extension MarginAnswerDocument.Refusal {
  fileprivate init(_ item: WhatIf.Item, _ rejection: Rejection) {
    let error = ErrorDocument.Detail(rejection.code, noting: rejection.note)
    switch item {
    case .cash: self.init(part: "cash", index: nil, error: error)
    case .trade(let index): self.init(part: "positions", index: index, error: error)
    case .order(let index): self.init(part: "orders", index: index, error: error)
    }
  }
}

extension MarginAnswerDocument {
  public init(_ view: WhatIfView, at point: ReadPoint, underlyings: [UnderlyingTerms]) {
    self.init(
      account: view.after.account.hex, before: MarginDocument(view.before, underlyings: underlyings),
      after: MarginDocument(view.after, underlyings: underlyings), covered: view.after.margin.excess >= 0,
      coversOutageAddOn: view.after.margin.excess >= view.after.margin.outageAddOn,
      balances: ["USD": money(view.after.cash)],
      positions: view.after.positions.map { PositionDocument($0, underlyings: underlyings) }, fees: money(view.fees),
      height: point.height, stateRoot: point.stateRoot, consistency: point.consistency)
    accepted = view.verdict.map { $0 == .accepted }
    if case .refused(let item, let rejection) = view.verdict { refusal = Refusal(item, rejection) }
  }
}

extension PositionDocument {
  init(_ view: PositionView, underlyings: [UnderlyingTerms]) {
    self.init(
      instrument: InstrumentName.format(view.instrument, underlyings: underlyings), quantity: lots(view.quantity),
      averagePrice: money(view.averagePrice), markPrice: view.markPrice.map(money) ?? "")
  }
}

extension GreeksDocument {
  public init(_ greeks: InstrumentGreeks, quantity: Quantity? = nil, underlyings: [UnderlyingTerms]) {
    typealias Scale = TheoreticalPrice
    let values = greeks.values
    self.init(
      instrument: InstrumentName.format(greeks.instrument, underlyings: underlyings), quantity: quantity.map(lots),
      price: Decimal.format(values.price, scale: Scale.priceScale), forward: money(greeks.forward),
      volatility: Decimal.format(greeks.volatility, scale: 9),
      days: Decimal.format(greeks.remaining / (Duration64.day / 1_000_000), scale: 6),
      delta: Decimal.format(values.delta, scale: Scale.deltaScale),
      gamma: Decimal.format(values.gamma, scale: Scale.gammaScale),
      vega: Decimal.format(values.vega, scale: Scale.vegaScale),
      theta: Decimal.format(values.thetaPerYear, scale: Scale.thetaPerYearScale),
      vegaPerPoint: Decimal.format(values.vegaPerPoint, scale: Scale.vegaScale),
      thetaPerDay: Decimal.format(values.thetaPerDay, scale: Scale.thetaPerDayScale))
  }
}

extension AccountGreeksDocument.Total {
  public init(_ total: PortfolioGreeks, underlyings: [UnderlyingTerms]) {
    typealias Scale = TheoreticalPrice
    self.init(
      underlying: underlyings.symbol(of: total.underlying),
      delta: Decimal.format(total.delta, scale: Scale.deltaScale), deltaValue: money(total.deltaValue),
      gamma: Decimal.format(total.gamma, scale: Scale.gammaScale),
      vegaPerPoint: Decimal.format(total.vegaPerPoint, scale: Scale.vegaScale),
      thetaPerDay: Decimal.format(total.thetaPerDay, scale: Scale.thetaPerDayScale))
  }

  public init(_ sums: AccountGreeks.Expiry, underlyings: [UnderlyingTerms]) {
    self.init(sums.total, underlyings: underlyings)
    expiry = sums.expiry == InstrumentID.perpetualExpiry ? nil : ISO8601.format(sums.expiry)
  }
}
