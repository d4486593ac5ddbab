// OBS-11: a gateway misbehaves on a calm network.

import Primitives
import Replica
import Simulator

/// Both gateways are within their limits until 0.35 s. The fourth forgery comes at 0.4 s, and the excess at 0.5 s.
func rogueGateway(_ kind: StrangerKind) -> String? {
  var options = SimulationOptions.calm(seed: 1)
  options.strangers = [kind]
  let simulation = Simulation(options)
  simulation.begin()
  simulation.advance(until: 350 * Duration64.millisecond)
  guard simulation.report.dismissals == 0 else { return "OBS-11: a gateway was dismissed within its limits" }
  simulation.advance(until: Duration64.second)
  for host in simulation.hosts {
    let counters = host.process?.replica.counters
    if counters?.observerTransactions != 0 { return "OBS-11: node \(host.number) took a forged or unfunded transfer" }
    if counters?.observersDismissed != 1 { return "OBS-11: node \(host.number) did not dismiss the gateway" }
  }
  return simulation.finish().violations.first?.description
}
