// Which peers are so much slower than a quorum that their turns as leader hold everybody up (TUNE-9 of docs/spec/protocol/tuning.md).

import Primitives

/// One validator's own judgement. It rests only on round trips that this validator has timed, so no third party can lengthen them.
struct SlowLeaders: Sendable {
  /// A peer becomes slow above this multiple of the round trip to a quorum, and stays slow down to the smaller one.
  private static let factorToEnter: Int64 = 3
  private static let factorToStay: Int64 = 2
  /// Added to both limits, because on one site scheduling alone makes round trips differ by such factors.
  private static let allowance: Instant = 5 * Duration64.millisecond

  /// Ascending, and at most f.
  private(set) var leaders: [ValidatorIndex] = []
  /// The time until Q validators have answered, this one included. Nil while fewer are measured.
  private(set) var quorumRoundTrip: Instant?

  /// `roundTrips` has one entry for each member: zero for this validator, and nil for a peer that is not measured.
  mutating func judge(_ roundTrips: [Instant?], quorum: Int, faults: Int) {
    let fastestFirst = roundTrips.enumerated()
      .compactMap { peer, time in time.map { (time: $0, peer: ValidatorIndex(truncatingIfNeeded: peer)) } }
      .sorted { $0 < $1 }
    quorumRoundTrip = fastestFirst.dropFirst(max(quorum - 1, 0)).first?.time
    guard let quorumRoundTrip else { return leaders = [] }
    let slow = fastestFirst.filter { time, peer in
      let factor = leaders.contains(peer) ? Self.factorToStay : Self.factorToEnter
      return time > (quorumRoundTrip.multiplied(by: factor) ?? .max).saturatingAdding(Self.allowance)
    }
    leaders = slow.suffix(faults).map(\.peer).sorted()
  }
}
