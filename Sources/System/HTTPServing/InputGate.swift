// NIO's request decoder stops parsing after a request that asks for another protocol, and then keeps all input in memory.

import NIOCore

/// Bounds the input that yields no part of a request. Sits before the decoder. Confined to the channel's event loop.
final class InputGate: ChannelInboundHandler {
  typealias InboundIn = ByteBuffer

  /// More than the longest head and one read together.
  private static let unparsedBytesMax: Int = 256 << 10

  private var unparsedBytes: Int = 0
  private var isShut: Bool = false

  func noteRequestPart() { unparsedBytes = 0 }

  /// After the last request of a connection. Further input is discarded.
  func shut() { isShut = true }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    unparsedBytes += unwrapInboundIn(data).readableBytes
    guard unparsedBytes <= Self.unparsedBytesMax else { return context.close(promise: nil) }
    if !isShut { context.fireChannelRead(data) }
  }
}
