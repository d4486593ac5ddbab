// A devnet that has been down for over a week invites its own observers back (JOIN-2).

import APIModel
import Client
import Node
import Platform
import Primitives

extension Devnet {
  /// Waits for each of these running nodes to answer, and restarts it with the first node's invitation if it asks for one. It leaves
  /// a node that does not answer, or cannot be invited in time, to the caller's own wait.
  public mutating func inviteStaleNodes(_ nodes: some Sequence<Int>) async throws {
    let deadline = Clock.monotonic + Int64(startSeconds) * Duration64.second
    for node in nodes where node != 0 {
      while isRunning(node), isRunning(0), Clock.monotonic < deadline {
        if let status = await status(of: node) {
          guard status.warnings.contains(where: { $0.hasPrefix(JoiningWarnings.uninvitedPrefix) }) else { break }
          if let file = await invitation() {
            try file.install(besideGenesis: try NodeConfiguration.load(from: layout.configuration(node)).node.genesis)
            try await restart(node)
            break
          }
        }
        try await Task.sleep(for: .milliseconds(50))
      }
    }
  }

  private func invitation() async -> InvitationFile? {
    let client = HTTPClient(socket: layout.socket(0))
    defer { client.close() }
    guard let reply = try? await client.send(.get("/v1/invitation"), timeout: .seconds(5)),
      let document = JSONText.parse(InvitationDocument.self, reply.body)
    else { return nil }
    return try? InvitationFile(text: Array(document.invitation.utf8), name: layout.name(0))
  }
}
