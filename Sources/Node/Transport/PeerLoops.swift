// The event loop that carries the peers' sockets, and the ways between it and the loop of their sessions.

import NIOCore
import NIOPosix
import Networking
import Synchronization

/// Opens the mesh's sockets. With few processors `sockets` is the sessions' own loop, and the handoffs are plain calls.
final class PeerLoops: Sendable {
  typealias Initializer = @Sendable (any Channel) -> EventLoopFuture<Void>

  /// Connections that may wait for the sessions' loop: in the kernel, and as many again after they are accepted.
  private static let backlog: Int = 256
  private static let receiveBuffers: AdaptiveRecvByteBufferAllocator = AdaptiveRecvByteBufferAllocator(
    minimum: 4096, initial: 65536, maximum: 1 << 20)

  /// For use on the sessions' loop.
  let toLinks: Handoff
  /// For use on the sockets' loop.
  let toSessions: Handoff
  private let sessions: any EventLoop
  private let sockets: any EventLoop
  /// Accepted connections of which the sessions' loop has not heard yet.
  private let unheard: Atomic<Int> = Atomic(0)

  init(sessions: any EventLoop, sockets: any EventLoop) {
    self.sessions = sessions
    self.sockets = sockets
    toLinks = Handoff(from: sessions, to: sockets)
    toSessions = Handoff(from: sockets, to: sessions)
  }

  /// A link on a loop of its own looks at its window after every read, since its session cannot stop it at once.
  private var readsPerPass: UInt { toSessions.isDirect ? 16 : 1 }

  /// The future completes on the sessions' loop. `initializer` runs on the sockets' loop.
  func listen(on address: SocketAddress, initializer: @escaping Initializer) -> EventLoopFuture<any Channel> {
    ServerBootstrap(group: sockets)
      .serverChannelOption(.backlog, value: Int32(Self.backlog))
      .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
      // Without a free descriptor a connection stays in the queue, and the loop would try to accept it without a pause.
      .serverChannelInitializer { channel in
        channel.eventLoop.makeCompletedFuture {
          try channel.pipeline.syncOperations.addHandler(AcceptBackoffHandler(shouldForwardIOErrorCaught: false))
        }
      }
      .childChannelOption(.tcpOption(.tcp_nodelay), value: 1)
      .childChannelOption(.maxMessagesPerRead, value: readsPerPass)
      .childChannelOption(.recvAllocator, value: Self.receiveBuffers)
      .childChannelInitializer { [self] channel in hasRoom() ? initializer(channel) : channel.close() }
      .bind(to: address)
      .hop(to: sessions)
  }

  /// The sessions' loop limits handshakes (OBS-7). While it is busy, accepted connections must not use up the descriptors.
  private func hasRoom() -> Bool {
    guard unheard.load(ordering: .relaxed) < Self.backlog else { return false }
    unheard.add(1, ordering: .relaxed)
    toSessions.post { [self] in unheard.subtract(1, ordering: .relaxed) }
    return true
  }

  /// Tries the addresses of `target`. The future completes on the sessions' loop. `initializer` runs on the sockets' loop.
  func connect(
    to target: (host: String, port: Int), at addresses: [SocketAddress], timeout: TimeAmount,
    initializer: @escaping Initializer
  ) -> EventLoopFuture<any Channel> {
    ClientBootstrap(group: sockets)
      .resolver(ResolvedAddresses(addresses: addresses, loop: sockets))
      .connectTimeout(timeout)
      .channelOption(.tcpOption(.tcp_nodelay), value: 1)
      .channelOption(.maxMessagesPerRead, value: readsPerPass)
      .channelOption(.recvAllocator, value: Self.receiveBuffers)
      .channelInitializer(initializer)
      .connect(host: target.host, port: target.port)
      .hop(to: sessions)
  }
}
