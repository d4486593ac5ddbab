// The generator's sockets and its wait for them. It avoids NIO, because every microsecond that it spends
// is taken from the nodes on the same cores.

import CPoll
import Glibc
package import Platform
package import Primitives

/// Where a server listens.
package enum LoadEndpoint: Sendable, CustomStringConvertible {
  case unix(path: String)
  case loopback(port: Int)

  package var description: String {
    switch self {
    case .unix(let path): path
    case .loopback(let port): "127.0.0.1:\(port)"
    }
  }

  fileprivate var family: Int32 { if case .unix = self { AF_UNIX } else { AF_INET } }

  /// False, with `errno` set, if the socket cannot be connected.
  fileprivate func connect(_ descriptor: Int32) -> Bool {
    switch self {
    case .unix(let path):
      guard path.utf8.count <= UnixSocketPath.bytesMax else {
        errno = ENAMETOOLONG
        return false
      }
      var address: sockaddr_un = sockaddr_un()
      address.sun_family = sa_family_t(family)
      withUnsafeMutableBytes(of: &address.sun_path) { $0.copyBytes(from: path.utf8) }
      return withUnsafeBytes(of: address) { Self.connect(descriptor, to: $0) }
    case .loopback(let port):
      var address: sockaddr_in = sockaddr_in()
      address.sin_family = sa_family_t(family)
      address.sin_addr.s_addr = in_addr_t(0x7f00_0001).bigEndian
      address.sin_port = UInt16(clamping: port).bigEndian
      return withUnsafeBytes(of: address) { Self.connect(descriptor, to: $0) }
    }
  }

  private static func connect(_ descriptor: Int32, to address: UnsafeRawBufferPointer) -> Bool {
    Glibc.connect(descriptor, address.baseAddress?.assumingMemoryBound(to: sockaddr.self), socklen_t(address.count))
      == 0
  }
}

/// A connected stream socket. Writes block, which is harmless with one small request under way.
package final class LoadSocket {
  package private(set) var descriptor: Int32
  private static let timeoutSeconds: Int = 5

  package init(to endpoint: LoadEndpoint) throws(CommandFailure) {
    let opened: Int32 = socket(endpoint.family, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
    guard opened >= 0 else { throw .ofLastCall("cannot connect to \(endpoint)", code: .unreachable) }
    descriptor = opened
    var timeout: timeval = timeval(tv_sec: Self.timeoutSeconds, tv_usec: 0)
    for option in [SO_SNDTIMEO, SO_RCVTIMEO] {
      setsockopt(opened, SOL_SOCKET, option, &timeout, socklen_t(MemoryLayout<timeval>.size))
    }
    guard endpoint.connect(opened) else {
      throw .ofLastCall("cannot connect to \(endpoint)", code: .unreachable)
    }
  }

  deinit { close() }

  package var isOpen: Bool { descriptor >= 0 }

  package func close() {
    if isOpen { Glibc.close(descriptor) }
    descriptor = -1
  }

  /// False if the connection has ended.
  package func write(_ bytes: [UInt8], _ range: Range<Int>) -> Bool {
    bytes.withUnsafeBytes { (all: UnsafeRawBufferPointer) in
      guard let base: UnsafeRawPointer = all.baseAddress else { return true }
      var start: Int = range.lowerBound
      while start < range.upperBound {
        let count: Int = send(descriptor, base + start, range.upperBound - start, Int32(MSG_NOSIGNAL))
        guard count >= 0 || errno == EINTR else { return false }
        start += max(0, count)
      }
      return true
    }
  }

  /// The bytes that have arrived, in `buffer`; nil if the connection has ended or timed out.
  package func read(into buffer: UnsafeMutableRawBufferPointer) -> UnsafeRawBufferPointer? {
    while true {
      let count: Int = recv(descriptor, buffer.baseAddress, buffer.count, 0)
      if count > 0 { return UnsafeRawBufferPointer(rebasing: buffer[..<count]) }
      if count == 0 || errno != EINTR { return nil }
    }
  }
}

/// Waits until sockets are readable or a time has come. A timerfd keeps the time, as epoll's own timeout counts milliseconds.
package final class LoadPoller {
  private let epoll: Int32 = cpoll_create()
  private let timer: Int32 = cpoll_timer_create()
  private let tokens: UnsafeMutablePointer<Int32> = .allocate(capacity: Int(CPOLL_READY_MAX))
  private var armedFor: Instant?
  private static let timerToken: Int = -1

  package init() throws(CommandFailure) { try watch(timer, as: Self.timerToken) }

  deinit {
    tokens.deallocate()
    close(timer)
    close(epoll)
  }

  /// Closing the descriptor ends the watch.
  package func watch(_ descriptor: Int32, as token: Int) throws(CommandFailure) {
    guard cpoll_watch(epoll, descriptor, Int32(token)) == 0 else { throw .ofLastCall("cannot poll a socket") }
  }

  /// Calls `readable` with the token of each socket that has bytes or has ended.
  package func wait(until time: Instant, readable: (Int) -> Void) {
    if armedFor != time { cpoll_timer_set(timer, time) }
    armedFor = time
    for place in 0..<Int(cpoll_wait(epoll, tokens)) where Int(tokens[place]) != Self.timerToken {
      readable(Int(tokens[place]))
    }
  }
}

extension CommandFailure {
  fileprivate static func ofLastCall(_ what: String, code: Code = .failed) -> CommandFailure {
    CommandFailure(code, "\(what): \(String(cString: strerror(errno)))")
  }
}
