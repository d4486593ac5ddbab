// One account's part of the state, copied out so that the engine can revalue it at many prices on any thread.

import Ledger
public import MarketState
import Oracle
import Pricing
public import Primitives

/// Answers repeated what-if questions about prices. It copies the account once, and revalues one underlying at a time.
public struct Portfolio: Sendable {
  /// An underlying in which the account has positions or orders, and the state of its market.
  public struct Exposure: Sendable {
    public let underlying: UnderlyingID
    public let index: Price
    /// The real time of the oldest price that marks a position, made older if it is in doubt (Y5). Nil if one is missing.
    public let pricedAt: Timestamp?
    /// The end of the grace after the last outage, in real time (LIQ-2).
    public let graceUntil: Timestamp?
    /// The highest annual at-the-money volatility of the held expiries and the nearest one, in parts per million.
    public let impliedVolatility: Int64?
    /// The mean square of a day's move, in 1e-12. Nil if the price range is fixed (Z4).
    public let dailyVariance: Int64?
    /// The price range of the margin scenarios, in parts per million (Z4).
    public let priceRange: Int64
  }

  /// One underlying's part of equity and of the maintenance margin.
  public struct Standing: Hashable, Sendable {
    public let value: Amount
    public let maintenance: Amount
  }

  /// The whole account's equity and its three levels of margin, as a query would show them.
  public struct Levels: Hashable, Sendable {
    public let equity: Amount
    public let initial: Amount
    public let maintenance: Amount
    /// Nil before version 4.
    public let stop: Amount?

    init(_ statement: Requirement) {
      equity = statement.equity
      initial = statement.initial
      maintenance = statement.maintenance
      stop = statement.stop
    }
  }

  /// The volatility shocks of the margin scenarios (rule 21).
  public enum VolatilityShift: CaseIterable, Sendable {
    case up, down
  }

  public let equity: Amount
  public let maintenance: Amount
  /// All in which the account has positions or orders, ascending.
  public let underlyings: [Exposure]
  /// The same, but empty if no price can change the account's equity or maintenance margin.
  public let exposures: [Exposure]

  /// The scratch engine of an `AccountExcerpt`, and the account's index in it.
  private(set) var house: ClearingHouse
  let account: AccountIndex
  /// The rounds that every move starts from.
  private var feeds: [(key: FeedKey, record: FeedRecord)]

  /// Rounds quote volatilities in parts per million, and `Pricing` takes them in parts per billion.
  private static let ppbPerPpm: Int64 = 1_000
  /// The unit of `SurfaceQuote.pillars`.
  private static let pillarUnitsPerDeviation: Int128 = 10_000
  /// How far from the forward a smile is sampled at most: a log-moneyness of 8, in Q56.
  private static let logMoneynessMax: Int128 = 8 << 56

  public var genesis: MarketGenesis { house.market.genesis }
  public var terms: MarketTerms { house.market.terms }
  /// The time of the last block.
  public var timestamp: Timestamp { house.market.now }

  fileprivate init(_ excerpt: AccountExcerpt, account: AccountIndex, exposures: [Exposure]) {
    var house = excerpt.house
    let requirement = house.market.portfolios.statement(account)
    equity = requirement.equity
    maintenance = requirement.maintenance
    // The equity of a fully collateralised account is its cash (W2), unless it has lost a hedge (W4).
    let isRiskless = house.market.portfolios.isCollateralised(account) && maintenance == 0
    underlyings = exposures
    self.exposures = isRiskless ? [] : exposures
    feeds = []
    for key in house.market.oracle.tables.feeds.sortedKeys() {
      if let record = house.market.feed(key) { feeds.append((key, record)) }
    }
    self.house = house
    self.account = account
  }

  /// At the prices of the last move, or at the present ones before any.
  public var greeks: AccountGreeks { GreeksInputs(of: account, in: house).greeks }

  /// The scenario that sets the initial margin in one underlying, at its present prices. It is nil if none loses, and if
  /// the account has full collateral, because its margin then comes from no scenario.
  public mutating func scenario(of exposure: Exposure) -> MarginScenario? {
    guard !exposures.isEmpty else { return nil }
    move(exposure, by: 0)
    return house.market.portfolios.marginScenario(account, in: Int(exposure.underlying), range: exposure.priceRange)
  }

  /// The standing after a move of one underlying by `spot`, which is in parts per million.
  public mutating func standing(of exposure: Exposure, spot: Int64) -> Standing {
    move(exposure, by: spot)
    let charge = house.market.portfolios.margin(account, in: Int(exposure.underlying))
    let maintenance = maintenanceMargin(in: exposure.underlying, ofScenarios: charge.maintenance)
    return Standing(value: Int64(clamping: charge.value), maintenance: Int64(clamping: maintenance))
  }

  /// The levels after such a move. The other underlyings stay wherever this copy has last moved them.
  public mutating func levels(of exposure: Exposure, spot: Int64) -> Levels {
    move(exposure, by: spot)
    return Levels(house.market.portfolios.statement(account))
  }

  /// What is quick to find after such a move, because it needs no price between the scenarios (MARGIN-2). `value` is the cash and
  /// all positions at their marks, and `excessMin` is at most the equity beyond the initial margin.
  public mutating func bounds(of exposure: Exposure, spot: Int64) -> (value: Amount, excessMin: Amount) {
    move(exposure, by: spot)
    let excessMin = house.market.portfolios.requirement(account, .bounded).excess
    return (house.market.portfolios.equity(account), excessMin)
  }

  /// Moves the index and all forwards away from their present prices, at most to the ends of `WhatIf.spotRange`. The smile
  /// moves with the forward, as in a what-if query.
  private mutating func move(_ exposure: Exposure, by spot: Int64) {
    let spotPpm = min(max(spot, WhatIf.spotRange.lowerBound), WhatIf.spotRange.upperBound)
    for (key, record) in feeds where key.underlying == exposure.underlying {
      var moved = record
      moved.movePrice(by: spotPpm, isIndex: key.expiry == 0)
      house.market.oracle.supposeRound(moved, of: key)
    }
    house.market.refreshMarks()
  }

  /// The maintenance margin that a review would ask for, which can differ from that of the scenarios alone (COVER-1).
  private mutating func maintenanceMargin(in underlying: UnderlyingID, ofScenarios scenarios: Int128) -> Int128 {
    guard house.market.era.checksSolvency else { return scenarios }
    return Int128(house.market.portfolios.cover(account, in: 1 << underlying).maintenance)
  }

  /// The strikes at which the account is net long options, with the forward and the total volatility to expiry in Q56. Its value
  /// is convex only around these.
  public func longStrikes(of exposure: Exposure) -> [(strike: Price, forward: Price, totalVolatility: Int64)] {
    // A call and a put of one strike have the same curvature, so both count under the call's identity.
    var netLots: [InstrumentID: Quantity] = [:]
    for position in house.market.portfolios.positions(of: account) {
      let id = house.market.marks[position.instrument].id
      guard id.underlying == exposure.underlying, id.kind?.isOption == true,
        let call = InstrumentID(underlying: id.underlying, kind: .call, expiry: id.expiry, strike: id.strike)
      else { continue }
      netLots[call, default: 0] &+= position.quantity
    }
    return netLots.filter { $0.value > 0 }.keys.sorted().compactMap { id in
      guard let feed = feeds.first(where: { $0.key == FeedKey(id.underlying, id.expiry) })?.record else { return nil }
      let atTheMoneyPpm = feed.atTheMoneyVolatility ?? 0
      let root = YearRoot(nanoseconds: id.expiry - feed.marketTime)
      return (id.strike, feed.price, root.totalVolatility(atTheMoneyPpm * Self.ppbPerPpm))
    }
  }

  /// The portfolio after a volatility shock in one underlying.
  public func shifted(_ shift: VolatilityShift, of exposure: Exposure) -> Portfolio {
    var shifted = self
    for (index, (key, record)) in feeds.enumerated() where key.underlying == exposure.underlying {
      guard let expiry = house.market.expiryMarket(key, feed: record), expiry.middle > 0 else { continue }
      shifted.feeds[index].record.volatilities = Self.volatilities(of: expiry, after: shift)
      shifted.house.market.oracle.forgetSurface(of: key)
    }
    return shifted
  }

  /// The shocked smile at the pillars, in parts per million. The pillars' strikes depend on the at-the-money volatility, so the
  /// smile is sampled at new strikes. Between them, marks interpolate as always (rule 18).
  private static func volatilities(of expiry: ExpiryMarket, after shift: VolatilityShift) -> [Int64] {
    func shocked(_ total: Int64) -> Int64 { shift == .up ? expiry.shock.up(total) : expiry.shock.down(total) }
    let deviation = Int128(shocked(expiry.middle))
    let limits = Limits.observedVolatilities
    return SurfaceQuote.pillars.map { pillar in
      let distance = deviation * Int128(pillar) / pillarUnitsPerDeviation
      let logMoneyness = Int64(min(max(distance, -logMoneynessMax), logMoneynessMax))
      let volatilityPpb = expiry.volatility(lnStrike: expiry.lnForward + logMoneyness)
      let total = max(1, expiry.root.totalVolatility(volatilityPpb))
      let shockedPpm = Int128(volatilityPpb) * Int128(shocked(total)) / Int128(total) / Int128(ppbPerPpm)
      return Int64(min(Int128(limits.upperBound), max(Int128(limits.lowerBound), shockedPpm)))
    }
  }
}

extension FeedRecord {
  /// In parts per million. Nil for an index.
  fileprivate var atTheMoneyVolatility: Int64? { volatilities.isEmpty ? nil : volatilities[volatilities.count / 2] }
}

extension ClearingHouse {
  /// Nil if there is no such trader or pool. It takes as long as one what-if query.
  public func portfolio(of id: AccountID) -> Portfolio? {
    guard let account = market.portfolios.find(id), !id.isReserved || id.isPool else { return nil }
    let exposures = Portfolio.Exposure.all(of: account, in: market)
    // Naming the underlyings brings the index history that marks need in a settlement window.
    var question = WhatIf()
    question.moves = exposures.map { WhatIf.Move(underlying: $0.underlying) }
    let excerpt = AccountExcerpt(of: account, for: question, from: self)
    guard let copied = excerpt.house.market.portfolios.find(id) else { return nil }
    return Portfolio(excerpt, account: copied, exposures: exposures)
  }
}

extension Portfolio.Exposure {
  static func all(of account: AccountIndex, in market: MarketState) -> [Self] {
    // An underlying with orders only has an empty list, and one without holdings has none.
    var positions: [[InstrumentID]?] = Array(repeating: nil, count: market.terms.underlyings.count)
    for holding in market.portfolios.holdings(of: account) {
      let underlying = market.marks[holding.instrument].underlying
      if positions[underlying] == nil { positions[underlying] = [] }
      if holding.quantity != 0 { positions[underlying]?.append(market.marks[holding.instrument].id) }
    }
    return positions.enumerated().compactMap { underlying, held in
      held.map { Self(to: UnderlyingID(truncatingIfNeeded: underlying), positions: $0, in: market) }
    }
  }

  private init(to underlying: UnderlyingID, positions: [InstrumentID], in market: MarketState) {
    let key = FeedKey(underlying)
    self.underlying = underlying
    index = market.marks.rates[Int(underlying)].price
    pricedAt = Self.oldestPriceTime(of: key, positions: positions, in: market)
    graceUntil = market.oracle.tables.graces[key]?.until
    impliedVolatility = Self.highestVolatility(of: underlying, positions: positions, in: market)
    dailyVariance = market.oracle.tables.ranges[key]?.variance
    priceRange = market.priceRange(underlying)
  }

  private static func oldestPriceTime(of index: FeedKey, positions: [InstrumentID], in market: MarketState)
    -> Timestamp?
  {
    guard var oldest = market.priceStanding(of: index)?.apparentTime else { return nil }
    for id in positions {
      guard let age = market.priceAge(id) else { return nil }
      oldest = min(oldest, market.now - age)
    }
    return oldest
  }

  /// The nearest expiry counts even if the account does not hold it, because it says most about the next days.
  private static func highestVolatility(of underlying: UnderlyingID, positions: [InstrumentID], in market: MarketState)
    -> Int64?
  {
    let marketNow = market.marketNow
    let priced = market.listedExpiries.filter {
      $0.underlying == underlying && $0.expiry > marketNow && market.oracle.tables.feeds.contains($0)
    }
    var expiries = Set(positions.map(\.expiry))
    if let nearest = priced.map(\.expiry).min() { expiries.insert(nearest) }
    return expiries.compactMap { market.feed(FeedKey(underlying, $0))?.atTheMoneyVolatility }.max()
  }
}
