// Blocking TCP sockets between a target and a server of its own process.

import Glibc

enum Loopback {
  static let hangMilliseconds: Int32 = 150_000

  static func listen() -> (descriptor: Int32, port: UInt16) {
    let descriptor = open()
    var (address, length) = (address(host: 1, port: 0), length)
    let isReady = bind(descriptor, &address, length) == 0 && Glibc.listen(descriptor, 4) == 0
    precondition(isReady && getsockname(descriptor, &address, &length) == 0, "cannot listen")
    return (descriptor, UInt16(bigEndian: unsafeBitCast(address, to: sockaddr_in.self).sin_port))
  }

  /// Sends the request and stops sending. Reads until the server closes, or is silent for so long.
  static func exchange(_ request: [UInt8], port: UInt16, milliseconds: Int32 = hangMilliseconds) -> [UInt8] {
    let descriptor = open()
    defer { close(descriptor) }
    // Closed connections keep their ports for a minute. On an address of their own, they take none from other programs.
    var (own, server, on) = (address(host: 2, port: 0), address(host: 1, port: port), Int32(1))
    setsockopt(descriptor, Int32(IPPROTO_IP), IP_BIND_ADDRESS_NO_PORT, &on, 4)
    precondition(bind(descriptor, &own, length) == 0, "no local address")
    precondition(connect(descriptor, &server, length) == 0 || errno == EINTR, "the server has stopped listening")
    send(descriptor, request, request.count, Int32(MSG_NOSIGNAL))
    shutdown(descriptor, Int32(SHUT_WR))
    var (reply, buffer) = ([UInt8](), [UInt8](repeating: 0, count: 4096))
    while wait(for: [descriptor], milliseconds: milliseconds) {
      let count = recv(descriptor, &buffer, 4096, 0)
      guard count > 0 else { break }
      reply += buffer[..<count]
    }
    return reply
  }

  /// False if none becomes readable in time.
  static func wait(for descriptors: [Int32], milliseconds: Int32 = hangMilliseconds) -> Bool {
    var waiting = descriptors.map { pollfd(fd: $0, events: Int16(POLLIN), revents: 0) }
    var ready: Int32
    // The fuzzer's timer is a signal.
    repeat { ready = poll(&waiting, nfds_t(descriptors.count), milliseconds) } while ready < 0 && errno == EINTR
    return ready > 0
  }

  private static let length: socklen_t = socklen_t(MemoryLayout<sockaddr_in>.size)

  private static func open() -> Int32 { socket(AF_INET, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0) }

  private static func address(host: UInt8, port: UInt16) -> sockaddr {
    var address = sockaddr_in()
    (address.sin_family, address.sin_port) = (sa_family_t(AF_INET), port.bigEndian)
    address.sin_addr.s_addr = (0x7f00_0000 | UInt32(host)).bigEndian
    return unsafeBitCast(address, to: sockaddr.self)
  }
}
