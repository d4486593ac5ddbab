// DSR-6 to DSR-8: the horizon, the target and the pace.

import Outage
import Primitives
import Testing

@testable import OutageFixtures

@Suite struct ScheduleTests {
  /// Twenty minutes are lost at noon on each of the first three days, as in the rulebook's example.
  func month(_ advance: (inout Chain, UInt64) -> Void) -> Chain {
    var chain = Chain()
    for number in 0..<3 as Range<UInt64> {
      advance(&chain, number * day + day / 2)
      chain.halt(for: 1_200)
    }
    advance(&chain, 43 * day)
    return chain
  }

  @Test func `DSR-8: a month of rounds raises the add-on on schedule, and it decays afterwards`() {
    let chain = month { $0.run(through: $1) }
    // One outage is within the allowance, and so are two. The first leaves the window on day 30.
    let rise: [Int64] = (0...10).map { $0 * 1_000 } + [10_250]
    let fall: [Int64] = (0...10).map { 10_250 - $0 * 1_000 } + [0]
    #expect(chain.announced.map(\.schedule.addOnPpm) == rise + fall)
    #expect(chain.announced.map(\.second) == (Array(3...14) + Array(30...41)).map { UInt64($0) * day })
    for (earlier, later) in zip(chain.announced, chain.announced.dropFirst()) {
      #expect(later.schedule.addOnPpm == earlier.schedule.nextAddOnPpm)
      #expect(earlier.schedule.nextAt == Timestamp(earlier.second + day) * Duration64.second)
    }
    let skipped = month { $0.skip(through: $1) }
    #expect(skipped.announced.map(\.schedule) == chain.announced.map(\.schedule))
    #expect(skipped.report == chain.report && skipped.monitor.addOn(of: 0) == chain.monitor.addOn(of: 0))
  }
}
