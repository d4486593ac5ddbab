// When a validator probes: the instant within each second, and the seconds in which an idle validator sends a real probe
// (DSR-1).

import Primitives

/// Every instant is uniform within its second. Successive ones are stratified, because latency on an idle network depends on
/// the phase of the price round and on the leader, and a minute has few real probes.
struct ProbeInstants: Sendable {
  /// The scheduled instant of one second.
  struct Slot: Sendable {
    let second: Int64
    let offset: Int64
    /// An idle validator may send its real probe now.
    let isTurn: Bool

    var instant: Instant { second * Duration64.second + offset }
  }

  /// 2^64 divided by the golden ratio: any run of its multiples is spread evenly.
  private static let goldenStep: UInt64 = 0x9e37_79b9_7f4a_7c15
  private static let strataCount: Int64 = 10

  private var random: SeededRandom
  /// Tenths of a second that the present group of ten instants has not used. They are drawn at random, so that two busy
  /// validators do not keep a fixed distance.
  private var strata: [Int64] = []
  /// The phase of the next idle probe, as a fraction of 2^64.
  private var turnPhase: UInt64
  /// The second from which the next idle probe is due.
  private var turnStart: Int64?
  /// Leaders that the idle probes have met since they last met all of them.
  private var leadersMet: Set<Int> = []

  init(seed: UInt64) {
    random = SeededRandom(seed: seed)
    turnPhase = random.next()
  }

  /// Seconds from one real probe of an idle validator to its next. The whole network sends at most one in two seconds.
  static func period(validators: Int) -> Int64 { 2 * Int64(max(validators, 4)) }

  mutating func slot(of second: Int64, isIdle: Bool) -> Slot {
    if isIdle, let turnStart, second >= turnStart {
      let offset: UInt64 = turnPhase.multipliedFullWidth(by: UInt64(Duration64.second)).high
      return Slot(second: second, offset: Int64(offset), isTurn: true)
    }
    if strata.isEmpty { strata = Array(0..<Self.strataCount) }
    let width: Int64 = Duration64.second / Self.strataCount
    let stratum: Int64 = strata.remove(at: Int(random.below(UInt64(strata.count))))
    return Slot(second: second, offset: stratum * width + Int64(random.below(UInt64(width))), isTurn: false)
  }

  /// Whether an idle validator sends a real probe in this slot. It lets up to half a period pass for a leader that it has not
  /// met lately: views and periods are both regular, and could otherwise pair it with the same leader every time.
  mutating func takeTurn(_ slot: Slot, leader: Int, validators: Int) -> Bool {
    let period: Int64 = Self.period(validators: validators)
    guard let start: Int64 = turnStart else {
      turnStart = slot.second + 1 + Int64(random.below(UInt64(period)))
      return false
    }
    guard slot.isTurn, !leadersMet.contains(leader) || slot.second >= start + period / 2 else { return false }
    if !leadersMet.insert(leader).inserted || leadersMet.count >= validators { leadersMet = [] }
    turnPhase &+= Self.goldenStep
    // Turns that passed while the validator was busy are not made up for.
    turnStart = start + ((slot.second - start) / period + 1) * period
    return true
  }
}
