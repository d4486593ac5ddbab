// `novation start` as a child of the test, for tests that need its exit code or signal it while it starts.

import TestSupport
import Testing

/// The process is killed when the last reference goes.
final class ForegroundNode {
  private let process: ChildProcess
  private let logPath: String

  init(_ configuration: String, log: String) throws {
    let command = [try #require(Program.path), "start", "--config", configuration]
    process = try ChildProcess(command, environment: Program.commonVariables, error: log)
    logPath = log
  }

  /// Nil while the process runs.
  var exitCode: Int32? { process.exitCode }
  var log: String { TemporaryFolder.contents(of: logPath) }
  var summary: Comment { Comment(rawValue: "exit code \(String(describing: exitCode))\n\(log.suffix(2000))") }

  func send(_ signal: Int32) { process.send(signal) }

  func waitForExit(seconds: Double = Timeout.hang) -> Int32? { process.waitForExit(seconds: seconds) }
}
