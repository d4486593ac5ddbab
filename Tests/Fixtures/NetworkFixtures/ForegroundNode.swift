// `novation start` as a child of the test, for tests that need its exit code or signal it while it starts.

import Foundation
import Glibc
import TestSupport
import Testing

/// The process is killed when the last reference goes.
final class ForegroundNode {
  let pid: pid_t
  private let logPath: String
  private var status: Int32?

  init(_ configuration: String, log: String) throws {
    let program: String = try #require(Program.path)
    var actions: posix_spawn_file_actions_t = posix_spawn_file_actions_t()
    posix_spawn_file_actions_init(&actions)
    defer { posix_spawn_file_actions_destroy(&actions) }
    posix_spawn_file_actions_addopen(&actions, STDIN_FILENO, "/dev/null", O_RDONLY, 0)
    posix_spawn_file_actions_addopen(&actions, STDERR_FILENO, log, O_WRONLY | O_CREAT | O_TRUNC, 0o600)
    // Like a service manager, hand over no blocked or ignored signal.
    var attributes: posix_spawnattr_t = posix_spawnattr_t()
    posix_spawnattr_init(&attributes)
    defer { posix_spawnattr_destroy(&attributes) }
    var signals: sigset_t = sigset_t()
    sigemptyset(&signals)
    posix_spawnattr_setsigmask(&attributes, &signals)
    sigfillset(&signals)
    posix_spawnattr_setsigdefault(&attributes, &signals)
    posix_spawnattr_setflags(&attributes, Int16(POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF))
    let words: [String] = [program, "start", "--config", configuration]
    let arguments: [UnsafeMutablePointer<CChar>?] = words.map { strdup($0) } + [nil]
    let variables: [UnsafeMutablePointer<CChar>?] = Program.commonVariables.map { strdup($0) } + [nil]
    defer { for argument in arguments + variables { free(argument) } }
    var child: pid_t = 0
    let error: Int32 = posix_spawn(&child, program, &actions, &attributes, arguments, variables)
    try #require(error == 0)
    pid = child
    logPath = log
  }

  deinit {
    guard exitCode == nil else { return }
    kill(pid, SIGKILL)
    waitpid(pid, nil, 0)
  }

  /// As a shell reports it: 128 plus the number of a fatal signal. Nil while the process runs.
  var exitCode: Int32? {
    var reported: Int32 = 0
    if status == nil, waitpid(pid, &reported, WNOHANG) == pid { status = reported }
    return status.map { $0 & 0x7f == 0 ? ($0 >> 8) & 0xff : 128 + ($0 & 0x7f) }
  }

  var log: String { String(decoding: FileManager.default.contents(atPath: logPath) ?? Data(), as: UTF8.self) }
  var summary: Comment { Comment(rawValue: "exit code \(String(describing: exitCode))\n\(log.suffix(2000))") }

  func send(_ signal: Int32) { if exitCode == nil { kill(pid, signal) } }

  func waitForExit(seconds: Double = Timeout.hang) -> Int32? {
    _ = Moment.wait(seconds) { exitCode != nil }
    return exitCode
  }
}
