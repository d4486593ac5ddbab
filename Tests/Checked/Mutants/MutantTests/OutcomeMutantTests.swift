// Each outcome of a whole run has a bug that the search for outcomes finds by itself.

import Primitives
import ProfitSearch
import Testing

extension MutantTests {
  /// `make search-profit ARGS='--promises outcomes --mutant NAME --seed N'` repeats a search, and prints what it finds.
  @Test(arguments: [
    (2, Mutant.gapSlackWithoutFee, 1), (3, .feeCountsAsGapDebt, 8), (4, .lostHedgeUnrepaired, 1),
    (5, .repairTradesDoubtedOptions, 2), (6, .basisUnbounded, 1),
  ])
  func `GAP-6, STOP-16, BASIS-1: the search finds a mutant of each outcome`(outcome: Int, mutant: Mutant, seed: UInt64)
    throws
  {
    Mutant.active = mutant
    defer { Mutant.active = nil }
    var search = Search(seed: seed, promises: .outcomes)
    let found = search.first(within: 3_000)
    let finding = try #require(found)
    #expect(finding.kind.hasPrefix("outcome \(outcome): "))
    Mutant.active = nil
    #expect(Episode(finding.plan).breaches == [])
  }
}
