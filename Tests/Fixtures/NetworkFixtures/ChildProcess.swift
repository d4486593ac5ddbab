// A process that a test starts, signals and waits for.
//
// It calls `posix_spawn`, because a child of Foundation's `Process` inherits the signals that the test's thread blocks, and
// counts as running for as long as its own children do.

import Foundation
import Glibc
import TestSupport

/// The process is killed when the last reference goes.
final class ChildProcess {
  let pid: pid_t
  private var status: Int32?

  /// Like a service manager, it hands over no blocked or ignored signal, and no variable but those of `environment`.
  /// `command` begins with the program's path. `input`, `output` and `error` are the paths of the three streams.
  init(
    _ command: [String], environment: [String], input: String = "/dev/null", output: String = "/dev/null", error: String
  ) throws {
    var actions = posix_spawn_file_actions_t()
    posix_spawn_file_actions_init(&actions)
    defer { posix_spawn_file_actions_destroy(&actions) }
    posix_spawn_file_actions_addopen(&actions, STDIN_FILENO, input, O_RDONLY, 0)
    posix_spawn_file_actions_addopen(&actions, STDOUT_FILENO, output, O_WRONLY | O_CREAT | O_TRUNC, 0o600)
    posix_spawn_file_actions_addopen(&actions, STDERR_FILENO, error, O_WRONLY | O_CREAT | O_TRUNC, 0o600)

    var attributes = posix_spawnattr_t()
    posix_spawnattr_init(&attributes)
    defer { posix_spawnattr_destroy(&attributes) }
    var signals = sigset_t()
    sigemptyset(&signals)
    posix_spawnattr_setsigmask(&attributes, &signals)
    sigfillset(&signals)
    posix_spawnattr_setsigdefault(&attributes, &signals)
    posix_spawnattr_setflags(&attributes, Int16(POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF))

    let words = command.map { strdup($0) } + [nil]
    let variables = environment.map { strdup($0) } + [nil]
    defer { for word in words + variables { free(word) } }
    var child = pid_t()
    let failure = posix_spawn(&child, command[0], &actions, &attributes, words, variables)
    guard failure == 0 else { throw POSIXError(POSIXErrorCode(rawValue: failure) ?? .EINVAL) }
    pid = child
  }

  deinit { end() }

  /// As a shell reports it: 128 plus the number of a fatal signal. Nil while the process runs.
  var exitCode: Int32? {
    var reported: Int32 = 0
    if status == nil, waitpid(pid, &reported, WNOHANG) == pid { status = reported }
    return status.map { $0 & 0x7f == 0 ? ($0 >> 8) & 0xff : 128 + ($0 & 0x7f) }
  }

  func send(_ signal: Int32) { if exitCode == nil { kill(pid, signal) } }

  /// Nil if the process does not end in time. Most commands take milliseconds, so the pauses begin at 3 ms.
  func waitForExit(seconds: Double = Timeout.hang) -> Int32? {
    let began = Moment.now
    while exitCode == nil, Moment.now - began < seconds {
      usleep(UInt32(min(0.1, max(0.003, (Moment.now - began) / 16)) * 1e6))
    }
    return exitCode
  }

  /// Kills the process unless it has ended, and waits until it is gone.
  func end() {
    guard exitCode == nil else { return }
    kill(pid, SIGKILL)
    var reported: Int32 = 0
    waitpid(pid, &reported, 0)
    status = reported
  }
}
