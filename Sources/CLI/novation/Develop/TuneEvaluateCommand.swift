// `novation tune evaluate`: compares a tuning model with its rivals in the withheld regimes.

import ArgumentParser
import Benchmarks
import DevTools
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
  @OptionGroup var parallel: SimulationJobs
  @OptionGroup var json: JSONFlag

  func validate() throws {
    if let runs, !(2...1_000).contains(runs) { throw ValidationError("--runs is \(runs), but must be from 2 to 1000.") }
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

  private var selected: [Regime] {
    let names: [String] = regime.isEmpty && real ? RealEvaluator.defaultRegimes : regime
    return Regime.withheld.filter { names.isEmpty || names.contains($0.name) }
  }

  func run() async throws {
    let model: TuningModel = try loadModel()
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
    let progress: Progress = Progress("evaluate")
    defer { progress.finish() }
    let evaluation: Evaluation?
    do {
      evaluation = try await StopSignals.unlessStopped {
        try await evaluator.evaluate { progress.update(done: $0, of: evaluator.trials, "devnets") }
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
    try explained { try model.map(TuningSetup.read) ?? TuningModel(text: Array(ShippedModel.text().utf8)) }
  }
}
