// The exhaustive check of the barrier of sealed orders at n = 4. docs/spec/protocol/sealing.md describes the model.

import TestSupport
import Testing

extension Scenario {
  static let ordering = Scenario(envelopes: 2, hasTraffic: true, renewsKey: true, undoes: .anyBranch)
  static let losses = Scenario(hasLosses: true, renewsKey: true, undoes: .anyBranch)
  static let handOver = Scenario(hasLosses: true, renewsKey: true, changesMembers: true)
  static let secondBatch = Scenario(
    envelopes: 2, hasLosses: true, renewsKey: true, undoes: .closingBlock, blockSizeMax: 2)
  static let combined = Scenario(
    hasTraffic: true, hasLosses: true, renewsKey: true, changesMembers: true, blockSizeMax: 2)
}

extension Flaw {
  /// A scenario in which the flaw shows, and the property that it breaks.
  var exposure: (scenario: Scenario, finding: Finding) {
    switch self {
    case .releasesOnNotarization, .releasesBeforeVotesAreDurable, .sharesOpenEverythingUnderTheKey:
      (.ordering, .readOutsideFinalBatch)
    case .waitingBlocksExecute, .waitingBlocksApplyDueSteps, .heldRunBeforeBatch: (.ordering, .executedAhead)
    case .refusalKeepsNonce, .queuedCopyIsAnswered: (.ordering, .resolvedTwice)
    case .abandonmentDropsHeld: (Scenario(hasTraffic: true, hasLosses: true), .heldWithoutOutcome)
    case .abandonsWithoutDenials, .abandonsWithoutDeadline, .oneLateLeaderSuffices, .wipesLockedKey,
      .wipesBeforeFinality:
      (.losses, .wronglyAbandoned)
    case .departedLeadersCount: (.handOver, .wronglyAbandoned)
    case .thresholdIsQuorum, .deniesOnlyActiveKey, .sendsBundleOnce: (.losses, .deadlock)
    case .ignoresChangeOfMembers: (.handOver, .deadlock)
    }
  }
}

@Suite struct BarrierModelTests {
  private func expectSound(_ scenario: Scenario, _ name: String) {
    let verdict = check(scenario)
    #expect(verdict.finding == nil, "\(name): \(verdict.trace)")
    #expect(verdict.statesWithAllExecuted > 0, "\(name) never executes its envelopes")
    #expect(verdict.statesLockedUnderOldKey > 0 || !scenario.renewsKey, "\(name) never renews a locked key")
    print("barrier model, \(name): \(verdict.states) states, \(verdict.transitions) transitions")
  }

  @Test func seal6To9NothingIsReadEarlyAndNothingGetsAhead() { expectSound(.ordering, "ordering") }

  @Test func seal10LostSharesNeverDeadlock() {
    expectSound(
      Scenario.losses.with { $0.undoes = TestVolume.choose(quick: .closingBranch, full: .anyBranch) }, "losses")
  }

  @Test func seal10ASecondBatchFollowsAnOpeningOrAnAbandonment() {
    expectSound(Scenario.secondBatch.with { $0.renewsKey = TestVolume.isFull }, "second batch")
  }

  @Test func seal11ALockSurvivesAHandOver() { expectSound(.handOver, "hand-over") }

  @Test func seal10OnATimelyNetworkABatchWithEnoughHonestHoldersOpens() {
    expectSound(Scenario.handOver.with { $0.isTimely = true }, "timely")
  }

  @Test func allFaultsTogether() {
    let small = Scenario.combined.with { ($0.renewsKey, $0.undoes, $0.blockSizeMax) = (false, .closingBlock, 1) }
    expectSound(TestVolume.choose(quick: small, full: .combined), "combined")
  }

  @Test(arguments: Flaw.allCases)
  func aWeakenedRuleHasACounterexample(flaw: Flaw) {
    let (scenario, finding) = flaw.exposure
    #expect(check(scenario.with { $0.flaw = flaw }).finding == finding)
  }

  @Test func seal10TheAdmittedAbandonmentsCanHappen() {
    let timely = Scenario.handOver.with { $0.isTimely = true }
    let cases: [(Scenario, Finding)] = [
      (.handOver, .readAndAbandonedAfterOneLoss), (.handOver, .readAndAbandonedAfterHandOver),
      (timely, .readAndAbandonedAfterTwoLosses),
    ]
    for (scenario, sought) in cases { #expect(check(scenario, seeking: sought).finding == sought) }
  }
}
