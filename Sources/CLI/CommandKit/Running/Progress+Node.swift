import Platform

extension Progress {
  /// Shows that a request is running, for one that can take the node more than a second.
  package static func awaitingNode<Reply>(_ title: String, _ request: () async throws -> Reply) async rethrows -> Reply
  {
    try await showing(title, "waiting for the node", during: request)
  }

  /// Shows `text` and the time that has passed, for work that cannot say how far it is.
  package static func showing<Value>(_ title: String, _ text: String, during work: () async throws -> Value)
    async rethrows -> Value
  {
    let progress = Progress(title)
    let ticker = Task {
      while (try? await Task.sleep(for: .milliseconds(200))) != nil { progress.update(text) }
    }
    defer {
      ticker.cancel()
      progress.finish()
    }
    return try await work()
  }
}
