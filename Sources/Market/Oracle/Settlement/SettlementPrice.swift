// The settlement price of an expiry: the time-weighted mean of its index before the expiry (rule 27).

public import ClearingModel
import Ledger
import Portfolios
public import Primitives

/// A settlement price, and how many index rounds it was averaged from.
public struct SettlementMean: Equatable, Sendable {
  public var price: Price
  public var observations: Int

  public init(price: Price, observations: Int) {
    self.price = price
    self.observations = observations
  }
}

extension Oracle {
  /// The time-weighted mean of the index over the last 30 minutes of market time before the expiry, rounded down to 0.001 USD.
  /// If fewer than `roundsMin` rounds fall into that window, it reaches back over that many, or over all that there are.
  /// Nil if the index has no usable price at all.
  public func settlementPrice(_ key: FeedKey, roundsMin: Int, under rules: ProtocolRules) -> SettlementMean? {
    let windowStart = key.expiry - Limits.settlementWindow
    let rounds = roundsToAverage(for: key, windowStart: windowStart, roundsMin: roundsMin)
    guard let newest = rounds.first else {
      guard let price = priceAfterExpiry(of: key.underlying, under: rules) else { return nil }
      return SettlementMean(price: price, observations: 1)
    }
    // With no rounds to spare, the oldest one counts in full, even from before the window.
    let start = rounds.count > roundsMin ? min(windowStart, rounds[roundsMin - 1].marketTime) : .min

    // Each price holds from its own round until the next one, and the newest until the expiry.
    var weightedSum: Int128 = 0
    var totalDuration: Int128 = 0
    var until = key.expiry
    var roundsUsed = 0
    for record in rounds where until > start {
      let duration = Int128(until) - Int128(max(record.marketTime, start))
      weightedSum += duration * Int128(record.price)
      totalDuration += duration
      until = record.marketTime
      roundsUsed += 1
    }
    let mean = totalDuration == 0 ? newest.price : Int64(weightedSum / totalDuration)
    let price = Mutant.has(.settlementUnrounded) ? mean : Units.roundedToLotPrice(mean)
    return SettlementMean(price: price, observations: roundsUsed)
  }

  /// The trusted rounds before an expiry that can enter its mean, newest first.
  private func roundsToAverage(for key: FeedKey, windowStart: Timestamp, roundsMin: Int) -> [HistoryRecord] {
    var found: [HistoryRecord] = []
    var laterRound: Round?
    for round in trustedRounds[key.underlying, default: []].reversed() {
      guard let record = tables.history[HistoryKey(key.underlying, round)], record.marketTime < key.expiry else {
        continue
      }
      // Stop at a long gap, or the price from before it would outweigh all that was seen since.
      if let laterRound, laterRound > round.saturatingAdding(Limits.settlementGap) { break }
      laterRound = round
      found.append(record)
      // The first round at or before the window's start gives the price that the window opens with.
      if record.marketTime <= windowStart, found.count >= roundsMin { break }
    }
    return found
  }

  /// For an expiry that is older than every kept round: the present index is the nearest price there is. If that is in doubt, the
  /// last trusted one takes its place (DOUBT-5).
  private func priceAfterExpiry(of underlying: UnderlyingID, under rules: ProtocolRules) -> Price? {
    guard rules.separatesDoubtFromAge, !Mutant.has(.doubtCountsAsAge) else {
      return tables.feeds[FeedKey(underlying)]?.price
    }
    guard let index = tables.feeds[FeedKey(underlying)] else { return nil }
    return index.isInDoubt ? lastTrustedIndex(of: underlying) : index.price
  }
}
