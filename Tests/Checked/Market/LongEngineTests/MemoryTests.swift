// Matching takes no memory once the books have had their size.

import AllocationCounter
import Clearing
import Primitives
import Testing

@testable import EngineFixtures

#if DEBUG
  private let isOptimised = false
#else
  private let isOptimised = true
#endif

@Suite(.enabled(if: isOptimised, "unoptimised code allocates")) struct MemoryTests {
  /// Blocks with as many transactions and twice the matches: what a transaction and a block need is the same in both.
  @Test func `A match allocates nothing in a steady state`() {
    let market = MeasuredMarket(accounts: 16, strikes: 1, expiries: 1)
    func block(of actions: Int) -> (allocations: Int, matches: Int) {
      let inputs = market.band(count: 16, actions: actions)
      let before = allocation_count()
      market.apply(inputs)
      let after = allocation_count()
      return (Int(after - before), market.result.outcomes.reduce(0) { $0 + $1.fills.count })
    }
    for _ in 0..<20 { _ = block(of: 64) }
    let (few, many) = (block(of: 32), block(of: 64))
    print("\(few.allocations) allocations for \(few.matches) matches, \(many.allocations) for \(many.matches)")
    #expect(many.matches == 2 * few.matches && few.matches > 200)
    #expect(many.allocations <= few.allocations + 16)
  }
}
