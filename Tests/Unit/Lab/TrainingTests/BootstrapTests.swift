// TUNE-6: the statistics of an evaluation, on made-up runs.

import Primitives
import Testing
import Training

@Suite struct BootstrapTests {
  private func set(_ runs: [[Instant]]) -> RunSet { RunSet(runs.map { ($0, 1) }) }

  private func compare(_ subject: [RunSet], _ baseline: [RunSet]) -> (regimes: [Ratio], overall: Ratio) {
    Bootstrap(regimes: subject.count, runs: subject[0].runs, seed: 1).compare(subject, with: baseline) {
      $0.p99(weights: $1)
    }
  }

  @Test(arguments: 1...5) func weightsCountARunAsIfItWereRepeated(seed: Int) {
    var random = SeededRandom(seed: UInt64(seed))
    let runs: [[Instant]] = (0..<5).map { _ in (0..<random.below(300)).map { _ in 1 + Instant(random.below(1_000)) } }
    let weights = [2, 0, 1, 3, 0]
    let all = zip(runs, weights).flatMap { repeatElement($0, count: $1).joined() }.sorted()
    #expect(set(runs).p99(weights: weights) == all[(all.count * 99 + 99) / 100 - 1])
  }

  @Test func pairingCancelsWhatBothPoliciesMeet() {
    let runs: [[Instant]] = (1...20).map { [Instant($0 * $0 * 10)] }
    let ratio = compare([set(runs.map { $0.map { $0 / 2 } })], [set(runs)]).regimes[0]
    #expect(ratio == Ratio(value: 0.5, low: 0.5, high: 0.5))
  }

  @Test func oneStalledRunIsOneObservationHoweverManyOrdersItHas() {
    let calm: [[Instant]] = Array(repeating: Array(repeating: 10, count: 100), count: 10)
    let stalled = calm.dropLast() + [Array(repeating: 50, count: 100)]
    #expect(compare([set(Array(stalled))], [set(calm)]).regimes[0] == Ratio(value: 5, low: 1, high: 5))
  }

  @Test func theOverallFigureIsTheGeometricMean() {
    let overall = compare(
      [set([[10], [10]]), set([[9_000], [9_000]])], [set([[40], [40]]), set([[1_000], [1_000]])]
    ).overall
    #expect(abs(overall.value - 1.5) < 1e-9)
  }

  @Test func eachTargetCanFailTheVerdict() {
    func verdict(_ fixed: Double, _ heuristic: Double, _ worst: Double) -> Verdict {
      func exact(_ value: Double) -> Ratio { Ratio(value: value, low: value, high: value) }
      return Verdict(
        bestFixed: exact(fixed), heuristic: exact(heuristic), regimes: [("a", exact(0.5)), ("b", exact(worst))])
    }
    #expect(verdict(0.7, 0.9, 1.05).meetsTargets)
    #expect(!verdict(0.71, 0.9, 1.05).meetsTargets)
    #expect(!verdict(0.7, 0.91, 1.05).meetsTargets)
    #expect(!verdict(0.7, 0.9, 1.06).meetsTargets)
    #expect(verdict(0.7, 0.9, 1.06).worseRegimes == ["b"])
  }
}
