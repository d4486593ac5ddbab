// TUNE-2: the features follow what is measured, in their stated units.

import Primitives
import Testing
import Tuning

func conditions(roundTrip: Instant? = 2 * ms, indices: [IndexReading] = []) -> Conditions {
  Conditions(roundTrip: roundTrip.map { ($0, $0 / 4) }, reached: 3, validators: 4, delay: 10 * ms, indices: indices)
}

/// An index that alternates between two prices `move` parts per million apart, where margins assume 2.94 % a day. That is
/// 100 parts per million in a second.
func reading(at step: Int64, move: Int64, every interval: Instant = second) -> IndexReading {
  IndexReading(time: step * interval, price: 100_000_000_000 + step % 2 * move * 100_000, dailyMove: 29_394)
}

@Suite struct FeatureTests {
  private func batch(_ count: Int) -> [[UInt8]] { Array(repeating: Array(repeating: 0, count: 200), count: count) }

  @Test func tune2_eachFeatureHasItsUnit() {
    var meter = FeatureMeter()
    meter.noteBatch(batch(30), isOwn: true)
    meter.noteBatch(batch(160), isOwn: false)
    for _ in 0..<10 { meter.noteRefusal(bytes: 200) }
    for time in [ms, 3 * ms] { meter.noteSync(took: time) }
    meter.noteVerification(of: 160, took: 8 * ms)
    #expect(
      meter.measure(conditions(), after: 2 * second)
        == Features([
          .transactions: 100, .bytes: 20_000, .localTransactions: 20, .roundTrip: 2_000, .roundTripSpread: 500,
          .journalSync: 2_000, .verification: 50_000, .reached: 75, .validators: 4, .volatility: 100, .delay: 10_000,
        ]))
  }

  @Test func tune2_aLateTickDoesNotRoundASmallRateAway() {
    var meter = FeatureMeter()
    meter.noteBatch(batch(1), isOwn: true)
    #expect(meter.measure(conditions(), after: second + 100 * ms)[.localTransactions] == 1)
  }

  @Test func tune2_ratesDecayAndDurationsAreKept() {
    var meter = FeatureMeter()
    meter.noteBatch(batch(800), isOwn: false)
    meter.noteSync(took: ms)
    let seconds = (0..<20).map { _ in meter.measure(conditions(), after: second) }
    #expect(seconds.prefix(4).map { $0[.transactions] } == [800, 400, 200, 100])
    #expect(seconds.last?[.transactions] == 0 && seconds.last?[.journalSync] == 1_000)
    meter.noteSync(took: 9 * ms)
    #expect(meter.measure(conditions(), after: second)[.journalSync] == 3_000)
  }

  @Test(arguments: [(0, 100), (50, 100), (200, 200), (350, 350), (5_000, 400)] as [(Int64, Int64)])
  func tune2_volatilityIsRelativeToTheMarginsAndClamped(move: Int64, expected: Int64) {
    var meter = VolatilityMeter()
    let values = (0..<70).map { meter.measure([reading(at: $0, move: 0), reading(at: $0, move: move)]) }
    #expect(values.prefix(4).allSatisfy { $0 == 100 })
    #expect(values.dropFirst(4).allSatisfy { abs($0 - expected) <= 1 })
  }

  @Test func tune2_volatilityUsesMarketTimeAndForgetsAfterAMinute() {
    var fastClock = VolatilityMeter()
    let last = (0..<20).map { fastClock.measure([reading(at: $0, move: 2_000, every: 100 * second)]) }.last
    #expect(abs((last ?? 0) - 200) <= 1)

    var meter = VolatilityMeter()
    let values = (0..<80).map { meter.measure([reading(at: $0, move: $0 < 10 ? 3_000 : 0)]) }
    #expect(values[69] > 300 && values[70] == 100)
  }

  @Test func tune2_extremeInputsDoNotTrap() {
    let extremes: [Int64] = [.min, -1, 0, 1, .max]
    var random = SeededRandom(seed: 1)
    func any() -> Int64 { extremes[Int(random.below(5))] }
    var meter = FeatureMeter()
    for _ in 0..<2_000 {
      meter.noteSync(took: any())
      meter.noteVerification(of: Int(any()), took: any())
      meter.noteRefusal(bytes: Int(any()))
      let index = IndexReading(time: any(), price: any(), dailyMove: any())
      let features = meter.measure(conditions(roundTrip: any(), indices: [index]), after: any())
      #expect(VolatilityMeter.percents.contains(features[.volatility]) && features[.bytes] >= 0)
    }
  }
}
