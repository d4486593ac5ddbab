// A service as a child of the test, with its log and its status listener.

import Foundation
import Glibc
import Testing

/// The process is killed when the last reference goes.
final class RunningService {
  let process: Process
  let port = Socket.freePort()
  private let logPath: String

  init(_ arguments: [String], in folder: TemporaryFolder) throws {
    logPath = folder.path("service-\(port).log")
    _ = FileManager.default.createFile(atPath: logPath, contents: nil)
    process = try Program.process(arguments + ["--metrics-listen", "127.0.0.1:\(port)"])
    process.standardError = FileHandle(forWritingAtPath: logPath)
    process.standardOutput = FileHandle.nullDevice
    try process.run()
  }

  deinit { if process.isRunning { kill(process.processIdentifier, SIGKILL) } }

  var log: String { TemporaryFolder.contents(of: logPath) }
  var summary: Comment { Comment(rawValue: String(log.suffix(4000))) }
  var isReady: Bool { API(socket: String(port)).get("/readyz").status == 200 }

  func metric(_ name: String, _ labels: [String: String] = [:]) -> Double? {
    (try? Exposition(API(socket: String(port)).get("/metrics").body))?.value(name, labels)
  }

  /// Waits, because a problem can be logged before the metrics listener is bound.
  func has(problem kind: String) -> Bool {
    Moment.wait { metric("novation_service_problems", ["kind": kind]) ?? 0 > 0 }
  }

  func logs(_ text: String) -> Bool { Moment.wait { log.contains(text) } }

  /// The exit code; nil if it does not end.
  @discardableResult func stop(with signal: Int32 = SIGTERM) -> Int32? {
    if process.isRunning { kill(process.processIdentifier, signal) }
    return Moment.wait { !process.isRunning } ? process.terminationStatus : nil
  }
}

extension Devnet {
  /// Runs a command, given as one line, that must succeed.
  @discardableResult func must(_ line: String, socket: String? = nil, location: SourceLocation = #_sourceLocation)
    throws
    -> JSON
  {
    let result = run(line.split(separator: " ").map(String.init) + ["--socket", socket ?? self.socket(0), "--json"])
    try #require(result.code == 0, "\(line): \(result.summary)", sourceLocation: location)
    return result.json
  }

  /// Signals a process of the network by its home, such as "shard0/watcher", and waits for its end.
  func end(_ name: String, with signal: Int32 = SIGTERM) throws {
    let text = TemporaryFolder.contents(of: "\(directory)/\(name)/pid")
    let pid = try #require(pid_t(text.trimmingCharacters(in: .whitespacesAndNewlines)))
    kill(pid, signal)
    try #require(Moment.wait { !Self.isAlive(pid) })
  }

  /// Starts whatever is not running.
  func startAll() throws {
    let result = run(["devnet", "up", "--dir", directory, "--detach"])
    try #require(result.code == 0, result.summary)
  }

  /// Makes a stopped node, such as "shard0/node0", keep 100 blocks, ten of them a second.
  func keepFewBlocks(_ name: String) throws {
    let path = "\(directory)/\(name)/novation.toml"
    try TemporaryFolder.contents(of: path).replacing("history = \"full\"", with: "history = \"pruned\"")
      .replacing("keep_blocks = 1000000", with: "keep_blocks = 100")
      .replacing(/\nheartbeat = "\w+"/, with: "\nheartbeat = \"100ms\"")
      .write(toFile: path, atomically: true, encoding: .utf8)
  }

  /// The anchor's summary of its first shard.
  var shard: JSON { api(0).get("/v1/shards?consistency=local").json["shards"][0] }

  /// Opens book 0 with bob as its member and a seat for alice.
  func openBook(silence: String) throws {
    try must(
      "private create 0 --member bob --series BTC-22APR26-100000-C --spacing 100ms --silence \(silence) --key authority"
    )
    try must("private fund 0 --amount 200000 --key bob")
    try must("private admit 0 --client alice --key bob")
    try must("private deposit 0 --amount 50000 --key alice")
  }
}

extension API {
  /// The oldest block in the ledger.
  var firstHeight: Int { self.get("/v1/heights?time=2020-01-01").json["first"].integer }
}
