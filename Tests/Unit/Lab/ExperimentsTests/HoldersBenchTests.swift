// The benchmark of a perpetual's holders measures rounds that really pay funding.

import Experiments
import Testing

@Suite struct HoldersBenchTests {
  @Test func everyFifthTimedRoundPaysFunding() throws {
    let bench = try HoldersBench(accounts: 20, rounds: 10, seed: 1) { _ in }
    #expect(bench.fundings == 2)
    #expect(bench.perpetualNanoseconds > 0 && bench.datedNanoseconds > 0)
  }
}
