// Hummingbird's HTTP/1 channel with what it leaves to the application: the rules of `HTTPProtocolHandler`, and cancelling a
// request whose client has left. Every listener of the node and of the services uses it.

import HTTPTypes
public import HummingbirdCore
import Logging
public import NIOCore
import NIOHTTP1
public import Networking
import Synchronization

extension HTTPServerBuilder {
  /// - Parameters:
  ///   - withoutHost: the answer to a request over TCP that has no `Host` header, or several.
  ///   - prepare: adds handlers to each connection.
  public static func guarded(
    idleTimeout: TimeAmount, withoutHost: @escaping @Sendable () -> Response,
    prepare: @escaping @Sendable (any Channel, HTTPProtocolHandler) throws -> Void = { _, _ in }
  ) -> HTTPServerBuilder {
    HTTPServerBuilder {
      HTTPConnectionChannel(responder: $0, idleTimeout: idleTimeout, withoutHost: withoutHost, prepare: prepare)
    }
  }
}

private struct HTTPConnectionChannel: ServerChildChannel {
  /// Of the first line, or of one header; of both together; and how many headers.
  private static let heads: HTTP1Channel.Configuration.DecoderConfiguration = .init(
    maxHeaderFieldSize: 16 << 10, maxHeaderListSize: 32 << 10, maxHeaderFieldCount: 100)

  private let inner: HTTP1Channel
  private let idleTimeout: TimeAmount
  private let prepare: @Sendable (any Channel, HTTPProtocolHandler) throws -> Void

  init(
    responder: @escaping HTTPChannelHandler.Responder, idleTimeout: TimeAmount,
    withoutHost: @escaping @Sendable () -> Response,
    prepare: @escaping @Sendable (any Channel, HTTPProtocolHandler) throws -> Void
  ) {
    self.prepare = prepare
    self.idleTimeout = idleTimeout
    inner = HTTP1Channel(
      responder: { (request, writer: consuming ResponseWriter, channel) in
        guard request.head.authority != nil else {
          let refusal = withoutHost()
          return try await writer.write(response: refusal.head, body: refusal.body)
        }
        let connection: HTTPConnection? = HTTPConnection.current
        // A POST becomes cancellable once its body is read: a client may send a transaction and leave.
        if request.method != .post { connection?.setCancellable(true) }
        defer { connection?.setCancellable(false) }
        try await responder(request, writer, channel)
      },
      configuration: HTTP1Channel.Configuration(
        additionalChannelHandlers: [DeafClientHandler(patience: idleTimeout)], idleTimeout: nil,
        httpDecoderConfiguration: Self.heads))
  }

  func setup(channel: any Channel, logger: Logger) -> EventLoopFuture<AcceptedConnection> {
    inner.setup(channel: channel, logger: logger).flatMapThrowing { value in
      let accepted = AcceptedConnection(value)
      let pipeline: ChannelPipeline.SynchronousOperations = channel.pipeline.syncOperations
      // On a Unix socket the kernel tells a close from a half-close.
      let probe: HalfCloseProbe? = channel.localAddress?.port == nil ? nil : HalfCloseProbe()
      if let probe { try pipeline.addHandler(probe, position: .first) }
      let decoder: ByteToMessageHandler<HTTPRequestDecoder> = try pipeline.handler(
        type: ByteToMessageHandler<HTTPRequestDecoder>.self)
      let gate = InputGate()
      try pipeline.addHandler(gate, position: .before(decoder))
      let rules = HTTPProtocolHandler(
        gate: gate, probe: probe, encoder: try pipeline.context(handlerType: HTTPResponseEncoder.self),
        idleTimeout: idleTimeout)
      try pipeline.addHandler(rules, position: .after(decoder))
      try prepare(channel, rules)
      return accepted
    }
  }

  func handle(value accepted: AcceptedConnection, logger: Logger) async {
    guard let value = accepted.take() else { return }
    let (ends, end) = AsyncStream.makeStream(of: Void.self)
    let connection: HTTPConnection = HTTPConnection(channel: value.channel) { end.finish() }
    await HTTPConnection.$current.withValue(connection) {
      await withDiscardingTaskGroup { group in
        group.addTask {
          await inner.handle(value: value, logger: logger)
          end.finish()
        }
        for await _ in ends {}
        group.cancelAll()
      }
    }
  }
}

/// A connection on its way from the listener to the task that serves it. A listener that is closing drops those that it has just
/// accepted, and SwiftNIO traps if such a connection is released unserved. So this closes it in the proper way.
private final class AcceptedConnection: ServerChildChannelValue {
  let channel: any Channel
  private let unserved: Mutex<HTTP1Channel.Value?>

  init(_ value: HTTP1Channel.Value) {
    channel = value.channel
    unserved = Mutex(value)
  }

  deinit {
    guard let value = take() else { return }
    Task { try? await value.executeThenClose { _, _ in } }
  }

  func take() -> HTTP1Channel.Value? { unserved.withLock { $0.take() } }
}

/// The connection that carries the request of the current task.
public final class HTTPConnection: Sendable {
  @TaskLocal public static var current: HTTPConnection?

  private let channel: any Channel
  private let cancel: @Sendable () -> Void
  private let state: Mutex<(isClosed: Bool, isCancellable: Bool)> = Mutex((false, false))

  fileprivate init(channel: any Channel, cancel: @escaping @Sendable () -> Void) {
    self.channel = channel
    self.cancel = cancel
    channel.closeFuture.whenComplete { [self] _ in update { $0.isClosed = true } }
  }

  public var peer: IPAddress { channel.peer }

  /// Whether the request's task is cancelled when the connection closes, or has closed already.
  public func setCancellable(_ isCancellable: Bool) { update { $0.isCancellable = isCancellable } }

  /// Sends `100 Continue` if the client waits for it.
  public func requestBody() { channel.triggerUserOutboundEvent(HTTPProtocolHandler.BodyWanted(), promise: nil) }

  /// Hands the socket of an event stream to `borrower` once all that was written has left. The response must not be written to
  /// until the borrower has stopped. `onInputClosed` is called if the client stops sending, and may have left.
  public func lendSocket<Result>(onInputClosed: @escaping @Sendable () -> Void, to borrower: (LentSocket) -> Result)
    async throws -> Result
  {
    let loan = SocketLoan(onInputClosed: onInputClosed)
    try await withTaskCancellationHandler {
      try await channel.triggerUserOutboundEvent(loan).get()
    } onCancel: {
      channel.close(promise: nil)
    }
    guard let result = loan.hand(to: borrower) else { throw ChannelError.operationUnsupported }
    return result
  }

  private func update(_ change: (inout (isClosed: Bool, isCancellable: Bool)) -> Void) {
    let isAbandoned: Bool = state.withLock { state in
      change(&state)
      return state.isClosed && state.isCancellable
    }
    if isAbandoned { cancel() }
  }
}

extension Channel {
  /// Unspecified on a Unix socket.
  public var peer: IPAddress { remoteAddress?.ipAddress.flatMap { IPAddress($0) } ?? .unspecified }
}
