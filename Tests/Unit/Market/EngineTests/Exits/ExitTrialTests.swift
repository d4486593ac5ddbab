// A few seeds of `ExitTrial`. The checked tier runs many more.

import Testing

@testable import EngineFixtures

@Suite struct ExitTrialTests {
  @Test(arguments: 1...3 as ClosedRange<UInt64>)
  func `REDUCE-2 to REDUCE-6, Q3: exits do what their traders mean in a random market`(seed: UInt64) {
    let trial = ExitTrial(seed: seed)
    trial.run(rounds: 100)
    #expect(trial.exits.faults == [:])
    #expect(trial.exits.stopFills > 0 && trial.exits.targetFills > 0 && trial.leases.cancelledOrders > 0)
  }

  @Test func `The random market finds every way in which version 6 fails a trader`() {
    var missing = Set(ExitFault.allCases).subtracting([.stopStuck])
    for seed: UInt64 in 1...30 where !missing.isEmpty {
      let trial = ExitTrial(seed: seed, version: 6)
      trial.run(rounds: 100)
      missing.subtract(trial.exits.faults.keys)
    }
    #expect(missing == [])
  }
}
