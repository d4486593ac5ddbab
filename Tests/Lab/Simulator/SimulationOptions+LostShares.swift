// The scenario in which share repair is tested.

import Primitives

extension SimulationOptions {
  /// Seven validators that crash and restart within one epoch. One loses its shares at every restart, and one lies as a helper.
  public static func lostShares(seed: UInt64) -> SimulationOptions {
    var options: SimulationOptions = .calm(seed: seed, validators: 7, duration: 30 * Duration64.second)
    options.epochBlocks = 100_000
    options.faultPhase = 10 * Duration64.second
    options.faults = [.crash, .crashAll]
    options.faultEvery = 2 * Duration64.second
    options.load.rate = 2_000
    options.adversaries = [AdversaryAssignment(validator: 3, kind: .badRepairHelper)]
    return options
  }
}
