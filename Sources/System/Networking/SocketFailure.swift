// The errors of sockets in words, for logs and messages.

import Glibc
import NIOCore
import NIOPosix

public enum SocketFailure {
  /// Such as "connection refused". Any other kind of error gives its own description.
  public static func reason(_ error: any Error) -> String {
    switch error {
    case let error as NIOConnectionError:
      error.connectionErrors.last.map { reason($0.error) } ?? "no address could be reached"
    case let error as IOError: String(cString: strerror(error.errnoCode)).lowercased()
    case ChannelError.connectTimeout: "the connection timed out"
    default: "\(error)"
    }
  }
}
