// What one validator measures of its links, and the latencies that it sees afterwards. Tests hold predictions against it.

import Clearing
import Consensus
import Governance
import Primitives
import Replica
import Simulator

struct ProbedRun: Sendable {
  private static let warmUp: Instant = 22 * Duration64.second
  private static let patience: Instant = 5 * Duration64.second

  /// As `Replica.linkSeconds`, before the first probe.
  let linkSeconds: [[[Instant?]]]
  /// The leaders of n consecutive views.
  let leaders: [Int]
  /// Of each probe; nil for one that was not final within five seconds.
  let latencies: [Instant?]
  let violations: [SimulationViolation]

  /// Offers `validator` orders one after the other. Each follows the previous one's receipt by `pause` to twice that.
  init(_ options: SimulationOptions, validator: Int, probes: Int, pause: Instant = Duration64.second) {
    var options: SimulationOptions = options
    options.measuresLinks = true
    let simulation: Simulation = Simulation(options)
    let host: SimulatedHost = simulation.hosts[validator]
    var random: SeededRandom = SeededRandom(seed: options.seed)
    simulation.begin()
    simulation.advance(until: Self.warmUp)
    linkSeconds = host.process?.replica.linkSeconds(at: host.clock.moment(at: simulation.now).monotonic) ?? []
    leaders = (0..<options.validators).map { Int(simulation.committee.leader(of: View($0))) }
    latencies = (0..<probes).map { _ in
      simulation.advance(until: simulation.now + random.between(pause, 2 * pause))
      let offered: Instant = simulation.now
      simulation.submit(simulation.transaction(by: host.signer, [.approveChange(1)]), to: host)
      let ticket: UInt64 = simulation.load.nextTicket
      simulation.advance(until: offered + Self.patience) { host.submissions[ticket] == nil }
      return host.submissions[ticket] == nil ? simulation.now - offered : nil
    }
    violations = simulation.report.violations
  }
}
