// The documents about shards, decoded.

public import APIModel
public import Platform
public import Primitives

extension NodeAPI {
  /// An anchor's shards and registrations, or a shard's link to its anchor.
  public func shards(owner: AccountID? = nil, timeout: Duration) async throws(CommandFailure) -> ShardsDocument {
    try await read(ShardsDocument.self, at: RequestPath("shards").with("owner", owner?.hex), timeout: timeout)
  }

  /// One shard of an anchor, by name or chain ID.
  public func shard(
    _ name: String, owner: AccountID? = nil, timeout: Duration
  ) async throws(CommandFailure) -> ShardDocument {
    do {
      let path = RequestPath("shards", name.lowercased()).with("owner", owner?.hex)
      return try await read(ShardDocument.self, at: path, timeout: timeout)
    } catch {
      guard error.code == .failed, (try? await shards(timeout: timeout))?.home != nil else { throw error }
      throw CommandFailure(.failed, "this node belongs to a shard", hint: "give a node of its anchor")
    }
  }
}
