// What a host sets and sees of state sync.

public import Primitives

/// How a node that is behind comes to the present.
public enum CatchUpBy: Sendable {
  /// Executes every block: the only way that leaves no gap in its history.
  case blocks
  /// Begins with a state where nobody has the next block any more.
  case stateIfNeeded
  /// Begins with a state where that is the sooner as well.
  case whicheverIsFaster
}

/// How far a node is with a state that it fetches.
public struct StateProgress: Sendable, Hashable {
  /// Of the block after which the state is; nil while a checkpoint is looked for.
  public var height: Height?
  /// Chunks.
  public var kept = 0
  public var total = 0
  /// CKPT-1: nothing that this node trusts vouches for the states that it is offered.
  public var needsInvitation: Bool = false
  /// REKEY-8: the reason for that is a group key with two successors.
  public var hasSeenForgedSuccession: Bool = false
}
