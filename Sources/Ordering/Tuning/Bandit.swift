// What a validator has learned in one context (TUNE-7 of docs/spec/protocol/tuning.md).

import Primitives

/// Keeps an incumbent profile, and runs a sequential test of each challenger against it. A challenger is compared only with
/// the incumbent's latest seconds, because the load within a context moves latency more than a profile does.
struct Bandit: Sendable {
  private struct Challenger: Sendable {
    /// The sum of its seconds' gains, in percent.
    var score: Int64 = 0
    var secondsLeft: Int = 12

    /// One bad second is not enough to lose.
    static let lost: Challenger = Challenger(score: -75, secondsLeft: 0)

    var isUndecided: Bool { secondsLeft > 0 || score >= Bandit.gainMax }
  }

  /// The most that one second counts, so that a stall does not replace the incumbent.
  private static let gainMax: Int64 = 50
  /// Taken from each second's gain, so that an equal challenger loses.
  private static let margin: Int64 = 3
  private static let scoreToWin: Int64 = 100
  private static let baselineSeconds: ClosedRange<Int> = 3...7
  private static let baselineAge: Instant = 30 * Duration64.second

  private(set) var incumbent: Int
  private var challengers: [Int: Challenger] = [:]
  /// The incumbent's latest costs, oldest first.
  private var costs: [(cost: Instant, expiry: Instant)] = []

  /// The first of `profiles` is the incumbent.
  init(profiles: [Int]) {
    incumbent = profiles.first ?? 0
    for profile in profiles.dropFirst() { challengers[profile] = Challenger() }
  }

  /// Whether to try `profile` now. One that has been decided against is tried only in a retest.
  func wantsTrial(of profile: Int, isRetest: Bool, at now: Instant) -> Bool {
    guard let challenger = challengers[profile], baseline(at: now) != nil else { return false }
    return challenger.isUndecided || isRetest
  }

  /// Takes the cost of one second under `profile`.
  mutating func record(_ measured: Instant, of profile: Int, at now: Instant) {
    let cost = (1...FinalityMeter.failure).clamping(measured)
    if profile == incumbent {
      if costs.count == Self.baselineSeconds.upperBound { costs.removeFirst() }
      return costs.append((cost, now.saturatingAdding(Self.baselineAge)))
    }
    guard var challenger = challengers[profile], let baseline = baseline(at: now) else { return }
    let gain = 100 * (baseline - cost) / max(baseline, cost)
    challenger.score += (-Self.gainMax...Self.gainMax).clamping(gain) - Self.margin
    challenger.secondsLeft = max(challenger.secondsLeft - 1, 0)
    challengers[profile] = challenger.score > Challenger.lost.score ? challenger : .lost
    if challenger.score >= Self.scoreToWin { promote(profile) }
  }

  /// Decides against `profile`, if it is a challenger.
  mutating func reject(_ profile: Int) { challengers[profile]? = .lost }

  /// The former incumbent gets a test of its own, which undoes a win by chance.
  private mutating func promote(_ profile: Int) {
    challengers = challengers.mapValues { $0.score > 0 ? Challenger() : $0 }
    challengers[profile] = nil
    challengers[incumbent] = Challenger()
    (incumbent, costs) = (profile, [])
  }

  private func baseline(at now: Instant) -> Instant? {
    let recent = costs.filter { now < $0.expiry }.map(\.cost).sorted()
    guard recent.count >= Self.baselineSeconds.lowerBound else { return nil }
    return (recent[(recent.count - 1) / 2] + recent[recent.count / 2]) / 2
  }
}
