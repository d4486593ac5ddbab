// The family of runs in which every node has its own tuning model, drawn from the extremes of TUNE-3.

public import Primitives
import Tuning

extension SimulationOptions {
  /// A storm, or under every fourth seed a succession of committees, with mixed and worst-case profiles.
  public static func tuned(seed: UInt64, validators: Int? = nil, duration: Instant = 60 * Duration64.second) -> Self {
    var random: SeededRandom = SeededRandom(seed: seed).stream(Purpose.tuning.rawValue)
    var options: SimulationOptions =
      seed.isMultiple(of: 4)
      ? succession(seed: seed, validators: validators, duration: duration)
      : storm(seed: seed, validators: validators, duration: duration)
    options.family = .tuned
    // One model for all is the worst case of a bad setting: nobody is left to make up for it.
    let count: Int = random.below(4) == 0 ? 1 : options.validators + options.joiners
    options.tuning = TuningOptions(models: (0..<count).map { _ in drawModel(&random) })
    if !options.adversaries.isEmpty, random.below(3) == 0 { options.adversaries[0].kind = .featureForger }
    // TUNE-3: a timeout that is too short costs up to six views before back-off replaces it.
    options.viewsToFinality += 6
    return options
  }

  /// A fixed setting, or a guarded model whose thresholds lie where the features of these runs move.
  private static func drawModel(_ random: inout SeededRandom) -> TuningModel {
    guard random.below(2) == 0 else { return .fixed(drawProfile(&random)) }
    let profiles: [Profile] = [.heuristic] + (0..<4).map { _ in drawProfile(&random) }
    let tree: DecisionTree = .split(
      .transactions, atMost: random.between(2, 25),
      .split(.roundTrip, atMost: random.between(1_000, 100_000), .leaf(1), .leaf(2)),
      .split(.nullified, atMost: random.between(0, 200), .leaf(3), .leaf(4)))
    let ranges: [FeatureRange] = random.below(4) == 0 ? [FeatureRange(.reached, 50...100)] : []
    return (try? TuningModel(name: "drawn", profiles: profiles, tree: tree, ranges: ranges)) ?? .fixed(.heuristic)
  }

  /// Each knob is at one of its bounds, or as in the heuristic.
  private static func drawProfile(_ random: inout SeededRandom) -> Profile {
    let timeouts: [Profile.Timeout] = [
      .scaled(percent: 0), .scaled(percent: 100), .scaled(percent: .max), .fixed(0), .fixed(.max),
    ]
    let delays: [Instant?] = [0, nil, .max]
    return Profile(
      timeout: timeouts[Int(random.below(5))], batchDelay: delays[Int(random.below(3))],
      holdsBatches: random.below(2) == 0, batchBytes: random.below(2) == 0 ? 0 : .max,
      pause: random.below(2) == 0 ? 0 : .max, expeditesPrices: random.below(2) == 0)
  }
}
