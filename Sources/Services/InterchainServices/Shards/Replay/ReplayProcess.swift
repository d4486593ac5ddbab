// A running `ReplayWorker`, as its parent sees it. Nothing here waits for the child's work.

import CLinux
import Glibc
import Platform

/// Ends the child when it is released.
final class ReplayProcess {
  enum Event: Equatable {
    case report(ReplayReport)
    /// `signal` is zero if it exited by itself.
    case ended(signal: Int32)
  }

  /// Nil once the child has been reaped.
  private var process: pid_t?
  /// The child's standard input and output.
  private let channel: Int32
  private var unread: [UInt8] = []

  /// `command` is a program's path and its arguments.
  init(_ command: [String]) throws(CommandFailure) {
    var ends: [Int32] = [-1, -1]
    guard socketpair(AF_UNIX, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0, &ends) == 0 else {
      throw Self.failure(errno)
    }
    defer { close(ends[1]) }
    channel = ends[0]
    var actions: posix_spawn_file_actions_t = posix_spawn_file_actions_t()
    posix_spawn_file_actions_init(&actions)
    defer { posix_spawn_file_actions_destroy(&actions) }
    posix_spawn_file_actions_adddup2(&actions, ends[1], STDIN_FILENO)
    posix_spawn_file_actions_adddup2(&actions, ends[1], STDOUT_FILENO)
    // Worker threads block signals, and a child would inherit that.
    var attributes: posix_spawnattr_t = posix_spawnattr_t()
    posix_spawnattr_init(&attributes)
    defer { posix_spawnattr_destroy(&attributes) }
    var none: sigset_t = sigset_t()
    posix_spawnattr_setsigmask(&attributes, &none)
    posix_spawnattr_setflags(&attributes, Int16(POSIX_SPAWN_SETSIGMASK))
    let arguments: [UnsafeMutablePointer<CChar>?] = command.map { strdup($0) } + [nil]
    defer { for pointer in arguments { free(pointer) } }
    // A child that outlived a killed service must not keep its port.
    _ = linux_close_on_exec(3)
    var child: pid_t = 0
    let code: Int32 = posix_spawn(&child, command[0], &actions, &attributes, arguments, [nil])
    guard code == 0 else { throw Self.failure(code) }
    process = child
  }

  deinit {
    close(channel)
    _ = reap()
  }

  /// If the child is gone, the next `events` says so.
  func start(_ job: ReplayJob) {
    let bytes: [UInt8] = Array((job.line + "\n").utf8)
    _ = send(channel, bytes, bytes.count, Int32(MSG_NOSIGNAL | MSG_DONTWAIT))
  }

  /// What has happened since the last call.
  func events() -> [Event] {
    var buffer: [UInt8] = [UInt8](repeating: 0, count: 4096)
    let count: Int = recv(channel, &buffer, buffer.count, Int32(MSG_DONTWAIT))
    if count < 0, errno == EAGAIN || errno == EINTR { return [] }
    guard count > 0 else { return [.ended(signal: reap())] }
    unread += buffer[..<count]
    var events: [Event] = []
    while let end = unread.firstIndex(of: UInt8(ascii: "\n")) {
      events.append(.report(ReplayReport(line: String(decoding: unread[..<end], as: UTF8.self))))
      unread.removeSubrange(...end)
    }
    return events
  }

  /// A child that is already dying keeps the signal that it died of.
  private func reap() -> Int32 {
    guard let child = process.take() else { return 0 }
    kill(child, SIGKILL)
    var status: Int32 = 0
    while waitpid(child, &status, 0) < 0, errno == EINTR {}
    return status & 0x7f
  }

  private static func failure(_ code: Int32) -> CommandFailure {
    CommandFailure(.failed, "cannot start the replay: \(String(cString: strerror(code)))")
  }
}
