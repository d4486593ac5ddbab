// MARK-1: the expected settlement price of an expiry whose averaging window has begun.
//
// The forecast is the mean of rule 27 if the index stayed where it is and a round completed every second. It is a function of the
// index record and the index history, so a restarted node derives the same one. It ignores the expiry's forward: a feeder that
// already blends the mean into its forward would otherwise have the move damped twice, and the margin with it.

import Governance
import Ledger
import Primitives
import Wire

/// The part of an expiry's mean that earlier rounds have fixed. Times are market times.
struct FixedMean: Equatable, Sendable {
  let expiry: Timestamp
  /// The fixed part runs from `start` to the latest round.
  let start: Timestamp
  let until: Timestamp
  /// Of price times duration.
  let sum: Int128
  /// Of the latest round. It holds until the next one.
  let index: Price

  /// At the latest round or, in a what-if query, a later one. Nil while no part is fixed, and once all of it is.
  func forecast(at now: FeedRecord) -> SettlementForecast? {
    // A shard takes the record from another network.
    guard 0 <= start, start <= until, until <= now.marketTime, start < now.marketTime, now.marketTime < expiry,
      (0...Int128(until - start) * Int128(Limits.maxPrice)).contains(sum), (0...Limits.maxPrice).contains(index)
    else { return nil }
    let (left, span) = (Int128(expiry - now.marketTime), Int128(expiry - start))
    let total = sum + Int128(now.marketTime - until) * Int128(index) + left * Int128(now.price)
    let mean = Mutant.has(.settlementMeanIgnored) ? now.price : Int64(total / span)
    return SettlementForecast(
      price: max(1, mean / Limits.pricePerLot) * Limits.pricePerLot, index: now.price,
      openShare: Int64((left * 1_000_000 + span - 1) / span))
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

extension ClearingHouse {
  /// Market time between two rounds.
  var roundSpan: Timestamp { genesis.clockRate * Limits.roundLength }

  /// On a shard, from the part that the anchor has fixed (SHARD-12).
  func settlementForecast(_ key: FeedKey, index: FeedRecord) -> SettlementForecast? {
    if let anchors = tables.anchorHistories[FeedKey(key.underlying)]?.mean, anchors.expiry == key.expiry {
      return anchors.forecast(at: index)
    }
    return fixedMean(key, index: index)?.forecast(at: index)
  }

  /// Reads at most a window's rounds.
  ///
  /// Nil outside the last half hour. Without SETTLE-1 the mean can span days on a fast test clock, and marks on it
  /// would have nothing to do with the market that is being replayed.
  func fixedMean(_ key: FeedKey, index: FeedRecord) -> FixedMean? {
    let left: Timestamp = key.expiry - index.marketTime
    guard left > 0, left < Limits.settlementWindow else { return nil }
    let window: Timestamp = key.expiry - Limits.settlementWindow
    // The present round and those to come count towards the rounds that the mean takes at least.
    var rounds: Int = Int((left + roundSpan - 1) / roundSpan)
    let roundsMin = settlementRounds
    var (start, next): (Timestamp, Round) = (index.marketTime, index.round)
    var sum: Int128 = 0
    for round in live.history[key.underlying, default: []].reversed() where round < index.round {
      guard start > window || rounds < roundsMin, next <= round.saturatingAdding(Limits.settlementGap),
        let record = tables.history[HistoryKey(key.underlying, round)]
      else { break }
      rounds += 1
      let from: Timestamp = rounds > roundsMin ? max(record.marketTime, window) : record.marketTime
      sum += Int128(start - from) * Int128(record.price)
      (start, next) = (from, round)
    }
    return FixedMean(expiry: key.expiry, start: start, until: index.marketTime, sum: sum, index: index.price)
  }
}
