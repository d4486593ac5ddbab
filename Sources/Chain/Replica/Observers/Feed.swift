// Which validator sends an observer its blocks (OBS-4).

import Primitives

/// Who feeds an observer.
struct Feed: Sendable {
  /// OBS-4: without an answer for this long, while somebody claims to have more, another validator is asked.
  static let patience: Instant = Duration64.second
  /// Between two changes, so that a question nobody answers well does not become a flood.
  static let pause: Instant = 50 * Duration64.millisecond
  /// So long one of them feeds a node that is far behind; then it is another one's turn. Who sends little by little answers
  /// every question.
  static let turn: Instant = 10 * Duration64.second
  static let near: Height = 16
  /// Blocks that may wait for execution before more is asked for.
  static let unexecutedMax: Height = 64

  private(set) var peer: ValidatorIndex?
  private var last = -1
  private(set) var askedFrom: Height = 0
  private(set) var movedAt: Instant = 0
  private var turnEnds: Instant = 0

  /// The next connected validator after the last one; nil where there is none.
  mutating func change(among connected: [Bool], at now: Instant) -> ValidatorIndex? {
    peer = nil
    movedAt = now
    turnEnds = now + Self.turn
    for step in 1...max(1, connected.count) {
      let place = (last + step) % max(1, connected.count)
      guard connected.indices.contains(place), connected[place] else { continue }
      last = place
      peer = ValidatorIndex(truncatingIfNeeded: place)
      return peer
    }
    return nil
  }

  mutating func isTurnOver(isNear: Bool, at now: Instant) -> Bool {
    if isNear { turnEnds = now + Self.turn }
    return turnEnds <= now
  }

  mutating func asked(from height: Height) { askedFrom = height }
  mutating func moved(at now: Instant) { movedAt = now }
  mutating func leave() { peer = nil }
}
