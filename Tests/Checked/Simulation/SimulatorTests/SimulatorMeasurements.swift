// How fast the simulator is; printed with NOVATION_MEASURE=1, nothing is asserted about time.

import Glibc
import Primitives
import Simulator
import Sodium
import Testing

@Suite(.serialized, .enabled(if: getenv("NOVATION_MEASURE") != nil)) struct SimulatorMeasurements {
  private func measure(_ name: String, _ runs: [SimulationOptions]) {
    let start = clock()
    let reports = runs.map { Simulation($0).run() }
    let seconds = Double(clock() - start) / 1e6
    let events = Double(reports.reduce(0) { $0 + $1.events })
    let virtual = Double(reports.reduce(0) { $0 + $1.elapsed }) / Double(Duration64.second)
    print("\(name): \(Int(events / seconds)) events a second, \(Int(virtual / seconds)) times real time")
  }

  @Test func swarmWithStandInSignatures() {
    let runs = (1...24).map { SimulationOptions.swarm(seed: $0, duration: 5 * Duration64.minute) }
    measure("swarm", runs.filter { $0.signatures == .standIn && $0.epochBlocks == 0 })
  }

  @Test(arguments: [2, 5, 10, 100] as [UInt64]) func fourValidatorsUnderLoad(rate: UInt64) {
    var options = SimulationOptions.calm(seed: 1, duration: 2 * Duration64.minute)
    options.network.latencyMin = 20 * Duration64.millisecond
    options.load.rate = 1_000 * rate
    measure("links of 20 ms, \(rate) transactions a second", [options])
  }
}
