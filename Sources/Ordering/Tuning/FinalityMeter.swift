// The cost that a validator learns from: how long its own transactions take to become final (TUNE-12 of
// docs/spec/protocol/tuning.md).

public import Primitives

/// Times a sample of the own lane's transactions, so that its work and memory do not grow with the load.
public struct FinalityMeter: Sendable {
  /// What a transaction counts as if it is refused, or not final after this long.
  public static let failure: Instant = 2 * Duration64.second
  private static let spacing: Instant = 10 * Duration64.millisecond
  private static let samplesMax: Int = 512

  private var pending: [Digest: Instant] = [:]
  private var latencies: [Instant] = []
  private var nextSample: Instant = .min

  public init() {}

  public mutating func noteSubmission(of transaction: Digest, at now: Instant) {
    if takeSample(at: now) { pending[transaction] = now }
  }

  /// Without this, a choice could look fast by turning clients away.
  public mutating func noteRefusal(at now: Instant) {
    if takeSample(at: now) { latencies.append(Self.failure) }
  }

  public mutating func noteFinal(_ transaction: Digest, at now: Instant) {
    guard !pending.isEmpty, let since = pending.removeValue(forKey: transaction) else { return }
    latencies.append((0...Self.failure).clamping(now.subtracting(since) ?? .max))
  }

  /// Ends a second, and returns the 90th percentile of the samples that ended in it; nil if there are none.
  public mutating func measure(at now: Instant) -> Instant? {
    let waiting = pending.filter { now < $0.value.saturatingAdding(Self.failure) }
    let sorted = latencies.sorted() + repeatElement(Self.failure, count: pending.count - waiting.count)
    (pending, latencies) = (waiting, [])
    return sorted.quantile(perMille: 900)
  }

  private mutating func takeSample(at now: Instant) -> Bool {
    guard now >= nextSample, pending.count + latencies.count < Self.samplesMax else { return false }
    nextSample = now.saturatingAdding(Self.spacing)
    return true
  }
}
