// TUNE-6: runs a model and its rivals in the same regimes with the same seeds.

import Primitives
import Simulator
public import Tuning

public struct Evaluator: Sendable {
  public static let defaultRuns: Int = 30
  /// A model needs three equal choices, a second apart, to follow the load that begins with the warm-up.
  private static let warmUp: Instant = milliseconds(3_500)

  private let model: TuningModel
  private let regimes: [Regime]
  private let runs: Int
  private let seed: UInt64
  private let search: FixedSettingSearch

  /// `runs` is for each regime and policy. It and the number of regimes are at least 1.
  public init(model: TuningModel, regimes: [Regime] = Regime.withheld, runs: Int = defaultRuns, seed: UInt64 = 1) {
    self.model = model
    self.regimes = regimes
    self.runs = runs
    self.seed = seed
    search = FixedSettingSearch(runs: runs)
  }

  /// The number of simulations that `evaluate` runs.
  public var simulations: Int { regimes.count * (search.simulations + runs * (rival == nil ? 3 : 4)) }

  /// The model with its tree without v, if that is another tree.
  private var rival: TuningModel? {
    guard let tree = model.treeWithoutVolatility, tree != model.tree else { return nil }
    return try? TuningModel(name: model.name, profiles: model.profiles, tree: tree, ranges: model.ranges)
  }

  /// The number of simulations that `bestFixedSetting` runs.
  public var searchSimulations: Int { regimes.count * search.simulations }

  public func bestFixedSetting(on workers: Workers) -> Profile {
    search.best { setting, runs in measure(.fixed(setting), runs: runs, on: workers) }
  }

  public func evaluate(on workers: Workers) -> Evaluation {
    let best: Profile = bestFixedSetting(on: workers)
    let learned: [[MeasuredRun]] = measure(model, runs: 0..<runs, on: workers)
    let withoutVolatility: [[MeasuredRun]]? =
      rival.map { measure($0, runs: 0..<runs, on: workers) } ?? model.treeWithoutVolatility.map { _ in learned }
    return Evaluation(
      model: model.name, regimes: regimes.map(\.name), bestFixed: best, seed: seed, learned: learned,
      heuristic: measure(.fixed(.heuristic), runs: 0..<runs, on: workers),
      fixed: measure(.fixed(best), runs: 0..<runs, on: workers), withoutVolatility: withoutVolatility)
  }

  /// By regime and run.
  private func measure(_ model: TuningModel, runs: Range<Int>, on workers: Workers) -> [[MeasuredRun]] {
    workers.table(rows: regimes, columns: Array(runs)) { regime, run in
      let seed: UInt64 = regime.seed(ofRun: run, from: seed)
      return MeasuredRun(Trial(stages: regime.stages, warmUp: Self.warmUp, model: model, seed: seed).run())
    }
  }
}

extension RunSet {
  init(results: [MeasuredRun]) { self.init(results.map { ($0.latencies, $0.processorTime) }) }
}
