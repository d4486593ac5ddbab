// TUNE-6: the best fixed setting in hindsight. It is chosen on the evaluation's own runs and by its own measure, the geometric mean
// of p99, which favours it.

import Primitives
import Tuning

/// Finds the best timeout first, and then the best way to batch and pace with it.
struct FixedSettingSearch {
  private static let timeouts: [Profile.Timeout] = [10, 16, 25, 40, 65, 100, 160].map { .fixed(milliseconds($0)) }

  /// The first is the one with which the timeouts are tried.
  private static func settings(with timeout: Profile.Timeout) -> [Profile] {
    [
      Profile(timeout: timeout, batchDelay: microseconds(2_500)),
      Profile(timeout: timeout, batchDelay: milliseconds(1)),
      Profile(timeout: timeout, batchDelay: milliseconds(10)),
      Profile(timeout: timeout, batchDelay: milliseconds(1), pause: microseconds(500)),
      Profile(timeout: timeout, batchDelay: milliseconds(1), batchBytes: 8 << 10, expeditesPrices: true),
      Profile(timeout: timeout, batchDelay: milliseconds(1), holdsBatches: true),
    ]
  }

  /// The runs that each setting gets in each regime.
  private let runs: Range<Int>

  /// `runs` is what the evaluation has for each regime.
  init(runs: Int) { self.runs = 0..<min(runs, 2) }

  /// For each regime.
  var simulations: Int { (Self.timeouts.count + Self.settings(with: Self.timeouts[0]).count - 1) * runs.count }

  /// `measure` gives results by regime and run.
  func best(measure: (Profile, _ runs: Range<Int>) -> [[MeasuredRun]]) -> Profile {
    var best: (setting: Profile, p99: Double) = (.heuristic, .infinity)
    func consider(_ setting: Profile) {
      let sets: [RunSet] = measure(setting, runs).map(RunSet.init(results:))
      let p99: Double = geometricMean(sets.map { Double($0.p99(weights: $0.evenWeights)) })
      if p99 < best.p99 { best = (setting, p99) }
    }
    for timeout in Self.timeouts { consider(Self.settings(with: timeout)[0]) }
    for setting in Self.settings(with: best.setting.timeout).dropFirst() { consider(setting) }
    return best.setting
  }
}
