// The expected settlement price of an expiry whose averaging window has begun (MARK-1).
//
// The forecast is the mean of rule 27 if the index stayed where it is and a round completed every second. It is a function of the
// index record and the index history, so a restarted node derives the same one. It ignores the expiry's forward: a feeder that
// already blends the mean into its forward would otherwise have the move damped twice, and the margin with it.

public import ClearingModel
import Ledger
public import Portfolios
public import Primitives
import Wire

/// The part of an expiry's mean that earlier rounds have fixed. Times are market times.
struct FixedMean: Equatable, Sendable {
  let expiry: Timestamp
  /// The fixed part runs from `start` to `until`, the time of the latest round.
  let start: Timestamp
  let until: Timestamp
  /// The sum of price times duration over the fixed part.
  let sum: Int128
  /// The price of the latest round. It holds until the next one.
  let index: Price

  /// The forecast at the latest round or, in a what-if query, at a later one. Nil while no part of the mean is fixed, and once all
  /// of it is.
  func forecast(at now: FeedRecord) -> SettlementForecast? {
    // A shard takes this record from another network, so nothing about it can be assumed.
    guard 0 <= start, start <= until, until <= now.marketTime, start < now.marketTime, now.marketTime < expiry,
      (0...Int128(until - start) * Int128(Limits.maxPrice)).contains(sum), (0...Limits.maxPrice).contains(index)
    else { return nil }
    let timeLeft = Int128(expiry - now.marketTime)
    let span = Int128(expiry - start)
    let sumSinceLatestRound = Int128(now.marketTime - until) * Int128(index)
    let total = sum + sumSinceLatestRound + timeLeft * Int128(now.price)
    let mean = Mutant.has(.settlementMeanIgnored) ? now.price : Int64(total / span)
    let openSharePpm = Int64((timeLeft * Int128(Units.onePpm) + span - 1) / span)
    invariant((1...Units.onePpm).contains(openSharePpm), "the open share of a settlement mean is no fraction")
    return SettlementForecast(
      price: max(Limits.pricePerLot, Units.roundedToLotPrice(mean)), index: now.price, openShare: openSharePpm)
  }
}

extension FixedMean: WireCodable {
  func encode(to writer: inout WireWriter) {
    for value in [expiry, start, until] { writer.write(value) }
    writer.write(sum)
    writer.write(index)
  }

  init(from reader: inout WireReader) throws(WireError) {
    expiry = try reader.read()
    start = try reader.read()
    until = try reader.read()
    sum = try reader.read()
    index = try reader.read()
  }
}

extension Oracle {
  /// The expected settlement price of an expiry as of the round `index`. Nil outside its window. A shard sees only some of the
  /// rounds, so it builds on the part that its anchor has fixed (SHARD-12).
  ///
  /// - Parameters:
  ///   - roundsMin: The number of rounds that the mean takes at least.
  ///   - roundSpan: The market time between two rounds.
  public func settlementForecast(
    _ key: FeedKey, index: FeedRecord, roundsMin: Int, roundSpan: Timestamp
  ) -> SettlementForecast? {
    if let anchorMean = tables.anchorHistories[FeedKey(key.underlying)]?.mean, anchorMean.expiry == key.expiry {
      return anchorMean.forecast(at: index)
    }
    return fixedMean(key, index: index, roundsMin: roundsMin, roundSpan: roundSpan)?.forecast(at: index)
  }

  /// Sums up the rounds before `index` that will be part of an expiry's mean. It reads at most a window's rounds.
  ///
  /// Nil outside the last half hour. Without SETTLE-1 the mean can span days on a fast test clock, and marks on it would have
  /// nothing to do with the market that is being replayed.
  func fixedMean(_ key: FeedKey, index: FeedRecord, roundsMin: Int, roundSpan: Timestamp) -> FixedMean? {
    let timeLeft = key.expiry - index.marketTime
    guard timeLeft > 0, timeLeft < Limits.settlementWindow else { return nil }
    let windowStart = key.expiry - Limits.settlementWindow
    // The present round and those to come count towards `roundsMin`.
    var roundCount = Int((timeLeft + roundSpan - 1) / roundSpan)
    var start = index.marketTime
    var laterRound = index.round
    var sum: Int128 = 0
    for round in trustedRounds[key.underlying, default: []].reversed() where round < index.round {
      let needsMore = start > windowStart || roundCount < roundsMin
      guard needsMore, laterRound <= round.saturatingAdding(Limits.settlementGap),
        let record = tables.history[HistoryKey(key.underlying, round)]
      else { break }
      roundCount += 1
      // A round that is needed to reach `roundsMin` counts in full. Any other counts only inside the window.
      let from = roundCount > roundsMin ? max(record.marketTime, windowStart) : record.marketTime
      sum += Int128(start - from) * Int128(record.price)
      start = from
      laterRound = round
    }
    return FixedMean(expiry: key.expiry, start: start, until: index.marketTime, sum: sum, index: index.price)
  }
}
