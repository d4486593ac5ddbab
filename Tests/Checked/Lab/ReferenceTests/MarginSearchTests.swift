import RandomMarkets
import TestSupport
import Testing

struct MarginSearchTests {
  /// At full volume, 250 portfolios in each of 1,000 markets for each of the four subjects.
  @Test(arguments: MarginSearch.Subject.allCases)
  func `MARGIN-1, MARGIN-2, MARGIN-3, MARGIN-4, MARGIN-6: no search finds a loss beyond the margin`(
    subject: MarginSearch.Subject
  ) {
    var closest = 0.0
    for seed in 1...TestVolume.choose(quick: 20, full: 1_000) as ClosedRange<UInt64> {
      var search = MarginSearch(seed: seed)
      let finding = search.search(subject, portfolios: TestVolume.choose(quick: 100, full: 250))
      #expect(finding.ratio <= (subject == .longOptions ? 1.0001 : 1 / 0.99), "seed \(seed): \(finding.description)")
      closest = max(closest, finding.ratio)
    }
    print("\(subject): the largest ratio is \(closest)")
    #expect(closest > 0.95)
  }

}
