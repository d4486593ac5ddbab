// Crashes that are aimed at a hand-over. It is over within a few blocks, so the ordinary faults seldom meet one.

import Primitives
import Threshold

final class HandoverStrikes {
  private let perMille: UInt64
  private var random: SeededRandom
  private var stage: HandoverStage?

  init(_ options: HandoverOptions, random: SeededRandom) {
    perMille = options.strikePerMille
    self.random = random.stream(Purpose.handoverStrikes.rawValue)
  }

  /// A block is final for the first time. The end of a hand-over counts as a stage too.
  func sees(_ schedule: KeySchedule, _ simulation: Simulation) {
    let reached = HandoverStage(of: schedule)
    guard reached != stage else { return }
    stage = reached
    guard random.chance(perMille: perMille) else { return }
    simulation.schedule(.handoverStrike, after: random.between(0, 30) * Duration64.millisecond)
  }

  /// Crashes one machine, or now and then all. Some stay away for longer than a hand-over waits.
  func strike(_ simulation: Simulation) {
    guard !simulation.isHealed, let victim = random.element(of: simulation.hosts) else { return }
    simulation.note(.crashDuringHandover)
    for host in random.below(6) == 0 ? simulation.hosts : [victim] {
      let longest: Int64 = random.below(4) == 0 ? 10_000 : 1_000
      simulation.crash(host, for: random.between(10, longest) * Duration64.millisecond)
    }
  }
}
