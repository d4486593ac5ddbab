// Chooses among the profiles of a `learn` leaf from measured finality (TUNE-7 of docs/spec/protocol/tuning.md).

import Primitives

/// A contextual bandit whose contexts are the leaves of a model's tree.
///
/// A validator's finality depends on everybody's profile. If each explored at random, it would learn what is best for itself
/// at the others' expense, from their noise. So trials follow the wall clock, and all validators try a profile together.
struct Learner: Sendable {
  /// Long enough for the three equal choices of TUNE-5.
  private static let slot: Instant = 4 * Duration64.second
  /// Rounds from one retest to the next. Losing profiles are then in force for less than 1 % of the time.
  private static let retestEvery: UInt64 = 128

  /// A round has one slot for each profile of the model.
  private let slots: UInt64
  private var bandits: [Int: Bandit] = [:]
  private var previous: (context: Int, profile: Int)?

  init(profiles: Int) { slots = UInt64(max(profiles, 1)) }

  /// Ends a second in which `profile` was in force, and returns the next choice.
  mutating func choice(
    in context: DecisionTree.Context, after profile: Int, cost: Instant?, wall: Timestamp, at now: Instant
  ) -> Int {
    var bandit = bandits[context.number] ?? Bandit(profiles: context.profiles)
    // The first second after a change has the former backlog, and other validators switch up to a second later.
    if let cost, let previous, previous == (context.number, profile) { bandit.record(cost, of: profile, at: now) }
    bandits[context.number] = bandit
    previous = (context.number, profile)
    let (round, offered) = UInt64(clamping: wall / Self.slot).quotientAndRemainder(dividingBy: slots)
    let isTrial = bandit.wantsTrial(of: Int(offered), isRetest: round.isMultiple(of: Self.retestEvery), at: now)
    return isTrial ? Int(offered) : bandit.incumbent
  }

  /// A guard has taken over from `profile`. If that was on trial, it has lost.
  mutating func noteGuard(replacing profile: Int) {
    if let context = previous?.context { bandits[context]?.reject(profile) }
    previous = nil
  }
}
