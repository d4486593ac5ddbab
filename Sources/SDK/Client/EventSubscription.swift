// One logical event stream over any number of connections, to one node or to several of the same network.

/// Remembers the last `id` and resumes after it, so that no event is missed or repeated.
public struct EventSubscription: Sendable {
  public enum Outcome: Sendable {
    /// The reader wants no more events.
    case finished
    /// The stream ended or broke; `read` resumes it.
    case interrupted
    case refused(HTTPReply)
  }

  private let target: String
  /// Nil until a node has sent an `id`.
  public private(set) var lastEventID: String?
  /// Hears why an account's stream will stay empty, each time that it opens.
  public var onWarning: @Sendable (String) -> Void = { _ in }

  public init(target: String, after lastEventID: String? = nil) {
    (self.target, self.lastEventID) = (target, lastEventID)
  }

  /// Reads one connection to its end. `take` returns false to stop. Throws if the node does not answer.
  public mutating func read(
    from client: HTTPClient, opened: () -> Void = {}, take: (ServerSentEvent) -> Bool
  ) async throws(ClientError) -> Outcome {
    switch try await client.events(
      target, after: lastEventID, withPositions: true, timeout: .seconds(5), onWarning: onWarning)
    {
    case .refused(let reply): return .refused(reply)
    case .events(let events):
      opened()
      var iterator: AsyncThrowingStream<ServerSentEvent, any Error>.Iterator = events.makeAsyncIterator()
      while let event = try? await iterator.next() {
        lastEventID = event.id ?? lastEventID
        if !event.data.isEmpty, !take(event) { return .finished }
      }
      return .interrupted
    }
  }
}
