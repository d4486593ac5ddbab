// TUNE-7: what validators learn from made-up finality.

import Primitives
import Testing
import Tuning

@Suite struct LearnerTests {
  private static let text = """
    novation-tuning 1
    name test
    profile 1 delay=1ms
    profile 2 timeout=300%
    if transactions <= 100
      learn 0 1
    else
      learn 0 1 2
    end
    """

  /// Four validators whose seconds are a little too long, and begin at different times.
  private struct Network {
    var selectors: [ProfileSelector]
    var now: Instant = 0

    init() throws {
      selectors = Array(repeating: ProfileSelector(model: try TuningModel(text: Array(text.utf8))), count: 4)
    }

    /// Returns each profile's share of the validators' seconds, in thousandths. `cost` is in milliseconds.
    @discardableResult
    mutating func run(_ seconds: Int, load: Int64 = 0, cost: (_ own: Int, _ all: [Int]) -> Int64?) -> [Int] {
      let features = Features([.transactions: load])
      var counts = [0, 0, 0]
      for turn in 0..<4 * seconds {
        now += 257 * ms
        let all = selectors.map(\.current)
        let finality = cost(all[turn % 4], all).map { $0 * ms }
        selectors[turn % 4].choose(by: features, finality: finality, wall: now + 12 * second, at: now)
        counts[all[turn % 4]] += 1
      }
      return counts.map { $0 * 250 / seconds }
    }
  }

  @Test func `TUNE-7: each context learns its own profile, and keeps it`() throws {
    var network = try Network()
    #expect(network.run(120) { own, _ in [20, 14, 1][own] }[2] == 0)
    network.run(120, load: 500) { own, _ in [200, 300, 140][own] }
    #expect(network.run(60) { own, _ in [20, 14, 1][own] }[1] == 950)
    #expect(network.run(60, load: 500) { own, _ in [200, 300, 140][own] }[2] == 950)
  }

  @Test(arguments: [100, 300] as [Int64])
  func `TUNE-7: profiles that are no better get less than a hundredth of the time`(cost: Int64) throws {
    var network = try Network()
    network.run(120, load: 500) { own, _ in own == 0 ? 100 : cost }
    #expect((991..<1_000).contains(network.run(1_500, load: 500) { own, _ in own == 0 ? 100 : cost }[0]))
  }

  @Test func `TUNE-7: a retest finds a profile that has become better`() throws {
    var network = try Network()
    network.run(60) { own, _ in own == 0 ? 20 : 40 }
    network.run(1_540) { own, _ in own == 0 ? 40 : 20 }
    #expect(network.run(60) { own, _ in own == 0 ? 40 : 20 }[1] == 1_000)
  }

  /// Profile 1 changes its user's cost by `own`, and that of each other validator by `others`.
  @Test(arguments: [(-30, 30, 0), (20, -20, 1)] as [(Int64, Int64, Int)])
  func `TUNE-7: validators learn what is best if all do it`(own: Int64, others: Int64, best: Int) throws {
    func cost(_ mine: Int, _ all: [Int]) -> Int64 { 100 + own * Int64(mine) + others * Int64(all.reduce(0, +) - mine) }
    var network = try Network()
    network.run(120, cost: cost)
    #expect(network.run(60, cost: cost)[best] == 1_000)
  }

  @Test(arguments: 1...5 as ClosedRange<UInt64>, [0, 1])
  func `TUNE-7: noise and stalls do not hide a clear difference`(seed: UInt64, best: Int) throws {
    var random = SeededRandom(seed: seed)
    func cost(_ own: Int, _: [Int]) -> Int64 {
      random.below(20) == 0 ? 2_000 : (own == best ? 2 : 3) * Int64(40 + random.below(21))
    }
    var network = try Network()
    network.run(150, cost: cost)
    #expect(network.run(50, cost: cost)[best] == 1_000)
  }

  @Test func `TUNE-7: without measurements nothing is tried`() throws {
    var network = try Network()
    #expect(network.run(60) { _, _ in nil }[0] == 1_000)
  }

  @Test func `TUNE-5, TUNE-7: a challenger that trips a guard has lost`() throws {
    var network = try Network()
    for _ in 0..<30 where network.selectors.contains(where: { $0.current == 0 }) { network.run(1) { _, _ in 10 } }
    try #require(network.selectors.allSatisfy { $0.current == 1 })
    let now = network.now
    for index in 0..<4 { network.selectors[index].noteNullified(inARow: 3, f: 1, at: now) }
    #expect(network.run(120) { _, _ in 10 }[0] == 1_000)
  }

  @Test func `TUNE-5, TUNE-7: under any measurements and clock a profile lasts three seconds`() throws {
    var selector = try Network().selectors[0]
    var random = SeededRandom(seed: 1)
    var (switchedAt, wall) = (0 as Int64, 0 as Int64)
    for step in 1...1_000 as ClosedRange<Int64> {
      let before = selector.current
      if random.below(3) == 0 { wall = Int64(truncatingIfNeeded: random.next()) }
      let cost = [Instant.min, 0, ms, .max][Int(random.below(4))]
      selector.choose(by: Features([.transactions: step % 200]), finality: cost, wall: wall, at: step * second)
      guard selector.current != before else { continue }
      #expect(step - switchedAt >= 3)
      switchedAt = step
    }
    #expect(selector.switches > 2)
  }

  @Test func `TUNE-7: a learning leaf reads back, and needs guards and a choice`() throws {
    let model = try TuningModel(text: Array(Self.text.utf8))
    #expect(try TuningModel(text: Array(model.text.utf8)) == model)
    #expect(Tuner(model: model).finality != nil && Tuner(model: .fixed(.heuristic)).finality == nil)
    for leaf in ["learn", "learn 1", "learn 1 1", "learn 0 3", "learn 0 -1", "learn 0 x"] {
      #expect(throws: ModelError.self) {
        try TuningModel(text: Array(Self.text.replacing("learn 0 1 2", with: leaf).utf8))
      }
    }
    #expect(throws: ModelError.self) {
      try TuningModel(name: "test", profiles: model.profiles, tree: .learn([0, 1]), isGuarded: false)
    }
  }

  @Test func `TUNE-7: a second costs the 90th percentile of a sample, with failures`() {
    var meter = FinalityMeter()
    // Every tenth is timed.
    for step in 1...100 as ClosedRange<Int64> {
      meter.noteSubmission(of: .zero, at: step * ms)
      meter.noteFinal(.zero, at: step * ms + step)
    }
    meter.noteSubmission(of: .zero, at: second)
    var costs = (1...4).map { meter.measure(at: $0 * second) }
    meter.noteRefusal(at: 4 * second)
    costs.append(meter.measure(at: 5 * second))
    #expect(costs == [81, nil, FinalityMeter.failure, nil, FinalityMeter.failure])
  }
}
