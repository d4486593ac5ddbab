// Lets another thread write an event stream's body straight to its socket, so that the connection's loop has no part in it.

import Glibc
import Synchronization

/// A second descriptor of a connection's socket, which does not block. The connection stays open until it is released.
public final class LentSocket: Sendable {
  private let descriptor: Int32
  /// Whether the body needs the framing of RFC 9112, section 7.1.
  public let isChunked: Bool

  init?(duplicating original: Int32, isChunked: Bool) {
    let copy = fcntl(original, F_DUPFD_CLOEXEC, 0)
    guard copy >= 0 else { return nil }
    (descriptor, self.isChunked) = (copy, isChunked)
  }

  deinit { close(descriptor) }

  /// How many of the bytes the socket has taken; nil if the connection has ended.
  public func send(_ bytes: ArraySlice<UInt8>) -> Int? {
    let count = bytes.withUnsafeBytes { Glibc.send(descriptor, $0.baseAddress, $0.count, Int32(MSG_NOSIGNAL)) }
    return count >= 0 ? count : errno == EAGAIN || errno == EINTR ? 0 : nil
  }
}

/// An outbound event: the route asks for the socket. It succeeds when all that was written before has left.
final class SocketLoan: Sendable {
  private let onInputClosed: @Sendable () -> Void
  private let isInputClosed: Atomic<Bool> = Atomic(false)
  private let socket: Mutex<LentSocket?> = Mutex(nil)

  init(onInputClosed: @escaping @Sendable () -> Void) { self.onInputClosed = onInputClosed }

  func grant(_ lent: LentSocket?) { socket.withLock { $0 = lent } }

  func closeInput() {
    isInputClosed.store(true, ordering: .sequentiallyConsistent)
    onInputClosed()
  }

  /// Nil unless the socket was granted. An input that closed before the borrower had the socket is reported again.
  func hand<Result>(to borrower: (LentSocket) -> Result) -> Result? {
    guard let lent = socket.withLock({ $0.take() }) else { return nil }
    defer { if isInputClosed.load(ordering: .sequentiallyConsistent) { onInputClosed() } }
    return borrower(lent)
  }
}
