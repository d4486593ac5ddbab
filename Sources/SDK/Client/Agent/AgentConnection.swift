// One request to an agent and its reply, bounded in size and time.

import Glibc
import Platform
import Primitives

final class AgentConnection {
  enum Fault: Error {
    case unreachable(reason: String)
    case closed, timedOut, malformed, requestTooLarge
  }

  /// OpenSSH's limit, in both directions.
  static let messageBytesMax: Int = 256 << 10

  private let descriptor: Int32
  private let deadline: Int64
  private let onWait: () -> Void

  /// `onWait` is called at least ten times a second until the reply is complete.
  init(path: String, timeout: Int64, onWait: @escaping () -> Void) throws(Fault) {
    guard let connected = UnixSocket.connect(to: path) else {
      throw .unreachable(reason: String(cString: strerror(errno)))
    }
    descriptor = connected
    deadline = Clock.monotonic + timeout
    self.onWait = onWait
  }

  deinit { close(descriptor) }

  func exchange(_ request: [UInt8]) throws(Fault) -> AgentReply {
    guard request.count <= Self.messageBytesMax else { throw .requestTooLarge }
    var framed = SSHFields.string(request)
    try transfer(&framed, when: POLLOUT) { send(descriptor, $0.baseAddress, $0.count, Int32(MSG_NOSIGNAL)) }
    var head = SSHFields(try receive(4))
    guard let length = head.number(), length <= Self.messageBytesMax, let reply = AgentReply(try receive(length)) else {
      throw .malformed
    }
    return reply
  }

  private func receive(_ count: Int) throws(Fault) -> [UInt8] {
    var bytes = [UInt8](repeating: 0, count: count)
    try transfer(&bytes, when: POLLIN) { recv(descriptor, $0.baseAddress, $0.count, 0) }
    return bytes
  }

  private func transfer(_ bytes: inout [UInt8], when event: Int32, _ step: (UnsafeMutableRawBufferPointer) -> Int)
    throws(Fault)
  {
    var done = 0
    while done < bytes.count {
      guard Clock.monotonic < deadline else { throw .timedOut }
      onWait()
      var watched = pollfd(fd: descriptor, events: Int16(event), revents: 0)
      guard poll(&watched, 1, 100) > 0 else { continue }
      let count = bytes.withUnsafeMutableBytes { step(UnsafeMutableRawBufferPointer(rebasing: $0[done...])) }
      if count < 0, errno == EAGAIN || errno == EINTR { continue }
      guard count > 0 else { throw .closed }
      done += count
    }
  }
}
