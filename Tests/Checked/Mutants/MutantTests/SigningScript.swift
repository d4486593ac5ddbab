// TSS-12: one leader of four spoils its signing plans while the network is busy.

import Primitives
import Simulator

/// Every sixteenth block is signed in any case, and in the rotation one validator leads all of those. Only that one can keep
/// the network without certificates, so each gets its turn as the spoiler.
func spoiledPlans() -> String? {
  for spoiler in 0..<4 {
    if let violation = plansSpoiled(by: spoiler) { return violation }
  }
  return nil
}

private func plansSpoiled(by spoiler: Int) -> String? {
  var options = SimulationOptions.calm(seed: 1)
  options.epochBlocks = 2_000
  options.load.rate = 100_000
  options.load.burst = 1
  options.adversaries = [AdversaryAssignment(validator: spoiler, kind: .planSpoiler)]
  let simulation = Simulation(options)
  let host: SimulatedHost = simulation.hosts[(spoiler + 1) % 4]
  simulation.begin()
  // The first twenty blocks or so come with long pauses between them, and the network is busy only after that.
  simulation.advance(until: 10 * Duration64.second) { simulation.checker.height >= 40 }
  // The 180 ms of TSS-11, and eight blocks of about 20 ms: a spoiled one, the four of TSS-12, and a real round.
  let patience: Instant = 350 * Duration64.millisecond
  let end: Instant = simulation.now + 3 * Duration64.second
  while simulation.now < end {
    let height: Height = simulation.checker.height
    simulation.advance(until: simulation.now + patience) { host.certifiedHeight > height }
    if host.certifiedHeight <= height { return "TSS-12: no certificate above height \(height)" }
  }
  return simulation.finish().violations.first?.description
}
