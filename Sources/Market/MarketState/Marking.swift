// Marking to market: gives `Marks` the oracle's prices and the rulebook's margin rates.

import Oracle
import Outage
public import Primitives
import SealQueue

/// Everything but the terms that the marks depend on. Within a chain of blocks, equal stamps mean equal marks.
struct PriceStamp: Equatable, Sendable {
  let rounds: UInt64
  let settledInstruments: UInt64
  /// The part of the era that marks depend on. Only an upgrade changes it.
  let era: MarkingEra
  let settlementRounds: Int
}

extension MarketState {
  /// The least number of rounds in a settlement price (SETTLE-1).
  public var settlementRounds: Int {
    let lockHeight = seals.lock?.height
    return rulebook.settlementRounds(lockedAt: lockHeight)
  }

  /// The expiries that have listed instruments, ascending by underlying and time. A perpetual is none of them, so the
  /// oracle takes no price for it and its mark is the index (PERP-1, PERP-2).
  public var listedExpiries: [FeedKey] { marks.groups.compactMap { $0.key.isPerpetual ? nil : $0.key } }

  private var priceStamp: PriceStamp {
    PriceStamp(
      rounds: totals.rounds, settledInstruments: totals.settledInstruments, era: MarkingEra(era),
      settlementRounds: settlementRounds)
  }

  /// Whether a round, a settlement, a listing or a new version has come since the marks were derived.
  public var areMarksOutdated: Bool { markedAt != priceStamp || !marks.groups.allSatisfy(\.isMarked) }

  /// Brings every mark up to the oracle's prices. Where `other` was derived from the same prices, its results are taken.
  public mutating func refreshMarks(reusing other: Marks? = nil) {
    refreshRates()
    let sources = markSources(reusing: other)
    marks.follow(sources, reusing: other)
    markedAt = priceStamp
  }

  /// Brings the margin rates up to the terms, the index prices and the outage add-ons.
  public mutating func refreshRates() {
    let indexes = indexRounds
    // The marks' copy of the era is about to be replaced, so the rates must not read it.
    let era = rulebook.era
    let rates = marginRates(at: indexes, in: era)
    marks.follow(rates, indexes: indexes, era: era, notices: rulebook.runningNotices)
  }

  /// Puts terms into force and values everything under them. It stores nothing, so a copy can try out a proposal.
  public mutating func adopt(_ new: MarketTerms) {
    guard new != terms else { return }
    rulebook.use(new)
    findings.followNewTerms()
    refreshMarks()
  }

  /// What the instruments of an expiry are valued on, or would be if `feed` were its latest round.
  public func expiryMarket(_ key: FeedKey, feed: FeedRecord? = nil) -> ExpiryMarket? {
    var source = oracle.markSource(of: key, feed: feed, under: rulebook)
    source?.forecast = marks.group(key)?.source?.forecast
    return source?.market(expiry: key.expiry)
  }

  /// What one lot of an instrument pays if it settles at this price.
  public func payoff(of number: InstrumentIndex, at price: Price) -> Amount {
    marks[number].kind.payoff(strike: marks[number].id.strike, price: max(0, price))
  }

  /// The same less a perpetual's funding total, which is what a position's entry value is held against (PERP-3).
  public func bookedPayoff(of id: InstrumentID, at price: Price) -> BookedPrice {
    let total = Mutant.has(.settlementForgetsFunding) ? .zero : funding.total(of: id)
    return total.book((id.kind ?? .future).payoff(strike: id.strike, price: max(0, price)))
  }

  // MARK: Rates

  private var indexRounds: [FeedRecord?] { terms.underlyings.indices.map { feed(FeedKey(UnderlyingID($0))) } }

  private func marginRates(at indexes: [FeedRecord?], in era: Era) -> [MarginRates] {
    let announced = rulebook.announcedTerms
    return indexes.enumerated().map { number, index in
      let underlying = UnderlyingID(number)
      let addOnPpm = oracle.tables.outages.addOn(of: underlying)?.schedule.addOnPpm ?? 0
      var rates = MarginRates(of: underlying, index: index?.price ?? 0, terms: terms, outageRate: addOnPpm)
      rates.raise = marginRaise(of: underlying, towards: announced, in: era)
      return rates
    }
  }

  /// An announced or imposed raise binds new risk at once, although it causes no margin call yet (RAISE-1).
  private func marginRaise(of underlying: UnderlyingID, towards announced: MarketTerms, in era: Era) -> MarginRaise? {
    guard era.checksSolvency else { return nil }
    var present = terms.risk
    present.priceRange = priceRange(underlying)
    var next = announced.risk
    next.priceRange = announced.leastPriceRange(of: underlying)
    if Mutant.has(.raiseAwaitsNotice) { next = present }
    return MarginRaise(from: present, to: next, measurePpm: terms.controls.marginRaisePpm(of: underlying))
  }

  // MARK: Sources

  private func markSources(reusing other: Marks?) -> [MarkSource?] {
    marks.groups.map { group in
      var source = markSource(of: group, reusing: other)
      if group.key.isPerpetual { source?.funding = funding.total(of: InstrumentID(perpetualOf: group.key.underlying)) }
      return source
    }
  }

  /// In the last half hour before an expiry, marks follow the expected settlement price (MARK-1).
  private func markSource(of group: ExpiryGroup, reusing other: Marks?) -> MarkSource? {
    guard era.rules.marksFollowSettlementMean else { return oracle.markSource(of: group.key, under: rulebook) }
    guard var source = oracle.markSource(of: group.key, under: rulebook) else { return nil }
    guard let index = feed(FeedKey(group.key.underlying)) else { return source }

    // A forecast reads up to 1,800 rounds, so it is derived once for each round of the index. An excerpt of another
    // engine may lack the rounds to derive it at all.
    let roundsMin = settlementRounds
    let known = (other?.group(group.key) ?? group).source
    if known?.forecastIndex == index, other != nil || known?.forecastRounds == roundsMin {
      source.forecast = known?.forecast
    } else {
      source.forecast = oracle.settlementForecast(
        group.key, index: index, roundsMin: roundsMin, roundSpan: rulebook.roundSpan)
    }

    setMovingShare(of: &source, hasExpired: index.marketTime >= group.key.expiry)
    if source.forecast != nil {
      source.forecastIndex = index
      source.forecastRounds = roundsMin
    }
    return source
  }

  /// Notes the share of the settlement price that the index can still move. It shrinks as the mean becomes fixed, and is zero
  /// after the expiry (COVER-4).
  private func setMovingShare(of source: inout MarkSource, hasExpired: Bool) {
    guard era.checksSolvency else { return }
    source.movingShare = hasExpired ? 0 : source.forecast?.exactShare
  }
}
