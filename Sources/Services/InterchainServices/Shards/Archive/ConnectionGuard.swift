// Keeps one client of an archive from taking all its connections, or from holding one without reading.

import NIOCore
import Networking
import Synchronization

/// The open connections of each client.
final class ConnectionCounts: Sendable {
  private static let perClientMax: Int = 16

  private let counts: Mutex<[IPAddress: Int]> = Mutex([:])

  func admit(_ client: IPAddress) -> Bool {
    counts.withLock { (counts: inout [IPAddress: Int]) -> Bool in
      guard counts[client, default: 0] < Self.perClientMax else { return false }
      counts[client, default: 0] += 1
      return true
    }
  }

  func release(_ client: IPAddress) {
    counts.withLock { (counts: inout [IPAddress: Int]) in
      counts[client] = counts[client].flatMap { $0 > 1 ? $0 - 1 : nil }
    }
  }
}

/// Closes a connection beyond its client's share, and one on which no write has completed for `silenceMax`.
final class ConnectionGuard: ChannelDuplexHandler, RemovableChannelHandler {
  typealias InboundIn = NIOAny
  typealias OutboundIn = NIOAny

  private static let silenceMax: TimeAmount = .seconds(60)

  private let counts: ConnectionCounts
  private var lastWrite: NIODeadline = .now()
  private var timer: Scheduled<Void>?

  init(_ counts: ConnectionCounts) { self.counts = counts }

  func handlerAdded(context: ChannelHandlerContext) {
    let address: String? = context.channel.remoteAddress?.ipAddress
    // Behind a proxy on this machine all clients look alike, and the proxy has to limit them.
    if address != "::1", address?.hasPrefix("127.") != true {
      let client: IPAddress = address.flatMap { IPAddress($0) }?.client ?? .unspecified
      guard counts.admit(client) else { return context.close(promise: nil) }
      context.channel.closeFuture.whenComplete { [counts] _ in counts.release(client) }
    }
    watch(context)
  }

  func handlerRemoved(context: ChannelHandlerContext) {
    timer?.cancel()
    timer = nil
  }

  func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
    let written: EventLoopPromise<Void> = promise ?? context.eventLoop.makePromise()
    written.futureResult.assumeIsolated().whenSuccess { self.lastWrite = .now() }
    context.write(data, promise: written)
  }

  private func watch(_ context: ChannelHandlerContext) {
    timer = context.eventLoop.assumeIsolated().scheduleTask(deadline: lastWrite + Self.silenceMax) { [self] in
      guard NIODeadline.now() < lastWrite + Self.silenceMax else { return context.close(promise: nil) }
      watch(context)
    }
  }
}
