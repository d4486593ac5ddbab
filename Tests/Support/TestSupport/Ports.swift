// Loopback ports that other test processes cannot take.

import Glibc

/// A port is reserved by a socket that is bound with `SO_REUSEADDR`, never listens and stays open until this process ends. A
/// node can still listen there, but the kernel gives the port to nobody who asks for a free one.
public enum Ports {
  /// Reserves `port`, or any free port for 0, and returns it. Returns 0 if something listens there.
  @discardableResult public static func reserve(_ port: UInt16 = 0) -> UInt16 {
    let descriptor: Int32 = socket(AF_INET, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
    var enabled: Int32 = 1
    setsockopt(descriptor, SOL_SOCKET, SO_REUSEADDR, &enabled, socklen_t(MemoryLayout<Int32>.size))
    var address: sockaddr_in = sockaddr_in()
    address.sin_family = sa_family_t(AF_INET)
    address.sin_port = port.bigEndian
    address.sin_addr.s_addr = UInt32(0x7f00_0001).bigEndian
    var size: socklen_t = socklen_t(MemoryLayout<sockaddr_in>.size)
    let isBound: Bool = withUnsafeMutablePointer(to: &address) { pointer in
      pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
        bind(descriptor, $0, size) == 0 && getsockname(descriptor, $0, &size) == 0
      }
    }
    guard isBound else {
      close(descriptor)
      return 0
    }
    return UInt16(bigEndian: address.sin_port)
  }
}
