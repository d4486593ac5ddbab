// When a node changes between its former and its next identity key (ROTATE-1 to ROTATE-3). This file is pure.
//
// A rotation in place is an ordinary replacement of a key, in which one process plays both nodes in turn. While the change is
// reshared, it runs with the next key and is admitted like any newcomer. The former key is silent, like a dead validator.
//
// No decision here can make a key vote twice, because each key keeps its own journal (`ParkedFiles`). A wrong one costs a restart.

public import Governance
import Primitives

extension ValidatorChange {
  /// Whether this asks a validator's own node to take up the new key. Such a change names the address that the validator has
  /// already, which a rotation to a second node never does.
  public func rotatesInPlace(among validators: [Validator]) -> Bool {
    guard case .replaceKeyAndAddress(let former, _, let host, let port) = self else { return false }
    return validators.contains { $0.key == former && $0.host == host && $0.port == port }
  }
}

/// What a node sees of its own rotation in one moment.
public struct RotationSighting: Sendable {
  public enum Change: Sendable {
    /// It is undecided or dropped, or another change has its turn.
    case idle
    /// It is approved and next in turn, or has ended in a block that is not certified yet.
    case imminent
    /// A final block has started its resharing.
    case running
    /// The next key has the seat.
    case inForce
  }

  private let change: Change
  private let height: Height
  private let canSpareFormerKey: Bool
  private let isStalled: Bool

  /// - Parameters:
  ///   - height: The node's last final block.
  ///   - canSpareFormerKey: The other validators keep blocks, proofs and prices going.
  ///   - isStalled: No block has become final for a long time.
  public init(_ change: Change, height: UInt64, canSpareFormerKey: Bool, isStalled: Bool) {
    self.change = change
    self.height = height
    self.canSpareFormerKey = canSpareFormerKey
    self.isStalled = isStalled
  }

  /// What a node sees whose ledger nothing vouches for (JOIN-2). It cannot be admitted, whereas its former key's seat would vouch.
  public static let unconfirmed: RotationSighting = RotationSighting(
    .idle, height: 0, canSpareFormerKey: false, isStalled: true)

  /// The stage that follows `progress`, or nil if the node stays as it is.
  public func step(after progress: RotationProgress?) -> RotationProgress? {
    switch progress?.stage {
    case .inForce: return nil
    case .handingOver:
      if change == .inForce { return RotationProgress(.inForce, at: height) }
      let hasEnded = change == .idle && height >= progress?.height ?? 0
      // Another validator may have failed meanwhile, and then only the former key completes a quorum.
      return hasEnded || isStalled ? RotationProgress(.returned, at: height) : nil
    case .returned where change == .inForce: return RotationProgress(.inForce, at: height)
    // A key that got the seat although this node never took it up runs on another host, and must not run here too.
    case .returned, nil:
      return change == .running && canSpareFormerKey && !isStalled ? RotationProgress(.handingOver, at: height) : nil
    }
  }
}
