import RandomMarkets
import TestSupport
import Testing

@Suite struct CacheAuditTests {
  @Test func `Events and roots do not depend on caches or rollbacks`() {
    var trades = 0
    for seed in 3_600..<3_600 + TestVolume.choose(quick: 3, full: 36) as Range<UInt64> {
      var audit = CacheAudit(seed: seed)
      let difference = audit.run(blocks: TestVolume.choose(quick: 150, full: 400))
      #expect(difference == nil, "seed \(seed)")
      trades += audit.trades
    }
    #expect(trades > 0)
  }
}
