// What the blocks of a mass default cost the engine, in processor time, printed and not judged.

import Clearing
import Foundation
import LargeHouses
import Ledger
import Primitives
import Testing

@testable import EngineFixtures

@Suite(.serialized, .enabled(if: ProcessInfo.processInfo.environment["NOVATION_MEASURE"] == "1"))
struct MassDefaultMeasurements {
  private func milliseconds(of work: () -> Void) -> UInt64 {
    var stopwatch = Stopwatch()
    stopwatch.start()
    work()
    stopwatch.stop()
    return stopwatch.nanoseconds / 1_000_000
  }

  @Test(arguments: [20_000, 200_000]) func `The gap, two later rounds and the cures`(accounts: Int) {
    let market = MassDefault.house(accounts: accounts)
    let gap = milliseconds { market.round() }
    let steady = milliseconds { market.round() }
    market.prices[0] -= market.prices[0] / 2_000
    let moving = milliseconds { market.round() }
    let cures = milliseconds { while market.house.hasDeferredWork { market.block() } }
    print("\(accounts) accounts, in ms: gap \(gap), steady round \(steady), moving round \(moving), cures \(cures)")
  }
}
