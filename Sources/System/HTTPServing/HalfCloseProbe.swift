// Over TCP a client that has closed looks like one that has only stopped sending, until something is sent to it. Every
// response begins with "HTTP/", so its first byte can go early: the former answers with a reset, the latter notices nothing.

import NIOCore

/// Sits between the response encoder and the socket. Confined to the channel's event loop.
final class HalfCloseProbe: ChannelOutboundHandler {
  typealias OutboundIn = IOData
  typealias OutboundOut = IOData

  private var context: ChannelHandlerContext?
  private var isOneByteAhead: Bool = false

  func handlerAdded(context: ChannelHandlerContext) { self.context = context }
  func handlerRemoved(context: ChannelHandlerContext) { self.context = nil }

  /// Call it only between two responses.
  func send() {
    guard let context, !isOneByteAhead else { return }
    isOneByteAhead = true
    context.writeAndFlush(wrapOutboundOut(.byteBuffer(ByteBuffer(string: "H"))), promise: nil)
  }

  func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
    guard isOneByteAhead, case .byteBuffer(var buffer) = unwrapOutboundIn(data), buffer.readableBytes > 0 else {
      return context.write(data, promise: promise)
    }
    isOneByteAhead = false
    buffer.moveReaderIndex(forwardBy: 1)
    context.write(wrapOutboundOut(.byteBuffer(buffer)), promise: promise)
  }
}
