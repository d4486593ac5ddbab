// The tuned part of D2 (TUNE-3 of docs/spec/protocol/tuning.md): when a lane's owner seals its open batch.

public import Primitives

public struct SealingPolicy: Hashable, Sendable {
  /// D2 without tuning.
  public static let standard: SealingPolicy = SealingPolicy(delay: nil, bytes: LaneLimits.sealBytes, holds: false)

  /// The longest that an open batch waits; nil follows the time that ordering takes.
  let delay: Instant?
  /// The size at which a batch is sealed. It can only be lowered, so no batch exceeds `LaneLimits.batchBytes`.
  let bytes: Int
  /// Whether a batch waits out its delay, even if the lane is idle or its owner votes.
  let holds: Bool
  /// PACE-7: nil unless clients' transactions gather for a minimum block interval.
  public let interval: BlockInterval?

  public init(delay: Instant?, bytes: Int, holds: Bool, interval: BlockInterval? = nil) {
    self.interval = interval
    self.delay = delay
    self.bytes = min(bytes, LaneLimits.sealBytes)
    self.holds = holds
  }
}

extension Lanes {
  /// Whether the open batch is to be sealed with its owner's first vote.
  public func sealsWithVote(at now: Instant) -> Bool { hasOpenBatch && !sealing.holds && intervalEnd <= now }

  /// Whether the lane can afford more and smaller batches than D2 makes. Half of its window (D9) stays for batches of the
  /// standard size, and a lane that needs proofs advances by few batches a block (BOUND-1).
  var hasBatchesToSpare: Bool {
    guard let index else { return false }
    if Mutant.has(.tunedBatchesFillWindow) { return true }
    return view >= own.eagerUntil && lanes[Int(index)].hasRoom(within: settings.batchesAhead / 2)
  }

  /// The policy's delay in place of `standard`, raised so that the spare batches last for the time that ordering takes.
  func tunedDelay(for standard: Instant) -> Instant {
    guard let delay = sealing.delay else { return standard }
    let spread: Instant =
      Mutant.has(.tunedBatchesFillWindow) ? 0 : own.pace / Instant(max(settings.batchesAhead / 2, 1))
    return min(max(delay, hasBatchesToSpare ? spread : standard), settings.sealDelayMax)
  }
}
