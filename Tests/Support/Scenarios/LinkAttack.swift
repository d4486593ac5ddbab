// f validators lie about round trips on a calm network (RTT-3 of docs/spec/operations/reliability.md).

public import Simulator
import Consensus
import Primitives
import Replica

public enum LinkAttack {
  /// The seed chooses the committee's size. No violation is what is expected.
  public static func run(seed: UInt64) -> SimulationReport {
    var options: SimulationOptions = .calm(seed: seed, validators: 4 + Int(seed % 4))
    options.measuresLinks = true
    options.network.latencyMean = 0
    options.clock.drift = 0
    (options.load.rate, options.load.reads) = (0, 0)
    options.adversaries = (0..<options.f).map { AdversaryAssignment(validator: 2 * $0 + 1, kind: .linkLiar) }
    let simulation: Simulation = Simulation(options)
    simulation.begin()
    for second in 20..<30 {
      simulation.advance(until: Instant(second) * Duration64.second)
      for host in simulation.honest { check(host, simulation) }
    }
    return simulation.finish()
  }

  /// A link between honest validators shows its true round trip, and a link with one honest endpoint shows no less.
  private static func check(_ host: SimulatedHost, _ simulation: Simulation) {
    let least: Instant = 2 * simulation.options.network.latencyMin
    let seconds: [[[Instant?]]] =
      host.process?.replica.linkSeconds(at: host.clock.moment(at: simulation.now).monotonic) ?? []
    guard seconds.count == LinkReport.samplesMax else {
      return simulation.violate("RTT-1: links are measured every second", "node \(host.number): \(seconds.count)")
    }
    for one in simulation.honest {
      for other in simulation.hosts where other.number != one.number {
        let truth: ClosedRange<Instant> = least...(other.isHonest ? 2 * least : .max)
        for time in seconds.map({ $0[one.number][other.number] }) where !truth.contains(time ?? 0) {
          return simulation.violate(
            "RTT-3: a liar can only make its own links look slower",
            "node \(host.number) has \(time ?? 0) ns between \(one.number) and \(other.number)")
        }
      }
    }
  }
}
