// TUNE-9 to TUNE-11 and TUNE-13: who is passed over, and when nobody is.

import Primitives
import Testing
import Tuning

@Suite struct PassingOverTests {
  @Test func `TUNE-9: a peer becomes slow above three round trips, and stays so down to two`() {
    var committee = TunedCommittee()
    let verdicts = [35, 36, 26, 25, 35].map { (distance: Int64) in
      committee.distances[3] = distance
      committee.run(2)
      return committee.passedOver
    }
    #expect(verdicts == [[], [3], [3], [], []])
  }

  @Test(
    arguments: [([10, 10, 146, 146], []), ([1, 1, 1, 7], []), ([5, 90, 5, 5, 5, 80, 5], [1, 5])] as [([Int64], [Int])])
  func `TUNE-9: only validators that a quorum can do without are slow`(distances: [Int64], slow: [Int]) {
    var committee = TunedCommittee(distances: distances)
    committee.run(2)
    #expect(committee.passedOver == slow)
  }

  @Test func `TUNE-9: any measurements name at most f others`() {
    let extremes: [Instant?] = [nil, 0, 1, ms, second, .max]
    var random = SeededRandom(seed: 1)
    var tuner = TunedCommittee(distances: Array(repeating: 1, count: 7)).tuners[0]
    for step in 1...2_000 as ClosedRange<Instant> {
      let roundTrips = [0] + (1..<7).map { _ in extremes[Int(random.below(6))] }
      _ = tuner.measure(
        roundTrips: roundTrips, indices: [], wall: Int64(truncatingIfNeeded: random.next()), at: step * second)
      #expect(tuner.named.count <= 2 && !tuner.named.contains(0))
    }
    #expect(tuner.switches > 10)
  }

  @Test func `TUNE-10: it takes a quorum, whose names lapse`() {
    var divided = TunedCommittee(heuristic: [1])
    #expect(divided.run(10) == 0 && divided.tuners[0].named == [3] && divided.tuners[1].slowLeaders == [3])

    var committee = TunedCommittee()
    committee.run(2)
    #expect(committee.tuners[3].isPassedOver(3, at: committee.now), "the slow validator knows")
    committee.silent = [2]
    committee.run(1)
    #expect(committee.passedOver == [3])
    committee.run(2)
    #expect(committee.passedOver == [])
  }

  @Test func `TUNE-10: a peer counts once, and not at all with more than f names`() {
    var tuner = TunedCommittee().tuners[0]
    for _ in 0..<3 { tuner.hear([3], from: 1, at: 0) }
    tuner.hear([2, 3], from: 2, at: 0)
    #expect(tuner.support(against: 3, at: 0) == 1 && tuner.support(against: 2, at: 0) == 0)
  }

  @Test func `TUNE-11: a leader gets its time after two views without a block, and in a new committee`() {
    var committee = TunedCommittee()
    committee.run(2)
    #expect(committee.view(of: 2, hasBlock: true) == false)
    #expect((0...2).map { committee.view(of: 3, hasBlock: $0 == 2, after: $0) } == [true, true, false])
    #expect(committee.tuners[0].viewsPassedOver == 2)
    committee.tuners[0].begin(as: 0, quorum: 3, faults: 1)
    #expect(committee.view(of: 3, hasBlock: true) == false)
  }

  @Test(arguments: TuningGuards.Reason.allCases)
  func `TUNE-13: a guard withdraws the names for a minute`(reason: TuningGuards.Reason) {
    var committee = TunedCommittee()
    committee.run(2)
    for step in 0..<3 {
      #expect(committee.tuners[0].guards.state(at: committee.now) == nil)
      switch reason {
      case .leaderKeepsUp: committee.view(of: 3, hasBlock: true)
      case .nullifiedViews: committee.view(of: ValidatorIndex(step), hasBlock: false, after: step)
      }
    }
    #expect(committee.tuners[0].guards.state(at: committee.now)?.reason == reason)
    #expect(committee.view(of: 3, hasBlock: true) == false)
    #expect(committee.run(57) == 0)
    committee.run(3)
    #expect(committee.passedOver == [3] && committee.tuners[0].guards.trips == 1)
  }

  @Test func `TUNE-13: a leader that recovers and slows down again is passed over at once`() {
    var committee = TunedCommittee()
    committee.run(2)
    for _ in 0..<3 { committee.view(of: 3, hasBlock: true) }
    for distance: Int64 in [10, 146] {
      committee.distances[3] = distance
      committee.run(2)
    }
    #expect(committee.passedOver == [3] && committee.tuners[0].guards.trips == 1)
  }

  @Test func `TUNE-13: a stall while nobody is passed over trips no guard`() {
    var committee = TunedCommittee(distances: [1, 1, 1, 1])
    committee.run(2)
    committee.view(of: 1, hasBlock: false, after: 9)
    #expect(committee.tuners[0].guards.trips == 0)
  }
}
