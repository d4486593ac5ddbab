// ZK-5 and ZK-12: what the engine knows of the series of a private book's term: marks, scenarios, charges and payoffs.

import Ledger
public import Primitives

/// What one lot of a series is worth and is charged, in 1e-6 USD. A future counts with its whole price.
public struct SeriesRisk: Hashable, Sendable {
  public static let scenarios: Int = Marks.scenarios

  public var instrument: InstrumentID
  public var mark: Amount
  /// The mark plus the weighted change in each scenario (rule 21). Each is below 2^33.
  public var values: [Amount]
  /// An option's haircut (Z3), or 1 % of the index for a future.
  public var longCharge: Amount
  /// The charge for a short option (rule 22), or 1 % of the index for a future.
  public var shortCharge: Amount
  /// MARGIN-6: its values between the scenarios. Nil until they count for private books.
  public var curve: ValueCurve?

  public init(instrument: InstrumentID, mark: Amount, values: [Amount], longCharge: Amount, shortCharge: Amount) {
    self.instrument = instrument
    self.mark = mark
    self.values = values
    self.longCharge = longCharge
    self.shortCharge = shortCharge
  }
}

/// The present prices of some series of one underlying and expiry.
public struct TermPrices: Hashable, Sendable {
  public var series: [SeriesRisk]
  /// In the settlement window, the expected settlement price (MARK-1).
  public var forward: Price
  /// The largest move of the forward in the grid of scenarios (Z4).
  public var priceRange: Price
  /// Whether they permit an irreversible step (DOUBT-1): a sheet, a commit, an opening or a closure.
  public var isFresh: Bool
  /// Whether they permit a hedge, which they also do in the grace after an outage.
  public var allowsTrading: Bool
  /// Y4: an option among the series stands on a degraded surface, other than one that is merely carried (CARRY-3).
  public var isDegraded: Bool
  /// HALT-10: a series is halted, or a measure restricts the underlying.
  public var isSuspended: Bool = false
  /// Rule 19: false while a mark lags a move of the index, so that no position can move into or out of a pool.
  public var mayChangeHands: Bool = true

  /// Whether a sheet can be made of them.
  public var isUsable: Bool { isFresh && mayChangeHands && !isDegraded && !isSuspended }

  public init(series: [SeriesRisk], forward: Price, priceRange: Price, isFresh: Bool, isDegraded: Bool) {
    self.series = series
    self.forward = forward
    self.priceRange = priceRange
    self.isFresh = isFresh
    allowsTrading = isFresh
    self.isDegraded = isDegraded
  }
}

extension ClearingHouse {
  /// Of the index, for either side of a future, in parts per million.
  private static let futureCharge: Int64 = 10_000

  /// POOL-3: throws unless the series are listed, unexpired and marked. Stale or degraded prices are only flagged.
  public func prices(of series: [InstrumentID]) throws(Rejection) -> TermPrices {
    let numbers: [InstrumentIndex] = try numbers(ofTerm: series)
    let key: FeedKey = FeedKey(series[0].underlying, series[0].expiry)
    guard let feed = market.oracle.tables.feeds[key] ?? market.oracle.tables.feeds[FeedKey(key.underlying)] else {
      throw Rejection(.noMark)
    }
    let forward = market.marks[numbers[0]].forecast?.price ?? feed.price
    let range = Price(clamping: Int128(forward) * Int128(market.priceRange(key.underlying)) / 1_000_000)
    var prices: TermPrices = TermPrices(
      series: [], forward: forward, priceRange: range, isFresh: true, isDegraded: false)
    for (id, number) in zip(series, numbers) {
      guard let mark = market.marks[number].mark, let standing = market.priceStanding(of: id) else {
        throw Rejection(.noMark)
      }
      if !market.permits(.irreversible, standing) { prices.isFresh = false }
      if !market.permits(.trade, standing) { prices.allowsTrading = false }
      if !market.mayChangeHands(number) { prices.mayChangeHands = false }
      if !market.marks[number].hasSurfaceForBooks { prices.isDegraded = true }
      if isSuspended(number) { prices.isSuspended = true }
      prices.series.append(risk(of: number, mark: mark))
    }
    return prices
  }

  func record(of number: InstrumentIndex) -> InstrumentRecord { trading.record(of: number, in: market) }

  fileprivate func isSuspended(_ number: InstrumentIndex) -> Bool {
    guard market.era.rules.hasRiskControls else { return false }
    let state = trading.record(of: number, in: market).state
    return terms.controls.suspends(state, in: market.marks[number].id.underlying)
  }

  private func risk(of number: InstrumentIndex, mark: Amount) -> SeriesRisk {
    let isOption = market.marks[number].kind.isOption
    let index = Int128(market.marks.index(under: number) / Limits.pricePerLot)
    let charge: Amount = Amount(
      clamping: MarginRates.share(index, isOption ? terms.risk.shortOption : Self.futureCharge))
    var risk = SeriesRisk(
      instrument: market.marks[number].id, mark: mark,
      values: (0..<Marks.scenarios).map { [lots = market.marks.lots] in mark &+ lots.change(of: number, in: $0) },
      longCharge: isOption ? market.marks.lots[number].bought.haircut : charge, shortCharge: charge)
    risk.curve = valuesBetweenScenarios(of: number)
    return risk
  }

  /// A private book's sheet covers the prices between the scenarios, once the notice of that margin has ended (MARGIN-6).
  private func valuesBetweenScenarios(of number: InstrumentIndex) -> ValueCurve? {
    guard market.era.hasMarginFloor else { return nil }
    return market.marks.notices.ofFloor ? nil : market.marks.lots.curve(of: number)
  }

  /// Of distinct, unexpired series of one underlying and expiry; never empty.
  func numbers(ofTerm series: [InstrumentID]) throws(Rejection) -> [InstrumentIndex] {
    guard let first = series.first, series.count <= Limits.maxMovedPositions, Set(series).count == series.count,
      series.allSatisfy({ !$0.isCombo && $0.underlying == first.underlying && $0.expiry == first.expiry })
    else { throw Rejection(.badTerms) }
    var numbers: [InstrumentIndex] = []
    for id in series {
      guard let number = market.marks.numbers[id], let record = trading.tables.instruments[id] else {
        throw Rejection(.unknownInstrument)
      }
      // A term ends with its expiry, and a seat has no place for funding (PERP-8).
      guard !id.isPerpetual else { throw Rejection(.noPerpetuals) }
      guard !record.state.hasExpired else { throw Rejection(.instrumentNotOpen) }
      numbers.append(number)
    }
    return numbers
  }

  /// After a long stop, one block can both settle and prune a series. Then only its events have the price.
  func finalPrice(of id: InstrumentID) -> Price? {
    if let record = trading.tables.instruments[id] { return record.state == .settled ? record.settlementPrice : nil }
    for event in market.log.events {
      if case .expirySettled(id.underlying, id.expiry, let price, _, _) = event.kind { return price }
    }
    return nil
  }
}

extension HousePort {
  /// DOUBT-1, for all that an account holds or orders. One that does not exist holds nothing.
  public mutating func pricesPermit(_ use: PriceUse, for id: AccountID) -> Bool {
    guard let account = portfolios.find(id) else { return true }
    return market.pricesPermit(use, account: account)
  }

  /// Whether a measure halts the underlying or makes it reduce-only.
  public func restricts(_ underlying: UnderlyingID) -> Bool { market.rulebook.terms.controls.restricts(underlying) }

  /// Whether any expiry has the prices for a sheet, so that a settled book could begin a new term.
  public var hasFreshTerm: Bool {
    let now = marketTime
    return portfolios.marks.groups.contains { group in
      guard group.key.expiry > now, !group.key.isPerpetual,
        market.permits(.irreversible, market.priceStanding(of: FeedKey(group.key.underlying)))
      else { return false }
      // Their order differs after a restart.
      return group.instruments.contains {
        portfolios.marks[$0].hasSurfaceForBooks && !house.isSuspended($0)
          && market.pricesPermit(.irreversible, for: portfolios.marks[$0].id)
      }
    }
  }

  /// See `ClearingHouse.prices(of:)`.
  public func prices(of series: [InstrumentID]) throws(Rejection) -> TermPrices { try house.prices(of: series) }

  /// POOL-3: what a lot of each series of one expiry has paid (rule 28), or nil if it has not settled. The engine forgets
  /// settled series, so the answer is certain only at the end of the block that settles them.
  public func payoffs(of series: [InstrumentID]) -> [Amount]? {
    guard let first = series.first, let price = house.finalPrice(of: first) else { return nil }
    return series.map { ($0.kind ?? .future).payoff(strike: $0.strike, price: price) }
  }
}
