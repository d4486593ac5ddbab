// TUNE-8: the figures of a run through several phases, and its verdict. The property names are the keys of
// `novation-lab tune evaluate --real --phases --json`.

import Primitives
public import Tuning

public struct PhaseEvaluation: Sendable, Encodable {
  /// What one policy measured in one phase, over all runs.
  public struct Phase: Sendable {
    /// The orders that fell due while the policy could still be following the change.
    public var transition: [MeasuredRun] = []
    /// The later ones, in slices of equal length, which the intervals resample.
    public var slices: [MeasuredRun] = []

    public init() {}
  }

  public struct Policy: Sendable, Encodable {
    public let name: String
    /// In the notation of a model's text; nil unless it is a fixed setting.
    public let setting: String?
    /// By phase.
    public let p99Milliseconds: [Double]
    /// By phase: its p99 over that of the best fixed setting.
    public let overBestFixed: [Double]
    /// The learner's p99 over this policy's, as the geometric mean of the phases.
    public let learnerRatio: Ratio
    public let learnerRatioWithTransitions: Double
    /// The share of validators' seconds in which a guard kept profile zero.
    public let guardedShare: Double
  }

  public let phases: [String]
  /// The learner comes first.
  public let policies: [Policy]
  /// The learner's p99 is within 10 % of the best fixed setting's in every phase.
  public let isNearBestFixed: Bool
  /// Over the run, the learner's p99 is below that of every fixed setting.
  public let beatsEveryFixed: Bool

  /// `results` is by policy and phase, each with the same number of slices, at least one. The first policy is the learner.
  public init(phases: [String], policies named: [(name: String, model: TuningModel)], results: [[Phase]], seed: UInt64)
  {
    let sets = results.map { $0.map { RunSet(results: $0.slices) } }
    let times = sets.map { $0.map(Self.p99) }
    let whole = results.map { geometricMean($0.map { Self.p99(RunSet(results: $0.transition + $0.slices)) }) }
    let fixed = named.indices.dropFirst().filter { !named[$0].model.isGuarded }
    let best = phases.indices.map { phase in fixed.map { times[$0][phase] }.min() ?? times[0][phase] }
    let bootstrap = Bootstrap(regimes: phases.count, runs: sets[0][0].runs, seed: seed)
    let rows = named.indices.map { index in
      let (name, model) = named[index]
      return Policy(
        name: name, setting: model.isGuarded ? nil : model.profiles[model.tree.choice(for: Features())].description,
        p99Milliseconds: times[index], overBestFixed: zip(times[index], best).map { $0 / $1 },
        learnerRatio: bootstrap.compare(sets[0], with: sets[index]) { $0.p99(weights: $1) }.overall,
        learnerRatioWithTransitions: whole[0] / whole[index],
        guardedShare: Evaluation.guardedShare(of: results[index].flatMap(\.slices)))
    }
    self.phases = phases
    policies = rows
    isNearBestFixed = rows[0].overBestFixed.allSatisfy { $0 <= 1.1 }
    beatsEveryFixed = fixed.allSatisfy { rows[$0].learnerRatio.value < 1 }
  }

  private static func p99(_ set: RunSet) -> Double {
    Double(set.p99(weights: set.evenWeights)) / Double(Duration64.millisecond)
  }
}
