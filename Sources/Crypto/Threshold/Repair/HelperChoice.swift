// SHARE-4: which validators to ask for a share repair, given how earlier attempts failed.

public struct HelperChoice: Sendable {
  /// Enough for an exhaustive search with up to six spare candidates.
  private static let searchStepsMax: Int = 128

  /// Helpers that lied or stayed silent.
  private var excluded: Set<Participant> = []
  private var disputes: Set<RepairDispute> = []
  /// Rotates the candidates, so that ties break differently each time.
  private var turn: Int = 0

  public init() {}

  public mutating func exclude(_ helpers: [Participant]) { excluded.formUnion(helpers) }

  public mutating func separate(_ pairs: [RepairDispute]) { disputes.formUnion(pairs) }

  /// `count` candidates in ascending order, none excluded and no two in dispute. If no such set is found, past failures
  /// are forgotten: a silent helper may be back. Nil only if there are too few candidates.
  public mutating func choose(_ count: Int, of candidates: [Participant]) -> [Participant]? {
    guard count > 0, candidates.count >= count else { return nil }
    turn = (turn + 1) % candidates.count
    let rotated: [Participant] = Array(candidates[turn...] + candidates[..<turn])
    var steps: Int = Self.searchStepsMax
    guard let chosen = undisputed(count, of: rotated.filter { !excluded.contains($0) }, steps: &steps) else {
      (excluded, disputes) = ([], [])
      return rotated.prefix(count).sorted()
    }
    return chosen.prefix(count).sorted()
  }

  /// At least `count` candidates with no dispute among them, by a bounded search for a vertex cover: either the one with
  /// the most disputes goes, or all its opponents do. Honest helpers never dispute each other.
  private func undisputed(_ count: Int, of candidates: [Participant], steps: inout Int) -> [Participant]? {
    guard candidates.count >= count, steps > 0 else { return nil }
    steps -= 1
    let present: Set<Participant> = Set(candidates)
    var opponents: [Participant: Set<Participant>] = [:]
    for dispute in disputes where present.contains(dispute.lower) && present.contains(dispute.higher) {
      opponents[dispute.lower, default: []].insert(dispute.higher)
      opponents[dispute.higher, default: []].insert(dispute.lower)
    }
    guard let worst = candidates.max(by: { opponents[$0]?.count ?? 0 < opponents[$1]?.count ?? 0 }),
      let accused = opponents[worst]
    else { return candidates }
    if let found = undisputed(count, of: candidates.filter { $0 != worst }, steps: &steps) { return found }
    return undisputed(count, of: candidates.filter { !accused.contains($0) }, steps: &steps)
  }
}
