// The output of `BlockExecutor` for one block.

@_exported public import ChainModel
public import Clearing
public import Primitives
public import SealQueue

/// What executing a block gave.
public struct ExecutedBlock: Sendable {
  /// RECONF-1: another committee orders what follows.
  public var endsCommittee = false
  /// The validators, or what is known of them, are others after it.
  public var changesMembers = false
  public var stateRoot: Digest
  public var result: BlockResult
  /// The outcomes' canonical bytes, in the order of execution.
  public var receipts: [[UInt8]]
  /// Canonical bytes of its `BlockEvents`.
  public var events: [UInt8]
  /// Path in the state tree of the record that holds the root over them. If the state has a `RecentRootsRecord`, that
  /// record and its path follow.
  public var receiptsProof: [UInt8]
  /// What the engine was told about sealed orders.
  public var sealing: SealingInput = SealingInput()
  /// Nil unless envelopes were queued or locked before or after it.
  public var barrier: BarrierReport?
}

extension ExecutedBlock {
  /// For a block that was executed before this node started, of which only the state root is known.
  public init(stateRoot: Digest) {
    self.init(stateRoot: stateRoot, result: BlockResult(), receipts: [], events: [], receiptsProof: [])
  }
}
