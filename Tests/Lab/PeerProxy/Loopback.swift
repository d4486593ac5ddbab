// TCP sockets on 127.0.0.1. Child processes inherit none of them.

import Glibc

enum Loopback {
  /// A non-blocking listener on a free port, or -1.
  static func listen() -> Int32 {
    let descriptor: Int32 = socket(
      AF_INET, Int32(SOCK_STREAM.rawValue | SOCK_NONBLOCK.rawValue | SOCK_CLOEXEC.rawValue), 0)
    guard descriptor >= 0 else { return -1 }
    if withAddress(0, { bind(descriptor, $0, $1) }).result == 0, Glibc.listen(descriptor, 16) == 0 { return descriptor }
    close(descriptor)
    return -1
  }

  static func port(of listener: Int32) -> UInt16 { withAddress(0) { getsockname(listener, $0, &$1) }.port }

  static func accept(_ listener: Int32) -> Int32? {
    let descriptor: Int32 = Glibc.accept(listener, nil, nil)
    return descriptor >= 0 ? prepared(descriptor) : nil
  }

  static func connect(to port: UInt16) -> Int32? {
    let descriptor: Int32 = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
    guard descriptor >= 0 else { return nil }
    if withAddress(port, { Glibc.connect(descriptor, $0, $1) }).result == 0 { return prepared(descriptor) }
    close(descriptor)
    return nil
  }

  private static func prepared(_ descriptor: Int32) -> Int32 {
    var enabled: Int32 = 1
    setsockopt(descriptor, Int32(IPPROTO_TCP), TCP_NODELAY, &enabled, socklen_t(MemoryLayout<Int32>.size))
    _ = fcntl(descriptor, F_SETFD, FD_CLOEXEC)
    return descriptor
  }

  /// Calls `body` with the loopback address of a port, and returns its result with the port that it left there.
  private static func withAddress(
    _ port: UInt16, _ body: (UnsafeMutablePointer<sockaddr>, inout socklen_t) -> Int32
  ) -> (result: Int32, port: UInt16) {
    var address: sockaddr_in = sockaddr_in()
    address.sin_family = sa_family_t(AF_INET)
    address.sin_port = port.bigEndian
    address.sin_addr.s_addr = UInt32(0x7f00_0001).bigEndian
    var size: socklen_t = socklen_t(MemoryLayout<sockaddr_in>.size)
    let result: Int32 = withUnsafeMutablePointer(to: &address) {
      $0.withMemoryRebound(to: sockaddr.self, capacity: 1) { body($0, &size) }
    }
    return (result, UInt16(bigEndian: address.sin_port))
  }
}
