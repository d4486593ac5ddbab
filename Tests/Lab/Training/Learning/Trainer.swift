// Trains a model in the simulator: TUNE-1, TUNE-3 and TUNE-4 of docs/spec/protocol/tuning.md. The model is a function of the seed, the
// number of regimes and the program.

import Primitives
import Simulator
public import Tuning

public struct Trainer: Sendable {
  public static let defaultSeed: UInt64 = 1
  public static let defaultRegimes: Int = 160
  /// With profile zero.
  private static let profiles: Int = 8
  static let warmUp: Instant = seconds(1)
  /// Each regime gives the same number, so that all weigh the same.
  private static let examplesPerRegime: Int = 8
  /// D and the share of nullified views are left out: they depend on the profile in force, which could make the choice oscillate.
  package static let features: [Feature] = [
    .roundTrip, .transactions, .bytes, .journalSync, .verification, .roundTripSpread, .reached, .validators,
    .volatility,
  ]

  let seed: UInt64
  let regimes: [Regime]

  /// `regimes` is at least 1.
  public init(seed: UInt64 = defaultSeed, regimes: Int = defaultRegimes) {
    var generator: RegimeGenerator = RegimeGenerator(seed: seed)
    self.seed = seed
    self.regimes = (0..<regimes).map { _ in generator.next() }
  }

  /// The first regimes, in which all candidates run.
  private var pilot: Range<Int> { 0..<(regimes.count + 4) / 5 }

  /// The number of simulations that `train` runs.
  public var simulations: Int {
    pilot.count * Candidates.all.count + (regimes.count - pilot.count) * Self.profiles
      + 2 * min(regimes.count, Fingerprint.regimes)
  }

  public func train(on workers: Workers) throws(ModelError) -> TuningModel {
    let tried: [[TrialResult]] = run(Candidates.all, in: pilot, on: workers)
    let selected: [Int] = ProfileSelection.select(
      Self.profiles, losses: tried.map { results in Self.losses(of: results).map { $0.value(volatility: 100) } })
    let profiles: [Profile] = selected.map { Candidates.all[$0] }
    let results: [[TrialResult]] =
      tried.map { row in selected.map { row[$0] } } + run(profiles, in: pilot.upperBound..<regimes.count, on: workers)
    return try TuningModel(
      name: modelName(on: workers), profiles: profiles,
      tree: Self.fit(results, seesVolatility: true), treeWithoutVolatility: Self.fit(results, seesVolatility: false),
      ranges: Self.ranges(of: results.flatMap { $0.flatMap(\.samples) }.map(\.features)))
  }

  /// The seed and the fingerprint. It costs only a few short runs.
  private func modelName(on workers: Workers) -> String { "seed\(seed)-\(Fingerprint.digest(of: self, on: workers))" }

  /// By regime and profile. The runs of one regime share their seed.
  func run(_ profiles: [Profile], in places: some Collection<Int>, on workers: Workers) -> [[TrialResult]] {
    workers.table(rows: Array(places), columns: profiles) { place, profile in
      var random: SeededRandom = SeededRandom(seed: seed).stream(UInt64(place) + 1)
      return Trial(stages: regimes[place].stages, warmUp: Self.warmUp, model: .fixed(profile), seed: random.next())
        .run()
    }
  }

  private static func losses(of results: [TrialResult]) -> [Loss] { results.map { Loss($0, against: results[0]) } }

  /// `results` is by regime and profile. Without v, the tree cannot split on it and the loss takes it to be 1.
  static func fit(_ results: [[TrialResult]], seesVolatility: Bool) -> DecisionTree {
    let examples: [Example] = results.indices.flatMap { regime in
      let losses: [Loss] = losses(of: results[regime])
      return spread(results[regime].flatMap(\.samples)).map { sample in
        let volatility: Int64 = seesVolatility ? sample.features[.volatility] : 100
        return Example(
          regime: regime, features: sample.features, losses: losses.map { $0.value(volatility: volatility) })
      }
    }
    // One regime's loss has a noise of about 10 %. A split must save more than the noise of the sum over all regimes.
    let noise: Int64 = Int64(Double(results.count).squareRoot()) * Loss.unit / 10
    let fitter: TreeFitter = TreeFitter(
      features: features.filter { seesVolatility || $0 != .volatility }, regimesPerLeaf: max(2, results.count / 20),
      splitCost: noise * Int64(examplesPerRegime))
    return fitter.fit(examples)
  }

  /// Samples from all profiles' runs and all their seconds, since a validator must choose well whichever profile is in force.
  private static func spread(_ samples: [TrialResult.Sample]) -> [TrialResult.Sample] {
    let count: Int = examplesPerRegime
    guard !samples.isEmpty else { return [] }
    return (0..<count).map { samples[samples.count * ($0 * count + $0) / (count * count)] }
  }

  /// TUNE-5: up to twice the greatest value seen, so that noise at the edge does not trip the guard. An idler network or a faster
  /// machine than any in training is within range.
  private static func ranges(of samples: [Features]) -> [FeatureRange] {
    features.compactMap { feature in
      let values: [Int64] = samples.map { $0[feature] }
      guard let low = values.min(), let high = values.max() else { return nil }
      switch feature {
      case .volatility: return nil
      case .validators: return FeatureRange(feature, low...high)
      case .reached: return FeatureRange(feature, low...100)
      default: return FeatureRange(feature, 0...2 * high)
      }
    }
  }
}
