// A running `ReplayWorker`, as its parent sees it. Nothing here waits for the child's work.

import Glibc
package import Platform

/// Ends the child when it is released.
package final class ReplayProcess {
  package enum Event: Equatable {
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
  package init(_ command: [String]) throws(CommandFailure) {
    let child: ConnectedChild
    do {
      child = try ConnectedChild(
        program: command[0], arguments: command, streams: [STDIN_FILENO, STDOUT_FILENO], isIsolated: true)
    } catch {
      throw CommandFailure(.failed, "cannot start the replay: \(String(cString: strerror(error.code)))")
    }
    process = child.process
    channel = child.channel
  }

  deinit {
    close(channel)
    _ = reap()
  }

  /// If the child is gone, the next `events` says so.
  package func start(_ job: ReplayJob) {
    let bytes: [UInt8] = Array((job.line + "\n").utf8)
    _ = send(channel, bytes, bytes.count, Int32(MSG_NOSIGNAL | MSG_DONTWAIT))
  }

  /// What has happened since the last call.
  package func events() -> [Event] {
    var buffer: [UInt8] = [UInt8](repeating: 0, count: 256 << 10)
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
}
