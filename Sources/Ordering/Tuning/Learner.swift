// Learns from measured finality whether passing over the slow leaders helps (TUNE-12 of docs/spec/protocol/tuning.md).

import Primitives

/// Keeps one of two choices as the incumbent, and runs a sequential test of the other against it.
///
/// A validator's finality depends on everybody's choice. If each explored at random, it would learn only the others' noise. So
/// trials follow the wall clock, and all validators try a choice together.
struct Learner: Sendable {
  enum Choice: Sendable { case waitForAll, nameSlowLeaders }

  private struct Challenger: Sendable {
    /// The sum of its seconds' gains, in percent.
    var score: Int64 = 0
    var secondsLeft: Int = 12

    /// One bad second is not enough to lose.
    static let lost: Challenger = Challenger(score: -75, secondsLeft: 0)

    var isUndecided: Bool { secondsLeft > 0 || score >= Learner.gainMax }
  }

  /// A round has one slot for each choice.
  private static let slot: Instant = 4 * Duration64.second
  /// Rounds from one retest to the next. A loser is then in force for less than 1 % of the time.
  private static let retestEvery: Int64 = 128
  /// The most that one second counts, so that a stall does not replace the incumbent.
  private static let gainMax: Int64 = 50
  /// Taken from each second's gain, so that an equal challenger loses.
  private static let margin: Int64 = 3
  private static let scoreToWin: Int64 = 100
  /// A challenger is compared only with the incumbent's latest seconds, because the load moves latency too.
  private static let baselineSeconds: ClosedRange<Int> = 3...7
  private static let baselineAge: Instant = 30 * Duration64.second
  /// A validator that has had no clients for this long cannot tell whether what it has learned still holds.
  private static let memory: Instant = 10 * Duration64.minute

  private var incumbent: Choice = .nameSlowLeaders
  private var challenger: Challenger = .lost
  /// The incumbent's latest costs, oldest first.
  private var costs: [(cost: Instant, expiry: Instant)] = []
  private var previous: Choice?
  private var forgetsAt: Instant = .max

  /// Ends a second in which `choice` was in force, and returns the next one. `cost` is nil if nothing was measured.
  mutating func choose(after choice: Choice, cost: Instant?, mayTry: Bool, wall: Timestamp, at now: Instant) -> Choice {
    if now >= forgetsAt { self = Learner() }
    // The first second after a change has the former backlog, and other validators switch up to a second later.
    if let cost, choice == previous { record((1...FinalityMeter.failure).clamping(cost), of: choice, at: now) }
    previous = choice
    let (round, slot) = (wall / Self.slot).quotientAndRemainder(dividingBy: 2)
    let isWanted = challenger.isUndecided || round.isMultiple(of: Self.retestEvery)
    guard mayTry, isWanted, baseline(at: now) != nil else { return incumbent }
    return slot == 0 ? .waitForAll : .nameSlowLeaders
  }

  private mutating func record(_ cost: Instant, of choice: Choice, at now: Instant) {
    forgetsAt = now.saturatingAdding(Self.memory)
    if choice == incumbent {
      if costs.count == Self.baselineSeconds.upperBound { costs.removeFirst() }
      return costs.append((cost, now.saturatingAdding(Self.baselineAge)))
    }
    guard let baseline = baseline(at: now) else { return }
    let gain = 100 * (baseline - cost) / max(baseline, cost)
    challenger.score += (-Self.gainMax...Self.gainMax).clamping(gain) - Self.margin
    challenger.secondsLeft = max(challenger.secondsLeft - 1, 0)
    if challenger.score <= Challenger.lost.score { challenger = .lost }
    // The former incumbent gets a test of its own, which undoes a win by chance.
    if challenger.score >= Self.scoreToWin { (incumbent, challenger, costs) = (choice, Challenger(), []) }
  }

  private func baseline(at now: Instant) -> Instant? {
    let recent = costs.filter { now < $0.expiry }.map(\.cost).sorted()
    guard recent.count >= Self.baselineSeconds.lowerBound else { return nil }
    return (recent[(recent.count - 1) / 2] + recent[recent.count / 2]) / 2
  }
}

extension ClosedRange {
  func clamping(_ value: Bound) -> Bound { Swift.min(Swift.max(value, lowerBound), upperBound) }
}
