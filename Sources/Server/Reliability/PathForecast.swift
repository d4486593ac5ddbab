// How soon an order is final with other validators up, as far as the paths between them decide it: from its node to the next
// leader, as a proposal to everybody, and back as votes. Votes count when there are enough, so it is the Q-th or the QF-th of
// them that decides, and not the slowest.

public import Consensus

/// Measured paths between the validators of a committee, seen from one of them.
public struct PathForecast: Sendable {
  /// More would take the node long.
  public static let validatorsMax = 31

  /// One way in nanoseconds, by the places of sender and receiver.
  private let distances: [[Int64]]
  private let rules: VoteRules
  /// Who leads one view after the other, each once.
  private let leaders: [Int]
  private let own: Int

  /// Nil for too many validators, and where nothing is measured yet.
  ///
  /// - Parameter roundTrips: by place of who measured and of whom; one direction stands for both, and the median for pairs of
  ///   which neither has told.
  public init?(roundTrips: [[Int64?]], rules: VoteRules, leaders: [Int], own: Int) {
    let places = 0..<roundTrips.count
    let known = places.flatMap { one in places.compactMap { roundTrips[one][$0] } }.sorted()
    guard places.count == 1 || !known.isEmpty, places.count <= Self.validatorsMax else { return nil }
    distances = places.map { one in
      places.map { other in
        one == other ? 0 : (roundTrips[one][other] ?? roundTrips[other][one] ?? known[known.count / 2]) / 2
      }
    }
    self.rules = rules
    self.leaders = leaders
    self.own = own
  }

  /// Nanoseconds on the paths from the acceptance of an order until it is final here, for each view of a turn in which it may
  /// come; nil where too few are up for anything to become final.
  public func times(without down: Set<Int>) -> [Int64]? {
    let up = distances.indices.filter { !down.contains($0) }
    guard rules.isQuorum(up.count) else { return nil }
    return leaders.indices.map { first in
      var (view, skipped) = (first, Int64(0))
      while down.contains(leaders[view]) {
        view = (view + 1) % leaders.count
        // CONS-1: nobody waits for a leader that was silent. Its view ends when a quorum has said so (CONS-6).
        skipped += Self.smallest(rules.quorum, of: up.map { distances[$0][leaders[view]] })
      }
      return max(skipped, distances[own][leaders[view]]) + voting(on: leaders[view], up)
    }
  }

  /// From a leader's proposal until this node knows that it is final.
  private func voting(on leader: Int, _ up: [Int]) -> Int64 {
    // CONS-5, CONS-8: a quorum has to know that a quorum voted.
    let finalized = up.map { voter in notarized(by: leader, at: voter, up) + distances[voter][own] }
    let slow = Self.smallest(rules.quorum, of: finalized)
    guard rules.isFastQuorum(up.count) else { return slow }
    return min(slow, Self.smallest(rules.fastQuorum, of: votes(on: leader, at: own, up)))
  }

  private func notarized(by leader: Int, at place: Int, _ up: [Int]) -> Int64 {
    Self.smallest(rules.quorum, of: votes(on: leader, at: place, up))
  }

  /// When each vote arrives.
  private func votes(on leader: Int, at place: Int, _ up: [Int]) -> [Int64] {
    up.map { distances[leader][$0] + distances[$0][place] }
  }

  private static func smallest(_ count: Int, of values: [Int64]) -> Int64 { values.sorted()[count - 1] }

  /// Those that are down and, up to `count` in all, the others without whom a quorum's votes arrive here latest.
  public func worst(_ count: Int, besides down: Set<Int>) -> Set<Int> {
    var down = down
    while down.count < count {
      let delays = distances.indices.filter { $0 != own && !down.contains($0) }.map { place in
        let up = distances.indices.filter { $0 != place && !down.contains($0) }
        guard rules.isQuorum(up.count) else { return (place: place, delay: Int64.max) }
        return (place: place, delay: up.reduce(0) { $0 + notarized(by: $1, at: own, up) } / Int64(up.count))
      }
      guard let worst = delays.max(by: { $0.delay < $1.delay }) else { break }
      down.insert(worst.place)
    }
    return down
  }
}

/// DSR(T) where the paths take other times than they did when orders were measured. What the paths do not show, disks,
/// processors and the wait for a proposal, is in those measurements.
public struct MovedReliability: Sendable {
  /// Nanoseconds until finality, ascending.
  private let taken: [Int64]
  private let count: Int
  private let delays: [Int64]

  /// - Parameters:
  ///   - taken: by order; nil for one that is not final although it has had all the time that will be asked for.
  ///   - before, after: on the paths, by view of a turn.
  public init(taken: [Int64?], before: [Int64], after: [Int64]) {
    self.taken = taken.compactMap(\.self).sorted()
    count = taken.count
    delays = zip(before, after).map { $1 - $0 }
  }

  /// In millionths, rounded down; nil without a sample.
  public func share(within time: Int64) -> Int64? {
    guard count > 0, !delays.isEmpty else { return nil }
    let within = delays.reduce(0) { $0 + taken.count(upTo: time - $1) }
    return Int64(within) * 1_000_000 / Int64(count * delays.count)
  }
}

extension [Int64] {
  /// Of ascending values.
  fileprivate func count(upTo limit: Int64) -> Int {
    var (low, high) = (0, count)
    while low < high {
      let middle = (low + high) / 2
      if self[middle] <= limit { low = middle + 1 } else { high = middle }
    }
    return low
  }
}
