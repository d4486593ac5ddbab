// The option --jobs of `novation-lab tune train` and `novation-lab tune evaluate`, and their progress bar.

import ArgumentParser
import Platform
import Training

struct SimulationJobs: ParsableArguments {
  @Option(help: "Parallel runs, 1 to 256. (default: one per processor)") var jobs: Int?

  func validate() throws {
    guard (1...256).contains(jobs ?? 1) else {
      throw ValidationError("--jobs is \(jobs ?? 0), but must be from 1 to 256.")
    }
  }

  func run<Value>(_ title: String, simulations: Int, _ work: (Workers) throws -> Value) rethrows -> Value {
    let progress: Progress = Progress(title)
    defer { progress.finish() }
    return try work(
      Workers(threads: jobs ?? Campaign.processors) { progress.update(done: $0, of: simulations, "runs") })
  }
}
