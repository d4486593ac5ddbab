// Fair sharing of a capacity that all traders have in common, such as the number of triggers in the market.

import MarketState
import Primitives

/// How many of a limited number of places each owner has (rule 30).
///
/// When no place is left, the owner who has most gives one up to an owner who has fewer. One owner therefore cannot
/// keep others out by taking all places: that needs as many owners as there are places.
///
/// Changing a count costs a binary search, and a move of the owners whose counts lie in between.
struct Places: Sendable {
  private struct Rank: Comparable, Sendable {
    var count: Int
    var owner: AccountIndex

    static func < (a: Rank, b: Rank) -> Bool { (a.count, a.owner) < (b.count, b.owner) }
  }

  /// The owners who have any places, in ascending order of count.
  private var ranks: [Rank] = []
  private var counts: [AccountIndex: Int] = [:]
  /// The places of all owners together.
  private(set) var taken: Int = 0

  func count(_ owner: AccountIndex) -> Int { counts[owner, default: 0] }

  mutating func change(_ owner: AccountIndex, by change: Int) {
    let oldCount = count(owner)
    if oldCount > 0 { ranks.remove(at: index(of: Rank(count: oldCount, owner: owner))) }
    let newCount = oldCount + change
    if newCount > 0 {
      counts[owner] = newCount
      let rank = Rank(count: newCount, owner: owner)
      ranks.insert(rank, at: index(of: rank))
    } else {
      counts[owner] = nil
    }
    taken += change
    invariant(ranks.count == counts.count, "an owner with places has no rank, or several")
  }

  /// The owner who must give up a place so that `owner` can have `wanted` more. That is whoever has most, provided that
  /// this is more than `owner` would then have.
  func giver(to owner: AccountIndex, wanting wanted: Int = 1) -> AccountIndex? {
    guard let largest = ranks.last, largest.count > count(owner) + wanted else { return nil }
    return largest.owner
  }

  /// The index of the first rank that is not lower.
  private func index(of rank: Rank) -> Int { ranks.partitionPoint { $0 < rank } }
}
