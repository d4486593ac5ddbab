// How long a backup rests between its steps.

import Maintenance
import Primitives
import Testing

@Suite struct BackupPaceTests {
  @Test func aStepRestsFourTimesAsLongAsItWaited() {
    #expect(Pace.restLength(elapsed: 1000, computed: 0) == 4000)
    #expect(Pace.restLength(elapsed: 1000, computed: 900) == 400)
  }

  /// The two clocks are read one after the other, so a step can seem to have computed for longer than it took.
  @Test(arguments: [1000, 1001] as [Int64]) func aStepThatOnlyComputedDoesNotRest(computed: Int64) {
    #expect(Pace.restLength(elapsed: 1000, computed: computed) == 0)
  }

  @Test func noRestIsLongerThanTenSeconds() {
    #expect(Pace.restLength(elapsed: .max, computed: 0) == 10 * Duration64.second)
  }
}
