// TUNE-1, TUNE-3 and TUNE-4 on made-up losses whose best answer is known.

import Primitives
import Testing
import Training
import Tuning

@Suite struct TreeFitterTests {
  private let fitter = TreeFitter(
    features: [.transactions, .roundTrip, .journalSync], regimesPerLeaf: 3, splitCost: 50)

  /// One example for each of 200 regimes with uniform features below 1,000. The best profile saves 100, and the others but
  /// profile zero cost 100.
  private func examples(seed: UInt64, noise: UInt64 = 0, best: (Features) -> Int) -> [Example] {
    var random = SeededRandom(seed: seed)
    return (0..<200).map { regime in
      var features = Features()
      for feature in fitter.features { features[feature] = Int64(random.below(1_000)) }
      let losses: [Int64] = (0..<4).map {
        $0 == 0 ? 0 : ($0 == best(features) ? -100 : 100) + Int64(random.below(2 * noise + 1)) - Int64(noise)
      }
      return Example(regime: regime, features: features, losses: losses)
    }
  }

  @Test(arguments: [1, 2, 3] as [UInt64]) func aNoisyRuleIsRecoveredAndHoldsOnOtherRegimes(seed: UInt64) {
    func rule(_ features: Features) -> Int {
      features[.roundTrip] > 600 ? 1 : features[.transactions] > 500 ? 2 : 0
    }
    let tree = fitter.fit(examples(seed: seed, noise: 80, best: rule))
    let right = examples(seed: seed + 100, best: rule).count { tree.choice(for: $0.features) == rule($0.features) }
    #expect(right >= 190)
    #expect(tree.depth <= 3)
  }

  @Test func depthIsBounded() {
    let tree = fitter.fit(examples(seed: 1) { 1 + Int($0[.roundTrip] / 60 % 2) })
    #expect(tree.depth == 3)
  }

  @Test func aSplitThatSavesLessThanItCostsIsPruned() {
    let data = examples(seed: 1) { $0[.journalSync] > 900 ? 3 : 0 }
    let saving = 100 * Int64(data.count { $0.losses[3] < 0 })
    var fitter = fitter
    fitter.splitCost = saving - 1
    #expect(fitter.fit(data).leaves == [0, 3])
    fitter.splitCost = saving
    #expect(fitter.fit(data) == .leaf(0))
  }

  @Test func oneLuckyRegimeGetsNoLeafHoweverManyExamplesItHas() {
    let lucky = Example(regime: 999, features: Features([.roundTrip: 5_000]), losses: [0, -3, 100, 100])
    let data = examples(seed: 1) { _ in 0 } + Array(repeating: lucky, count: 40)
    #expect(fitter.fit(data) == .leaf(0))
    var trusting = fitter
    trusting.regimesPerLeaf = 1
    #expect(trusting.fit(data).choice(for: lucky.features) == 1)
  }

  @Test func aFeatureThatIsNotListedIsNotUsed() {
    var blind = fitter
    (blind.features, blind.splitCost) = ([.transactions], 1_000)
    #expect(blind.fit(examples(seed: 1) { $0[.roundTrip] > 700 ? 1 : 0 }) == .leaf(0))
  }

  @Test func noExamplesGiveProfileZero() { #expect(fitter.fit([]) == .leaf(0)) }

  @Test func selectionPrefersAProfileThatHelpsElsewhereToANearCopy() {
    let losses: [[Int64]] = [[0, -49, -50, 90], [0, -49, -50, 90], [0, 10, 10, -20]]
    #expect(ProfileSelection.select(3, losses: losses) == [0, 2, 3])
    #expect(ProfileSelection.select(8, losses: losses) == [0, 2, 3, 1])
  }

  @Test func volatileMarketsBuySpeedWithProcessorTime() {
    let eager = Loss(p99: 95, of: 100, processorTime: 140, of: 100)
    #expect(eager.value(volatility: 100) == 500)
    #expect(eager.value(volatility: 400) == -1_000)
  }

  @Test func aRiseBeyondFivePercentWeighsMoreAndIsCapped() {
    func loss(_ p99: Instant) -> Int64 { Loss(p99: p99, of: 100, processorTime: 1, of: 1).value(volatility: 100) }
    #expect(loss(105) == -loss(95))
    #expect(loss(120) > -loss(80))
    #expect(loss(1_000) == loss(10 * Duration64.second))
  }
}
