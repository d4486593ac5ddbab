// The event loops of a node beside the replica's, from their start to their shutdown.

import NIOCore
import NIOPosix
import Node

struct NodeLoops: Sendable {
  /// Runs the routes, and carries the read-only listener.
  let router: MultiThreadedEventLoopGroup = MultiThreadedEventLoopGroup(numberOfThreads: 1)
  /// Writes the streams of market data.
  let streams: MultiThreadedEventLoopGroup = MultiThreadedEventLoopGroup(numberOfThreads: 1)
  /// Nil without a trading listener.
  let trading: MultiThreadedEventLoopGroup?
  /// Both are nil in the compact layout.
  private let peerGroup: MultiThreadedEventLoopGroup?
  private let socketGroup: MultiThreadedEventLoopGroup?
  private let replica: any EventLoop

  init(_ layout: ThreadLayout, replica: any EventLoop, hasTradingListener: Bool) {
    self.replica = replica
    trading = hasTradingListener ? MultiThreadedEventLoopGroup(numberOfThreads: 1) : nil
    peerGroup = layout == .spread ? MultiThreadedEventLoopGroup(numberOfThreads: 1) : nil
    socketGroup = layout == .spread ? MultiThreadedEventLoopGroup(numberOfThreads: 1) : nil
  }

  /// Carries the connections to other nodes.
  var peers: any EventLoop { peerGroup?.next() ?? replica }
  /// Carries the connections of the API's Unix socket.
  var socket: any EventLoop { socketGroup?.next() ?? replica }

  /// Returns when the loops of the peers and the socket have each run a task. The watchdog must not be fed while one is stuck.
  func waitUntilResponsive() async throws {
    for group in [peerGroup, socketGroup] { try await group?.next().submit {}.get() }
  }

  /// Ends the loops that give the replica work. Its own loop must still run, to hear of the connections that close.
  func stopBeforeReplica() async {
    for group in [router, trading, streams, peerGroup] { try? await group?.shutdownGracefully() }
  }

  /// Ends the socket's loop, to which the replica's loop may send answers for as long as it runs.
  func stopAfterReplica() async { try? await socketGroup?.shutdownGracefully() }
}
