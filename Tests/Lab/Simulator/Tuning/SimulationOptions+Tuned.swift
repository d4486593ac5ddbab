// The family of runs with distant validators, which the others pass over while faults strike.

import Gossip
public import Primitives

extension SimulationOptions {
  /// A storm, or under every fourth seed a succession of committees, with up to f distant validators and mixed block intervals.
  public static func tuned(seed: UInt64, validators: Int? = nil, duration: Instant = 60 * Duration64.second) -> Self {
    var random: SeededRandom = SeededRandom(seed: seed).stream(Purpose.tuning.rawValue)
    var options: SimulationOptions =
      seed.isMultiple(of: 4)
      ? succession(seed: seed, validators: validators, duration: duration)
      : storm(seed: seed, validators: validators, duration: duration)
    options.family = .tuned
    let hosts = 0..<options.validators + options.joiners
    options.tuning = TuningOptions(
      learns: hosts.map { _ in random.below(8) != 0 },
      intervals: hosts.map { _ in random.below(4) == 0 ? BlockInterval.intervalMax : 0 })
    let distant = options.validators - Int(random.between(1, Int64(max(options.f, 1))))..<options.validators
    let near = options.network.latencyMin
    let far = 4 * (near + options.network.latencyMean) + 20 * Duration64.millisecond
    options.network.latencies = hosts.map { from in
      hosts.map { distant.contains(from) || distant.contains($0) ? far : near }
    }
    if !options.adversaries.isEmpty, random.below(2) == 0 { options.adversaries[0].kind = .leaderNamer }
    // A distant leader's view may go by without a block.
    options.viewsToFinality += View(distant.count)
    return options
  }
}
