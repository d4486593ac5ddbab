// The part of finality that distance alone explains: from a node to the next leader, as a proposal to everyone, and back as votes.
// It also chooses which validators the scenarios take down (PREDICT-6 of docs/spec/operations/reliability.md).

import Consensus
import Primitives

struct PathTimes {
  /// Every delay is finite.
  let links: LinkMatrix
  let rules: VoteRules
  let leaders: [Int]
  let own: Int

  /// The mean over all leaders. Nil if too few validators are up for a quorum.
  func mean(without down: Set<Int>) -> Instant? {
    let up: [Int] = (0..<links.count).filter { !down.contains($0) }
    guard rules.isQuorum(up.count) else { return nil }
    let times: [Instant] = leaders.indices.map { (first: Int) in
      var (view, skipped): (Int, Instant) = (first, 0)
      while down.contains(leaders[view]) {
        view = (view + 1) % leaders.count
        skipped += up.map { links[$0, leaders[view]] }.smallest(rules.quorum)
      }
      return max(skipped, links[own, leaders[view]]) + voting(on: leaders[view], up)
    }
    return times.reduce(0, +) / Instant(times.count)
  }

  /// Adds to `down`, until it has `count` members, the validators without which a quorum's votes arrive here latest.
  func worst(_ count: Int, besides down: Set<Int>) -> Set<Int> {
    var down: Set<Int> = down
    while down.count < count {
      let candidates: [Int] = (0..<links.count).filter { $0 != own && !down.contains($0) }
      let delays: [Instant] = candidates.map { (candidate: Int) in
        let up: [Int] = (0..<links.count).filter { $0 != candidate && !down.contains($0) }
        return up.reduce(0) { $0 + votes(on: $1, at: own, up).smallest(rules.quorum) }
      }
      guard let worst: Int = delays.max().flatMap(delays.firstIndex(of:)) else { break }
      down.insert(candidates[worst])
    }
    return down
  }

  /// From a leader's proposal until this node knows that it is final, by the faster of CONS-7 and CONS-8.
  private func voting(on leader: Int, _ up: [Int]) -> Instant {
    let finalizes: [Instant] = up.map { votes(on: leader, at: $0, up).smallest(rules.quorum) + links[$0, own] }
    return min(finalizes.smallest(rules.quorum), votes(on: leader, at: own, up).smallest(rules.fastQuorum))
  }

  private func votes(on leader: Int, at receiver: Int, _ up: [Int]) -> [Instant] {
    up.map { links[leader, $0] + links[$0, receiver] }
  }
}
