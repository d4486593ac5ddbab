import Consensus
import Primitives
import Testing

@Suite struct FallbackPolicyTests {
  private func policy(_ n: Int) -> FallbackPolicy { FallbackPolicy(validators: n, faults: (n - 1) / 3) }

  @Test(arguments: [(1, 4), (4, 4), (12, 4), (13, 5), (22, 8), (256, 8)] as [(Int, View)])
  func `ASYNC-1: the fallback needs f + 1 views without a final block, from four to eight`(n: Int, views: View) {
    #expect(!policy(n).isInFallback(in: 100 + views, highestFinalView: 100, isLastFinalElected: false))
    #expect(policy(n).isInFallback(in: 101 + views, highestFinalView: 100, isLastFinalElected: false))
  }

  @Test func `ASYNC-1: a final candidate keeps the fallback on`() {
    #expect(policy(4).isInFallback(in: 101, highestFinalView: 100, isLastFinalElected: true))
  }

  @Test func `ASYNC-1: the highest views do not overflow`() {
    #expect(!policy(4).isInFallback(in: .max, highestFinalView: .max - 1, isLastFinalElected: false))
  }

  @Test(arguments: [(1, 4), (4, 5), (6, 5), (7, 4), (10, 7), (30, 7), (210, 11)] as [(Int, View)])
  func `ASYNC-7: the period is the smallest from 4 on without a factor of n`(n: Int, period: View) {
    #expect((1...2 * period).filter(policy(n).isReserved) == [period, 2 * period])
  }

  @Test func `ASYNC-7: every validator leads one of any n reserved views in a row`() {
    for n in 1...256 {
      let reserved = (View(1000)...).lazy.filter(policy(n).isReserved).prefix(n)
      #expect(Set(reserved.map { $0 % View(n) }).count == n)
    }
  }
}
