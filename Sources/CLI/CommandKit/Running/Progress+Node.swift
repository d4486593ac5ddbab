import Platform

extension Progress {
  /// Shows that a request is running, for one that can take the node more than a second.
  package static func awaitingNode<Reply>(_ title: String, _ request: () async throws -> Reply) async rethrows -> Reply
  {
    let progress = Progress(title)
    let ticker = Task {
      while (try? await Task.sleep(for: .milliseconds(200))) != nil { progress.update("waiting for the node") }
    }
    defer {
      ticker.cancel()
      progress.finish()
    }
    return try await request()
  }
}
