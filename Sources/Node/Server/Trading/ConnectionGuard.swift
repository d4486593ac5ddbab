// Limits that apply to a connection of the trading listener before it has made a request: how many one client may have, and
// how long it may take to send a request.

import FoundationEssentials
import HTTPServing
import NIOCore
import NIOHTTP1
import Networking

/// The first handler of the pipeline. Confined to the channel's event loop.
final class ConnectionGuard: ChannelInboundHandler {
  typealias InboundIn = ByteBuffer
  typealias OutboundOut = ByteBuffer

  /// Sits behind the decoder, and stops the guard's timer at the end of each request.
  private final class RequestEnd: ChannelInboundHandler {
    typealias InboundIn = HTTPServerRequestPart
    private let owner: ConnectionGuard

    init(_ owner: ConnectionGuard) { self.owner = owner }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
      if case .end = unwrapInboundIn(data) { owner.timer.take()?.cancel() }
      context.fireChannelRead(data)
    }
  }

  /// How long a connection over the limit may wait with its request.
  private static let excessTimeout: TimeAmount = .seconds(1)

  private let clients: RemoteClients
  private let requestTimeout: TimeAmount
  private var permit: RemoteClients.Permit?
  private var refusal: ClientLimiter.Refusal?
  private var timer: Scheduled<Void>?

  private init(clients: RemoteClients, requestTimeout: TimeAmount) {
    self.clients = clients
    self.requestTimeout = requestTimeout
  }

  static func install(on channel: any Channel, clients: RemoteClients, requestTimeout: TimeAmount) throws {
    let pipeline: ChannelPipeline.SynchronousOperations = channel.pipeline.syncOperations
    let handler: ConnectionGuard = ConnectionGuard(clients: clients, requestTimeout: requestTimeout)
    let decoder: ByteToMessageHandler<HTTPRequestDecoder> = try pipeline.handler(
      type: ByteToMessageHandler<HTTPRequestDecoder>.self)
    try pipeline.addHandler(RequestEnd(handler), position: .after(decoder))
    try pipeline.addHandler(handler, position: .first)
  }

  func handlerAdded(context: ChannelHandlerContext) {
    let peer: IPAddress = context.channel.peer
    // A proxy's clients are limited by their pending requests and streams.
    guard !clients.proxies.contains(peer) else { return }
    do {
      permit = try clients.acquire(.connections, for: peer)
    } catch {
      refusal = error
      permit = try? clients.acquire(.excessConnections, for: peer)
      close(context, in: permit == nil ? .zero : Self.excessTimeout)
    }
  }

  func handlerRemoved(context: ChannelHandlerContext) {
    timer.take()?.cancel()
    permit = nil
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    // The refusal waits for the request, because closing with unread input would reset the connection.
    if let refusal {
      context.writeAndFlush(wrapOutboundOut(Self.response(refusal)), promise: nil)
      return context.close(promise: nil)
    }
    if timer == nil { close(context, in: requestTimeout) }
    context.fireChannelRead(data)
  }

  private func close(_ context: ChannelHandlerContext, in time: TimeAmount) {
    timer = context.eventLoop.assumeIsolated().scheduleTask(in: time) { context.close(promise: nil) }
  }

  private static func response(_ refusal: ClientLimiter.Refusal) -> ByteBuffer {
    let body: Data = JSONReply(APIError(refusal)).json
    var buffer: ByteBuffer = ByteBuffer(
      string: "HTTP/1.1 429 Too Many Requests\r\nContent-Type: \(APIResponse.contentType)\r\n"
        + "Content-Length: \(body.count)\r\nRetry-After: 1\r\nConnection: close\r\n\r\n")
    buffer.writeBytes(body)
    return buffer
  }
}
