import Benchmarks
import Experiments
import Testing

@Suite struct FinalityComparisonTests {
  /// 1 to 100 ms.
  private let ramp = (1...100).map { Int64($0) * 1_000_000 }

  @Test func aUniformSlowdownIsItsOwnRatioAndInterval() throws {
    let pair = FinalityComparison.Pair(loaded: ramp.reversed().map { 2 * $0 }, quiet: ramp)
    let result = try #require(FinalityComparison(Array(repeating: pair, count: 4)))
    #expect(result.withBatches.samples == 400 && result.withoutBatches.p99Milliseconds == 99)
    #expect([result.p50Ratio, result.p99Ratio, result.p99RatioLow, result.p99RatioHigh] == [2, 2, 2, 2])
  }

  @Test func oneStalledWindowShowsInThePooledTailAndWidensTheInterval() throws {
    let calm = FinalityComparison.Pair(loaded: ramp, quiet: ramp)
    let stalled = FinalityComparison.Pair(
      loaded: ramp.dropLast(20) + Array(repeating: 990_000_000, count: 20), quiet: ramp)
    let result = try #require(FinalityComparison(Array(repeating: calm, count: 9) + [stalled]))
    #expect(result.p50Ratio == 1 && result.p99Ratio == 10)
    #expect(result.p99RatioLow == 1 && result.p99RatioHigh == 10)
  }

  @Test func aWindowWithoutOrdersGivesNoFigure() {
    #expect(FinalityComparison([]) == nil)
    #expect(FinalityComparison([.init(loaded: ramp, quiet: ramp), .init(loaded: [], quiet: ramp)]) == nil)
  }
}
