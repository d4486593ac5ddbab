// The search for unfair funding finds bugs in the premium by itself.

import Primitives
import ProfitSearch
import Testing

extension MutantTests {
  /// `make search-profit ARGS='--promises funding --mutant NAME'` repeats a search, and prints what it finds.
  @Test(arguments: [Mutant.premiumUnlimited, .premiumCountsWithdrawnOrder, .premiumPassesBlockedBook])
  func `PERP-6: the search finds a premium that is not earned`(mutant: Mutant) throws {
    Mutant.active = mutant
    defer { Mutant.active = nil }
    var search = Search(seed: 1, promises: .funding)
    let found = search.first(within: 10_000)
    let finding = try #require(found)
    Mutant.active = nil
    #expect(finding.plan.replay(promises: .funding).breaches == [])
  }
}
