// Tells from a validator's existing traffic whether the network is stalled, so that an idle second needs no probe (DSR-1).

import Primitives

/// Watches for two things that are overdue: a batch of the own lane, and the next block or view after a heartbeat.
struct StallDetector: Sendable {
  private static let limitRange: ClosedRange<Int64> = 250 * Duration64.millisecond...3 * Duration64.second
  private static let samplesMax: Int = 15
  /// More than a lane may have ahead of the ordered cut.
  private static let batchesMax: Int = 1_024

  private let heartbeat: Int64
  /// Own batches that are not final, oldest first.
  private var batches: [(sequence: UInt64, sealedAt: Instant)] = []
  private var progressAt: Instant
  private var samples: [Int64] = []
  private var sampledAt: Instant?
  /// How long anything may take before it is a sign of a stall: three times the usual latency, and the time that prices wait
  /// for their round.
  private(set) var limit: Int64 = StallDetector.limitRange.lowerBound

  init(heartbeat: Int64, at now: Instant) {
    self.heartbeat = heartbeat
    progressAt = now
  }

  /// When the oldest own batch that is not final was sealed.
  var oldestBatch: Instant? { batches.first?.sealedAt }

  /// Since when the node has been waiting for what is overdue; nil if nothing is.
  func stalledSince(at now: Instant) -> Instant? {
    let since: Instant = min(oldestBatch ?? .max, progressAt.saturatingAdding(heartbeat))
    return since < now - limit ? since : nil
  }

  mutating func sealed(_ sequence: UInt64, at now: Instant) {
    // D1: a lane that abandons a branch uses its sequence numbers again.
    while let last: UInt64 = batches.last?.sequence, last >= sequence { batches.removeLast() }
    if batches.count < Self.batchesMax { batches.append((sequence, now)) }
  }

  /// A block is final, with the own lane up to `sequence`. Returns the latency of the newest own batch in it.
  mutating func finalized(through sequence: UInt64, at now: Instant) -> Int64? {
    progressAt = now
    let count: Int = batches.firstIndex { $0.sequence > sequence } ?? batches.count
    defer { batches.removeFirst(count) }
    return count > 0 ? now - batches[count - 1].sealedAt : nil
  }

  /// A view ends only with a quorum, and the next leader's heartbeat starts anew.
  mutating func enteredView(at now: Instant) { progressAt = now }

  mutating func forgetBatches() { batches = [] }

  /// Follows the median latency. It takes at most two samples a second, so the probes that a stall releases together count once.
  mutating func learn(_ latency: Int64, at now: Instant) {
    if let sampledAt, now - sampledAt < Duration64.second / 2 { return }
    sampledAt = now
    if samples.count == Self.samplesMax { samples.removeFirst() }
    samples.append(min(latency, Self.limitRange.upperBound))
    guard samples.count >= 3, let median = samples.sorted().quantile(perMille: 500) else { return }
    let wanted: Int64 = 3 * median + 50 * Duration64.millisecond
    limit = min(max(wanted, Self.limitRange.lowerBound), Self.limitRange.upperBound)
  }
}
