// The exhaustive check of a coin view. docs/spec/protocol/asynchrony.md describes the models.

import Glibc
import TestSupport
import Testing

private let isCampaign = getenv("NOVATION_CAMPAIGN") != nil

extension Scenario {
  static let honestLeader = Scenario(leaders: [0], hasRestarts: true)
  static let byzantineLeader = Scenario(leaders: [byzantine], hasRestarts: true)

  static let quick: [Scenario] = [honestLeader, byzantineLeader]
  static let full: [Scenario] = [
    honestLeader.with { $0.headers = 2 },
    honestLeader.with { ($0.hasMissingShares, $0.hasWrongClocks) = (true, true) },
    byzantineLeader.with { $0.hasMissingShares = true },
    Scenario(leaders: [0, 1], hasRestarts: true),
  ]
  /// These take minutes together.
  static let campaign: [Scenario] =
    [honestLeader, byzantineLeader].map {
      $0.with { ($0.headers, $0.hasMissingShares, $0.hasWrongClocks) = (2, true, true) }
    }
    + [[0, 0], [0, byzantine], [byzantine, 0], [byzantine, byzantine]].map { Scenario(leaders: $0, hasRestarts: true) }
}

extension Flaw {
  enum Exposure {
    case safety(Finding)
    case termination(Scenario)
    case progress(Finding)
  }

  /// The model in which the flaw shows.
  var exposure: Exposure {
    switch self {
    case .candidatesCountInCons9, .candidateVoteAfterBlockVote, .blockVoteAfterCandidateVote, .firstVoteForCandidate,
      .finalizeAfterSecondBallot, .nullifyAfterFinalize, .candidateVoteAfterFinalize:
      .safety(.conflict)
    case .finalizeContradictsItsFallback: .safety(.honestEvidence)
    case .noReleaseOnNullifies, .noPartAfterNullify, .noShareAfterCoin: .termination(Scenario(leaders: [0]))
    case .noReleaseOnHeader, .noTimerAfterCandidateVote: .termination(Scenario(leaders: [0], headers: 1))
    case .futureCallsAreUsed: .termination(Scenario(leaders: [0], hasWrongClocks: true))
    case .candidateNotJournaled: .termination(.honestLeader)
    case .noRelay, .noMissing, .secondCandidateDropped: .termination(Scenario(leaders: [Scenario.byzantine]))
    case .shareOnFewReadys: .progress(.earlyCoin)
    case .readyOnFewHaves, .nullifyOnFewMissing, .noLateVote: .progress(.completeLeaderFails)
    }
  }
}

@Suite struct ElectionModelTests {
  @Test(arguments: TestVolume.choose(quick: [4, 5], full: [4, 5, 6, 7]))
  func async6AFinalBlockExcludesEveryOtherCertificate(n: Int) {
    for (headers, isLeaderByzantine) in [(1, false), (2, true)] {
      let model = SafetyModel(n: n, headers: headers, isLeaderByzantine: isLeaderByzantine)
      var finalBlocks: Set<Int8> = []
      let verdict = model.search { finalBlocks.formUnion(model.finalBlocks(in: $0)) }
      #expect(verdict.finding == nil, "\(verdict.trace)")
      #expect(finalBlocks.count == headers + 2, "every ordinary block and both candidates can become final")
      print("election model, safety, n = \(n), \(headers) headers: \(verdict.states) states")
    }
  }

  @Test(
    arguments: Scenario.quick + (TestVolume.isFull ? Scenario.full : [])
      + (isCampaign ? Scenario.campaign : []))
  func everyViewEnds(scenario: Scenario) {
    let check = Termination(scenario)
    #expect(check.verdict.finding == nil, "\(check.verdict.trace)")
    #expect(check.canElect)
    print("election model, termination, \(scenario): \(check.verdict.states) states")
  }

  /// The search that finds the flaws must find nothing without one.
  @Test func randomRunsEnd() {
    for leader in [0, Scenario.byzantine] {
      let scenario = Scenario(
        leaders: [leader], headers: 2, hasRestarts: true, hasMissingShares: true, hasWrongClocks: true)
      #expect(Network.deadlock(in: scenario, runs: TestVolume.choose(quick: 200, full: 1000)) == nil)
    }
  }

  @Test func async5TheCandidateOfACompleteLeaderBecomesFinal() {
    let model = ProgressModel()
    var finalStates = 0
    let verdict = model.search { if model.isFinal($0) { finalStates += 1 } }
    #expect(verdict.finding == nil, "\(verdict.trace)")
    #expect(finalStates > 0)
    print("election model, progress: \(verdict.states) states")
  }

  @Test(arguments: Flaw.allCases)
  func aWeakenedRuleHasACounterexample(flaw: Flaw) {
    switch flaw.exposure {
    case .safety(let finding):
      #expect(SafetyModel(n: 4, headers: 1, isLeaderByzantine: false, flaw: flaw).search().finding == finding)
    case .progress(let finding): #expect(ProgressModel(flaw: flaw).search().finding == finding)
    case .termination(let sound):
      let scenario = sound.with { $0.flaw = flaw }
      // The exhaustive check allows more than can happen, so a real run must show that the rule is needed.
      #expect(Network.deadlock(in: scenario, runs: 20_000) != nil)
      // These two flaws multiply the states.
      let isLarge = flaw == .candidateNotJournaled || flaw == .futureCallsAreUsed
      if isLarge ? isCampaign : TestVolume.isFull {
        #expect(Termination(scenario).verdict.finding == .deadlock)
      }
    }
  }
}
