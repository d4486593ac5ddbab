// What the other parts and the API ask about the latest rounds: their age and doubt, and what marks are computed from.

public import ClearingModel
import Ledger
public import Portfolios
public import Primitives
public import Rulebook

extension Oracle {
  /// The age and doubt of a feed's latest round, without the grace. Nil before its first round.
  public func standing(ofFeed key: FeedKey) -> PriceStanding? {
    guard let slot = tables.feeds.slot(of: key) else { return nil }
    return tables.feeds.read(slot: slot) { PriceStanding(time: $0.time, isInDoubt: $0.isInDoubt) }
  }

  /// The age and doubt of the rounds under a contract's mark, without the grace. Nil if one that it needs is missing: a future
  /// can do with the index, but an option also needs the feed of its expiry.
  public func standing(ofContract id: InstrumentID, under rules: ProtocolRules) -> PriceStanding? {
    guard let indexSlot = tables.feeds.slot(of: FeedKey(id.underlying)) else { return nil }
    let doubtedFrom = Self.startOfDoubt(for: id, under: rules)
    var standing = tables.feeds.read(slot: indexSlot) {
      PriceStanding(time: $0.time, isInDoubt: $0.isInDoubt || $0.marketTime >= doubtedFrom)
    }
    guard let expirySlot = tables.feeds.slot(of: FeedKey(id.underlying, id.expiry)) else {
      return id.kind == .future ? standing : nil
    }
    standing.join(tables.feeds.read(slot: expirySlot) { PriceStanding(time: $0.time, isInDoubt: $0.isInDoubt) })
    return standing
  }

  /// The market time from which an index counts as in doubt for a contract. An index from after the expiry says nothing about
  /// the settlement price (DOUBT-1).
  @inline(__always) private static func startOfDoubt(for id: InstrumentID, under rules: ProtocolRules) -> Timestamp {
    guard rules.separatesDoubtFromAge, !Mutant.has(.doubtCountsAsAge) else { return .max }
    return id.expiry
  }

  /// Whether any index was still young enough for orders at the time of the parent block (rule 19).
  public func hadPrices(at timeBefore: Timestamp, underlyings: Int) -> Bool {
    for underlying in 0..<underlyings {
      guard let index = tables.feeds[FeedKey(UnderlyingID(truncatingIfNeeded: underlying))] else { continue }
      if timeBefore - index.time <= Limits.cancelOnlyAfter { return true }
    }
    return false
  }

  /// What the instruments of an expiry are marked on, without a settlement forecast. The index stands in for an expiry that has
  /// no round of its own. Nil if there is neither.
  ///
  /// - Parameter feed: A hypothetical round to use instead of the stored one.
  public func markSource(of key: FeedKey, feed: FeedRecord? = nil, under rulebook: Rulebook) -> MarkSource? {
    guard let feed = feed ?? tables.feeds[key] ?? tables.feeds[FeedKey(key.underlying)] else { return nil }
    let range = priceRange(key.underlying, under: rulebook.terms)
    var source = MarkSource(feed, risk: rulebook.terms.risk, range: range, rules: rulebook.rules)
    source.smile = tables.smiles[key]
    source.slice = tables.surfaces[key]
    source.gapBase = gapBase(of: key.underlying, in: rulebook.era)
    source.origin = origin(of: feed, of: key, under: rulebook)
    return source
  }

  /// A gap moves all forwards of an underlying by a share of its index (GAP-1).
  private func gapBase(of underlying: UnderlyingID, in era: Era) -> Price? {
    guard era.boundsExposureByFees else { return nil }
    return tables.feeds[FeedKey(underlying)]?.price
  }

  /// Every feed's latest round, by underlying and expiry.
  public func view(under rulebook: Rulebook, at now: Timestamp) -> OracleView {
    let underlyings = rulebook.terms.underlyings
    var feeds: [FeedView] = []
    for key in tables.feeds.sortedKeys().sorted(by: { $0.precedes($1) }) {
      guard let record = tables.feeds[key], Int(key.underlying) < underlyings.count else { continue }
      var view =
        FeedView(
          underlying: underlyings[Int(key.underlying)].symbol, expiry: key.expiry, round: record.round,
          time: record.time, price: record.price, volatilities: record.volatilities, confidence: record.confidence,
          slice: tables.surfaces[key], smile: tables.smiles[key],
          priceRange: priceRange(key.underlying, under: rulebook.terms),
          nextPriceRange: nextPriceRange(key.underlying, under: rulebook.terms))
      view.origin = origin(of: record, of: key, under: rulebook)
      view.observedAt -= record.carriedFor(under: rulebook)
      if view.origin == .observed, let reported = tables.bases.reportedForward(of: key), reported != record.price {
        view.reportedForward = reported
      }
      feeds.append(view)
    }
    return OracleView(round: rulebook.round(at: now), marketTime: rulebook.marketTime(at: now), feeds: feeds)
  }
}
