// `novation-lab tune train`: trains a tuning model in the simulator, and compares it with the shipped one.

import ArgumentParser
import CommandKit
import Glibc
import Node
import Platform
import Training
import Tuning

struct TuneTrainCommand: ParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "train", abstract: "Train a tuning model in the simulator.",
    discussion: """
      Draws regimes from the seed, runs every profile in each, and fits the decision tree. The result does not \
      depend on --jobs. The shipped model was trained with the defaults. It takes a few minutes.
      """)

  @Option(help: "Seed of the regimes and their runs.") var seed: UInt64 = Trainer.defaultSeed
  @Option(help: "Regimes to train on, 1 to 10000.") var regimes: Int = Trainer.defaultRegimes
  @Option(help: "Write the model to this file instead of standard output.", completion: .file()) var out: String?
  @OptionGroup var parallel: SimulationJobs

  func validate() throws {
    guard (1...10_000).contains(regimes) else {
      throw ValidationError("--regimes is \(regimes), but must be from 1 to 10000.")
    }
  }

  func run() throws {
    if let out { try requireWritable(out) }
    let trainer: Trainer = Trainer(seed: seed, regimes: regimes)
    let model: TuningModel = try explained {
      try parallel.run("train", simulations: trainer.simulations) { try trainer.train(on: $0) }
    }
    if let out {
      try explained { try FileAccess.write(Array(model.text.utf8), to: out, mode: 0o644) }
    } else {
      Terminal.output.write(model.text)
    }
    let isShipped: Bool = model.text == ShippedModel.text()
    (out == nil ? Terminal.error : Terminal.output).line(
      "Model \(model.name) \(isShipped ? "equals" : "differs from") the shipped model.")
  }

  /// Fails before the training, which would be lost.
  private func requireWritable(_ path: String) throws {
    let directory: String = FilePaths.directory(of: path)
    guard !path.isEmpty, !FileAccess.exists(path + "/."), access(directory + "/.", W_OK) == 0 else {
      throw CommandFailure(.failed, "cannot write '\(printable(path))': --out must name a file in a writable directory")
    }
  }
}
