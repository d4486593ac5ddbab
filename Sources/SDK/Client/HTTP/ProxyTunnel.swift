// Asks a proxy for a connection to a server: with CONNECT (RFC 9110, section 9.3.6) or SOCKS 5 (RFC 1928 and 1929).

import NIOCore
import Platform

/// Leaves the pipeline once the tunnel stands. Confined to the channel's event loop.
final class ProxyTunnel: ChannelInboundHandler, RemovableChannelHandler {
  typealias InboundIn = ByteBuffer

  /// The answer that is awaited.
  private enum Step { case connect, socksMethod, socksLogin, socksConnect }

  private static let answerBytesMax: Int = 32 << 10

  private let proxy: Proxy
  private let target: SocketAddressText
  private let promise: EventLoopPromise<Void>
  private var step: Step
  private var input: [UInt8] = []

  private init(_ proxy: Proxy, target: SocketAddressText, promise: EventLoopPromise<Void>) {
    (self.proxy, self.target, self.promise) = (proxy, target, promise)
    step = [.http, .https].contains(proxy.kind) ? .connect : .socksMethod
  }

  /// Call it on the channel's event loop.
  static func open(on channel: any Channel, through proxy: Proxy, to target: SocketAddressText, deadline: NIODeadline)
    -> EventLoopFuture<Void>
  {
    let promise = channel.eventLoop.makePromise(of: Void.self)
    let expiry = channel.eventLoop.scheduleTask(deadline: deadline) { promise.fail(NodeError("no answer in time")) }
    promise.futureResult.whenComplete { _ in expiry.cancel() }
    do {
      try channel.pipeline.syncOperations.addHandler(ProxyTunnel(proxy, target: target, promise: promise))
    } catch {
      promise.fail(NodeError("it closed the connection"))
    }
    return promise.futureResult
  }

  func handlerAdded(context: ChannelHandlerContext) {
    guard step == .connect else { return send(proxy.user == nil ? [5, 1, 0] : [5, 2, 0, 2], context) }
    let authorization = proxy.authorization.map { "Proxy-Authorization: \($0)\r\n" } ?? ""
    send(Array("CONNECT \(target) HTTP/1.1\r\nHost: \(target)\r\n\(authorization)\r\n".utf8), context)
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    input += unwrapInboundIn(data).readableBytesView
    do {
      guard input.count <= Self.answerBytesMax else { throw NodeError("its answer is too long") }
      guard try advance(context) else { return }
      context.pipeline.syncOperations.removeHandler(context: context, promise: promise)
    } catch {
      promise.fail(error)
      context.close(promise: nil)
    }
  }

  func channelInactive(context: ChannelHandlerContext) {
    promise.fail(NodeError("it closed the connection"))
    context.fireChannelInactive()
  }

  /// Returns whether the tunnel stands.
  private func advance(_ context: ChannelHandlerContext) throws -> Bool {
    if step == .connect { return try isConnected() }
    guard input.count >= 2 else { return false }
    switch (step, input[0], input[1]) {
    case (.socksMethod, 5, 0), (.socksLogin, _, 0):
      (step, input) = (.socksConnect, [])
      send([5, 1, 0] + socksAddress + [UInt8(target.port >> 8), UInt8(target.port & 0xff)], context)
    case (.socksMethod, 5, 2):
      let user = proxy.user ?? []
      (step, input) = (.socksLogin, [])
      send([1, UInt8(user.count)] + user + [UInt8(proxy.password.count)] + proxy.password, context)
    case (.socksConnect, 5, 0):
      // The answer ends with the proxy's own address and port.
      return input.count > 4 && input.count >= 6 + (input[3] == 1 ? 4 : input[3] == 4 ? 16 : 1 + Int(input[4]))
    case (.socksConnect, 5, let code): throw NodeError("it answered with SOCKS code \(code)")
    case (.socksMethod, 5, _), (.socksLogin, _, _): throw NodeError("it needs another user name or password")
    default: throw NodeError("it does not speak SOCKS 5")
    }
    return false
  }

  private func isConnected() throws -> Bool {
    let text = String(decoding: input.filter { $0 != UInt8(ascii: "\r") }, as: UTF8.self)
    guard text.contains("\n\n") else { return false }
    let words = text.prefix { $0 != "\n" }.split(separator: " ")
    guard words.count >= 2, words[0].hasPrefix("HTTP/1."), let status = Int(words[1]) else {
      throw NodeError("it does not speak HTTP")
    }
    guard (200..<300).contains(status) else {
      throw NodeError(status == 407 ? "it needs another user name or password" : "it answered with status \(status)")
    }
    return true
  }

  private var socksAddress: [UInt8] {
    if let bytes = Endpoint.addressBytes(target.host) { return [bytes.count == 4 ? 1 : 4] + bytes }
    return [3, UInt8(target.host.utf8.count)] + target.host.utf8
  }

  private func send(_ bytes: [UInt8], _ context: ChannelHandlerContext) {
    context.writeAndFlush(NIOAny(ByteBuffer(bytes: bytes)), promise: nil)
  }
}
