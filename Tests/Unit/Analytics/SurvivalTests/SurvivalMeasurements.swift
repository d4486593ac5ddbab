// The time of one estimate, printed and never asserted:
// NOVATION_MEASURE=1 make test-full FILTER=SurvivalMeasurements.

import Clearing
import Foundation
import Primitives
import Survival
import Testing

@testable import SurvivalFixtures

@Suite(
  .serialized, .enabled(if: ProcessInfo.processInfo.environment["NOVATION_MEASURE"] != nil, "set NOVATION_MEASURE"))
struct SurvivalMeasurements {
  private func processorMicroseconds(rounds: Int, _ body: () throws -> Void) rethrows -> Int {
    func now() -> Int {
      var time = timespec()
      clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time)
      return time.tv_sec * 1_000_000 + time.tv_nsec / 1_000
    }
    let times = try (0..<rounds).map { _ in
      let began = now()
      try body()
      return now() - began
    }
    return times.sorted()[rounds / 2]
  }

  /// A large buffer is the slowest case, because the scans then run to their ends.
  @Test(arguments: [6, 200, 3_000], [5_000.0, 1e8]) func estimate(options: Int, buffer: Double) throws {
    let legs = (0..<options).map { number in
      Leg(
        kind: number % 2 == 0 ? .put : .call, strike: Double(85_000 + 30_000 / options * number),
        contracts: number % 3 == 0 ? 1 : -1, life: (number % 4 < 2 ? 7 : 30) * Duration64.day)
    }
    let venue = try Venue(legs)
    try venue.setBuffer(.hedge, to: buffer)
    var random = SeededRandom(seed: 1)
    let waits = (0..<86_400).map { _ in random.between(1, 100) * millisecond << random.below(14) }
    let rounds = options > 10 ? 1 : 51
    let copy = processorMicroseconds(rounds: rounds) { _ = venue.house.portfolio(of: venue.account) }
    let whole = try processorMicroseconds(rounds: rounds) { _ = try venue.estimate(waits: waits) }
    print("\(options) options, buffer \(buffer), 86,400 waits: \(whole) us, of which \(copy) us on the node's loop")
  }
}
