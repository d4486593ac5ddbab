// What measured paths say of finality with others up, for a committee small enough to count by hand.

import Consensus
import Primitives
import Server
import Testing

@Suite struct PathForecastTests {
  private static let ms = Duration64.millisecond

  /// Validators 0 to 2 are 1 ms apart, and 3 is 100 ms from everybody. Seen from 0, and led in turn.
  private func near(_ change: (inout [[Int64?]]) -> Void = { _ in }) -> PathForecast? {
    var trips = (0..<4).map { one in
      (0..<4).map { other in one == other ? nil : (one == 3 || other == 3 ? 200 : 2) * Self.ms }
    }
    change(&trips)
    return PathForecast(roundTrips: trips, rules: VoteRules(n: 4), leaders: [0, 1, 2, 3], own: 0)
  }

  @Test func c7TheFastQuorumsLastVoteDecides() throws {
    let paths = try #require(near())
    // To the leader, and the third of four votes: of a leader that is far, the order goes there and everything comes back.
    #expect(paths.times(without: []) == [2, 3, 3, 201].map { $0 * Self.ms })
    // The far one is not missed; its view costs the way of two others' word to the next leader.
    #expect(paths.times(without: [3]) == [2, 3, 3, 3].map { $0 * Self.ms })
  }

  @Test func whoeverIsLeftHasToAnswer() throws {
    let paths = try #require(near())
    #expect(paths.worst(1, besides: []) == [1], "the far one would be missed least")
    #expect(paths.times(without: [1]) == [200, 300, 201, 201].map { $0 * Self.ms })
    #expect(paths.times(without: [1, 2]) == nil, "no quorum")
    #expect(paths.worst(1, besides: [3]) == [3] && paths.worst(9, besides: []) == [1, 2, 3], "never the node itself")
  }

  @Test func oneDirectionStandsForBothAndTheMedianForNone() throws {
    let whole = try #require(near()).times(without: [])
    let half = near { trips in
      for one in 0..<4 { for other in 0..<one { trips[one][other] = nil } }
    }
    #expect(half?.times(without: []) == whole)
    let lost = near { trips in (trips[1][2], trips[2][1]) = (nil, nil) }
    #expect(lost?.times(without: [3]) != nil)
    #expect(near { trips in trips = trips.map { $0.map { _ in nil } } } == nil, "nothing is measured")
    let many = PathForecast.validatorsMax + 1
    let crowd = [[Int64?]](repeating: [Int64?](repeating: 1, count: many), count: many)
    #expect(PathForecast(roundTrips: crowd, rules: VoteRules(n: many), leaders: Array(0..<many), own: 0) == nil)
    let alone = PathForecast(roundTrips: [[nil]], rules: VoteRules(n: 1), leaders: [0], own: 0)
    #expect(alone?.times(without: []) == [0])
  }

  @Test func measuredTimesMoveByWhatThePathsDiffer() {
    // One order in four never became final; in half of the views it takes 10 more.
    let moved = MovedReliability(taken: [40, 10, nil, 20], before: [5, 5], after: [5, 15])
    #expect([9, 10, 20, 30, 1000].map { moved.share(within: $0) } == [0, 125_000, 375_000, 500_000, 750_000])
    #expect(MovedReliability(taken: [], before: [1], after: [1]).share(within: 9) == nil)
  }
}
