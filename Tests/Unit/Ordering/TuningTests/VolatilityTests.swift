// TUNE-12: the volatility during which no trial runs.

import Primitives
import Testing
import Tuning

/// An index that alternates between two prices `move` parts per million apart, where margins assume 2.94 % a day. That is
/// 100 parts per million in a second.
func reading(at step: Int64, move: Int64, every interval: Instant = second) -> IndexReading {
  IndexReading(time: step * interval, price: 100_000_000_000 + step % 2 * move * 100_000, dailyMove: 29_394)
}

@Suite struct VolatilityTests {
  @Test(arguments: [(0, 100), (50, 100), (200, 200), (350, 350), (5_000, 400)] as [(Int64, Int64)])
  func volatilityIsRelativeToTheMarginsAndClamped(move: Int64, expected: Int64) {
    var meter = VolatilityMeter()
    let values = (0..<70).map { meter.measure([reading(at: $0, move: 0), reading(at: $0, move: move)]) }
    #expect(values.prefix(4).allSatisfy { $0 == 100 })
    #expect(values.dropFirst(4).allSatisfy { abs($0 - expected) <= 1 })
  }

  @Test func volatilityUsesMarketTimeAndForgetsAfterAMinute() {
    var fastClock = VolatilityMeter()
    let last = (0..<20).map { fastClock.measure([reading(at: $0, move: 2_000, every: 100 * second)]) }.last
    #expect(abs((last ?? 0) - 200) <= 1)

    var meter = VolatilityMeter()
    let values = (0..<80).map { meter.measure([reading(at: $0, move: $0 < 10 ? 3_000 : 0)]) }
    #expect(values[69] > 300 && values[70] == 100)
  }

  @Test func extremeInputsDoNotTrap() {
    let extremes: [Int64] = [.min, -1, 0, 1, .max]
    var random = SeededRandom(seed: 1)
    func any() -> Int64 { extremes[Int(random.below(5))] }
    var meter = VolatilityMeter()
    for _ in 0..<2_000 {
      let index = IndexReading(time: any(), price: any(), dailyMove: any())
      #expect(VolatilityMeter.percents.contains(meter.measure([index])))
    }
  }
}
