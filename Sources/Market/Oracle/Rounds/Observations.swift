// Admits and stores the validators' observations. Rounds.swift makes prices of them.

public import ClearingModel
import Ledger
public import Primitives
public import Rulebook

extension Oracle {
  /// How many rounds an observation may lie behind the block's own, and how many ahead of it.
  private static let roundsLateMax: Round = 3
  private static let roundsEarlyMax: Round = 1

  /// Stores one validator's prices, or none of them if one is invalid.
  ///
  /// A quote for an expiry that has passed, or is not among the listed `expiries`, is skipped, because a feeder cannot know
  /// exactly when that changes. An observation that says nothing new is rejected.
  public mutating func observe(
    _ observation: Observation, from validator: ValidatorIndex, expiries: [FeedKey], under rulebook: Rulebook,
    at now: Timestamp
  ) throws(Rejection) {
    let currentRound = rulebook.round(at: now)
    guard observation.round.saturatingAdding(Self.roundsLateMax) >= currentRound,
      observation.round <= currentRound + Self.roundsEarlyMax
    else { throw Rejection(.badRound) }
    try Self.validate(observation, underlyings: rulebook.terms.underlyings.count)

    var hasStoredAny = false
    for quote in observation.prices {
      let record = ObservationRecord(round: observation.round, price: quote.price, volatilities: [])
      if store(record, of: FeedKey(quote.underlying), from: validator) { hasStoredAny = true }
    }
    let marketNow = rulebook.marketTime(at: now)
    for quote in observation.surfaces {
      let key = FeedKey(quote.underlying, quote.expiry)
      guard quote.expiry > marketNow, expiries.contains(key) else { continue }
      let record = ObservationRecord(round: observation.round, price: quote.forward, volatilities: quote.volatilities)
      if store(record, of: key, from: validator) { hasStoredAny = true }
    }
    guard hasStoredAny else { throw Rejection(.badRound) }
  }

  private static func validate(_ observation: Observation, underlyings: Int) throws(Rejection) {
    for quote in observation.prices {
      guard Int(quote.underlying) < underlyings, Limits.observedPrices.contains(quote.price) else {
        throw Rejection(.badObservation)
      }
    }
    for quote in observation.surfaces {
      guard Int(quote.underlying) < underlyings, Limits.observedPrices.contains(quote.forward),
        quote.volatilities.count == SurfaceQuote.pillars.count,
        quote.volatilities.allSatisfy(Limits.observedVolatilities.contains)
      else { throw Rejection(.badObservation) }
    }
  }

  /// Returns false, and stores nothing, if the validator has already reported this round of the feed or a later one.
  private mutating func store(_ record: ObservationRecord, of feed: FeedKey, from validator: ValidatorIndex) -> Bool {
    let key = ObservationKey(feed, validator)
    if let last = tables.observations[key], last.round >= record.round { return false }
    tables.observations.put(record, for: key)
    if !observedFeeds.contains(feed) { observedFeeds.append(feed) }
    return true
  }

  /// Whether some observation has not yet been examined for a completed round.
  public var hasObservedFeeds: Bool { !observedFeeds.isEmpty }

  /// The feeds that may have completed a round since the last call, in the order in which to pass them to `completeRound`.
  public mutating func takeObservedFeeds(_ context: RoundContext, under rulebook: Rulebook) -> [FeedKey] {
    observeWaitingExpiries(context, under: rulebook)
    var feeds: [FeedKey] = []
    swap(&feeds, &observedFeeds)
    feeds.sort { $0.precedes($1) }
    return feeds
  }

  /// The latest observation of a feed by the validator with this index in the committee.
  func observation(of feed: FeedKey, byValidator index: Int) -> ObservationRecord? {
    tables.observations[ObservationKey(feed, ValidatorIndex(truncatingIfNeeded: index))]
  }

  /// Forgets all observations. They are stored by validator index, so they mean nothing to another committee.
  public mutating func discardObservations() {
    var keys: [ObservationKey] = []
    tables.observations.forEach { key, _, _ in keys.append(key) }
    for key in keys { tables.observations.remove(key) }
    invariant(tables.observations.count == 0, "an observation outlived its committee")
  }

  /// Forgets the feed of an expiry that has settled or was delisted. `validators` is the size of the committee.
  public mutating func dropFeed(_ key: FeedKey, validators: Int) {
    tables.feeds.remove(key)
    tables.surfaces.remove(key)
    tables.smiles.remove(key)
    tables.keeper.drop(key)
    tables.bases.drop(key)
    for index in 0..<validators {
      tables.observations.remove(ObservationKey(key, ValidatorIndex(truncatingIfNeeded: index)))
    }
  }
}
