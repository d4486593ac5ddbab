// A digest of a small part of a training, which ends the model's name. If the program computes another one for the same seed, it
// would train another model. The converse is only likely: a change may show in none of these runs.

import Primitives
import Simulator
import Sodium
import Tuning

enum Fingerprint {
  static let regimes: Int = 8

  /// Runs each of the first regimes with the heuristic and with one other candidate, and fits a tree to the results.
  static func digest(of trainer: Trainer, on workers: Workers) -> String {
    let results: [[TrialResult]] = trainer.regimes.indices.prefix(regimes).flatMap { place in
      let other: Profile = Candidates.all[(Candidates.all.count - 1) * (place + 1) / regimes]
      return trainer.run([.heuristic, other], in: [place], on: workers)
    }
    var lines: [String] = trainer.regimes.map(\.name) + Candidates.all.map { TuningModel.fixed($0).text }
    for result in results.joined() {
      let features: [[Int64]] = result.samples.map { sample in Feature.allCases.map { sample.features[$0] } }
      lines.append("\(result.latencies) \(result.processorTime) \(features)")
    }
    lines.append("\(Trainer.fit(results, seesVolatility: true).leaves)")
    return String(Blake2b.hash(Array(lines.joined(separator: "\n").utf8)).hex.prefix(12))
  }
}
