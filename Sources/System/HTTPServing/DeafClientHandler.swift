// A client that takes no answer must not keep its connection.

import NIOCore

/// Ends the connection of a client that takes nothing of its answer for one to two times `patience`: that is under way, and so
/// never idle. What fits into the buffers counts as taken.
final class DeafClientHandler: ChannelInboundHandler, RemovableChannelHandler {
  typealias InboundIn = NIOAny

  private let patience: TimeAmount
  private var look: Scheduled<Void>?

  init(patience: TimeAmount) { self.patience = patience }

  func channelWritabilityChanged(context: ChannelHandlerContext) {
    look?.cancel()
    look = nil
    if !context.channel.isWritable { lookAgain(context, waiting: .max) }
    context.fireChannelWritabilityChanged()
  }

  func handlerRemoved(context: ChannelHandlerContext) { look?.cancel() }

  /// `waiting`: bytes that the client had not taken at the last look. Nothing is written while there are too many, so that
  /// fewer mean that it reads.
  private func lookAgain(_ context: ChannelHandlerContext, waiting: Int) {
    look = context.eventLoop.assumeIsolated().scheduleTask(in: patience) { [self] in
      let left = (try? context.channel.syncOptions?.getOption(.bufferedWritableBytes)) ?? 0
      if left < waiting { lookAgain(context, waiting: left) } else { context.close(promise: nil) }
    }
  }
}
