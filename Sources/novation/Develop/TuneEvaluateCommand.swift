// `novation tune evaluate`: compares a tuning model with its rivals in the withheld regimes.

import ArgumentParser
import Node
import Platform
import Training
import Tuning

struct TuneEvaluateCommand: ParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "evaluate", abstract: "Compare a tuning model with the heuristic and the best fixed setting.",
    discussion: """
      Simulates regimes that training never sees, with the same orders and faults for every policy. It takes a few \
      minutes. A missed target does not fail the command.

      Regimes: \(Regime.withheld.map(\.name).joined(separator: ", ")).
      """)

  @Option(help: "Model file. (default: the shipped model)", completion: .file()) var model: String?
  @Option(help: "Paired runs in each regime, 2 to 1000.") var runs: Int = Evaluator.defaultRuns
  @Option(help: "Evaluate only this regime; may be repeated.") var regime: [String] = []
  @Option(help: "Seed of the runs.") var seed: UInt64 = 1
  @OptionGroup var parallel: SimulationJobs
  @OptionGroup var json: JSONFlag

  func validate() throws {
    guard (2...1_000).contains(runs) else { throw ValidationError("--runs is \(runs), but must be from 2 to 1000.") }
    let names: [String] = Regime.withheld.map(\.name)
    if let unknown = regime.first(where: { !names.contains($0) }) {
      throw ValidationError(
        "There is no regime '\(printable(unknown))'. Choose from: \(names.joined(separator: ", ")).")
    }
  }

  func run() throws {
    let evaluator: Evaluator = Evaluator(
      model: try loadModel(), regimes: Regime.withheld.filter { regime.isEmpty || regime.contains($0.name) },
      runs: runs, seed: seed)
    let evaluation: Evaluation = parallel.run("evaluate", simulations: evaluator.simulations, evaluator.evaluate)
    if json.json {
      Terminal.output.line(JSONText.render(evaluation))
    } else {
      Terminal.output.write(EvaluationScreen(evaluation: evaluation).render(style: Terminal.output.style))
    }
  }

  private func loadModel() throws -> TuningModel {
    try explained { try model.map(TuningSetup.read) ?? TuningModel(text: Array(ShippedModel.text().utf8)) }
  }
}
