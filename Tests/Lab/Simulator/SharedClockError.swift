// CLOCK-1: the system clocks of all running machines jump together by hours, and come back seconds later.

import Consensus
import Primitives

/// A machine that starts meanwhile has the right time: a wrong clock at the start is beyond CLOCK-1.
final class SharedClockError {
  private var random: SeededRandom
  private var nextChange: Instant
  private var changes: Int = 0

  init(random: SeededRandom) {
    self.random = random.stream(Purpose.clockErrors.rawValue)
    nextChange = self.random.between(2_000, 6_000) * Duration64.millisecond
  }

  /// The errors are ahead and behind in turn.
  func tick(_ simulation: Simulation) {
    let begins = changes.isMultiple(of: 2)
    guard simulation.now >= nextChange, !(begins && simulation.isEnding) else { return }
    let error = begins ? random.between(1, 72) * Duration64.hour * (changes.isMultiple(of: 4) ? 1 : -1) : 0
    for host in simulation.hosts { host.clockError = error }
    changes += 1
    nextChange = simulation.now + random.between(1_000, begins ? 8_000 : 30_000) * Duration64.millisecond
  }

  /// A block has become final for the first time.
  func sees(_ header: Header, at host: SimulatedHost, _ simulation: Simulation) {
    if host.clockError != 0 { simulation.note(.finalDuringClockJump) }
    let lead = header.timestamp - simulation.wall
    guard lead > ClockGuard.jumpMax else { return }
    simulation.violate(
      "CLOCK-1: the chain does not run ahead of true time",
      "block \(header.height) is \(lead / Duration64.second) s ahead")
  }
}
