// Starts a child process that talks to its parent through a socket.

import CLinux
import Glibc

/// A child that was just started. The caller closes `channel`, and reaps `process`.
public struct ConnectedChild {
  /// Why the system started no child.
  public struct Failure: Error {
    /// The error number.
    public let code: Int32
  }

  /// The process ID.
  public let process: Int32
  /// The parent's end of the socket.
  public let channel: Int32

  /// - Parameters:
  ///   - arguments: the first is the name that the child sees as its own.
  ///   - streams: the child's descriptors that are its end of the socket, such as `STDOUT_FILENO`.
  ///   - isIsolated: the child gets no environment and no further descriptors, so it cannot keep a killed service's port.
  public init(program: String, arguments: [String], streams: [Int32], isIsolated: Bool) throws(Failure) {
    var ends: [Int32] = [-1, -1]
    guard socketpair(AF_UNIX, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0, &ends) == 0 else {
      throw Failure(code: errno)
    }
    defer { close(ends[1]) }

    var actions = posix_spawn_file_actions_t()
    posix_spawn_file_actions_init(&actions)
    defer { posix_spawn_file_actions_destroy(&actions) }
    for stream in streams { posix_spawn_file_actions_adddup2(&actions, ends[1], stream) }

    // Worker threads block signals, and a child that inherited their mask would outlive Ctrl-C.
    var attributes = posix_spawnattr_t()
    posix_spawnattr_init(&attributes)
    defer { posix_spawnattr_destroy(&attributes) }
    var none = sigset_t()
    posix_spawnattr_setsigmask(&attributes, &none)
    posix_spawnattr_setflags(&attributes, Int16(POSIX_SPAWN_SETSIGMASK))

    let words: [UnsafeMutablePointer<CChar>?] = arguments.map { strdup($0) } + [nil]
    defer { for word in words { free(word) } }

    if isIsolated { _ = linux_close_on_exec(3) }
    var child: pid_t = 0
    let code =
      isIsolated
      ? posix_spawn(&child, program, &actions, &attributes, words, [nil])
      : posix_spawn(&child, program, &actions, &attributes, words, environ)
    guard code == 0 else {
      close(ends[0])
      throw Failure(code: code)
    }
    process = child
    channel = ends[0]
  }
}
