// One event stream over any number of connections to a node.

import Client
import NovationTypes
import Platform
import Synchronization

struct ResumingStream: Sendable {
  fileprivate typealias Connection = AsyncThrowingStream<ServerSentEvent, any Error>

  struct Reader {
    fileprivate let source: Source
    fileprivate var connection: Connection.Iterator
    fileprivate var cursor: String

    /// The next event that `decode` knows; nil once the task is cancelled.
    mutating func next<Event>(_ decode: (ServerSentEvent) throws -> Event?) async throws(NovationError)
      -> Event?
    {
      while let received = try await receive() {
        cursor = received.id ?? cursor
        do {
          if let event = try decode(received) { return event }
        } catch {
          throw NovationError(malformed: error)
        }
      }
      return nil
    }

    private mutating func receive() async throws(NovationError) -> ServerSentEvent? {
      // Connections that break before they deliver anything share one deadline.
      var retries: Retries?
      while !Task.isCancelled {
        if let received = try? await connection.next() { return received }
        var attempts: Retries = retries ?? Retries(timeout: source.timeout)
        do throws(NovationError) {
          guard await attempts.wait() else { throw .unreachable("the event stream keeps breaking") }
          connection = try await source.open(after: cursor, &attempts).makeAsyncIterator()
        } catch {
          if !Task.isCancelled { throw error }
        }
        retries = attempts
      }
      return nil
    }
  }

  fileprivate struct Source: Sendable {
    let client: HTTPClient
    let target: String
    let timeout: Duration

    func open(
      after cursor: String, _ retries: inout Retries, onWarning: @escaping @Sendable (String) -> Void = { _ in }
    ) async throws(NovationError) -> Connection {
      while true {
        let failure: NovationError
        var isTemporary: Bool = true
        var requested: Duration?
        do throws(ClientError) {
          switch try await client.events(
            target, after: cursor, withPositions: true, timeout: .seconds(retries.secondsLeft), onWarning: onWarning)
          {
          case .events(let connection): return connection
          case .refused(let reply):
            failure = NovationError(refusal: reply)
            isTemporary = reply.status == 429 || reply.status >= 500
            requested = reply.retryAfter.map { .seconds($0) }
          }
        } catch {
          failure = NovationError(reading: error)
        }
        guard isTemporary, await retries.wait(atLeast: requested) else { throw failure }
      }
    }
  }

  private let source: Source
  private let connection: Connection
  private let cursor: String
  /// What the node said when the stream first opened.
  let warning: String?

  init(_ path: RequestPath, on node: NodeClient, after cursor: String?) async throws(NovationError) {
    guard cursor?.utf8.allSatisfy({ (0x21...0x7e).contains($0) }) != false, cursor != "" else {
      throw .invalid("the cursor is neither an event's nor a height")
    }
    let source = Source(client: node.api.client, target: path.description, timeout: node.timeout)
    // A fixed start lets even the first connection break without a gap.
    let start: String
    if let cursor { start = cursor } else { start = String(try await node.height()) }
    var retries = Retries(timeout: node.timeout)
    let heard = Mutex<String?>(nil)
    connection = try await source.open(after: start, &retries) { text in heard.withLock { $0 = text } }
    warning = heard.withLock { $0 }
    (self.source, self.cursor) = (source, start)
  }

  /// Call it once.
  func reader() -> Reader { Reader(source: source, connection: connection.makeAsyncIterator(), cursor: cursor) }
}

extension ServerSentEvent {
  func decoded<Document: Decodable>(as type: Document.Type) throws(JSONFault) -> Document {
    try JSONText.read(type, Array(data.utf8))
  }
}
