// Writes a whole response straight to its socket, unless an earlier one is still on its way through the channel.

import NIOCore
import Networking

/// Confined to the channel's event loop.
final class EagerWriter {
  private let socket: ChannelSocket
  /// The responses that the channel has been given and has not finished writing. No bytes may overtake them.
  private var queued: Int = 0

  /// Nil if the channel has no socket.
  init?(_ channel: any Channel) {
    guard let socket = ChannelSocket(channel) else { return nil }
    self.socket = socket
  }

  /// Call it for every response that goes through the channel.
  func wait(for written: EventLoopFuture<Void>) {
    queued += 1
    written.assumeIsolated().whenComplete { [self] _ in queued -= 1 }
  }

  /// Returns how many bytes the socket has taken. The rest has to go through the channel.
  func write(_ bytes: ByteBuffer) -> Int { queued == 0 ? bytes.withUnsafeReadableBytes { socket.send($0) } : 0 }
}
