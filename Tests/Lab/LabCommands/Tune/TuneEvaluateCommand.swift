// `novation-lab tune evaluate`: compares a tuning model with its rivals in the withheld regimes.

import ArgumentParser
import CommandKit
import Experiments
import Node
import Platform
import Training
import Tuning

struct TuneEvaluateCommand: AsyncParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "evaluate", abstract: "Compare a tuning model with the heuristic and the best fixed setting.",
    discussion: """
      Simulates regimes that training never sees, with the same orders and faults for every policy. It takes about \
      ten minutes on two cores. A missed target does not fail the command.

      With --real, it replays regimes on local devnets whose links go through a delaying proxy. The three policies \
      run side by side, or one after the other with --jobs 1. The defaults take about six minutes, and need a quiet \
      machine.

      With --real --phases, the online learner, the shipped model and each of the learner's profiles pass through a \
      distant, an idle and a saturated phase, one devnet at a time. --model replaces the learner, and --fixed adds a \
      rival. One run is the default, and takes about 75 seconds for each policy.

      Regimes: \(Regime.withheld.map(\.name).joined(separator: ", ")).
      """)

  @Option(help: "Model file. (default: the shipped model)", completion: .file()) var model: String?
  @Option(
    help:
      "Paired runs in each regime, 2 to 1000. (default: \(Evaluator.defaultRuns); \(RealEvaluator.defaultRuns) with --real)"
  ) var runs: Int?
  @Option(help: "Evaluate only this regime; may be repeated.") var regime: [String] = []
  @Option(help: "Seed of the runs.") var seed: UInt64 = 1
  @Flag(help: "Measure real processes instead of simulating.") var real: Bool = false
  @Option(
    help: ArgumentHelp(
      "With --real: the fixed setting to compare with. (default: the best in the simulator)", valueName: "setting"))
  var fixed: String?
  @Flag(help: "With --real: compare the online learner with its rivals over three phases.") var phases: Bool = false
  @Option(help: "With --phases: measured seconds of each phase, 1 to 40. (default: \(PhaseEvaluator.defaultSeconds))")
  var seconds: Int?
  @Option(help: "With --phases: orders a second when saturated, 1 to 10000. (default: \(PhaseEvaluator.defaultRate))")
  var rate: Int?
  @OptionGroup var parallel: SimulationJobs
  @OptionGroup var json: JSONFlag

  func validate() throws {
    try Self.check("--runs", runs, within: (phases ? 1 : 2)...1_000)
    // Orders are signed in advance, and the run has to end before they expire.
    try Self.check("--seconds", seconds, within: 1...40)
    try Self.check("--rate", rate, within: 1...10_000)
    guard phases || (seconds == nil && rate == nil) else {
      throw ValidationError("--seconds and --rate need --phases.")
    }
    guard !phases || (real && regime.isEmpty) else { throw ValidationError("--phases needs --real, and no --regime.") }
    let names: [String] = Regime.withheld.map(\.name)
    if let unknown = regime.first(where: { !names.contains($0) }) {
      throw ValidationError(
        "There is no regime '\(printable(unknown))'. Choose from: \(names.joined(separator: ", ")).")
    }
    guard real || fixed == nil else { throw ValidationError("--fixed needs --real.") }
    _ = try fixedSetting()
    if real, let refused = selected.first(where: { !RealEvaluator.canReplay($0) }) {
      let possible: String = Regime.withheld.filter(RealEvaluator.canReplay).map(\.name).joined(separator: ", ")
      throw ValidationError(
        "--real cannot imitate the disks, processors or uplinks of \(refused.name). Choose from: \(possible).")
    }
  }

  private static func check(_ option: String, _ value: Int?, within range: ClosedRange<Int>) throws {
    guard let value, !range.contains(value) else { return }
    throw ValidationError("\(option) is \(value), but must be from \(range.lowerBound) to \(range.upperBound).")
  }

  private var selected: [Regime] {
    let names: [String] = regime.isEmpty && real ? RealEvaluator.defaultRegimes : regime
    return Regime.withheld.filter { names.isEmpty || names.contains($0.name) }
  }

  func run() async throws {
    let model: TuningModel = try loadModel()
    if phases { return try await runPhases(learner: model) }
    let evaluation: Evaluation = real ? try await replay(model) : simulate(model)
    if json.json {
      Terminal.output.line(JSONText.render(evaluation))
    } else {
      Terminal.output.show(EvaluationScreen(evaluation: evaluation, isReal: real).render(style: Terminal.output.style))
    }
  }

  private func simulate(_ model: TuningModel) -> Evaluation {
    let evaluator: Evaluator = Evaluator(
      model: model, regimes: selected, runs: runs ?? Evaluator.defaultRuns, seed: seed)
    return parallel.run("evaluate", simulations: evaluator.simulations, evaluator.evaluate)
  }

  private func replay(_ model: TuningModel) async throws -> Evaluation {
    let search: Evaluator = Evaluator(model: model, regimes: selected, seed: seed)
    let setting: Profile =
      try fixedSetting()
      ?? parallel.run("fixed setting", simulations: search.searchSimulations, search.bestFixedSetting)
    let evaluator: RealEvaluator = RealEvaluator(
      model: model, fixed: setting, regimes: selected, runs: runs ?? RealEvaluator.defaultRuns, seed: seed,
      isParallel: parallel.jobs != 1)
    return try await Self.runDevnets(evaluator.trials) { try await evaluator.evaluate(progress: $0) }
  }

  private func runPhases(learner: TuningModel) async throws {
    let evaluator = PhaseEvaluator(
      learner: learner, tree: try TuningModel(text: Array(ShippedModel.text().utf8)), fixed: try fixedSetting(),
      seconds: seconds ?? PhaseEvaluator.defaultSeconds, rate: rate ?? PhaseEvaluator.defaultRate, runs: runs ?? 1,
      seed: seed)
    let evaluation = try await Self.runDevnets(evaluator.trials) { try await evaluator.evaluate(progress: $0) }
    if json.json { return Terminal.output.line(JSONText.render(evaluation)) }
    Terminal.output.show(PhaseScreen(evaluation: evaluation).render(style: Terminal.output.style))
  }

  /// Shows the progress of `work`, and cancels it on an interrupt.
  private static func runDevnets<Value: Sendable>(
    _ count: Int, _ work: @escaping @Sendable (@escaping @Sendable (Int) -> Void) async throws -> Value
  ) async throws -> Value {
    let progress: Progress = Progress("evaluate")
    defer { progress.finish() }
    let evaluation: Value?
    do {
      evaluation = try await StopSignals.unlessStopped {
        try await work { progress.update(done: $0, of: count, "devnets") }
      }
    } catch {
      throw error as? CommandFailure ?? CommandFailure(.failed, "\(error)")
    }
    guard let evaluation else { throw CommandFailure(.failed, "interrupted; the devnets were stopped and removed") }
    return evaluation
  }

  /// Reads `--fixed` as the one profile of a model.
  private func fixedSetting() throws -> Profile? {
    guard let fixed else { return nil }
    let line: String = fixed.split(whereSeparator: \.isNewline).joined(separator: " ")
    do {
      return try TuningModel(text: Array("novation-tuning 1\nname fixed\nprofile 1 \(line)\nuse 1\nend\n".utf8))
        .profiles.last
    } catch {
      throw ValidationError("--fixed is not a setting: \(printable(error.reason)). Example: '\(Profile.heuristic)'.")
    }
  }

  private func loadModel() throws -> TuningModel {
    let shipped = phases ? OnlineModel.text() : ShippedModel.text()
    return try explained { try model.map(TuningSetup.read) ?? TuningModel(text: Array(shipped.utf8)) }
  }
}
