// TUNE-8: a learner and its rivals each pass through a distant, an idle and a saturated phase on a devnet of their own.

import DevTools
import Glibc
import Primitives
import Simulator
public import Training
public import Tuning

public struct PhaseEvaluator: Sendable {
  public static let defaultSeconds: Int = 16
  public static let defaultRate: Int = 1_600
  /// Each phase begins with this long a transition. That of the first is the warm-up.
  private static let transition: Instant = RealTrial.warmUp
  private static let slices: Int64 = 8

  private let policies: [(name: String, model: TuningModel)]
  private let phases: [(name: String, environment: Environment)]
  private let length: Instant
  private let runs: Int
  private let seed: UInt64

  /// The rivals are `tree`, each profile of `learner`, and `fixed`. A phase measures `seconds`, and the saturated one has
  /// `rate` orders a second. Both are positive, as is `runs`.
  public init(
    learner: TuningModel, tree: TuningModel, fixed: Profile?, seconds: Int, rate: Int, runs: Int, seed: UInt64
  ) {
    var policies = [(name: "learner", model: learner), (name: "shipped tree", model: tree)]
    for (number, profile) in learner.profiles.enumerated() {
      policies.append((number == 0 ? "heuristic" : "profile \(number)", .fixed(profile)))
    }
    if let fixed { policies.append(("fixed", .fixed(fixed))) }
    self.policies = policies
    phases = Regime.phases(saturatedAt: Int64(rate))
    length = Instant(seconds) * Duration64.second
    self.runs = runs
    self.seed = seed
  }

  /// The number of devnets that `evaluate` runs.
  public var trials: Int { runs * policies.count }

  /// Runs one devnet at a time, since each saturates the machine. Cleans up and reports progress like `RealEvaluator`.
  public func evaluate(progress: @escaping @Sendable (Int) -> Void) async throws -> PhaseEvaluation {
    try await RealEvaluator.reporting(to: progress, runAll)
  }

  private func runAll(finished: @escaping @Sendable () -> Void) async throws -> PhaseEvaluation {
    let directory = try RealEvaluator.makeDirectory()
    defer { rmdir(directory) }
    let stages = phases.indices.map { Stage(phases[$0].environment, for: length + ($0 == 0 ? 0 : Self.transition)) }
    let ports = try policies.map { _ in try (0..<stages[0].environment.validators).map { _ in try Devnet.reservePort() }
    }
    var results = policies.map { _ in phases.map { _ in PhaseEvaluation.Phase() } }
    for run in 0..<runs {
      let runSeed = Regime("phases", stages: stages).seed(ofRun: run, from: seed)
      let script = TrialScript(stages: stages, warmUp: RealTrial.warmUp, seed: runSeed)
      // Every other run is in reverse order, which cancels a steady drift of the machine's speed.
      for policy in policies.indices.map({ run.isMultiple(of: 2) ? $0 : policies.count - 1 - $0 }) {
        let trial = RealTrial(
          script: script, model: policies[policy].model, ports: ports[policy], directory: "\(directory)/\(policy)",
          seed: runSeed)
        let record = try await trial.run()
        add(record, to: &results[policy])
        finished()
      }
    }
    return PhaseEvaluation(phases: phases.map(\.name), policies: policies, results: results, seed: seed)
  }

  private func add(_ record: TrialRecord, to results: inout [PhaseEvaluation.Phase]) {
    let slice = length / Self.slices
    for phase in results.indices {
      let change = Instant(phase) * (Self.transition + length)
      let start = change + Self.transition
      if phase > 0 { results[phase].transition.append(record.part(in: change..<start)) }
      for begin in stride(from: start, to: start + length, by: Int(slice)) {
        results[phase].slices.append(record.part(in: begin..<begin + slice))
      }
    }
  }
}
