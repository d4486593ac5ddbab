// Writes a whole response straight to its socket. The channel's queue and promises cost a quarter as much again as that write.

import Glibc
import NIOCore

/// Confined to the channel's event loop.
final class EagerWriter {
  private let core: any NIOTransportAccessibleChannelCore<NIOBSDSocket.Handle>
  /// The responses that the channel has been given and has not finished writing. No bytes may overtake them.
  private var queued: Int = 0

  /// Nil if the channel has no socket.
  init?(_ channel: any Channel) {
    guard let core = channel._channelCore as? any NIOTransportAccessibleChannelCore<NIOBSDSocket.Handle> else {
      return nil
    }
    self.core = core
  }

  /// Call it for every response that goes through the channel.
  func wait(for written: EventLoopFuture<Void>) {
    queued += 1
    written.assumeIsolated().whenComplete { [self] _ in queued -= 1 }
  }

  /// Returns how many bytes the socket has taken. The rest has to go through the channel, which also meets any error again.
  func write(_ bytes: ByteBuffer) -> Int {
    guard queued == 0 else { return 0 }
    let count = try? core.withUnsafeTransport { socket in
      bytes.withUnsafeReadableBytes { send(socket, $0.baseAddress, $0.count, Int32(MSG_NOSIGNAL)) }
    }
    return max(0, count ?? 0)
  }
}
