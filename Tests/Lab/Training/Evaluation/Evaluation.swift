// TUNE-6: the figures of an evaluation, and its verdict. The property names are the keys of `novation-lab tune evaluate --json`.

import Primitives
public import Tuning

public struct Evaluation: Sendable, Encodable {
  /// The model's figures over a rival's: below 1 the model is better.
  public struct Comparison: Sendable, Encodable {
    public let p99: Ratio
    public let processorTime: Ratio
  }

  public struct Row: Sendable, Encodable {
    public let name: String
    /// The model's, over the orders of all runs; for the overall row the geometric mean of the regimes.
    public let p99Milliseconds: Double
    /// The share of validators' seconds in which a guard had replaced the model's choice.
    public let guardedShare: Double
    public let heuristic: Comparison
    public let bestFixed: Comparison
    /// Nil if the model has no such tree.
    public let withoutVolatility: Comparison?
  }

  public let model: String
  public let seed: UInt64
  /// For each regime and policy.
  public let runs: Int
  /// In the notation of a model's text.
  public let bestFixedSetting: String
  public let regimes: [Row]
  public let overall: Row
  public let verdict: Verdict

  /// The results are by regime and run.
  public init(
    model: String, regimes names: [String], bestFixed: Profile, seed: UInt64, learned: [[MeasuredRun]],
    heuristic: [[MeasuredRun]], fixed: [[MeasuredRun]], withoutVolatility: [[MeasuredRun]]?
  ) {
    let sets: [RunSet] = learned.map(RunSet.init(results:))
    let bootstrap: Bootstrap = Bootstrap(regimes: names.count, runs: sets[0].runs, seed: seed)
    // Each has one more entry than there are regimes: the last is the overall figure.
    let comparisons: [[Comparison]] = ([heuristic, fixed] + [withoutVolatility].compactMap { $0 }).map {
      Self.compare(sets, with: $0.map(RunSet.init(results:)), by: bootstrap)
    }
    let times: [Double] = sets.map { Double($0.p99(weights: $0.evenWeights)) / Double(Duration64.millisecond) }
    let guarded: [Double] = (learned + [Array(learned.joined())]).map(Self.guardedShare)
    let rows: [Row] = zip(names + ["overall"], times + [geometricMean(times)]).enumerated().map { place, entry in
      Row(
        name: entry.0, p99Milliseconds: entry.1, guardedShare: guarded[place], heuristic: comparisons[0][place],
        bestFixed: comparisons[1][place], withoutVolatility: comparisons.count > 2 ? comparisons[2][place] : nil)
    }
    self.model = model
    self.seed = seed
    runs = sets[0].runs
    bestFixedSetting = bestFixed.description
    regimes = rows.dropLast()
    overall = rows[names.count]
    verdict = Verdict(
      bestFixed: overall.bestFixed.p99, heuristic: overall.heuristic.p99,
      regimes: regimes.map { ($0.name, $0.heuristic.p99) })
  }

  private static func compare(_ subject: [RunSet], with rival: [RunSet], by bootstrap: Bootstrap) -> [Comparison] {
    let p99: (regimes: [Ratio], overall: Ratio) = bootstrap.compare(subject, with: rival) { $0.p99(weights: $1) }
    let time: (regimes: [Ratio], overall: Ratio) = bootstrap.compare(subject, with: rival) {
      $0.processorTime(weights: $1)
    }
    return zip(p99.regimes + [p99.overall], time.regimes + [time.overall]).map(Comparison.init)
  }

  static func guardedShare(of results: [MeasuredRun]) -> Double {
    Double(results.reduce(0) { $0 + $1.guardedSeconds }) / Double(max(1, results.reduce(0) { $0 + $1.seconds }))
  }
}

/// The three targets of TUNE-6, judged by the estimates. The intervals show how sure each one is.
public struct Verdict: Sendable, Hashable, Encodable {
  /// p99 is at least 30 % below the best fixed setting's.
  public let beatsBestFixed: Bool
  /// p99 is at least 10 % below the heuristic's.
  public let beatsHeuristic: Bool
  /// Those whose p99 is more than 5 % above the heuristic's.
  public let worseRegimes: [String]
  public let meetsTargets: Bool

  public init(bestFixed: Ratio, heuristic: Ratio, regimes: [(name: String, heuristic: Ratio)]) {
    beatsBestFixed = bestFixed.value <= 0.7
    beatsHeuristic = heuristic.value <= 0.9
    worseRegimes = regimes.filter { $0.heuristic.value > 1.05 }.map(\.name)
    meetsTargets = beatsBestFixed && beatsHeuristic && worseRegimes.isEmpty
  }
}
