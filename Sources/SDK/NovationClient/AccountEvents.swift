// The stream of an account's own orders and fills.

import Client
public import NovationTypes
import Platform

/// One final change to an account's orders or positions.
public struct AccountEvent: Sendable, Hashable {
  /// What changed. A block's fills come first, then each order that it touched.
  public enum Change: Sendable, Hashable {
    /// The account traded, or a position was liquidated, transferred or settled.
    case fill(Fill)
    /// An order as it stands after the block.
    case order(Order)
  }

  /// What changed.
  public let change: Change
  /// The block that changed it.
  public let height: UInt64
  /// Resumes the stream after this event, on any node of the network.
  public let cursor: String

  /// Nil for a position in the stream, and for a kind of event that this version does not know.
  init?(_ event: ServerSentEvent) throws(MalformedField) {
    guard let cursor: String = event.id, event.event == "fill" || event.event == "order" else { return nil }
    let fields: DocumentFields = DocumentFields(JSONText.parse(JSONValue.self, Array(event.data.utf8)) ?? .null)
    change = event.event == "fill" ? .fill(try Fill(fields)) : .order(try Order(fields))
    height = try fields.number("height")
    self.cursor = cursor
  }
}

/// An endless sequence of an account's events, for one reader.
///
/// It reconnects by itself, and misses and repeats nothing. It ends when the task is cancelled, and throws if the node stays
/// unavailable for the client's timeout.
public struct AccountEvents: AsyncSequence, Sendable {
  fileprivate typealias Connection = AsyncThrowingStream<ServerSentEvent, any Error>

  /// Reads the events in order.
  public struct AsyncIterator: AsyncIteratorProtocol {
    fileprivate let source: Source
    fileprivate var connection: Connection.Iterator
    fileprivate var cursor: String

    /// The next event; nil once the task is cancelled.
    public mutating func next() async throws(NovationError) -> AccountEvent? {
      // Connections that break before they deliver anything share one deadline.
      var retries: Retries?
      while !Task.isCancelled {
        if let received: ServerSentEvent = try? await connection.next() {
          retries = nil
          if let event: AccountEvent = try take(received) { return event }
          continue
        }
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

    private mutating func take(_ received: ServerSentEvent) throws(NovationError) -> AccountEvent? {
      cursor = received.id ?? cursor
      do throws(MalformedField) {
        return try AccountEvent(received)
      } catch {
        throw NovationError(error)
      }
    }
  }

  fileprivate struct Source: Sendable {
    let client: HTTPClient
    let target: String
    let timeout: Duration

    func open(after cursor: String, _ retries: inout Retries) async throws(NovationError) -> Connection {
      while true {
        let failure: NovationError
        var isTemporary: Bool = true
        var requested: Duration?
        do throws(ClientError) {
          switch try await client.events(
            target, after: cursor, withPositions: true, timeout: .seconds(retries.secondsLeft))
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

  fileprivate let source: Source
  fileprivate let connection: Connection
  fileprivate let cursor: String

  /// Call it once.
  public func makeAsyncIterator() -> AsyncIterator {
    AsyncIterator(source: source, connection: connection.makeAsyncIterator(), cursor: cursor)
  }
}

extension NodeClient {
  /// Subscribes to an account's orders and fills: those after the `cursor` of an earlier event, or else those after this
  /// call returns. To continue from an `Account`, pass its `height` as the cursor.
  public func events(of account: String, after cursor: String? = nil) async throws(NovationError) -> AccountEvents {
    guard cursor?.utf8.allSatisfy({ (0x21...0x7e).contains($0) }) != false, cursor != "" else {
      throw .invalid("the cursor is neither an event's nor a height")
    }
    let id = try Self.id(of: account)
    let source: AccountEvents.Source = AccountEvents.Source(
      client: api.client, target: RequestPath("stream").with("topics", "account").with("account", id).description,
      timeout: timeout)
    // A fixed start lets even the first connection break without a gap.
    let start: String
    if let cursor { start = cursor } else { start = String(try await height()) }
    var retries = Retries(timeout: timeout)
    return AccountEvents(source: source, connection: try await source.open(after: start, &retries), cursor: start)
  }
}
