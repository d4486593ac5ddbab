// Completes the rounds of a feed from the validators' observations, and records what follows from each (rule 17).

public import ClearingModel
public import Governance
import Ledger
import Outage
import Portfolios
public import Primitives
public import Rulebook

/// What the oracle needs to know about the block in which a round completes.
public struct RoundContext: Sendable {
  /// The engine's time.
  public let now: Timestamp
  /// Whether the block began while payouts were held on a resumed chain (RESUME-6).
  public let isHeld: Bool
  /// The listed expiries, in the order of the marks' groups.
  public let expiries: [FeedKey]
  /// Those of them that have had no round yet, and in which somebody already has a position (BASIS-1).
  public var heldNewExpiries: [FeedKey] = []

  public init(now: Timestamp, isHeld: Bool, expiries: [FeedKey]) {
    self.now = now
    self.isHeld = isHeld
    self.expiries = expiries
  }
}

/// A round that the oracle has just stored, with what the rest of the engine needs to act on it.
public struct CompletedRound {
  public let key: FeedKey
  public let record: FeedRecord
  /// The round that it replaces. Nil for a feed's first one.
  public let previous: FeedRecord?
  /// What each validator reported, so that governance can find absentees and outliers (H6, J7). Nil for the feed of an expiry,
  /// and for a round that came from the anchor.
  public internal(set) var observed: IndexRound?
  /// On a shard, the outage add-on that came with the round (SHARD-12).
  let anchorAddOn: AddOnRecord?
}

extension Oracle {
  /// An observation counts towards a round if it is at most this many rounds older.
  private static let observationAgeMaxRounds: Round = 2

  /// Completes the newest round of a feed that a quorum has reached. Nil if there is none, or it was complete before.
  ///
  /// A validator has reached a round if it has reported that round or a later one. The round's prices are the medians of all
  /// observations that are at most two rounds older (rule 17).
  public mutating func completeRound(
    of key: FeedKey, _ context: RoundContext, under rulebook: Rulebook
  ) -> CompletedRound? {
    let seats = rulebook.validators.count
    let quorum = rulebook.quorum
    var observations: [ObservationRecord] = []
    for index in 0..<seats {
      if let record = observation(of: key, byValidator: index) { observations.append(record) }
    }
    guard observations.count >= quorum else { return nil }
    let reached = observations.map(\.round).sorted(by: >)[quorum - 1]
    guard let round = completableRound(of: key, reached: reached, under: rulebook) else { return nil }
    if let last = tables.feeds[key], last.round >= round { return nil }
    observations.removeAll { $0.round + Self.observationAgeMaxRounds < round }
    invariant(observations.count >= quorum, "a round completed with less than a quorum")

    let median = Self.median(observations.map(\.price))
    var record = Self.record(ofRound: round, key, from: observations, median: median, under: rulebook, at: context.now)
    if isOvertaken(record, of: key, under: rulebook) { return nil }
    boundForward(of: &record, of: key, context, under: rulebook)
    var completed = adopt(record, of: key, unroundedPrice: median, history: nil, context, under: rulebook)
    if key.isIndex {
      let reference = Self.referenceForOutliers(of: record, median: median, under: rulebook)
      completed.observed = indexRound(round, of: key, median: reference, seats: seats)
    }
    return completed
  }

  /// A validator that returns can complete a round from long ago. The carried prices are better than that (CARRY-2).
  private func isOvertaken(_ record: FeedRecord, of key: FeedKey, under rulebook: Rulebook) -> Bool {
    guard rulebook.era.rules.carriesSurfaces else { return false }
    guard let last = tables.feeds[key] else { return false }
    return last.time - record.time >= Int64(Self.carriedAfterRounds) * Limits.roundLength
  }

  /// The price from which a validator's distance is measured. It is the index before it is rounded (COIN-1).
  private static func referenceForOutliers(of record: FeedRecord, median: Price, under rulebook: Rulebook) -> Price {
    guard rulebook.era.rules.pricesCheapCoins else { return record.price }
    return median
  }

  /// The times, prices and confidence of a round. `median` is that of the observations' prices.
  private static func record(
    ofRound round: Round, _ key: FeedKey, from observations: [ObservationRecord], median: Price,
    under rulebook: Rulebook, at now: Timestamp
  ) -> FeedRecord {
    // Validators may report one round ahead, but no price is younger than its block.
    let time = min(now, rulebook.genesis.time + Int64(round) * Limits.roundLength)
    var record = FeedRecord(
      round: round, time: time, marketTime: rulebook.marketTime(at: time), price: median, volatilities: [])
    if key.isIndex {
      record.price = Units.roundedToLotPrice(median)
    } else {
      for pillar in SurfaceQuote.pillars.indices {
        record.volatilities.append(Self.median(observations.map { $0.volatilities[pillar] }))
      }
    }
    record.confidence = confidence(in: record, from: observations, median: median, under: rulebook)
    return record
  }

  /// Measures the observations against their unrounded median. Rounding moves a cheap coin's index far from every observation,
  /// and that is no disagreement among validators (COIN-1).
  private static func confidence(
    in record: FeedRecord, from observations: [ObservationRecord], median: Price, under rulebook: Rulebook
  ) -> Int64 {
    guard rulebook.era.rules.pricesCheapCoins, !Mutant.has(.confidenceAfterRounding) else {
      return Confidence.of(observations, seats: rulebook.validators.count, record)
    }
    var medians = record
    medians.price = median
    return Confidence.of(observations, seats: rulebook.validators.count, medians)
  }

  /// The middle value, or the lower of the two in the middle.
  private static func median(_ values: [Int64]) -> Int64 {
    guard !values.isEmpty else { return 0 }
    let middle = Mutant.has(.medianTooHigh) ? values.count / 2 : (values.count - 1) / 2
    return values.sorted()[middle]
  }

  /// Every validator's latest observation of an index, however old, beside the median of the round.
  private func indexRound(_ round: Round, of key: FeedKey, median: Price, seats: Int) -> IndexRound {
    var observations: [IndexObservation?] = Array(repeating: nil, count: seats)
    for index in observations.indices {
      guard let record = observation(of: key, byValidator: index) else { continue }
      observations[index] = IndexObservation(round: record.round, price: record.price)
    }
    return IndexRound(underlying: Int(key.underlying), number: round, median: median, observations: observations)
  }

  /// Stores the next round of a feed, whether it comes from this network's validators or from its anchor (SHARD-2).
  ///
  /// - Parameter history: What the anchor has derived from its rounds. It replaces what a shard would derive itself (SHARD-12).
  mutating func adopt(
    _ reported: FeedRecord, of key: FeedKey, unroundedPrice: Price, history: PriceHistory?, _ context: RoundContext,
    under rulebook: Rulebook
  ) -> CompletedRound {
    let record = Self.withRequestedDoubt(reported, of: key, under: rulebook)
    let previous = tables.feeds[key]
    if let previous {
      let isInOrder = record.mayFollow(previous, of: key, under: rulebook)
      invariant(isInOrder, "the rounds of a feed went backwards")
    }
    let anchorHistory = history?.index(of: key.underlying)
    if key.isIndex {
      if reported.countsForSettlement(under: rulebook), !Self.isWithheldFromSettlement(key.underlying, under: rulebook)
      {
        keepForSettlement(record, of: key.underlying, after: previous)
      }
      if let previous { beginGraceAfterOutage(of: key, from: previous.time, to: record.time, context, under: rulebook) }
      if rulebook.isShard { adoptAnchorHistory(anchorHistory, of: key, under: rulebook, at: context.now) }
      // A round in doubt is not sampled, or a few liars could widen the price range for weeks (Y5).
      if !record.isInDoubt, anchorHistory?.range == nil {
        samplePriceRange(unroundedPrice, at: record.marketTime, of: key, under: rulebook.terms)
      }
    }
    tables.feeds.put(record, for: key)
    judgeAge(of: record, of: key, under: rulebook)
    fitSurface(of: key, to: record, following: history, expiries: context.expiries, under: rulebook)
    return CompletedRound(key: key, record: record, previous: previous, anchorAddOn: anchorHistory?.addOn)
  }
}

extension FeedRecord {
  /// The rounds of a feed ascend, except that a carried record of an expiry repeats the round before it (CARRY-2).
  fileprivate func mayFollow(_ previous: FeedRecord, of key: FeedKey, under rulebook: Rulebook) -> Bool {
    guard rulebook.era.rules.carriesSurfaces else { return previous.round < round }
    return previous.round < round || !key.isIndex && previous.round == round
  }

  /// An index round in doubt is no part of a settlement price (DOUBT-5).
  fileprivate func countsForSettlement(under rulebook: Rulebook) -> Bool {
    guard rulebook.era.rules.separatesDoubtFromAge, !Mutant.has(.doubtCountsAsAge) else { return true }
    return !isInDoubt || Mutant.has(.doubtEntersSettlement)
  }
}
