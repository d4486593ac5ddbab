// SHARE-4: which validators to ask for a share repair, given how earlier attempts failed.

public struct HelperChoice: Sendable {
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
    var chosen: [Participant] = withoutDisputes(rotated.filter { !excluded.contains($0) })
    if chosen.count < count {
      (excluded, disputes, chosen) = ([], [], rotated)
    }
    return chosen.prefix(count).sorted()
  }

  /// Drops whoever has the most disputes until none is left. Honest helpers never dispute each other.
  private func withoutDisputes(_ candidates: [Participant]) -> [Participant] {
    var kept: [Participant] = candidates
    var open: Set<RepairDispute> = disputes.filter { kept.contains($0.lower) && kept.contains($0.higher) }
    while !open.isEmpty {
      var counts: [Participant: Int] = [:]
      for dispute in open {
        counts[dispute.lower, default: 0] += 1
        counts[dispute.higher, default: 0] += 1
      }
      guard let worst = kept.max(by: { counts[$0, default: 0] < counts[$1, default: 0] }) else { break }
      kept.removeAll { $0 == worst }
      open = open.filter { !$0.involves(worst) }
    }
    return kept
  }
}
