// Writes straight to a channel's socket. The channel's pipeline and queue cost a quarter as much again as a short write.

import Glibc
public import NIOCore

/// Confined to the channel's event loop. It keeps the channel alive, so a handler releases it when it is removed.
public struct ChannelSocket {
  private let core: any NIOTransportAccessibleChannelCore<NIOBSDSocket.Handle>

  /// Nil if the channel has no socket.
  public init?(_ channel: any Channel) {
    guard let core = channel._channelCore as? any NIOTransportAccessibleChannelCore<NIOBSDSocket.Handle> else {
      return nil
    }
    self.core = core
  }

  /// Returns how many bytes the socket has taken. The rest has to go through the channel, which also reports a broken connection.
  /// Call it only while the channel has nothing queued, because these bytes would overtake that.
  public func send(_ bytes: UnsafeRawBufferPointer) -> Int {
    let count = try? core.withUnsafeTransport { Glibc.send($0, bytes.baseAddress, bytes.count, Int32(MSG_NOSIGNAL)) }
    return max(0, count ?? 0)
  }
}
