// CLOCK-1: all system clocks jump ahead together.

import Primitives
import Simulator

/// The violation, if the chain follows the jump.
func sharedClockJump() -> String? {
  var options = SimulationOptions.calm(seed: 1, duration: 10 * Duration64.second)
  options.load.rate = 1_000
  options.sharesClockErrors = true
  return Simulation(options).run().violations.first?.description
}
