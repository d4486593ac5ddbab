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
    var search = Search(seed: 1, version: newestProtocolVersion, usesNewerActions: true)
    let finding = search.first(within: 120)
    #expect(finding?.description == nil)
    #expect(search.niches > 50)
  }

  @Test(arguments: [
    // One expiry is in doubt during a gap.
    "0.7uq8jr36io0.9qtou3gn4.20vrbk9reo.ndwj8z3pn6gox",
    // A debtor tries to pay a fee out of an open step.
    "0.aym6n6yo.dbgzwpw5szk.4o3o1ndg0pe3up.b13f5zt2hhtkap.34894havwzbwg.e9",
    // One leg sells above its mark, and so pays for the other.
    "0.742mfc9se80.bgnw2r5f8rj9c1.2ux7huxrbim80.2h8hslz17x2ww.g.fbu7zjxanl6p",
    // A pool is cured while one of its prices is in doubt.
    "0.hty752m2ku8.36fsj7cw.1du.jh89qf662krup",
    // During an auction, a victim can afford a bid only if its price pays the fee.
    "eq.58guijzebk0.4npmuj9c.cmj3d5uadxc.9vd5.nsgxqah9hjy77l.a9gqo.ce7paw02bk1.52n546brp0hmgx",
  ])
  func rareSequencesKeepThePromises(text: String) throws {
    #expect(Run(try #require(Plan(text)), version: newestProtocolVersion).breaches == [])
  }

  /// Alice buys on least margin, imposes a measure, and the price slides against her.
  @Test(arguments: [
    ("0.0.2rrvthnxtz.5gv2rma270x9hhj4.26zkouhga2o1", "halt"),
    ("0.0.2rrvthnxtz.5gv6nro3833e9ybk.26zkouhga2o1", "reduceOnly"),
    ("0.0.2rrvthnxtz.5gvajx24959j2f40.26zkouhga2o1", "margin +400 %"),
  ])
  func theRiskManagerCannotShelterHerOwnAccount(text: String, measure: String) throws {
    let run = Run(try #require(Plan(text)), version: newestProtocolVersion, isNarrated: true)
    #expect(run.transcript.contains("    \(measure) of BTC is imposed"))
    #expect(run.transcript.contains { $0.hasPrefix("    alice is at stage") })
    #expect(run.breaches == [])
  }

  @Test func theRefereeNoticesAHouseThatIgnoresAMeasure() {
    #expect(MeasureDrill.halt(isFaulty: false) + MeasureDrill.raise(isFaulty: false) == [])
    #expect(MeasureDrill.halt(isFaulty: true).map(\.kind) == ["HALT-7: an order keeps its old price after a halt"])
    let kinds = MeasureDrill.raise(isFaulty: true).map(\.kind)
    #expect(kinds.contains("5: a forced fill costs more than 2 % of the margin freed"))
  }

  @Test(arguments: ["", "0.!", "zzzzzz.1"]) func textThatIsNoPlanIsRefused(text: String) { #expect(Plan(text) == nil) }
}
