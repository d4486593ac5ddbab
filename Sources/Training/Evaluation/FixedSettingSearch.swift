// TUNE-6: the best fixed setting in hindsight. It is chosen on the evaluation's own runs and by its own measure, the geometric mean
// of p99, which favours it.

import Primitives
import Tuning

/// Successive halving: every setting gets one run in each regime, and the better ones get more.
struct FixedSettingSearch {
  /// Every timeout with every way to batch and pace.
  static let grid: [Profile] = [15, 40, 100, 250].flatMap { (time: Int64) -> [Profile] in
    let timeout: Profile.Timeout = .fixed(milliseconds(time))
    return [
      Profile(timeout: timeout, batchDelay: milliseconds(1), expeditesPrices: true),
      Profile(timeout: timeout, batchDelay: milliseconds(4), expeditesPrices: true),
      Profile(timeout: timeout, batchDelay: milliseconds(4), pause: milliseconds(1), expeditesPrices: true),
      Profile(timeout: timeout, batchDelay: milliseconds(20)),
    ]
  }

  /// How many settings take part in each round, and the runs that it adds.
  private let rounds: [(settings: Int, runs: Range<Int>)]

  /// `runs` is what the evaluation has for each regime.
  init(runs: Int) {
    rounds = [(Self.grid.count, 0..<1), (5, 1..<3), (2, 3..<8)].map { ($0.0, $0.1.clamped(to: 0..<runs)) }
  }

  /// For each regime.
  var simulations: Int { rounds.reduce(0) { $0 + $1.settings * $1.runs.count } }

  /// `measure` gives results by regime and run.
  func best(measure: (Profile, _ runs: Range<Int>) -> [[MeasuredRun]]) -> Profile {
    var ranking: [Profile] = Self.grid
    var results: [Profile: [[MeasuredRun]]] = [:]
    for round in rounds where !round.runs.isEmpty {
      let scored: [(setting: Profile, score: Double)] = ranking.prefix(round.settings).map { setting in
        let added: [[MeasuredRun]] = measure(setting, round.runs)
        let all: [[MeasuredRun]] = results[setting].map { zip($0, added).map(+) } ?? added
        results[setting] = all
        return (setting, geometricMean(all.map(RunSet.init(results:)).map { Double($0.p99(weights: $0.evenWeights)) }))
      }
      ranking = scored.sorted { $0.score < $1.score }.map(\.setting)
    }
    return ranking[0]
  }
}
