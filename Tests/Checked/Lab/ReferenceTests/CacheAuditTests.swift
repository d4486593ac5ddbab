import Primitives
import RandomMarkets
import TestSupport
import Testing

@Suite struct CacheAuditTests {
  @Test(arguments: 1...newestProtocolVersion)
  func `Events and roots do not depend on caches or rollbacks`(version: ProtocolVersion) {
    var trades = 0
    let first = 600 * UInt64(version)
    for seed in first..<first + TestVolume.choose(quick: 3, full: 12) {
      var audit = CacheAudit(seed: seed, version: version)
      let difference = audit.run(blocks: TestVolume.choose(quick: 150, full: 400))
      #expect(difference == nil, "seed \(seed)")
      trades += audit.trades[version, default: 0]
    }
    #expect(trades > 0)
  }
}
