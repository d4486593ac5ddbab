// Places that all traders share: who has how many of them, and who gives one up when none is left.

/// How many of a limited number of places each owner has (rule 30). Nobody is kept out by somebody who takes them all: whoever has
/// most gives way to those who have fewer, so to keep others out takes as many owners as there are places.
///
/// Changing a count costs a binary search and a move of the owners with counts in between.
struct Places: Sendable {
  private struct Rank: Comparable, Sendable {
    var count: Int
    var owner: AccountIndex
    static func < (a: Rank, b: Rank) -> Bool { (a.count, a.owner) < (b.count, b.owner) }
  }

  /// Ascending.
  private var ranks: [Rank] = []
  private var counts: [AccountIndex: Int] = [:]
  private(set) var taken = 0

  func count(_ owner: AccountIndex) -> Int { counts[owner, default: 0] }

  mutating func change(_ owner: AccountIndex, by change: Int) {
    let old = count(owner)
    if old > 0 { ranks.remove(at: place(of: Rank(count: old, owner: owner))) }
    let new = old + change
    counts[owner] = new > 0 ? new : nil
    if new > 0 {
      let rank = Rank(count: new, owner: owner)
      ranks.insert(rank, at: place(of: rank))
    }
    taken += change
  }

  /// Who gives up a place for `wanted` more of an owner: whoever has most, if that is more than the owner would have.
  func giver(to owner: AccountIndex, wanting wanted: Int = 1) -> AccountIndex? {
    ranks.last.flatMap { $0.count > count(owner) + wanted ? $0.owner : nil }
  }

  /// Place of the first rank that is not lower.
  private func place(of rank: Rank) -> Int { ranks.partitionPoint { $0 < rank } }
}
