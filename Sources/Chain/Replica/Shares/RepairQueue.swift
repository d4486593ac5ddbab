// SHARE-2: bounds the work that repair requests cost a helper, per peer and in total, and serves peers in turn.

import Primitives
import Threshold

struct RepairQueue {
  private static let requestsPerSecond: Int = 4
  /// An answer takes one Diffie-Hellman product per helper; this allows 400 of them a second.
  private static let productInterval: Instant = 2_500 * Duration64.microsecond
  /// How far work may run ahead of that rate.
  private static let burst: Instant = 250 * Duration64.millisecond

  /// At most one request per peer, oldest first.
  private var waiting: [(peer: ValidatorIndex, request: RepairRequest)] = []
  private var admitted: [(windowEnd: Instant, count: Int)]
  /// When the work done so far is paid for.
  private var paidAt: Instant = .min

  init(validators: Int) { admitted = Array(repeating: (.min, 0), count: validators) }

  /// Drops the request of a peer above its rate. A peer's newer request takes the place of its older one.
  mutating func add(_ request: RepairRequest, from peer: ValidatorIndex, at now: Instant) {
    let index: Int = Int(peer)
    guard admitted.indices.contains(index) else { return }
    if now >= admitted[index].windowEnd { admitted[index] = (now + Duration64.second, 0) }
    guard admitted[index].count < Self.requestsPerSecond else { return }
    admitted[index].count += 1
    if let known = waiting.firstIndex(where: { $0.peer == peer }) {
      waiting[known].request = request
    } else {
      waiting.append((peer, request))
    }
  }

  /// The oldest request, if the shared budget allows an answer now.
  mutating func next(at now: Instant) -> (peer: ValidatorIndex, request: RepairRequest)? {
    guard let first = waiting.first, paidAt <= now + Self.burst else { return nil }
    waiting.removeFirst()
    paidAt = max(paidAt, now) + Instant(first.request.helpers.count) * Self.productInterval
    return first
  }
}
