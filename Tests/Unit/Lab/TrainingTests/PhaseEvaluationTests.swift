// TUNE-8: the verdict over phases, on made-up runs.

import Primitives
import Testing
import Training
import Tuning

@Suite struct PhaseEvaluationTests {
  private func run(_ milliseconds: Instant) -> MeasuredRun {
    var run = MeasuredRun(processorTime: 1)
    run.latencies = [milliseconds * Duration64.millisecond]
    return run
  }

  @Test(
    arguments: [([10, 105], true, true), ([12, 100], false, true), ([10, 300], false, false)]
      as [([Instant], Bool, Bool)])
  func `TUNE-8: the learner is compared with the fixed settings`(learner: [Instant], isNear: Bool, wins: Bool) throws {
    let tree = try TuningModel(name: "tree", profiles: [.heuristic], tree: .leaf(0))
    let times: [[Instant]] = [learner, [1, 1], [10, 200], [40, 100]]
    let results = times.map {
      $0.map { time in
        var phase = PhaseEvaluation.Phase()
        (phase.transition, phase.slices) = ([run(500)], [run(time)])
        return phase
      }
    }
    let evaluation = PhaseEvaluation(
      phases: ["idle", "saturated"],
      policies: [
        ("learner", tree), ("tree", tree), ("one", .fixed(.heuristic)), ("two", .fixed(Profile(pause: .max))),
      ],
      results: results, seed: 1)
    #expect(evaluation.isNearBestFixed == isNear && evaluation.beatsEveryFixed == wins)
    #expect(evaluation.policies.suffix(2).map(\.overBestFixed) == [[1, 2], [4, 1]])
    #expect(evaluation.policies.allSatisfy { $0.learnerRatioWithTransitions == 1 })
  }
}
