// Released versions behave as they did when their runs were recorded (docs/spec/development/testing.md#recorded-digests).

import Primitives
import RecordedRuns
import Testing

/// An inverted flag holds for the whole process, so these tests run one at a time, in a target of their own.
@Suite(.serialized) struct DigestTests {
  /// The test runner would hide what a passing test prints.
  private static let replayCommand: String =
    "\(CommandLine.arguments[0]) --testing-library swift-testing --filter 'DigestTests.*Replay'"

  @Test func `Every recorded run has its digest`() throws {
    var reached: Set<Situation> = []
    for (description, digest) in try RecordedFiles.digests() {
      let advice = "To see its blocks:\n  NOVATION_REPLAY='\(description)' \(Self.replayCommand)"
      do {
        let run = try RecordedRun(description)
        reached.formUnion(run.purposes)
        let found = try run.play().digest
        #expect(found == digest, "The run '\(description)' has changed. \(advice)")
      } catch {
        Issue.record("The run '\(description)' fails: \(error). \(advice)")
      }
    }
    #expect(Situation.allCases.filter { !reached.contains($0) } == [], "No run exists for these situations.")
  }

  @Test(.enabled(if: !RunTools.replays.isEmpty)) func `Replay runs on request`() { RunTools.replay() }

  @Test(.enabled(if: !RunTools.newRuns.isEmpty)) func `Record runs on request`() throws { try RunTools.record() }

  #if MUTANTS
    @Test func `Each rule flag that the market reads changes a recorded run`() throws {
      let witnesses = try RecordedFiles.witnesses()
      #expect(
        witnesses.map(\.flag).sorted() == (try RecordedFiles.flagsOfMarket()).sorted(), "Each flag needs one run.")

      let digests = try RecordedFiles.digests()
      for (description, entries) in Dictionary(grouping: witnesses, by: \.run) {
        let run = try RecordedRun(description)
        let trail = try run.play()
        #expect(digests.contains { $0 == (description, trail.digest) }, "'\(description)' is not recorded like this.")
        for (flag, _) in entries {
          #expect(
            run.firstDifference(from: trail, inverting: flag) != nil, "'\(description)' does not depend on \(flag).")
        }
      }
    }
  #endif
}
