// The engine against the model on markets with sealed orders.

import RandomMarkets
import Clearing
import Primitives
import SealQueue
import TestSupport
import Testing

@Suite struct SealingDifferentialTests {
  private static let required: [SealingCase] =
    [.copy, .waitingBlock, .rejectionWhileWaiting, .parameterChangeWhileWaiting, .tradeInBatch, .closeInOpeningBlock]
    + [
      .outcome(.opened, nil, paid: true), .outcome(.opened, nil, paid: false), .outcome(.opened, .badSeal, paid: true),
      .outcome(.opened, .insufficientMargin, paid: true), .outcome(.refused, .badSeal, paid: true),
      .outcome(.refused, .badSeal, paid: false), .outcome(.dropped, .expired, paid: true),
      .outcome(.dropped, .sealKeyChanged, paid: false), .outcome(.dropped, .sealingUnavailable, paid: false),
      .outcome(.abandoned, .sealingUnavailable, paid: false),
    ]
    + [
      .sealingUnavailable, .sealKeyChanged, .sealQueueFull, .notAuthorized, .insufficientMargin, .nonceUsed,
      .duplicateClientId, .expired,
    ].map { SealingCase.outcome(nil, $0, paid: false) }

  @Test func `SEAL-5 to SEAL-10: envelopes are queued, dropped, opened and abandoned alike`() throws {
    var report = Differential.Report()
    var seed: UInt64 = 1
    let least = TestVolume.choose(quick: 8_000, full: 300_000)
    // Some cases are rare, so the run goes on for a while if one is missing.
    while report.commands < (Self.required.allSatisfy { report.sealing[$0] != nil } ? least : 400_000) {
      var run = Differential(seed: seed, regime: seed % 5 == 0 ? .halts : .ordinary, isSealing: true)
      let difference = run.run(commands: 2_000)
      try #require(difference == nil, "seed \(seed)")
      report.add(run.report)
      seed += 1
    }
    for wanted in Self.required { #expect(report.sealing[wanted] != nil, "\(wanted)") }
  }
}
