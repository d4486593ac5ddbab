// TUNE-6: the statistics of an evaluation, on made-up runs.

import Primitives
import Testing
import Training

@Suite struct BootstrapTests {
  @Test func intervalsCoverTheTruthAboutNineteenTimesInTwenty() {
    var random = SeededRandom(seed: 7)
    let bootstrap = Bootstrap(regimes: 1, runs: 30, seed: 1)
    func draw(scale: Instant) -> [RunSet] {
      [RunSet((0..<30).map { _ in ([], scale * Instant(500 + random.below(1_000))) })]
    }
    let covered = (0..<40).count { _ in
      let ratio = bootstrap.compare(draw(scale: 4), with: draw(scale: 5)) { $0.processorTime(weights: $1) }.overall
      return ratio.low <= 0.8 && 0.8 <= ratio.high && ratio.high - ratio.low < 0.35
    }
    #expect(covered >= 34)
  }
}
