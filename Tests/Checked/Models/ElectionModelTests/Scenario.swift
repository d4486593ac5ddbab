// The bounds of one check, the rules that it can weaken, and the properties that it can find broken.

/// One rule left out or weakened. Each must have a counterexample.
enum Flaw: CaseIterable {
  // Safety.
  case candidatesCountInCons9, candidateVoteAfterBlockVote, blockVoteAfterCandidateVote, firstVoteForCandidate
  case finalizeAfterSecondBallot, nullifyAfterFinalize, candidateVoteAfterFinalize, finalizeContradictsItsFallback
  // Termination.
  case noReleaseOnNullifies, noReleaseOnHeader, noTimerAfterCandidateVote, noPartAfterNullify, futureCallsAreUsed
  case candidateNotJournaled, noShareAfterCoin, noRelay, noMissing, secondCandidateDropped
  // Progress.
  case readyOnFewHaves, shareOnFewReadys, nullifyOnFewMissing, noLateVote
}

enum Finding {
  /// A final or fast-final block beside a nullification or another notarization.
  case conflict
  /// Two votes of an honest validator are evidence against it.
  case honestEvidence
  /// Nothing more has to happen, and the view has no certificate.
  case deadlock
  /// The coin can be known before Q - f correct proposers are complete.
  case earlyCoin
  /// The coin named a complete proposer, and its candidate does not become final.
  case completeLeaderFails
}

/// Validators 0 to 2 are honest, and validator 3 is Byzantine.
struct Scenario: Hashable {
  static let honest = 0..<3
  static let byzantine = 3

  /// The leader that each coin key names. Every validator moves to the last key in its own time.
  var leaders: [Int]
  /// Ordinary headers that the scheduled leader may sign.
  var headers = 0
  var hasRestarts = false
  /// Whether a validator may lack its coin share, for a while or for good.
  var hasMissingShares = false
  /// Whether the Byzantine Call may be dated far ahead, and any elected candidate may seem so for a while.
  var hasWrongClocks = false
  var flaw: Flaw?

  func with(_ change: (inout Scenario) -> Void) -> Scenario {
    var copy = self
    change(&copy)
    return copy
  }

  /// The scenario in the numbering of one honest validator, which is 0 in its own.
  func seen(by validator: Int) -> Scenario {
    with { $0.leaders = leaders.map { $0 == Self.byzantine ? $0 : ($0 + 3 - validator) % 3 } }
  }

  /// Whether it matters that this proposer's candidate is held before it is acceptable.
  func judgesLater(_ proposer: Int) -> Bool {
    leaders.contains(proposer) || flaw == .candidateNotJournaled || flaw == .futureCallsAreUsed
  }
}
