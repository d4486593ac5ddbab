// An adversary that takes the surfaces of some or all of a network's validators away, and leaves them their index.
//
// It draws on its own stream, so the other faults of a seed are not drawn anew.

import Primitives

struct SurfaceWithholder {
  private let network: SimulatedNetwork
  private let run: Run
  private var dice: Dice
  /// The step at which it next decides who has surfaces.
  private var nextChange: Int = 6

  init(on network: SimulatedNetwork, number: Int, run: Run) {
    self.network = network
    self.run = run
    dice = Dice(SeededRandom(seed: run.options.seed).stream(UInt64(20 + number)))
  }

  /// Outages alternate with a few steps in which everybody reports. One of four validators is too few to stop a round.
  mutating func act() {
    guard run.step >= nextChange || run.isCalm else { return }
    let beginsOutage = network.seatsWithoutSurfaces == 0 && !run.isCalm
    network.seatsWithoutSurfaces = beginsOutage ? dice.pick([1, 2, 2, 4, 4, 4]) : 0
    nextChange = run.step + dice.number(in: beginsOutage ? 4...30 : 2...8)
  }
}
