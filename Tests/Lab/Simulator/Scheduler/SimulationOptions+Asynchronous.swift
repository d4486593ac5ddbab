// Runs under the scheduler, and runs with the fallback switched on or off.

import Governance
public import Primitives

extension SimulationOptions {
  /// The scheduler against an otherwise calm network with links of 50 ms.
  public static func asynchronous(seed: UInt64, validators: Int = 4, duration: Instant = 20 * Duration64.second) -> Self
  {
    var options: Self = calm(seed: seed, validators: validators, duration: duration)
    options.network.latencyMin = 50 * Duration64.millisecond
    // Enough for most views to have something to order. More load adds only processor time.
    (options.load.rate, options.load.reads, options.load.oracleEvery) = (3_000, 200, 2 * Duration64.second)
    return options.underScheduler()
  }

  /// The same run with the scheduler added.
  public func underScheduler() -> Self {
    var options: Self = withKeys()
    options.isAsynchronous = true
    return options
  }

  /// The same run with the parameter `fallback` set in its genesis. Version 1 has no parameters, so a run that switches the
  /// fallback off loses its upgrade.
  public func withFallback(_ isOn: Bool) -> Self {
    var options: Self = self
    options.fallback = isOn
    if !isOn { options.upgrade = nil }
    return options.withKeys()
  }

  /// A coin key needs version 2 and a network that makes keys.
  private func withKeys() -> Self {
    var options: Self = self
    if upgrade == nil { options.version = newestProtocolVersion }
    if epochBlocks == 0 { options.epochBlocks = Self.endlessEpoch }
    return options
  }

  var fallbackParameters: [ParameterValue] { fallback == false ? [ParameterValue(.fallback, 0)] : [] }
}
