// The executable as a child of the test behind other commands, such as those that enter a namespace.

import Foundation
import Glibc
import Testing

@testable import NetworkFixtures

/// The process is killed when the last reference goes.
final class LaunchedProcess {
  private let process: ChildProcess
  private let logPath: String
  /// Nil unless it runs as under a service manager.
  private let manager: NotifySocket?
  private var notifications: String = ""

  /// Each command of `wrapper` must replace itself with the next. With `isManaged` the test acts as the service manager.
  init(_ arguments: [String], behind wrapper: [String] = [], isManaged: Bool = false, in folder: TemporaryFolder) throws
  {
    let name = folder.path(String(UUID().uuidString.prefix(8)))
    logPath = name + ".log"
    manager = isManaged ? NotifySocket(path: name + ".notify") : nil
    let variables =
      Program.commonVariables + [Program.loopbackOnly, "HOME=\(folder.directory)"]
      + (isManaged ? ["NOTIFY_SOCKET=\(name).notify"] : [])
    let program = URL(fileURLWithPath: try #require(Program.path)).path
    // The wrappers get the test's own variables, and the executable none of them.
    process = try ChildProcess(
      ["/usr/bin/env"] + wrapper + ["env", "-i"] + variables + [program] + arguments,
      environment: ProcessInfo.processInfo.environment.map { "\($0.key)=\($0.value)" }, error: logPath)
  }

  var isRunning: Bool { process.exitCode == nil }
  var log: String { TemporaryFolder.contents(of: logPath) }
  var summary: Comment { Comment(rawValue: String(log.suffix(4000))) }

  /// Zero once it has ended.
  var threads: Int {
    (try? FileManager.default.contentsOfDirectory(atPath: "/proc/\(process.pid)/task"))?.count ?? 0
  }

  /// Waits for the text, but no longer than the process runs.
  func logs(_ text: String) -> Bool { Moment.wait { log.contains(text) || !isRunning } && log.contains(text) }

  /// Waits until the service manager has been sent this text.
  func tellsManager(_ text: String) -> Bool {
    _ = Moment.wait {
      while let message = manager?.receive() { notifications += message + "\n" }
      return notifications.contains(text) || !isRunning
    }
    return notifications.contains(text)
  }

  /// Waits for its end; nil if it does not end.
  var exitCode: Int32? { process.waitForExit() }

  /// Sends SIGTERM, and gives the exit code.
  func stop() -> Int32? {
    process.send(SIGTERM)
    return exitCode
  }
}

extension Devnet {
  /// The command line of each service but the feeder, without listeners. Their nodes need not run.
  var serviceCommands: [String: [String]] {
    let key = ["--key", keyPath("alice")]
    func shard(_ role: String) -> [String] {
      ["shard", role, "--shard", "shard0", "--socket", folder.path("none.sock"), "--dir", folder.path(role)] + key
        + ["--from", "http://127.0.0.1:9"]
    }
    return [
      "relayer": ["link", "relay", "--from", folder.path("none.sock"), "--to", folder.path("other.sock")] + key,
      "prover": ["private", "prove", "0", "--every", "2s", "--socket", folder.path("none.sock")] + key,
      "signer": shard("sign") + ["--node", folder.path("other.sock"), "--genesis", directory + "/genesis.json"],
      "attester": shard("attest"),
      "watcher": shard("watch"),
    ]
  }
}
