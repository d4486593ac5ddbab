// The rules of an HTTP/1 connection that depend on the request's version and on what was sent when: persistence and framing
// (RFC 9112, sections 6.1 and 9), and `100 Continue` (RFC 9110, section 10.1.1). Routes see neither.

public import NIOCore
public import NIOHTTP1

/// Sits directly behind the request decoder. Confined to the channel's event loop.
public final class HTTPProtocolHandler: ChannelDuplexHandler {
  public typealias InboundIn = HTTPServerRequestPart
  public typealias InboundOut = HTTPServerRequestPart
  public typealias OutboundIn = HTTPServerResponsePart
  public typealias OutboundOut = HTTPServerResponsePart

  /// An outbound event: the route is about to read the request's body.
  struct BodyWanted: Sendable {}

  private struct Exchange {
    let isVersion10: Bool
    var isPersistent: Bool
    /// The client holds its body back until it gets `100 Continue`.
    var awaitsContinue: Bool
  }

  /// What the rules need to know of a request's head, found in one pass over its fields.
  private struct Survey {
    let isVersion10: Bool
    private(set) var hosts: Int = 0
    private(set) var wantsUpgrade: Bool
    private(set) var hasExpectation: Bool = false

    init(_ head: HTTPRequestHead) {
      isVersion10 = head.version.major < 1 || head.version == .http1_0
      if case .CONNECT = head.method { wantsUpgrade = true } else { wantsUpgrade = false }
      for (name, _) in head.headers {
        if name.isField("host") { hosts += 1 }
        if name.isField("upgrade") { wantsUpgrade = true }
        if name.isField("expect") { hasExpectation = true }
      }
    }

    /// Whether `normalise` would leave the head as it is.
    var isNormal: Bool { !isVersion10 && hosts == 1 && !wantsUpgrade }
  }

  private enum Phase {
    /// No response is being written.
    case waiting
    case responding(isEventStream: Bool)
    /// The last response is written. Input is discarded until the client closes or the idle timeout ends the connection:
    /// closing with unread input would reset it, and the client could lose the response (RFC 9112, section 9.6).
    case draining
  }

  /// Most responses are ready sooner than this, and need no probe.
  private static let probeDelay: TimeAmount = .milliseconds(100)

  private let gate: InputGate
  /// Nil on a Unix socket.
  private let probe: HalfCloseProbe?
  /// Requests without a complete response, oldest first. The channel's back pressure bounds them.
  private var exchanges: CircularBuffer<Exchange> = CircularBuffer(initialCapacity: 2)
  private var phase: Phase = .waiting
  /// Completes when the socket has taken the last complete response.
  private var lastResponse: EventLoopFuture<Void>?
  /// What is written here passes the response encoder by.
  private var encoder: ChannelHandlerContext?
  /// Nil over TCP, where the probe may have sent a response's first byte.
  private var eager: EagerWriter?
  private let idle: IdleTimer
  /// Between a request's head and its end.
  private var isReceiving: Bool = false
  /// The request that is being received is the connection's last.
  private var isLast: Bool = false
  /// Set while another thread writes the response's body. Nothing else may write meanwhile.
  private var loan: SocketLoan?

  init(gate: InputGate, probe: HalfCloseProbe?, encoder: ChannelHandlerContext, idleTimeout: TimeAmount) {
    self.gate = gate
    self.probe = probe
    self.encoder = encoder
    idle = IdleTimer(timeout: idleTimeout)
  }

  public func handlerAdded(context: ChannelHandlerContext) {
    if probe == nil { eager = EagerWriter(context.channel) }
    idle.start(context) { [self] in
      if case .draining = phase { false } else { exchanges.count > (isReceiving ? 1 : 0) }
    }
  }

  public func handlerRemoved(context: ChannelHandlerContext) {
    idle.stop()
    (encoder, loan, eager) = (nil, nil, nil)
  }

  // MARK: Requests

  public func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    let part = unwrapInboundIn(data)
    gate.noteRequestPart()
    if case .draining = phase {
      // What is left of a refused body is still decoded, so that it may have any length.
      if case .end = part { gate.shut() }
      return
    }
    idle.noteActivity()
    switch part {
    case .head(var head):
      isReceiving = true
      let survey = Survey(head)
      if !survey.isNormal { normalise(&head, survey) }
      isLast = !head.isKeepAlive
      exchanges.append(
        Exchange(
          isVersion10: survey.isVersion10, isPersistent: !isLast,
          awaitsContinue: survey.hasExpectation && !survey.isVersion10))
      context.fireChannelRead(survey.isNormal ? data : wrapInboundOut(.head(head)))
    case .body: context.fireChannelRead(data)
    case .end:
      isReceiving = false
      if isLast { gate.shut() }
      if !exchanges.isEmpty { exchanges[exchanges.index(before: exchanges.endIndex)].awaitsContinue = false }
      context.fireChannelRead(data)
    }
  }

  /// Leaves a `Host` header only in a request that may be served, and marks a request that no other can follow as the last.
  private func normalise(_ head: inout HTTPRequestHead, _ survey: Survey) {
    // HTTP/1.0 has no interim responses, so its expectations are ignored.
    if survey.isVersion10 { head.headers.remove(name: "Expect") }
    // RFC 9112, section 3.2. A host means nothing on a Unix socket.
    let mayBeServed = survey.hosts == 1 || probe == nil || survey.isVersion10 && survey.hosts == 0
    if survey.hosts != 1 {
      head.headers.remove(name: "Host")
      if mayBeServed { head.headers.add(name: "Host", value: "localhost") }
    }
    if !mayBeServed || survey.wantsUpgrade { head.headers.replaceOrAdd(name: "Connection", value: "close") }
  }

  /// Asks for the socket's next read. The channel then does not put that question to every handler of the pipeline, so call this
  /// only if none of the later ones has been given input.
  public func readOn() { encoder?.read() }

  public func channelReadComplete(context: ChannelHandlerContext) {
    if case .draining = phase { context.read() }
    context.fireChannelReadComplete()
  }

  public func errorCaught(context: ChannelHandlerContext, error: any Error) {
    // A client that was refused need not finish its request.
    if case .draining = phase, error is HTTPParserError { return }
    context.fireErrorCaught(error)
  }

  public func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
    if case ChannelEvent.inputClosed = event, probe != nil {
      if let loan {
        loan.closeInput()
      } else if case .responding(isEventStream: true) = phase {
        // A comment: a client that has closed answers it with a reset, and one that only stopped sending ignores it.
        context.writeAndFlush(wrapOutboundOut(.body(.byteBuffer(ByteBuffer(string: ":\n\n")))), promise: nil)
      } else if !exchanges.isEmpty {
        context.eventLoop.assumeIsolated().scheduleTask(in: Self.probeDelay) { [self] in
          if case .waiting = phase, !exchanges.isEmpty { probe?.send() }
        }
      }
    }
    context.fireUserInboundEventTriggered(event)
  }

  // MARK: Responses

  public func triggerUserOutboundEvent(context: ChannelHandlerContext, event: Any, promise: EventLoopPromise<Void>?) {
    if let loan = event as? SocketLoan { return lendSocket(loan, context: context, promise: promise) }
    guard event is BodyWanted else { return context.triggerUserOutboundEvent(event, promise: promise) }
    guard case .waiting = phase, exchanges.first?.awaitsContinue == true else {
      promise?.succeed(())
      return
    }
    exchanges[exchanges.startIndex].awaitsContinue = false
    context.writeAndFlush(
      wrapOutboundOut(.head(HTTPResponseHead(version: .http1_1, status: .continue))), promise: promise)
  }

  private func lendSocket(_ loan: SocketLoan, context: ChannelHandlerContext, promise: EventLoopPromise<Void>?) {
    guard case .responding(isEventStream: true) = phase, let encoder, let exchange = exchanges.first else {
      promise?.fail(ChannelError.outputClosed)
      return
    }
    self.loan = loan
    let patience = context.eventLoop.assumeIsolated().scheduleTask(in: idle.timeout) { context.close(promise: nil) }
    encoder.writeAndFlush(NIOAny(ByteBuffer())).assumeIsolated().whenComplete { result in
      patience.cancel()
      if case .success = result {
        try? context.pipeline.syncOperations.withUnsafeTransportIfAvailable(of: NIOBSDSocket.Handle.self) {
          loan.grant(LentSocket(duplicating: $0, isChunked: !exchange.isVersion10))
        }
      }
      promise?.completeWith(result)
    }
  }

  public func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
    if case .draining = phase {
      promise?.fail(ChannelError.outputClosed)
      return
    }
    // The answer to what could not be parsed has no request.
    guard !exchanges.isEmpty else { return context.write(data, promise: promise) }
    switch unwrapOutboundIn(data) {
    case .head(let head): context.write(wrapOutboundOut(.head(begin(head))), promise: promise)
    case .body: context.write(data, promise: promise)
    case .end:
      let written: EventLoopPromise<Void> = promise ?? context.eventLoop.makePromise()
      (lastResponse, loan) = (written.futureResult, nil)
      eager?.wait(for: written.futureResult)
      idle.noteActivity()
      phase = exchanges.removeFirst().isPersistent ? .waiting : .draining
      context.write(data, promise: written)
      guard case .draining = phase else { return }
      close(context: context, mode: .output, promise: nil)
      context.read()
    }
  }

  /// Sends the encoded response to the oldest request, which must be a persistent one of HTTP/1.1.
  public func writeWhole(_ response: ByteBuffer) {
    guard let encoder, exchanges.popFirst() != nil else { return }
    idle.noteActivity()
    let sent = eager?.write(response) ?? 0
    guard sent < response.readableBytes else { return }
    var rest = response
    rest.moveReaderIndex(forwardBy: sent)
    let written: EventLoopPromise<Void> = encoder.eventLoop.makePromise()
    lastResponse = written.futureResult
    eager?.wait(for: written.futureResult)
    encoder.writeAndFlush(NIOAny(rest), promise: written)
  }

  /// NIO closes the whole connection, and drops what is unsent, if the output is closed after the client has stopped sending.
  public func close(context: ChannelHandlerContext, mode: CloseMode, promise: EventLoopPromise<Void>?) {
    guard mode == .output, let lastResponse else { return context.close(mode: mode, promise: promise) }
    context.flush()
    lastResponse.assumeIsolated().whenComplete { _ in context.close(mode: .output, promise: promise) }
  }

  /// Decides the framing of the oldest request's response, and whether the connection outlives it.
  private func begin(_ response: HTTPResponseHead) -> HTTPResponseHead {
    var head: HTTPResponseHead = response
    var exchange: Exchange = exchanges[exchanges.startIndex]
    let hasLength: Bool = head.headers.contains(name: "Content-Length")
    if exchange.isVersion10, !hasLength {
      // The encoder chunks only HTTP/1.1. The end of the connection ends this body.
      head.version = .http1_0
      exchange.isPersistent = false
    }
    // The body may or may not follow now, so the start of the next request would be ambiguous.
    if exchange.awaitsContinue { exchange.isPersistent = false }
    if !exchange.isPersistent {
      head.headers.replaceOrAdd(name: "Connection", value: "close")
    } else if exchange.isVersion10 {
      head.headers.replaceOrAdd(name: "Connection", value: "keep-alive")
    }
    exchanges[exchanges.startIndex] = exchange
    phase = .responding(isEventStream: !hasLength && head.headers.first(name: "Content-Type") == "text/event-stream")
    return head
  }
}
