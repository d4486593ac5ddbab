// The notification protocol of systemd (sd_notify(3)): readiness, status lines and the watchdog.

import Glibc

/// Silent where there is no service manager.
public struct SystemdNotifier: Sendable {
  private let path: String?

  public init() { path = getenv("NOTIFY_SOCKET").map { String(cString: $0) } }

  /// Whether a service manager has started this very process. The commands of a service's script inherit its variables.
  public var isManaged: Bool {
    let started = getenv("SYSTEMD_EXEC_PID").map { String(cString: $0) }
    return path?.isEmpty == false && (started == nil || started == "\(getpid())")
  }

  /// Microseconds between two signs of life that the manager expects; nil without a watchdog.
  public var watchdogMicroseconds: Int64? { getenv("WATCHDOG_USEC").flatMap { Int64(String(cString: $0)) } }

  /// False if a manager did not take the message. If its queue is full this waits up to a second, and not at all for a
  /// message that `isRepeated` soon anyway.
  @discardableResult public func send(_ message: String, isRepeated: Bool = false) -> Bool {
    guard let path, !path.isEmpty, path.utf8.count < 108 else { return true }
    let descriptor = socket(AF_UNIX, Int32(SOCK_DGRAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue), 0)
    guard descriptor >= 0 else { return false }
    defer { close(descriptor) }
    var timeout: timeval = timeval(tv_sec: 1, tv_usec: 0)
    setsockopt(descriptor, SOL_SOCKET, SO_SNDTIMEO, &timeout, socklen_t(MemoryLayout<timeval>.size))
    let flags: Int32 = Int32(MSG_NOSIGNAL) | (isRepeated ? Int32(MSG_DONTWAIT) : 0)
    var address = sockaddr_un()
    address.sun_family = sa_family_t(AF_UNIX)
    withUnsafeMutableBytes(of: &address.sun_path) { buffer in
      var bytes = Array(path.utf8)
      // An abstract address begins with '@' in the variable and with a zero byte on the wire.
      if bytes[0] == 0x40 { bytes[0] = 0 }
      buffer.copyBytes(from: bytes)
    }
    let length = socklen_t(MemoryLayout<sa_family_t>.size + path.utf8.count)
    let bytes = Array(message.utf8)
    return withUnsafePointer(to: &address) { pointer in
      pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { target in
        sendto(descriptor, bytes, bytes.count, flags, target, length) >= 0
      }
    }
  }
}
