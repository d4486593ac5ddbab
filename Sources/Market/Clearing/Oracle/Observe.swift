// Observations of validators, and the rounds that they complete.

import Ledger
public import Primitives

extension ClearingHouse {
  /// The round of a real time: whole seconds since genesis.
  public func round(at time: Timestamp) -> Round {
    UInt64(max(0, time - genesis.time) / Limits.roundLength)
  }

  /// Takes one validator's prices, all or none. Series that are not listed are passed over.
  mutating func observe(_ observation: Observation, validator: ValidatorIndex) throws(Rejection) {
    let now = round(at: totals.timestamp)
    guard observation.round.saturatingAdding(3) >= now, observation.round <= now + 1 else { throw Rejection(.badRound) }
    for quote in observation.prices {
      guard Int(quote.underlying) < terms.underlyings.count, isPrice(quote.price) else {
        throw Rejection(.badObservation)
      }
    }
    for quote in observation.surfaces {
      guard Int(quote.underlying) < terms.underlyings.count, isPrice(quote.forward),
        quote.volatilities.count == SurfaceQuote.pillars.count,
        quote.volatilities.allSatisfy(Self.volatilityRange.contains)
      else { throw Rejection(.badObservation) }
    }
    var taken = false
    for quote in observation.prices {
      let record = ObservationRecord(round: observation.round, price: quote.price, volatilities: [])
      taken = note(FeedKey(quote.underlying), record, validator) || taken
    }
    let market = marketTime(at: totals.timestamp)
    for quote in observation.surfaces {
      let key = FeedKey(quote.underlying, quote.expiry)
      guard quote.expiry > market, marks.groups.contains(where: { $0.key == key }) else { continue }
      let record = ObservationRecord(
        round: observation.round, price: quote.forward, volatilities: quote.volatilities)
      taken = note(key, record, validator) || taken
    }
    guard taken else { throw Rejection(.badRound) }
  }

  static let volatilityRange: ClosedRange<Int64> = 10_000...20_000_000

  func isPrice(_ price: Price) -> Bool { price >= Limits.pricePerLot && price <= Limits.maxPrice }

  /// False if the validator has spoken of this or a later round before.
  private mutating func note(_ feed: FeedKey, _ record: ObservationRecord, _ validator: ValidatorIndex) -> Bool {
    let key = ObservationKey(feed, validator)
    if let last = tables.observations[key], last.round >= record.round { return false }
    tables.observations.put(record, for: key)
    if !block.touchedFeeds.contains(feed) { block.touchedFeeds.append(feed) }
    return true
  }

  /// Rule 17: a round of a feed is complete when Q validators have spoken of it or of a later one. Its price is the median
  /// of all observations that are at most two rounds older.
  mutating func completeRounds() {
    block.touchedFeeds.sort { ($0.underlying, $0.expiry) < ($1.underlying, $1.expiry) }
    for feed in block.touchedFeeds { complete(feed) }
    block.touchedFeeds.removeAll(keepingCapacity: true)
  }

  private mutating func complete(_ feed: FeedKey) {
    var observations: [ObservationRecord] = []
    for validator in validators.indices {
      let key = ObservationKey(feed, ValidatorIndex(truncatingIfNeeded: validator))
      if let record = tables.observations[key] { observations.append(record) }
    }
    guard observations.count >= quorum else { return }
    let round = observations.map(\.round).sorted(by: >)[quorum - 1]
    if let last = tables.feeds[feed], last.round >= round { return }
    observations.removeAll { $0.round + 2 < round }
    let time = min(totals.timestamp, genesis.time + Int64(round) * Limits.roundLength)
    var record = FeedRecord(
      round: round, time: time, marketTime: marketTime(at: time), price: median(observations.map(\.price)),
      volatilities: [])
    let middle = record.price
    if feed.expiry == 0 {
      // In steps of 0.001 USD, so that payoffs are whole numbers.
      record.price = record.price / Limits.pricePerLot * Limits.pricePerLot
    } else {
      for pillar in SurfaceQuote.pillars.indices {
        record.volatilities.append(median(observations.map { $0.volatilities[pillar] }))
      }
    }
    // COIN-1: the rounding of a cheap coin's index is no disagreement.
    var medians = record
    if rules.pricesCheapCoins, !Mutant.has(.confidenceAfterRounding) { medians.price = middle }
    record.confidence = Confidence.of(observations, seats: validators.count, medians)
    adopt(record, of: feed, observedMedian: middle)
  }

  /// A feed's next round, from this network's validators or, without `observedMedian`, from its anchor (SHARD-2), whose
  /// `history` replaces what a shard would derive itself (SHARD-12).
  mutating func adopt(
    _ record: FeedRecord, of feed: FeedKey, observedMedian: Price? = nil, history: PriceHistory? = nil
  ) {
    let round: Round = record.round
    let anchors = history?.index(of: feed.underlying)
    if feed.expiry == 0 {
      // DOUBT-5
      if !record.isInDoubt || !rules.refusesDoubt || Mutant.has(.doubtEntersSettlement) {
        remember(record, of: feed.underlying)
      }
      noteOutage(record, of: feed)
      if isShard { take(anchors, of: feed) }
      if !record.isInDoubt, anchors?.range == nil {
        followRange(observedMedian ?? record.price, at: record.marketTime, of: feed)
      }
    }
    if let observedMedian {
      judgeObservations(of: feed, round: round, median: rules.pricesCheapCoins ? observedMedian : record.price)
    }
    let last: FeedRecord? = tables.feeds[feed]
    tables.feeds.put(record, for: feed)
    fitSurface(feed, record, following: history)
    totals.rounds &+= 1
    if let last { callAfterOutage(of: feed, since: last.time, until: record.time) }
    emit(.price(underlying: feed.underlying, expiry: feed.expiry, round: round, price: record.price))
    if feed.expiry == 0 { countRound(round, of: feed.underlying, after: last?.round, following: anchors?.addOn) }
  }

  /// LIQ-2, TRIG-4: after an outage of the index traders get time before liquidation goes on, and triggers.
  private mutating func noteOutage(_ record: FeedRecord, of feed: FeedKey) {
    guard let last = tables.feeds[feed], record.time - last.time > Limits.cancelOnlyAfter, !block.isHeld else { return }
    tables.graces.put(GraceRecord(until: totals.timestamp + terms.liquidation.grace), for: feed)
  }

  /// The middle one; of an even number the lower.
  private func median(_ values: [Int64]) -> Int64 {
    values.isEmpty ? 0 : values.sorted()[(values.count - (Mutant.has(.medianTooHigh) ? 0 : 1)) / 2]
  }

  /// Keeps the index of the round for settlement.
  private mutating func remember(_ record: FeedRecord, of underlying: UnderlyingID) {
    forgetHistory(of: underlying)
    tables.history.put(
      HistoryRecord(marketTime: record.marketTime, price: record.price), for: HistoryKey(underlying, record.round))
    live.history[underlying, default: []].append(record.round)
  }

  /// Rule 27: what nothing that expires after the last round can need. What has expired since is settled after the new one.
  private mutating func forgetHistory(of underlying: UnderlyingID) {
    guard let last = tables.feeds[FeedKey(underlying)] else { return }
    while live.history[underlying]?.count ?? 0 > Limits.settlementRounds, let round = live.history[underlying]?[1],
      let second = tables.history[HistoryKey(underlying, round)],
      second.marketTime <= last.marketTime - Limits.settlementWindow,
      let first = live.history[underlying]?.removeFirst()
    {
      tables.history.remove(HistoryKey(underlying, first))
    }
  }
}
