// From an account's valuation and outlook to its document.

import APIModel
import Clearing
import History
import Platform
import Pricing
import Primitives
import Survival

extension AccountRiskDocument {
  /// `now` is the real time, against which the age of the prices counts.
  init(
    _ valuation: AccountValuation, fundings: [FundingView], countdown: ExpiryCountdown?, profit: RealisedProfit?,
    outlook: OutlookWorker.Cache.Answer?, underlyings: [UnderlyingTerms], at point: ReadPoint, now: Timestamp
  ) {
    let view = valuation.view
    let greeks = valuation.greeks
    let greeksByInstrument = Dictionary(greeks.positions.map { ($0.greeks.instrument, $0) }) { first, _ in first }
    let positions = view.positions.map { held in
      Position(
        instrument: InstrumentName.format(held.instrument, underlyings: underlyings), quantity: lots(held.quantity),
        averagePrice: money(held.averagePrice), markPrice: held.markPrice.map(money),
        unrealised: valuation.unrealised(held).map(money), greeks: greeksByInstrument[held.instrument].map(Greeks.init),
        fundingRate: fundings.first { $0.instrument == held.instrument }?.rate.text)
    }
    let unrealised = view.positions.compactMap(valuation.unrealised).reduce(Amount(0)) { $0.saturatingAdding($1) }
    let markets = valuation.underlyings.map { exposure in
      let symbol = underlyings.symbol(of: exposure.underlying)
      let age = exposure.pricedAt.flatMap(now.subtracting) ?? .max
      let total = greeks.totals.first { $0.underlying == exposure.underlying }
      return Underlying(
        symbol: symbol, index: exposure.index > 0 ? money(exposure.index) : nil, isPriceStale: age > Limits.freshFor,
        greeks: total.map { AccountGreeksDocument.Total($0, underlyings: underlyings) },
        outlook: outlook.flatMap { Outlook(of: exposure, symbol: symbol, in: $0, margin: view.margin) })
    }
    let nextExpiry = countdown.map {
      NextExpiry($0, outlook: outlook, exposures: valuation.underlyings, underlyings: underlyings)
    }
    self.init(
      account: view.account.hex, cash: money(view.cash), value: money(valuation.value),
      margin: MarginDocument(view, underlyings: underlyings),
      levels: LevelName.allCases.compactMap { Level($0, view.margin) }, nextExpiry: nextExpiry,
      unrealised: money(unrealised), profit: profit.map { Profit($0, unrealised: unrealised) }, underlyings: markets,
      positions: positions,
      orders: view.orders.prefix(Self.ordersMax).map { OrderDocument($0, underlyings: underlyings) },
      orderCount: view.orders.count,
      triggers: view.triggers.prefix(Self.ordersMax).map { TriggerDocument($0, underlyings: underlyings) },
      triggerCount: view.triggers.count, height: point.height, stateRoot: point.stateRoot,
      consistency: point.consistency)
  }
}

extension AccountRiskDocument.LevelName {
  init(_ level: RiskOutlook.Level) {
    switch level {
    case .initial: self = .initial
    case .maintenance: self = .maintenance
    case .stop: self = .stop
    }
  }

  fileprivate func amount(in margin: MarginView) -> Amount? {
    switch self {
    case .initial: margin.initial
    case .maintenance: margin.maintenance
    case .stop: margin.stopLevel
    }
  }
}

extension AccountRiskDocument.Level {
  fileprivate init?(_ level: AccountRiskDocument.LevelName, _ margin: MarginView) {
    guard let amount = level.amount(in: margin) else { return nil }
    self.init(level, amount: amount, equity: margin.equity)
  }

  init(_ level: AccountRiskDocument.LevelName, amount: Amount, equity: Amount) {
    let buffer = Amount(clamping: Int128(equity) - Int128(amount))
    self.init(level: level, amount: money(amount), buffer: money(buffer))
  }
}

extension AccountRiskDocument.Greeks {
  fileprivate init(_ position: AccountGreeks.Position) {
    func whole(_ perContract: Int64, scale: Int) -> String {
      let value = Int128(position.quantity) * Int128(perContract) / Int128(Limits.lotsPerContract)
      return Decimal.format(Int64(clamping: value), scale: scale)
    }
    let values = position.greeks.values
    self.init(
      delta: whole(values.delta, scale: TheoreticalPrice.deltaScale),
      gamma: whole(values.gamma, scale: TheoreticalPrice.gammaScale),
      vegaPerPoint: whole(values.vegaPerPoint, scale: TheoreticalPrice.vegaScale),
      thetaPerDay: whole(values.thetaPerDay, scale: TheoreticalPrice.thetaPerDayScale))
  }
}

extension AccountRiskDocument.Profit {
  fileprivate init(_ profit: RealisedProfit, unrealised: Amount) {
    let totals = profit.totals
    // The engine's unrealised P&L includes the funding of the open positions, so the rest of the funding belongs here.
    let realised = totals.realised &+ totals.settledFunding
    self.init(
      realised: money(realised), fees: money(totals.fees), liquidation: money(totals.liquidation),
      net: money(realised &+ unrealised &- totals.fees &+ totals.liquidation),
      since: profit.since.map { ISO8601.format($0) })
  }
}

extension AccountRiskDocument.Outlook {
  /// The outlook can be older than `exposure` and `margin`. Its prices stand, but their distances count from the present
  /// index. A level that equity has fallen below since has no limits, and one that it has regained is left out.
  fileprivate init?(
    of exposure: Portfolio.Exposure, symbol: String, in answer: OutlookWorker.Cache.Answer, margin: MarginView
  ) {
    guard exposure.index > 0, let outlook = answer.value.moves.first(where: { $0.underlying == exposure.underlying })
    else { return nil }
    func move(to price: Price) -> AccountRiskDocument.Move {
      let changePpm = (Int128(price) - Int128(exposure.index)) * 1_000_000 / Int128(exposure.index)
      return AccountRiskDocument.Move(price: money(price), change: Decimal.format(Int64(clamping: changePpm), scale: 6))
    }
    func points(_ curve: [RiskOutlook.Point]) -> [AccountRiskDocument.Point] {
      curve.map { AccountRiskDocument.Point(price: money($0.price), value: money($0.value)) }
    }
    let limits = outlook.limits.compactMap { limit -> AccountRiskDocument.Limit? in
      let level = AccountRiskDocument.LevelName(limit.level)
      guard margin.equity >= level.amount(in: margin) ?? .min else {
        return AccountRiskDocument.Limit(level: level, fall: nil, rise: nil)
      }
      guard !limit.isBreached else { return nil }
      return AccountRiskDocument.Limit(
        level: level, fall: limit.fall.map { move(to: min($0, exposure.index)) },
        rise: limit.rise.map { move(to: max($0, exposure.index)) })
    }
    self.init(
      scenario: outlook.scenario.map { AccountRiskDocument.Scenario($0, symbol: symbol) }, limits: limits,
      today: points(outlook.today), expiry: outlook.expiry.map(ExpiryName.format), atExpiry: points(outlook.atExpiry),
      height: answer.height, isOutdated: answer.isOutdated)
  }
}
