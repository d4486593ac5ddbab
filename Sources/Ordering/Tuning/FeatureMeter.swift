// Turns what a validator counts during a second into smoothed features (TUNE-2 of docs/spec/protocol/tuning.md).

public import Primitives

/// What the replica reads from its parts when a second ends.
public struct Conditions: Sendable {
  /// The Q-th fastest round trip; nil until it has been measured.
  public var roundTrip: (median: Instant, spread: Instant)?
  /// Connected validators, this one included.
  public var reached: Int
  public var validators: Int
  /// D without back-off.
  public var delay: Instant
  /// By underlying.
  public var indices: [IndexReading]

  public init(
    roundTrip: (median: Instant, spread: Instant)?, reached: Int, validators: Int, delay: Instant,
    indices: [IndexReading]
  ) {
    self.roundTrip = roundTrip
    self.reached = reached
    self.validators = validators
    self.delay = delay
    self.indices = indices
  }
}

/// Counting costs a few additions. All other work happens once a second, in `measure`.
public struct FeatureMeter: Sendable {
  /// A sum over the current second, and the number of its terms.
  private struct Tally: Sendable {
    var sum: Int64 = 0
    var count: Int64 = 0

    mutating func add(_ amount: Int64, count terms: Int) {
      sum = sum.saturatingAdding(max(amount, 0))
      count = count.saturatingAdding(Int64(max(terms, 0)))
    }

    var mean: Int64? { count > 0 ? sum / count : nil }
  }

  /// Each second moves a rate half of the way to its new value, and a duration a quarter.
  private static let rateInertia: Int64 = 2
  private static let timeInertia: Int64 = 4

  private var local: Tally = Tally()
  private var remote: Tally = Tally()
  private var syncs: Tally = Tally()
  private var verifications: Tally = Tally()
  private var views: Tally = Tally()
  private var volatility: VolatilityMeter = VolatilityMeter()
  /// The moving averages, with eight fractional bits so that small rates are not rounded away.
  private var averages: [Feature: Int64] = [:]

  public init() {}

  /// This validator sealed a batch, or received another's.
  public mutating func noteBatch(_ transactions: [[UInt8]], isOwn: Bool) {
    let bytes: Int64 = Int64(transactions.reduce(0) { $0 &+ $1.count })
    if isOwn { local.add(bytes, count: transactions.count) } else { remote.add(bytes, count: transactions.count) }
  }

  /// This validator had no room for a transaction.
  public mutating func noteRefusal(bytes: Int) { local.add(Int64(bytes), count: 1) }

  /// The host finished a write of the journal.
  public mutating func noteSync(took time: Instant) { syncs.add(time, count: 1) }

  /// The host verified transactions of other validators' batches.
  public mutating func noteVerification(of transactions: Int, took time: Instant) {
    verifications.add(time, count: transactions)
  }

  mutating func noteView(wasNullified: Bool) { views.add(wasNullified ? 1_000 : 0, count: 1) }

  /// Ends an interval of length `elapsed`, and begins the next.
  public mutating func measure(_ conditions: Conditions, after elapsed: Instant) -> Features {
    func rate(_ count: Int64) -> Int64 {
      // Rounded to the nearest: an interval is always a little longer than a second.
      let interval: Int128 = Int128(max(elapsed, 1))
      return Int64(clamping: (Int128(count) * Int128(Duration64.second) + interval / 2) / interval)
    }
    var features: Features = Features()
    smooth(.transactions, rate(local.count.saturatingAdding(remote.count)), Self.rateInertia, &features)
    smooth(.bytes, rate(local.sum.saturatingAdding(remote.sum)), Self.rateInertia, &features)
    smooth(.localTransactions, rate(local.count), Self.rateInertia, &features)
    smooth(.journalSync, syncs.mean.map { $0 / Duration64.microsecond }, Self.timeInertia, &features)
    smooth(.verification, verifications.mean, Self.timeInertia, &features)
    smooth(.nullified, views.mean, Self.timeInertia, &features)
    smooth(.delay, conditions.delay / Duration64.microsecond, Self.rateInertia, &features)
    features[.roundTrip] = (conditions.roundTrip?.median ?? 0) / Duration64.microsecond
    features[.roundTripSpread] = (conditions.roundTrip?.spread ?? 0) / Duration64.microsecond
    features[.reached] = Int64(conditions.reached * 100 / max(conditions.validators, 1))
    features[.validators] = Int64(conditions.validators)
    features[.volatility] = volatility.measure(conditions.indices)
    (local, remote, syncs, verifications, views) = (Tally(), Tally(), Tally(), Tally(), Tally())
    return features
  }

  /// An exponential moving average that starts at its first sample. A second without a sample leaves it unchanged.
  private mutating func smooth(_ feature: Feature, _ sample: Int64?, _ inertia: Int64, _ features: inout Features) {
    if let sample {
      let scaled: Int64 = (0...(1 << 48)).clamping(sample) << 8
      let before: Int64 = averages[feature] ?? scaled
      averages[feature] = before + (scaled - before) / inertia
    }
    features[feature] = ((averages[feature] ?? 0) + 128) >> 8
  }
}
