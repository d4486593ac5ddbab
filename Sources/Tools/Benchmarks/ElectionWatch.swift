// Whether the loads of a benchmark ran on the fast path alone, or made the validators elect leaders (docs/spec/protocol/asynchrony.md).

import APIModel
import Client
import Platform
import Primitives

package struct ElectionWatch {
  private static let keyWait: Instant = Duration64.minute

  private let sockets: [String]
  /// By node, before the loads. Nil for a node that did not answer, or whose release has no fallback.
  private var before: [FallbackDocument?]

  /// Waits for the coin key, whose generation would otherwise be measured with the first load.
  package init(sockets: [String], progress: (String) -> Void) async throws {
    self.sockets = sockets
    before = await Self.read(sockets)
    let deadline: Instant = Clock.monotonic + Self.keyWait
    while isKeyMissing, Clock.monotonic < deadline {
      progress("waiting for the coin key")
      try await Task.sleep(for: .milliseconds(100))
      before = await Self.read(sockets)
    }
  }

  package var isKeyMissing: Bool { before.contains { $0?.reason == .generating } }

  /// Nil if no node reports on the fallback.
  func report() async -> BenchReport.Fallback? {
    let joined: [UInt64] = zip(before, await Self.read(sockets)).compactMap {
      (before: FallbackDocument?, after: FallbackDocument?) in
      guard let before, let after else { return nil }
      // A node that restarted counts from zero again.
      return after.elections.subtracting(before.elections) ?? after.elections
    }
    return joined.max().map {
      BenchReport.Fallback(available: before.contains { $0?.available == true }, elections: $0)
    }
  }

  private static func read(_ sockets: [String]) async -> [FallbackDocument?] {
    var documents: [FallbackDocument?] = []
    for socket in sockets {
      let client: HTTPClient = HTTPClient(socket: socket)
      defer { client.close() }
      let reply: HTTPReply? = try? await client.send(.get("/v1/status"), timeout: .seconds(5))
      documents.append(reply.flatMap { JSONText.parse(StatusDocument.self, $0.body) }?.fallback)
    }
    return documents
  }
}
