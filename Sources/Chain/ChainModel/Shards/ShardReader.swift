// Read access to the records of the shard protocol, for code that must not depend on its rules.

public import Primitives

/// An anchor's records of its shards.
public protocol ShardReader {
  var directory: ShardDirectory { get }
  func shard(_ id: Digest) -> ShardRecord?
  func proposal(_ terms: Digest) -> ShardProposal?
  func checkpoint(_ id: Digest, number: UInt64) -> CheckpointRecord?
  /// Ascending by key.
  func bonds(of id: Digest) -> [(key: PublicKey, bond: ShardBond)]
  func paid(_ id: Digest, owner: AccountID) -> Amount
}

extension ShardReader {
  /// The shards of the directory, in its order.
  public var listed: [ShardRecord] { directory.shards.compactMap { shard($0.id) } }
}

/// A shard's records of its anchor.
public protocol HomeReader {
  var record: HomeRecord { get }
  func sentHome(by owner: AccountID) -> Amount
}
