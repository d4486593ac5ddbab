// TUNE-5: what stands between the tree's choice and the profile in force.

import Primitives
import Testing
import Tuning

@Suite struct GuardTests {
  private let model: TuningModel

  /// Profile 1 up to 100 transactions a second, profile 2 up to 1,000.
  init() throws {
    model = try TuningModel(
      name: "test", profiles: [.heuristic, Profile(pause: ms, expeditesPrices: true), Profile(pause: 2 * ms)],
      tree: .split(.transactions, atMost: 100, .leaf(1), .leaf(2)), ranges: [FeatureRange(.transactions, 0...1_000)])
  }

  /// The profile in force after each second, from `start` on.
  private func profiles(_ selector: inout ProfileSelector, loads: [Int64], from start: Int64 = 0) -> [Int] {
    loads.enumerated().map { place, load in
      selector.choose(by: Features([.transactions: load]), at: (start + Int64(place)) * second)
      return selector.current
    }
  }

  @Test func tune5_aSwitchNeedsThreeEqualChoices() {
    var selector = ProfileSelector(model: model)
    #expect(
      profiles(&selector, loads: [0, 0, 0, 500, 500, 0, 500, 500, 500, 0]) == [0, 0, 1, 1, 1, 1, 1, 1, 2, 2])
    #expect(selector.switches == 2 && selector.guardTrips == 0)
  }

  @Test func tune5_aFeatureOutOfRangeRestoresProfileZeroForAMinute() {
    var selector = ProfileSelector(model: model)
    #expect(profiles(&selector, loads: [0, 0, 0, 1_001, 0, 1_001]) == [0, 0, 1, 0, 0, 0])
    #expect(selector.guardState == .outOfRange(.transactions, until: 65 * second) && selector.guardTrips == 1)
    let later = profiles(&selector, loads: Array(repeating: 0, count: 62), from: 6)
    #expect(later == Array(repeating: 0, count: 61) + [1])
    #expect(selector.guardState == nil)
  }

  @Test(arguments: [0, 1, 10]) func tune5_fPlusTwoNullifiedViewsRestoreProfileZero(f: Int) {
    var selector = ProfileSelector(model: model)
    _ = profiles(&selector, loads: [0, 0, 0])
    selector.noteNullified(inARow: f + 1, f: f, at: 3 * second)
    #expect(selector.current == 1 && selector.guardState == nil)
    selector.noteNullified(inARow: f + 2, f: f, at: 3 * second)
    #expect(selector.current == 0 && selector.guardState == .nullifiedViews(until: 63 * second))
  }

  @Test func aFixedSettingIsInForceFromTheStartAndStays() {
    let profile = Profile(timeout: .fixed(50 * ms))
    var tuner = Tuner(model: .fixed(profile))
    #expect(tuner.profile == profile && tuner.guardState == nil)
    let changed = tuner.enterView(nullifiedInARow: 100, f: 1, at: 0)
    #expect(!changed && tuner.profile == profile)
  }

  @Test func theTreeWaitsForMeasurementsWithoutTrippingAGuard() {
    var tuner = Tuner(model: model)
    for step in 0..<10 as Range<Int64> { _ = tuner.measure(conditions(roundTrip: nil), at: step * second) }
    _ = tuner.enterView(nullifiedInARow: 5, f: 1, at: 9 * second)
    #expect(tuner.guardState == .warmingUp && tuner.features != nil)
    #expect(!tuner.isDue(at: 10 * second - 1) && tuner.isDue(at: 10 * second))
    let changes = (10..<14 as Range<Int64>).map { tuner.measure(conditions(), at: $0 * second) }
    #expect(changes == [false, false, true, false] && tuner.profile == model.profiles[1])
  }

  @Test func whatArrivesBeforeTheClockStartsIsNotLoad() {
    var tuner = Tuner(model: model)
    tuner.meter.noteBatch(Array(repeating: [0], count: 4_000), isOwn: true)
    for step in 0..<5 as Range<Int64> { _ = tuner.measure(conditions(), at: step * second) }
    #expect(tuner.features?[.transactions] == 0 && tuner.profileNumber == 1)
  }

  @Test func withoutAModelFeaturesAreMeasuredAndNothingChanges() {
    var tuner = Tuner(model: nil)
    let changes = (0..<10 as Range<Int64>).map { tuner.measure(conditions(), at: $0 * second) }
    #expect(!changes.contains(true) && tuner.profile == .heuristic && tuner.guardState == nil)
    #expect(tuner.features?[.roundTrip] == 2_000)
  }

  @Test(arguments: [(140, false), (160, true)] as [(Int64, Bool)])
  func tune3_onlyAVolatileMarketSkipsGathering(move: Int64, skips: Bool) {
    var tuner = Tuner(model: .fixed(model.profiles[1]))
    for step in 0..<10 as Range<Int64> {
      _ = tuner.measure(conditions(indices: [reading(at: step, move: move)]), at: step * second)
    }
    #expect(tuner.skipsGathering == skips && tuner.sealsObservations)
  }

  @Test func pace7_theOperatorsIntervalIsTheLeastPauseOfEveryProfile() {
    #expect(Tuner(model: nil, minimumPause: 25 * ms).profile == Profile(pause: 25 * ms))
    #expect(Tuner(model: model, minimumPause: 25 * ms).profile == Profile(pause: 25 * ms), "also under a guard")
    for (chosen, inForce) in [(2 * ms, 25 * ms), (40 * ms, 40 * ms)] {
      let tuner = Tuner(model: .fixed(Profile(batchDelay: ms, pause: chosen)), minimumPause: 25 * ms)
      #expect(tuner.profile == Profile(batchDelay: ms, pause: inForce))
    }
  }

  @Test func tune3_expeditedPricesSuspendThePauseForTheirRound() {
    for (number, during) in [(1, 0), (2, 2 * ms)] {
      var tuner = Tuner(model: .fixed(model.profiles[number]))
      tuner.noteObservation(roundEnds: 30 * ms)
      #expect(tuner.pause(at: 29 * ms) == during && tuner.pause(at: 30 * ms) == model.profiles[number].pause)
    }
  }
}
