// Divides the requests of one connection between `DirectService` and Hummingbird. Requests are served one at a time and
// in order: none is taken from Hummingbird while it owes a response, and none reaches it while `DirectService` does.

import HTTPServing
import NIOCore
import NIOHTTP1

/// Sits directly behind `HTTPProtocolHandler`. Confined to the socket's loop.
final class DirectHandler: ChannelDuplexHandler {
  typealias InboundIn = HTTPServerRequestPart
  typealias InboundOut = HTTPServerRequestPart
  typealias OutboundIn = HTTPServerResponsePart
  typealias OutboundOut = HTTPServerResponsePart

  private enum State {
    /// Input goes to Hummingbird, up to the next head that `DirectRoute` recognises.
    case forwarding
    case receiving(DirectExchange, HTTPRequestHead, body: ByteBuffer?)
    /// Input waits in the backlog.
    case serving(DirectExchange)
  }

  private enum Input {
    case part(HTTPServerRequestPart)
    case event(Any)
    case error(any Error)
  }

  /// Pipelined requests that are served in a row. Hummingbird gets the rest, so that one client cannot hold the loop.
  private static let burstMax: Int = 32

  private let service: DirectService
  private let connection: HTTPProtocolHandler
  private var context: ChannelHandlerContext?
  private var state: State = .forwarding
  /// The socket is not read while this holds anything.
  private var backlog: CircularBuffer<Input> = CircularBuffer()
  private var isReadPending: Bool = false
  /// Responses that Hummingbird owes.
  private var owed: Int = 0
  private var burst: Int = 0
  private var owesReadComplete: Bool = false
  /// Follows the channel's `isWritable`, which is costly to reach for every request.
  private var isWritable: Bool = true

  init(service: DirectService, connection: HTTPProtocolHandler) {
    self.service = service
    self.connection = connection
  }

  func handlerAdded(context: ChannelHandlerContext) { self.context = context }

  func handlerRemoved(context: ChannelHandlerContext) {
    self.context = nil
    backlog.removeAll()
    switch state {
    case .forwarding: break
    case .receiving(let exchange, _, _): service.withdraw(exchange)
    case .serving(let exchange): service.interrupt(exchange)
    }
    state = .forwarding
  }

  // MARK: Input

  func channelRead(context: ChannelHandlerContext, data: NIOAny) { receive(.part(unwrapInboundIn(data)), context) }

  func errorCaught(context: ChannelHandlerContext, error: any Error) { receive(.error(error), context) }

  /// The end of the input and the request to shut down both take effect after the requests before them.
  func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) { receive(.event(event), context) }

  func channelReadComplete(context: ChannelHandlerContext) {
    // Hummingbird has been given nothing of this read, so it has no reason to hold the next one back.
    if burst > 0, owed == 0, !owesReadComplete, backlog.isEmpty { connection.readOn() }
    burst = 0
    completeRead(context)
  }

  func channelWritabilityChanged(context: ChannelHandlerContext) {
    isWritable = context.channel.isWritable
    context.fireChannelWritabilityChanged()
  }

  func read(context: ChannelHandlerContext) {
    if backlog.isEmpty { context.read() } else { isReadPending = true }
  }

  private var isServing: Bool { if case .serving = state { true } else { false } }

  private func receive(_ input: Input, _ context: ChannelHandlerContext) {
    if isServing || !backlog.isEmpty { backlog.append(input) } else { process(input, context) }
  }

  private func process(_ input: Input, _ context: ChannelHandlerContext) {
    guard case .receiving(let exchange, let head, var body) = state else {
      if case .part(.head(let head)) = input, let exchange = admit(head) {
        state = .receiving(exchange, head, body: nil)
      } else {
        forward(input, context)
      }
      return
    }
    state = .forwarding
    if case .part(.body(let part)) = input {
      body.setOrWriteImmutableBuffer(part)
      state = .receiving(exchange, head, body: body)
      return
    }
    if case .part(.end) = input, serve(exchange, body: body) { return }
    service.withdraw(exchange)
    forward(.part(.head(head)), context)
    if let body { forward(.part(.body(body)), context) }
    // An event or error comes without a completed read, and must not overtake the parts.
    completeRead(context)
    forward(input, context)
  }

  /// A client that does not take its responses gets Hummingbird's back pressure.
  private func admit(_ head: HTTPRequestHead) -> DirectExchange? {
    guard owed == 0, burst < Self.burstMax, isWritable, let route = DirectRoute(head, bodyMax: service.bodyMax) else {
      return nil
    }
    burst += 1
    return service.admit(route, from: self)
  }

  /// False if the body needs the router's decoder.
  private func serve(_ exchange: DirectExchange, body: ByteBuffer?) -> Bool {
    switch exchange.route {
    case .read(let resource, let consistency, let timeout):
      state = .serving(exchange)
      service.read(resource, consistency, timeout: timeout, for: exchange)
    case .submit(let isJSON, let timeout):
      let bytes: [UInt8]? = body?.withUnsafeReadableBytes { isJSON ? DirectRoute.transaction(inJSON: $0) : Array($0) }
      guard let bytes else { return false }
      state = .serving(exchange)
      service.submit(bytes, timeout: timeout, for: exchange)
    }
    return true
  }

  private func forward(_ input: Input, _ context: ChannelHandlerContext) {
    switch input {
    case .part(let part):
      if case .head = part { owed += 1 }
      owesReadComplete = true
      context.fireChannelRead(wrapInboundOut(part))
    case .event(let event):
      completeRead(context)
      context.fireUserInboundEventTriggered(event)
    case .error(let error):
      completeRead(context)
      context.fireErrorCaught(error)
    }
  }

  private func completeRead(_ context: ChannelHandlerContext) {
    guard owesReadComplete else { return }
    owesReadComplete = false
    context.fireChannelReadComplete()
  }

  // MARK: Output

  /// Sends the whole response to the request that is being served.
  func respond(_ response: ByteBuffer) {
    state = .forwarding
    guard let context else { return }
    connection.writeWhole(response)
    // Not from here: the caller may be the replica's host, in the middle of a turn.
    if !backlog.isEmpty { context.eventLoop.assumeIsolated().execute { [self] in resume() } }
  }

  private func resume() {
    guard let context else { return }
    while !isServing, let input = backlog.popFirst() { process(input, context) }
    completeRead(context)
    guard backlog.isEmpty, isReadPending else { return }
    isReadPending = false
    context.read()
  }

  func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
    // The answer to what could not be parsed has no request.
    if case .end = unwrapOutboundIn(data), owed > 0 { owed -= 1 }
    context.write(data, promise: promise)
  }

  /// Hummingbird closes a connection with a request in progress when the node's time to stop has run out.
  func close(context: ChannelHandlerContext, mode: CloseMode, promise: EventLoopPromise<Void>?) {
    if case .serving(let exchange) = state {
      backlog.removeAll()
      service.interrupt(exchange)
    }
    context.close(mode: mode, promise: promise)
  }
}
