// How far a node's network has come: its height, and the rules in force.

package import Platform
package import Primitives

extension NodeAPI {
  /// Two members of `StatusDocument`. Stop orders and revocations depend on them, so they are read without the rest, in which a
  /// later release may name conditions that this one cannot decode.
  package struct NetworkProgress: Decodable {
    package let height: Height
    package let protocolVersion: ProtocolVersion

    package var rules: ProtocolRules { ProtocolRules(version: protocolVersion) }
  }

  /// The same for what a shard's watcher and a sealed order must know of the node itself.
  package struct NodeCondition: Decodable {
    package struct Fallback: Decodable {
      package let active: Bool
    }

    package let newestProtocolVersion: ProtocolVersion
    package let syncing: Bool
    package let fallback: Fallback
  }

  package func condition(timeout: Duration) async throws(CommandFailure) -> NodeCondition {
    try await read(NodeCondition.self, at: RequestPath("status"), timeout: timeout)
  }

  /// On the node's word.
  package func progress(timeout: Duration) async throws(CommandFailure) -> NetworkProgress {
    let progress = try await read(NetworkProgress.self, at: RequestPath("status"), timeout: timeout)
    releaseCheck?.note(progress.protocolVersion)
    return progress
  }

  /// The rules that the node has shown with the first read, or since. It costs no request, so it gives no sealed order away.
  /// A node that has not told counts as the newest. If it is older, it rejects what it lacks and says why.
  package var knownRules: ProtocolRules {
    ProtocolRules(version: releaseCheck?.protocolVersion ?? newestProtocolVersion)
  }
}
