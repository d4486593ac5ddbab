// Gives `Marks` the prices and rates that the tables hold.

import Governance
import Ledger
import Outage
public import Primitives

/// Within a chain of blocks, the sources of marks change only with this or with the terms.
struct PriceStamp: Equatable, Sendable {
  let rounds: UInt64
  let settled: UInt64
  let rules: ProtocolRules
  let settlementRounds: Int
  let checksSolvency: Bool
}

extension ClearingHouse {
  var priceStamp: PriceStamp {
    PriceStamp(
      rounds: totals.rounds, settled: totals.settledInstruments, rules: rules, settlementRounds: settlementRounds,
      checksSolvency: checksSolvency)
  }

  /// Brings every mark up to the prices in the tables. Marks are a function of these prices alone.
  mutating func refreshMarks(reusing other: Marks? = nil) {
    refreshRates()
    marks.follow(sources(reusing: other), reusing: other)
    live.markedAt = priceStamp
  }

  mutating func refreshRates() { marks.follow(ratesInForce, indexes: indexes, stages: marginStages) }

  private var indexes: [FeedRecord?] { terms.underlyings.indices.map { tables.feeds[FeedKey(UnderlyingID($0))] } }

  private var ratesInForce: [MarginRates] {
    let coming = tables.amendments[SingletonKey()]?.announcedTerms(after: terms) ?? terms
    let mayRaise = marginStages.stop != .scenarios
    return indexes.enumerated().map { underlying, index in
      let rate = tables.outages.addOn(of: UnderlyingID(underlying))?.schedule.addOnPpm ?? 0
      var rates = MarginRates(of: UnderlyingID(underlying), index: index?.price ?? 0, terms: terms, outageRate: rate)
      if mayRaise { rates.raise = marginRaise(of: UnderlyingID(underlying), towards: coming) }
      return rates
    }
  }

  /// RAISE-1
  private func marginRaise(of underlying: UnderlyingID, towards coming: MarketTerms) -> MarginRaise? {
    var (present, next) = (terms.risk, coming.risk)
    (present.priceRange, next.priceRange) = (priceRange(underlying), coming.leastPriceRange(of: underlying))
    if Mutant.has(.raiseAwaitsNotice) { next = present }
    return MarginRaise(from: present, to: next, measurePpm: terms.controls.marginRaisePpm(of: underlying))
  }

  /// MARK-1: a forecast is derived once for each round of the index. An excerpt of `other` may lack the rounds to do so.
  private func sources(reusing other: Marks?) -> [MarkSource?] {
    marks.groups.map { group in
      var source = source(of: group.key)
      guard rules.marksFollowSettlementMean, let index = tables.feeds[FeedKey(group.key.underlying)] else {
        return source
      }
      let (known, rounds) = ((other?.group(group.key) ?? group).source, settlementRounds)
      let isKnown = known?.forecastIndex == index && (other != nil || known?.forecastRounds == rounds)
      source?.forecast = isKnown ? known?.forecast : settlementForecast(group.key, index: index)
      let share = index.marketTime >= group.key.expiry ? 0 : source?.forecast?.exactShare
      if checksSolvency { source?.movingShare = share }
      guard var source, source.forecast != nil else { return source }
      (source.forecastIndex, source.forecastRounds) = (index, rounds)
      return source
    }
  }

  /// Without a forecast.
  private func source(of key: FeedKey, feed: FeedRecord? = nil) -> MarkSource? {
    guard let feed = feed ?? tables.feeds[key] ?? tables.feeds[FeedKey(key.underlying)] else { return nil }
    var source = MarkSource(feed, risk: terms.risk, range: priceRange(key.underlying), rules: rules)
    (source.smile, source.slice) = (tables.smiles[key], tables.surfaces[key])
    return source
  }

  /// What the instruments of an expiry are valued on, or would be with another round.
  func market(_ key: FeedKey, feed: FeedRecord? = nil) -> ExpiryMarket? {
    var source = source(of: key, feed: feed)
    source?.forecast = marks.group(key)?.source?.forecast
    return source?.market(expiry: key.expiry)
  }

  /// MARK-1, SURF-6: whether this block activates a version that moves marks without a new round.
  var isRemarkedByUpgrade: Bool {
    tables.governance.protocolState.versionRecord?.since == totals.height
      && marks.groups.contains { $0.source?.forecast != nil || rules.repairsSurfaces && tables.feeds.contains($0.key) }
  }

  /// Market time at a real time.
  public func marketTime(at time: Timestamp) -> Timestamp { genesis.marketTime(atRealTime: time) }

  /// No time in the engine is later, so that differences and small sums of times fit.
  static let latestTime: Timestamp = 1 << 62
}

extension MarketGenesis {
  public func marketTime(atRealTime now: Timestamp) -> Timestamp {
    guard let passed = max(0, now - time).multiplied(by: clockRate) else { return ClearingHouse.latestTime }
    return min(clockStart.saturatingAdding(passed), ClearingHouse.latestTime)
  }
}
