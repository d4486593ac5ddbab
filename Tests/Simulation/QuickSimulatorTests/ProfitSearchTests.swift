// A sample of the profit search, cheap enough for a build without optimisation.

import Primitives
import ProfitSearch
import Testing

@Suite struct ProfitSearchTests {
  @Test func version3BreaksAPromiseAndTheFindingReplays() throws {
    var search = Search(seed: 1, version: 3)
    let found = search.first(within: 200)
    let finding = try #require(found)
    let plan = try #require(Plan(finding.plan.description))
    #expect(Run(plan, version: 3).breaches.map(\.kind).contains(finding.kind))
    #expect(Run(plan, version: newestProtocolVersion).breaches == [])
  }

  @Test func theNewestVersionKeepsItsPromises() {
    var search = Search(seed: 1, version: newestProtocolVersion)
    let finding = search.first(within: 120)
    #expect(finding?.description == nil)
    #expect(search.niches > 50)
  }

  @Test(arguments: ["", "0.!", "zzzzzz.1"]) func textThatIsNoPlanIsRefused(text: String) { #expect(Plan(text) == nil) }
}
