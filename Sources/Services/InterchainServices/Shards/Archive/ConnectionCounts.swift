// Keeps one client of an archive from taking all its connections.

import NIOCore
import Networking
import Synchronization

/// The open connections of each client.
final class ConnectionCounts: Sendable {
  private static let perClientMax: Int = 16

  private let counts: Mutex<[IPAddress: Int]> = Mutex([:])

  /// Closes a connection beyond its client's share.
  func admit(_ channel: any Channel) {
    let address = channel.remoteAddress?.ipAddress
    // Behind a proxy on this machine all clients look alike, and the proxy has to limit them.
    guard address != "::1", address?.hasPrefix("127.") != true else { return }
    let client = address.flatMap { IPAddress($0) }?.client ?? .unspecified
    guard admit(client) else { return channel.close(promise: nil) }
    channel.closeFuture.whenComplete { _ in self.release(client) }
  }

  private func admit(_ client: IPAddress) -> Bool {
    counts.withLock { (counts: inout [IPAddress: Int]) -> Bool in
      guard counts[client, default: 0] < Self.perClientMax else { return false }
      counts[client, default: 0] += 1
      return true
    }
  }

  private func release(_ client: IPAddress) {
    counts.withLock { (counts: inout [IPAddress: Int]) in
      counts[client] = counts[client].flatMap { $0 > 1 ? $0 - 1 : nil }
    }
  }
}
