// What a connection may cost before it has asked anything: clients that say nothing, or take no answer, must not have the
// descriptors that ledger, journal and peers need.

import Hummingbird
import HummingbirdCore
import NIOCore
import Node
import Platform

extension APIServer {
  /// Of the first line, or of one header; of both together; and how many headers.
  private static let heads = HTTP1Channel.Configuration.DecoderConfiguration(
    maxHeaderFieldSize: 16 << 10, maxHeaderListSize: 32 << 10, maxHeaderFieldCount: 100)
  /// For ledger, journal, validators and handshakes, and what a command beside them may open.
  private static let descriptorsKept = 512

  /// A stream is an answer under way: its client need not say anything, but must take what it is told.
  func connectionRules(direct: DirectService?, prepare: @escaping @Sendable (any Channel) throws -> Void = { _ in })
    -> HTTPServerBuilder
  {
    let patience = TimeAmount.nanoseconds(limits.idleTimeout)
    let configuration: HTTP1Channel.Configuration = .init(
      additionalChannelHandlers: [DeafClientHandler(patience: patience)], idleTimeout: nil,
      httpDecoderConfiguration: Self.heads)
    return HTTPServerBuilder {
      HTTPConnectionChannel(
        responder: $0, configuration: configuration, idleTimeout: patience, direct: direct, prepare: prepare)
    }
  }

  func connectionsMax(share: Int) -> any AvailableConnectionsDelegate {
    MaximumAvailableConnections(Self.connectionCount(share: share, info.configuration), logger: log)
  }

  /// Connections at once where one `share`-th of `limits.connections` may be open. There are fewer where the system lets this
  /// process have few descriptors.
  static func connectionCount(share: Int, _ configuration: NodeConfiguration) -> Int {
    var count = Int(configuration.limits.connections) / share
    if let descriptors = Hardening.descriptors {
      // Of what is left the socket gets four parts, and each listener one.
      let left = descriptors - descriptorsKept - Int(configuration.network.maxPeers)
      count = min(count, left / (configuration.trading.listen.isEmpty ? 5 : 6) * 4 / share)
    }
    return max(4, count)
  }
}

/// Ends the connection of a client that takes nothing of its answer for one to two times `patience`: that is under way, and so
/// never idle. What fits into the buffers counts as taken.
private final class DeafClientHandler: ChannelInboundHandler, RemovableChannelHandler {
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
