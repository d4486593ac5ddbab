// The interface between `StateSynchronizer` and the node that drives it.

public import Primitives

/// What the synchronizer needs to know about its node at the moment of a call.
public struct SyncContext: Sendable {
  /// The last block that is final and executed here.
  let finalHeight: Height
  let networkHeight: Height
  /// The peers that can be asked for a state.
  let givers: [ValidatorIndex]
  /// The node has no state on which it could execute blocks.
  let lacksState: Bool
  /// That of the node's trust point; nil if it has none.
  let groupKey: PublicKey?

  public init(
    finalHeight: Height, networkHeight: Height, givers: [ValidatorIndex], lacksState: Bool = false,
    groupKey: PublicKey? = nil
  ) {
    self.finalHeight = finalHeight
    self.networkHeight = networkHeight
    self.givers = givers
    self.lacksState = lacksState
    self.groupKey = groupKey
  }
}

/// What the synchronizer asks of its node, in order.
public enum SyncEffect: Sendable {
  /// Send this query to a peer.
  case ask(ValidatorIndex, StateQuery)
  /// Write this part to disk, then call `kept`.
  case keep(StateQuery, [UInt8])
  /// Every chunk is on disk: restart from this checkpoint.
  indirect case adopt(Checkpoint)
  /// This peer sent something false.
  case refuse(ValidatorIndex, String)
}
