// Hummingbird's HTTP/1 channel with what it leaves to the application: the rules of `HTTPProtocolHandler`, and cancelling a
// request whose client has left.

import HTTPTypes
import HummingbirdCore
import Logging
import NIOCore
import NIOHTTP1
import Networking
import Synchronization

struct HTTPConnectionChannel: ServerChildChannel {
  private let inner: HTTP1Channel
  private let idleTimeout: TimeAmount
  private let direct: DirectService?
  private let prepare: @Sendable (any Channel) throws -> Void

  /// - Parameter direct: only for connections on the replica's loop.
  init(
    responder: @escaping HTTPChannelHandler.Responder, configuration: HTTP1Channel.Configuration,
    idleTimeout: TimeAmount, direct: DirectService?, prepare: @escaping @Sendable (any Channel) throws -> Void
  ) {
    self.prepare = prepare
    self.idleTimeout = idleTimeout
    self.direct = direct
    inner = HTTP1Channel(
      responder: { (request, writer: consuming ResponseWriter, channel) in
        let connection: HTTPConnection? = HTTPConnection.current
        // A POST becomes cancellable once its body is read: a client may send a transaction and leave.
        if request.method != .post { connection?.setCancellable(true) }
        defer { connection?.setCancellable(false) }
        try await responder(request, writer, channel)
      }, configuration: configuration)
  }

  func setup(channel: any Channel, logger: Logger) -> EventLoopFuture<HTTP1Channel.Value> {
    inner.setup(channel: channel, logger: logger).flatMapThrowing { value in
      let pipeline: ChannelPipeline.SynchronousOperations = channel.pipeline.syncOperations
      // On a Unix socket the kernel tells a close from a half-close.
      let probe: HalfCloseProbe? = channel.localAddress?.port == nil ? nil : HalfCloseProbe()
      if let probe { try pipeline.addHandler(probe, position: .first) }
      let decoder: ByteToMessageHandler<HTTPRequestDecoder> = try pipeline.handler(
        type: ByteToMessageHandler<HTTPRequestDecoder>.self)
      let rules: HTTPProtocolHandler = HTTPProtocolHandler(
        probe: probe, encoder: try pipeline.context(handlerType: HTTPResponseEncoder.self), idleTimeout: idleTimeout)
      try pipeline.addHandler(rules, position: .after(decoder))
      if let direct {
        try pipeline.addHandler(DirectHandler(service: direct, connection: rules), position: .after(rules))
      }
      try prepare(channel)
      return value
    }
  }

  func handle(value: HTTP1Channel.Value, logger: Logger) async {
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

/// The connection that carries the request of the current task.
final class HTTPConnection: Sendable {
  @TaskLocal static var current: HTTPConnection?

  private let channel: any Channel
  private let cancel: @Sendable () -> Void
  private let state: Mutex<(isClosed: Bool, isCancellable: Bool)> = Mutex((false, false))

  fileprivate init(channel: any Channel, cancel: @escaping @Sendable () -> Void) {
    self.channel = channel
    self.cancel = cancel
    channel.closeFuture.whenComplete { [self] _ in update { $0.isClosed = true } }
  }

  var peer: IPAddress { channel.peer }

  /// Whether the request's task is cancelled when the connection closes, or has closed already.
  func setCancellable(_ isCancellable: Bool) { update { $0.isCancellable = isCancellable } }

  /// Sends `100 Continue` if the client waits for it.
  func requestBody() { channel.triggerUserOutboundEvent(HTTPProtocolHandler.BodyWanted(), promise: nil) }

  private func update(_ change: (inout (isClosed: Bool, isCancellable: Bool)) -> Void) {
    let isAbandoned: Bool = state.withLock { state in
      change(&state)
      return state.isClosed && state.isCancellable
    }
    if isAbandoned { cancel() }
  }
}
