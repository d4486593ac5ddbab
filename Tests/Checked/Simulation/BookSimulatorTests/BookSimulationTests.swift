// Private books against their plain-text model. `novation-lab simulate --private` runs the same seeds in bulk.

import BlockSimulator
import TestSupport
import Testing

@Suite struct BookSimulationTests {
  /// Fails unless the runs keep every rule, and together reach every one of `marks`. Given `least`, the quick suite stops
  /// when that many have run and the marks are reached.
  private func check(_ runs: [WorldOptions], least: Int = .max, reach marks: [String]) {
    func missing(in reports: [WorldReport]) -> [String] {
      marks.filter { mark in reports.allSatisfy { $0.counts[mark] == nil } }
    }
    let reports = TestVolume.runs(least, of: runs, until: { missing(in: $0).isEmpty }, WorldSimulation.run)
    for report in reports { #expect(report.violations == [], "seed \(report.seed)") }
    #expect(missing(in: reports) == [])
  }

  private func withoutExpiry(_ members: [MemberConduct], seed: UInt64, gap: Int64? = nil, hasBuyer: Bool = true)
    -> WorldOptions
  {
    var books = BookOptions(members: members, hasBuyer: hasBuyer)
    books.expiring = 0
    return WorldOptions(seed: seed, books: books, gap: gap.map { (16, $0) })
  }

  @Test("ZK-1 to ZK-12: drawn histories agree with the model, and every cheat is caught") func drawnHistories() {
    let marks = [
      "batchesCommitted", "withdrawals", "termsRolled", "seatsOpened", "noticesHonoured", "rollbacks", "outages",
      "seatsWithNothingToSpare", "sharesWithNothingToSpare", "depositsWhilePending", "restartsWhilePending",
      "deadlinesPassedInQueue", "closedForSilence", "lateClaims", "clientsPaidInFull", "remaindersPaid",
    ]
    let cheats = BookMark.names.filter { $0.hasPrefix("caught") }
    let refusals = BookMark.names.filter { $0.hasPrefix("refusedAs") }
    check(
      (1...40).map(WorldOptions.privateBooks(seed:)), least: 1,
      reach: cheats + TestVolume.choose(quick: [], full: marks + refusals))
  }

  @Test("ZK-13, ZK-14: after a gap the books close, and their clients share what is left") func gap() {
    check(
      (1...10).flatMap {
        [
          withoutExpiry([.leveraged, .offsetting], seed: $0, gap: -40), withoutExpiry([.gambles], seed: $0, gap: -30),
          withoutExpiry([.gambles, .ignoresNotices], seed: $0, gap: -15),
        ]
      }, least: 3,
      reach: [
        "closedForThinShare", "closedForLiquidation", "closedForNotice", "poolsTornUp", "clientsPaidInPart",
        "lateClaims",
      ])
  }

  @Test("ZK-13: a silent member's clients are paid in full", arguments: [true, false])
  func silence(hasBuyer: Bool) {
    check(
      (1...10).map { withoutExpiry([.silent], seed: $0, hasBuyer: hasBuyer) }, least: 1,
      reach: ["closedForSilence", hasBuyer ? "poolsSold" : "poolsRunToExpiry", "clientsPaidInFull", "remaindersPaid"])
  }

  @Test("ZK-6, ZK-7: real proofs get the model's verdicts") func realProofs() {
    var options = BookOptions(members: [.silent])
    (options.provenBatches, options.cheat, options.seats) = (TestVolume.choose(quick: 2, full: 8), .oneUnitShort, 2)
    check(
      (1...8).map { WorldOptions(seed: $0, books: options) }, least: 1,
      reach: ["realProofsAccepted", "realProofsRefused"])
  }

  @Test func aNodeThatRestartsEndsWithTheSameRoot() {
    var options = WorldOptions(seed: 2, books: BookOptions(members: [.floods]))
    let restarted = WorldSimulation.run(options)
    options.restarts = false
    #expect(restarted.violations == [])
    #expect(restarted.counts["restartsWhilePending"] != nil)
    #expect(WorldSimulation.run(options).roots == restarted.roots)
  }
}
