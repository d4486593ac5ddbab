// When a validator's node tells the chain which protocol version it runs (UPGRADE-2).

import Primitives

/// Repeats a declaration until the state shows it, since a transaction can be lost with its lane or overtaken by an older one.
struct VersionDeclarations: Sendable {
  /// Long enough for a declaration to execute.
  private static let pause: Instant = 3 * Duration64.second

  private var nextTurn: Instant = .min

  /// Whether to declare `own` now. A version below the `recorded` one is declared too, which takes that back after a rollback.
  ///
  /// - Parameter isAwaited: An upgrade that this node can run waits for recent declarations (UPGRADE-3).
  mutating func takeTurn(toDeclare own: ProtocolVersion, recorded: ProtocolVersion, isAwaited: Bool, at now: Instant)
    -> Bool
  {
    guard own != recorded || isAwaited, now >= nextTurn else { return false }
    nextTurn = now.saturatingAdding(Self.pause)
    return true
  }
}
