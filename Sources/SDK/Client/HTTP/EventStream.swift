// A running stream of server-sent events over one connection.

import APIModel
import NIOCore
import NIOHTTP1
import Platform

/// What a request for events was answered with.
public enum EventStreamReply: Sendable {
  case events(AsyncThrowingStream<ServerSentEvent, any Error>)
  /// The node refused, with this reply. A stream whose filters it ignores counts as refused, with status 400.
  case refused(HTTPReply)
}

/// Turns a reply into events. Its state belongs to the connection's event loop.
final class StreamReceiver: PromisedReceiver, @unchecked Sendable {
  /// Events that may wait for a slow reader; one that falls further behind is cut off and must resume.
  static let backlog = 100_000
  private static let backlogBytes: Int = 64 << 20
  /// The Greeks of an expiry that has all of a market's instruments fit.
  private static let eventBytesMax: Int = 8 << 20

  let promise: EventLoopPromise<EventStreamReply>
  private let errorLimit: Int
  private let stream: AsyncThrowingStream<ServerSentEvent, any Error>
  private let continuation: AsyncThrowingStream<ServerSentEvent, any Error>.Continuation
  private let onWarning: @Sendable (String) -> Void
  private var parser: ServerSentEventParser
  private var refusal: HTTPReply?
  /// The size of each event that waits, and their sum.
  private var waiting: (sizes: CircularBuffer<Int>, bytes: Int) = ([], 0)

  init(channel: any Channel, errorLimit: Int, withPositions: Bool, onWarning: @escaping @Sendable (String) -> Void) {
    self.onWarning = onWarning
    parser = ServerSentEventParser(limit: Self.eventBytesMax, withPositions: withPositions)
    promise = channel.eventLoop.makePromise()
    self.errorLimit = errorLimit
    (stream, continuation) = AsyncThrowingStream.makeStream(bufferingPolicy: .bufferingOldest(Self.backlog))
    continuation.onTermination = { _ in channel.close(promise: nil) }
  }

  func head(_ head: HTTPResponseHead) {
    let type = head.headers.first(name: "Content-Type")
    if head.status == .ok, MediaType.essence(of: type) == MediaType.eventStream {
      if let warning = head.headers.first(name: "Account-Warning") {
        onWarning(printable(String(warning.prefix(1000))))
      }
      promise.succeed(.events(stream))
    } else {
      refusal = HTTPReply(head)
    }
  }

  func body(_ bytes: [UInt8]) -> Bool {
    if refusal != nil { return collect(bytes) }
    var events: [ServerSentEvent] = []
    guard parser.read(bytes, into: &events) else { return stop(.malformed("an event is too long")) }
    return events.allSatisfy(enqueue) || stop(.connectionLost)
  }

  /// False if the reader is gone or too far behind.
  private func enqueue(_ event: ServerSentEvent) -> Bool {
    guard case .enqueued(let room) = continuation.yield(event) else { return false }
    waiting.sizes.append(event.data.utf8.count)
    waiting.bytes += event.data.utf8.count
    while waiting.sizes.count > Self.backlog - room, let size = waiting.sizes.popFirst() { waiting.bytes -= size }
    return waiting.bytes <= Self.backlogBytes
  }

  private func collect(_ bytes: [UInt8]) -> Bool {
    guard (refusal?.body.count ?? 0) + bytes.count <= errorLimit else {
      end(reusable: false)
      return false
    }
    refusal?.body += bytes
    return true
  }

  private func stop(_ error: ClientError) -> Bool {
    failed(error)
    return false
  }

  func end(reusable: Bool) {
    if let refusal { promise.succeed(.refused(refusal)) }
    continuation.finish()
  }

  func failed(_ error: ClientError) {
    // After the head the promise is kept already: failing it again does nothing.
    promise.fail(error)
    continuation.finish(throwing: error)
  }
}
