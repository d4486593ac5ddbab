// Random markets full of defaults, in which a block may review only one or two accounts.

import RandomMarkets
import TestSupport
import Testing

@Suite struct SpreadReviewDifferentialTests {
  @Test func `WATCH-2 to WATCH-4: the engine and the model review the same accounts in each block`() {
    let isEnough: ([Int]) -> Bool = { leftWaiting in leftWaiting.contains { $0 > 0 } }
    let leftWaiting = TestVolume.runs(4, of: 501...540 as ClosedRange<UInt64>, until: isEnough) { seed in
      var run = Differential(seed: seed, regime: .defaults)
      run.limitReviews(to: seed.isMultiple(of: 4) ? 2 : 1)
      let difference = run.run(commands: 1_500)
      #expect(difference == nil, "seed \(seed)")
      return run.accountsLeftWaiting
    }
    #expect(isEnough(leftWaiting))
  }

  @Test func `WATCH-3: whom a block reviews does not depend on caches or rollbacks`() {
    var leftWaiting = 0
    for seed in TestVolume.first(3, of: 551...570 as ClosedRange<UInt64>) {
      var audit = CacheAudit(seed: seed, regime: .defaults)
      audit.limitReviews(to: 1)
      #expect(audit.run(blocks: TestVolume.choose(quick: 150, full: 400)) == nil, "seed \(seed)")
      leftWaiting += audit.accountsLeftWaiting
    }
    #expect(leftWaiting > 0)
  }
}
