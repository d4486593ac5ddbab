// Which checkpoint a watcher replays next.

package import Primitives

/// Oldest first. After a replay has missed its deadline, the next oldest is likely to miss too, and so on for ever. The order
/// then jumps to the checkpoints with half their period left, and returns to the others when it has caught up.
package struct ReplayOrder {
  /// Undecided checkpoints that are valid.
  private var valid: Set<UInt64> = []
  private var current: UInt64?
  /// Checkpoints below this one wait.
  private var floor: UInt64 = 0
  private var accepted: UInt64?

  package init() {}

  package func isValid(_ number: UInt64) -> Bool { valid.contains(number) }

  package mutating func finish(_ number: UInt64, isValid: Bool) {
    if isValid { valid.insert(number) }
    current = nil
  }

  /// Whether a checkpoint was accepted since the last call without having been found valid.
  package mutating func accept(upTo number: UInt64) -> Bool {
    let found: Int = valid.count { $0 <= number }
    defer { (accepted, valid) = (number, valid.filter { $0 > number }) }
    return accepted.map { number > $0 && number - $0 > UInt64(found) } ?? false
  }

  /// `candidates` are ascending, each with the time since it was posted. The answer stays until it is finished or gone.
  package mutating func next(among candidates: [(number: UInt64, elapsed: Timestamp)], period: Timestamp) -> UInt64? {
    let open: [UInt64] = candidates.map(\.number).filter { !valid.contains($0) }
    if let current {
      if open.contains(current) { return current }
      floor = max(floor, candidates.first { $0.elapsed < period / 2 }?.number ?? open.last ?? 0)
    }
    current = open.first { $0 >= floor } ?? open.last
    return current
  }
}
