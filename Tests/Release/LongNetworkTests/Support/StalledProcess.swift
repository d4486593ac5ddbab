// The executable under test with a full pipe as its standard error, which is read only on request.

import Foundation
import Glibc
import Testing

@testable import NetworkFixtures

/// Killed when the last reference goes, unless it has ended.
final class StalledProcess {
  private(set) var pid: pid_t = 0
  private var exitCode: Int32?
  private let path: String
  private var readEnd: Int32
  private var log: [UInt8] = []

  init(_ arguments: [String], in folder: TemporaryFolder, environment: [String] = []) throws {
    let program: String = try #require(Program.path)
    // A named pipe, so that the test's ends are non-blocking and the program's end is not.
    path = folder.path("stderr-\(UUID())")
    mkfifo(path, 0o600)
    readEnd = open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC)
    try #require(readEnd >= 0)
    fillPipe()

    var actions: posix_spawn_file_actions_t = posix_spawn_file_actions_t()
    posix_spawn_file_actions_init(&actions)
    defer { posix_spawn_file_actions_destroy(&actions) }
    posix_spawn_file_actions_addopen(&actions, 0, "/dev/null", O_RDONLY, 0)
    posix_spawn_file_actions_addopen(&actions, 2, path, O_WRONLY, 0)
    posix_spawn_file_actions_adddup2(&actions, 2, 1)
    var attributes: posix_spawnattr_t = posix_spawnattr_t()
    posix_spawnattr_init(&attributes)
    defer { posix_spawnattr_destroy(&attributes) }
    // An empty signal mask, in place of that of the test's thread.
    posix_spawnattr_setflags(&attributes, Int16(POSIX_SPAWN_SETSIGMASK))
    let words: [UnsafeMutablePointer<CChar>?] = ([program] + arguments).map { strdup($0) } + [nil]
    let variables: [UnsafeMutablePointer<CChar>?] = (environment + Program.commonVariables).map { strdup($0) } + [nil]
    defer { for word in words + variables { free(word) } }
    var child: pid_t = 0
    try #require(posix_spawn(&child, program, &actions, &attributes, words, variables) == 0)
    pid = child
  }

  deinit {
    if pid > 0, exitCode == nil {
      kill(pid, SIGKILL)
      waitpid(pid, nil, 0)
    }
    closePipe()
  }

  /// Fills the pipe to its last byte with zeros, which `readLog` leaves out.
  func fillPipe() {
    let writeEnd: Int32 = open(path, O_WRONLY | O_NONBLOCK | O_CLOEXEC)
    defer { close(writeEnd) }
    let zeros: [UInt8] = Array(repeating: 0, count: 4096)
    for size in [zeros.count, 1] { while write(writeEnd, zeros, size) > 0 {} }
  }

  func closePipe() {
    if readEnd >= 0 { close(readEnd) }
    readEnd = -1
  }

  /// Empties the pipe, and returns everything that the process has written so far.
  func readLog() -> String {
    var chunk: [UInt8] = Array(repeating: 0, count: 65_536)
    while case let count = read(readEnd, &chunk, chunk.count), count > 0 { log += chunk[..<count].filter { $0 != 0 } }
    return String(decoding: log, as: UTF8.self)
  }

  /// The exit code as a shell reports it; nil if the process does not end.
  func waitForExit() -> Int32? {
    var status: Int32 = 0
    if exitCode == nil, Moment.wait(until: { waitpid(pid, &status, WNOHANG) == pid }) {
      exitCode = status & 0x7f == 0 ? (status >> 8) & 0xff : 128 + (status & 0x7f)
    }
    return exitCode
  }
}
