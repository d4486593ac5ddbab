// The executable under test with a full pipe as its standard error, which is read only on request.

import Foundation
import Glibc
import Testing

@testable import NetworkFixtures

/// Killed when the last reference goes, unless it has ended.
final class StalledProcess {
  private let process: ChildProcess
  private let path: String
  private var readEnd: Int32
  private var log: [UInt8] = []

  init(_ arguments: [String], in folder: TemporaryFolder, environment: [String] = []) throws {
    let program: String = try #require(Program.path)
    // A named pipe, so that the test's ends are non-blocking and the program's end is not.
    let path = folder.path("stderr-\(UUID())")
    mkfifo(path, 0o600)
    let readEnd = open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC)
    try #require(readEnd >= 0)
    Self.fill(path)
    process = try ChildProcess(
      [program] + arguments, environment: environment + Program.commonVariables, output: path, error: path)
    self.path = path
    self.readEnd = readEnd
  }

  deinit {
    process.end()
    closePipe()
  }

  var pid: pid_t { process.pid }

  /// Fills the pipe to its last byte with zeros, which `readLog` leaves out.
  func fillPipe() { Self.fill(path) }

  private static func fill(_ path: String) {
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
  func waitForExit() -> Int32? { process.waitForExit() }
}
