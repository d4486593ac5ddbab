// A sample of the search for unfair funding, cheap enough for a build without optimisation.

import Primitives
import ProfitSearch
import Testing

@Suite struct FundingSearchTests {
  @Test func `PERP-3 to PERP-6: a short search finds no unfair funding`() {
    var search = Search(seed: 1, promises: .funding, hasNewTerms: true)
    let finding = search.first(within: 24)
    #expect(finding?.description == nil)
    #expect(search.niches > 0)
  }

  /// Alice sells a contract to the maker and bids 130 USD above the index. Ten rounds follow, of which the last five pay her.
  @Test func `PERP-6: a bid that anybody could take earns the premium fairly`() throws {
    let played = try #require(Plan("0.jpioatj6t54.0.a")).replay(promises: .funding)
    let payments = played.transcript.filter { $0.contains("a long BTC-PERP") }
    #expect(payments == ["    a long BTC-PERP pays 0.017"])
    #expect(played.breaches == [])
  }
}
