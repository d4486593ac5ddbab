// One account's part of the state, copied out so that the engine can revalue it at many prices on any thread.

import Ledger
import Pricing
public import Primitives

/// The what-if engine for repeated questions about prices: it copies once, and revalues one underlying at a time.
public struct Portfolio: Sendable {
  /// What the account holds in one underlying, and the market's view of it.
  public struct Exposure: Sendable {
    public let underlying: UnderlyingID
    public let index: Price
    /// Real time of the oldest price that marks a position, made older if it is in doubt (Y5). Nil if one is missing.
    public let pricedAt: Timestamp?
    /// LIQ-2: the end of the grace after the last outage, in real time.
    public let graceUntil: Timestamp?
    /// The highest at-the-money volatility of the held expiries and the nearest one, a year in 1e-6.
    public let impliedVolatility: Int64?
    /// Z4: the mean square of a day's move, in 1e-12. Nil if the price range is fixed.
    public let dailyVariance: Int64?
    /// Z4, in 1e-6.
    public let priceRange: Int64
  }

  /// One underlying's part of equity and of the maintenance margin.
  public struct Standing: Hashable, Sendable {
    public let value: Amount
    public let maintenance: Amount
  }

  /// Rule 21's volatility shocks.
  public enum VolatilityShift: CaseIterable, Sendable {
    case up, down
  }

  public let equity: Amount
  public let maintenance: Amount
  /// Ascending by underlying. Empty if no price can change the account's equity or maintenance margin.
  public let exposures: [Exposure]

  private var house: ClearingHouse
  private let account: AccountIndex
  /// The prices that moves start from.
  private var feeds: [(key: FeedKey, record: FeedRecord)]

  public var genesis: MarketGenesis { house.genesis }
  public var terms: MarketTerms { house.terms }
  /// Of the last block.
  public var timestamp: Timestamp { house.timestamp }

  fileprivate init(_ house: ClearingHouse, account: AccountIndex, exposures: [Exposure]) {
    var house: ClearingHouse = house
    let requirement = house.portfolios.statement(account)
    (equity, maintenance) = (requirement.equity, requirement.maintenance)
    // W2: its equity is its cash, unless it has lost a hedge (W4).
    self.exposures = house.portfolios.isCollateralised(account) && maintenance == 0 ? [] : exposures
    feeds = house.tables.feeds.sortedKeys().compactMap { key in house.tables.feeds[key].map { (key, $0) } }
    self.house = house
    self.account = account
  }

  /// After the index and all forwards have moved by `spot`, in 1e-6 and limited to `WhatIf.spotRange`. The smile moves with the
  /// forward, as in a what-if query.
  public mutating func standing(of exposure: Exposure, spot: Int64) -> Standing {
    let spot: Int64 = min(max(spot, WhatIf.spotRange.lowerBound), WhatIf.spotRange.upperBound)
    for (key, record) in feeds where key.underlying == exposure.underlying {
      var moved: FeedRecord = record
      moved.movePrice(by: spot, isIndex: key.expiry == 0)
      house.tables.feeds.put(moved, for: key)
    }
    house.refreshMarks()
    var charge = house.portfolios.margin(account, in: Int(exposure.underlying))
    if house.checksSolvency {
      charge.maintenance = Int128(house.portfolios.cover(account, in: 1 << exposure.underlying).maintenance)
    }
    return Standing(value: Int64(clamping: charge.value), maintenance: Int64(clamping: charge.maintenance))
  }

  /// Where the account is net long options, with the forward and the total volatility to expiry in Q56. Its value bends upwards
  /// only there.
  public func longStrikes(of exposure: Exposure) -> [(strike: Price, forward: Price, totalVolatility: Int64)] {
    var lots: [InstrumentID: Quantity] = [:]
    for held in house.portfolios.positions(of: account) {
      let id = house.marks[held.instrument].id
      guard id.underlying == exposure.underlying, id.kind?.isOption == true,
        let call = InstrumentID(underlying: id.underlying, kind: .call, expiry: id.expiry, strike: id.strike)
      else { continue }
      lots[call, default: 0] &+= held.quantity
    }
    return lots.filter { $0.value > 0 }.keys.sorted().compactMap { id in
      guard let feed = feeds.first(where: { $0.key == FeedKey(id.underlying, id.expiry) }) else { return nil }
      let middle: Int64 = feed.record.atTheMoney ?? 0
      let root: YearRoot = YearRoot(nanoseconds: id.expiry - feed.record.marketTime)
      return (id.strike, feed.record.price, root.totalVolatility(middle * 1_000))
    }
  }

  /// The portfolio after a volatility shock in one underlying. The shocked smile is sampled at new pillars, because their places
  /// depend on the at-the-money volatility; between them rule 18 interpolates.
  public func shifted(_ shift: VolatilityShift, of exposure: Exposure) -> Portfolio {
    var shifted: Portfolio = self
    for (place, (key, record)) in feeds.enumerated() where key.underlying == exposure.underlying {
      guard let market = house.market(key, feed: record), market.middle > 0 else { continue }
      func shock(_ total: Int64) -> Int64 { shift == .up ? market.shock.up(total) : market.shock.down(total) }
      let middle: Int64 = shock(market.middle)
      shifted.feeds[place].record.volatilities = SurfaceQuote.pillars.map { pillar in
        let distance: Int128 = min(max(Int128(middle) * Int128(pillar) / 10_000, -(8 << 56)), 8 << 56)
        let volatility: Int64 = market.volatility(lnStrike: market.lnForward + Int64(distance))
        let total: Int64 = max(1, market.root.totalVolatility(volatility))
        return Int64(min(20_000_000, max(10_000, Int128(volatility) * Int128(shock(total)) / Int128(total) / 1_000)))
      }
      shifted.house.tables.surfaces.remove(key)
      shifted.house.tables.smiles.remove(key)
    }
    return shifted
  }
}

extension FeedRecord {
  fileprivate var atTheMoney: Int64? { volatilities.isEmpty ? nil : volatilities[volatilities.count / 2] }
}

extension ClearingHouse {
  /// Nil if there is no such trader or pool. It takes as long as one what-if query.
  public func portfolio(of id: AccountID) -> Portfolio? {
    guard let number = portfolios.find(id), !id.isReserved || id.isPool else { return nil }
    var held: [[InstrumentID]?] = Array(repeating: nil, count: terms.underlyings.count)
    for holding in portfolios.holdings(of: number) {
      let (instrument, underlying) = (holding.instrument, marks[holding.instrument].underlying)
      if held[underlying] == nil { held[underlying] = [] }
      if holding.quantity != 0 { held[underlying]?.append(marks[instrument].id) }
    }
    let exposures: [Portfolio.Exposure] = held.enumerated().compactMap { underlying, positions in
      positions.map { exposure(to: UnderlyingID(truncatingIfNeeded: underlying), positions: $0) }
    }
    // Naming the underlyings brings the index history that marks need in a settlement window.
    var question: WhatIf = WhatIf()
    question.moves = exposures.map { WhatIf.Move(underlying: $0.underlying) }
    let scratch: ClearingHouse = part(of: number, for: question)
    return scratch.portfolios.find(id).map { Portfolio(scratch, account: $0, exposures: exposures) }
  }

  private func exposure(to underlying: UnderlyingID, positions: [InstrumentID]) -> Portfolio.Exposure {
    let key: FeedKey = FeedKey(underlying)
    var pricedAt: Timestamp? = priceStanding(of: key)?.apparentTime
    for id in positions { pricedAt = pricedAt.flatMap { oldest in priceAge(id).map { min(oldest, timestamp - $0) } } }
    let now: Timestamp = marketTime(at: timestamp)
    let nearest = marks.groups.lazy.map(\.key)
      .filter { $0.underlying == underlying && $0.expiry > now && tables.feeds.contains($0) }.map(\.expiry).min()
    let expiries: Set<Timestamp> = Set(positions.map(\.expiry) + (nearest.map { [$0] } ?? []))
    return Portfolio.Exposure(
      underlying: underlying, index: marks.rates[Int(underlying)].price, pricedAt: pricedAt,
      graceUntil: tables.graces[key]?.until,
      impliedVolatility: expiries.compactMap { tables.feeds[FeedKey(underlying, $0)]?.atTheMoney }.max(),
      dailyVariance: tables.ranges[key]?.variance, priceRange: priceRange(underlying))
  }
}
