// The engine against the model on random commands (see docs/spec/development/testing.md).

import TestSupport
import RandomMarkets
import Clearing
import Primitives
import Testing

#if canImport(Glibc)
  import Glibc
#endif

/// Commands of a campaign: NOVATION_CAMPAIGN=10000000.
private let campaign = getenv("NOVATION_CAMPAIGN").flatMap { Int(String(cString: $0)) }

@Suite struct DifferentialTests {
  private static let perSeed = 2_500

  @Test func `The engine does what the rulebook says`() {
    let commands = campaign ?? TestVolume.choose(quick: 25_000, full: 150_000)
    let first = getenv("NOVATION_SEED").flatMap { UInt64(String(cString: $0)) } ?? 1
    var report = Differential.Report()
    var seed = first
    var missing: [String] = []
    // Some cases are rare, so the run goes on for a while if one is missing.
    while report.commands < (missing.isEmpty ? commands : 2 * commands) {
      var run = Differential(seed: seed)
      if let difference = run.run(commands: Self.perSeed) {
        Issue.record("seed \(seed), \(difference)")
        return
      }
      report.add(run.report)
      if campaign == nil, TestVolume.isFull { missing = unseen(in: report) }
      seed += 1
    }
    print("\(seed - first) seeds: \(report)")
    #expect(report.trades > 0 && report.rollbacks > 0)
    #expect(missing == [])
  }

  /// What must have been seen on the way and was not.
  private func unseen(in report: Differential.Report) -> [String] {
    var missing: [String] = []
    func expect(_ isSeen: Bool, _ what: String = "a count", line: Int = #line) {
      if !isSeen { missing.append("\(what) in line \(line)") }
    }
    expect(report.trades > 1_500 && report.marginCalls > 5 && report.settled > 200 && report.rollbacks > 200)
    expect(report.comboTrades > 50 && report.negotiatedTrades > 100 && report.auctions > 5)
    expect(report.firedTriggers > 200 && report.retryingStops > 0 && report.endedLeases > 50)
    expect(report.forecastBlocks > 500 && report.cooldownBlocks > 50 && report.sharedDelays > 2)
    // Every stage in which an account has positions, whoever takes positions over, and whoever pays.
    for stage in [LiquidationStage.book, .auction, .backstop, .insolvent, .tearUp] {
      expect(report.turns[stage] ?? 0 > 10, "\(stage)")
    }
    for stage in [LiquidationStage.auction, .backstop, .tearUp] {
      expect(report.takenPositions[stage] ?? 0 > 5, "\(stage)")
    }
    for layer in 2...7 as ClosedRange<UInt8> { expect(report.payments[layer] ?? 0 > 0, "layer \(layer)") }
    for reached in SolvencyCase.allCases { expect(report.solvency[reached] ?? 0 > 0, "\(reached)") }
    expect(report.endedLiquidations > 50)
    let reasons: [CancelReason] = [
      .requested, .timeInForce, .selfTrade, .margin, .expiry, .protection, .lease, .band, .linked,
      .liquidation,
    ]
    for reason in reasons {
      expect(report.cancels[reason] ?? 0 > 0, "\(reason)")
    }
    for code in RejectionCode.allCases
    where !Self.unreachable.contains(code) && !Self.interchain.contains(code.rawValue) {
      expect(report.refusals[code] ?? 0 > 0, "\(code)")
    }
    return missing
  }

  /// The model has no swaps, links, shards or private books.
  private static let interchain = RejectionCode.badProof.rawValue...RejectionCode.badOpening.rawValue

  /// Not by commands of this size, not by those that the model knows, or only in the tests of sealing and of perpetuals.
  private static let unreachable: Set<RejectionCode> = [
    .protected, .bookFull, .unknownValidator, .validatorConflict, .tooFewValidators,
    .unknownChange, .changeClosed, .fixedValidators, .unknownStandby, .standbyRests, .standbyDecided, .badReport,
    .badEvidence, .lateEvidence, .punishedBefore, .jailed, .bondLocked, .badUpgrade, .degradedSurface, .notHeld,
    .badSeal, .sealKeyChanged, .sealQueueFull, .sealingUnavailable, .noPerpetuals,
  ]
}
