// One keep-alive connection of the load generator. It sends its script in order, one request at a time, so the orders of an
// account stay in sequence. Replies need a Content-Length.

import Platform
import Primitives

final class LoadConnection {
  /// A request that was sent, and the time from which its latency counts.
  struct Flight {
    var request: LoadScript.Request
    var since: Instant
  }

  let node: Int
  let socket: LoadSocket
  private let script: LoadScript
  private var next: Int = 0
  private var flight: Flight?
  /// The start of a reply that arrives in pieces.
  private var partial: [UInt8] = []

  init(node: Int, to endpoint: LoadEndpoint, script: LoadScript) throws(CommandFailure) {
    self.node = node
    self.script = script
    socket = try LoadSocket(to: endpoint)
  }

  var hasRunOut: Bool { next == script.requests.count }
  var canSend: Bool { flight == nil && socket.isOpen && !hasRunOut }

  /// Sends the next request; only if `canSend`. False if the connection has ended.
  func send(since: Instant) -> Bool {
    let request: LoadScript.Request = script.requests[next]
    next += 1
    if script.repeats, hasRunOut { next = 0 }
    guard socket.write(script.bytes, request.range) else {
      socket.close()
      return false
    }
    flight = Flight(request: request, since: since)
    return true
  }

  /// Reads from the readable socket. Returns the request under way once it has a result.
  func receive(using buffer: UnsafeMutableRawBufferPointer) -> (flight: Flight, result: LoadResult)? {
    guard let bytes: UnsafeRawBufferPointer = socket.read(into: buffer), let sent: Flight = flight else {
      socket.close()
      return flight.take().map { ($0, .unknown) }
    }
    let isWhole: Bool = partial.isEmpty
    if !isWhole { partial.append(contentsOf: bytes) }
    guard let result: LoadResult = isWhole ? judge(bytes, sent) : partial.withUnsafeBytes({ judge($0, sent) }) else {
      if isWhole { partial.append(contentsOf: bytes) }
      return nil
    }
    if !isWhole { partial.removeAll(keepingCapacity: true) }
    flight = nil
    return (sent, result)
  }

  /// Nil until the whole reply has arrived.
  private func judge(_ bytes: UnsafeRawBufferPointer, _ sent: Flight) -> LoadResult? {
    guard let head: ReplyHead = ReplyHead(bytes) else { return nil }
    guard let length: Int = head.bodyLength else {
      socket.close()
      return .failed(status: head.status)
    }
    guard bytes.count - head.bodyStart >= length else { return nil }
    let body: UnsafeRawBufferPointer = UnsafeRawBufferPointer(rebasing: bytes[head.bodyStart...])
    return LoadResult(status: head.status, body: body, to: sent.request)
  }
}
