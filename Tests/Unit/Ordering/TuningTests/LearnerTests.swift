// TUNE-12: what validators learn from made-up finality.

import Primitives
import Testing
import Tuning

@Suite struct LearnerTests {
  @Test(arguments: [100, 50] as [Int64])
  func `TUNE-12: waiting gets less than a hundredth of the time if it is no better`(cost: Int64) {
    var committee = TunedCommittee()
    committee.run(5)
    #expect((991..<1_000).contains(committee.run(2_100) { $0 ? cost : 100 }))
  }

  @Test func `TUNE-12: validators stop naming a leader if waiting is faster, and resume when it no longer is`() {
    var committee = TunedCommittee()
    committee.run(2_100) { $0 ? 100 : 40 }
    #expect(committee.run(60) { $0 ? 100 : 40 } == 0)
    committee.run(2_100) { $0 ? 40 : 100 }
    #expect(committee.run(60) { $0 ? 40 : 100 } == 1_000)
  }

  @Test(arguments: [false, true])
  func `TUNE-12: another slow leader, or ten minutes without clients, begin the learning anew`(isIdle: Bool) {
    var committee = TunedCommittee()
    committee.run(2_100) { $0 ? 100 : 40 }
    #expect(committee.passedOver == [])
    if !isIdle { committee.distances.swapAt(2, 3) }
    committee.run(isIdle ? 600 : 2)
    #expect(committee.passedOver == [isIdle ? 3 : 2])
  }

  @Test(arguments: 1...5 as ClosedRange<UInt64>)
  func `TUNE-12: noise and stalls do not hide a clear difference`(seed: UInt64) {
    var random = SeededRandom(seed: seed)
    var committee = TunedCommittee()
    let share = committee.run(4_200) { random.below(20) == 0 ? 900 : ($0 ? 2 : 3) * Int64(40 + random.below(21)) }
    #expect(share > 990)
  }

  @Test(arguments: [false, true])
  func `TUNE-12: nothing is tried without clients, or in a volatile market`(hasClients: Bool) {
    var committee = TunedCommittee()
    committee.move = hasClients ? 300 : 0
    committee.run(5)
    #expect(committee.run(1_100) { _ in hasClients ? 50 : nil } == 1_000)
  }

  @Test func `TUNE-12: a second costs the 90th percentile of a sample, with failures`() {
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
