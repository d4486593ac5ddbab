// A section of the manual as its reader follows it: its blocks of commands, exactly as they stand there, on real
// processes in a directory of their own.

import TestSupport
import Foundation
import Glibc
import Testing

@testable import NetworkFixtures

struct Runbook {
  let folder: TemporaryFolder
  /// What the page calls `D`.
  let directory: String
  private let blocks: [String]
  /// On ports that nobody else on this machine has.
  private let ports: [String: Int]

  init(_ heading: String, in page: String, blocks count: Int, ports: [String] = []) throws {
    folder = try #require(TemporaryFolder())
    directory = folder.path("d")
    blocks = Package.commands(in: page, section: heading)
    self.ports = Dictionary(uniqueKeysWithValues: ports.map { ($0, Socket.freePort()) })
    try #require(blocks.count == count, "\(heading) has other commands than this test looks at")
  }

  /// Runs the next commands of the page, which have to succeed.
  func run(_ place: Int, seconds: Double = 4 * Timeout.hang) throws -> Program.Result {
    try succeed(blocks[place], seconds: seconds)
  }

  /// Runs commands that are written for a host under systemd, with a devnet's paths and process control in their place.
  func run(_ place: Int, onHostOf home: String) throws -> Program.Result {
    let restart = #"novation devnet restart --dir "$D" --node \#(home.dropFirst("node".count))"#
    let replacements = [
      "/etc/novation": "$H",
      "/var/lib/novation": "$H",
      "journalctl -u novation": "tail $H/log",
      "systemctl restart novation": restart,
      // A devnet's node has a wrong clock only until it is restarted.
      "chronyc makestep": restart,
      "systemctl reset-failed novation && systemctl start novation":
        "novation start --config $H/novation.toml >> $H/log 2>&1 &",
    ]
    let script = replacements.reduce(blocks[place]) { $0.replacingOccurrences(of: $1.key, with: $1.value) }
    try #require(!script.contains(/systemctl|chronyc|journalctl/), "this would act on the test's own host: \(script)")
    // A devnet's node is not installed, so the commands do not find its configuration by themselves.
    let configured = script.replacing(/novation (doctor|restore|backup|prune|start --check)\b(?!.*--config)/) {
      "\($0.0) --config $H/novation.toml"
    }
    return try succeed("H=$D/\(home); export NOVATION_SOCKET=$H/novation.sock\n" + configured)
  }

  func startDevnet() throws {
    _ = try succeed(#"novation devnet up --dir "$D" --detach"#)
  }

  private func succeed(_ script: String, seconds: Double = Timeout.hang) throws -> Program.Result {
    let result = try shell(script, seconds: seconds)
    try #require(result.code == 0, "\(script)\n\(result.summary)\n\(logs())")
    return result
  }

  func shell(_ script: String, seconds: Double = Timeout.hang) throws -> Program.Result {
    var script = script
    for port in ports {
      script = script.replacingOccurrences(of: "127.0.0.1:\(port.key)", with: "127.0.0.1:\(port.value)")
    }
    let bin = URL(fileURLWithPath: try #require(Program.path)).deletingLastPathComponent().path
    let setting = "set -eu; export PATH=\(bin):$PATH HOME=\(folder.directory) NO_COLOR=1 D=\(directory)\n"
    return Program.runTool(["bash", "-c", setting + script], seconds: seconds)
  }

  func api(_ home: String) -> API { API(socket: "\(directory)/\(home)/novation.sock") }

  func log(_ home: String) -> String {
    String(decoding: FileManager.default.contents(atPath: "\(directory)/\(home)/log") ?? Data(), as: UTF8.self)
  }

  func logs() -> Comment {
    let homes = (try? FileManager.default.contentsOfDirectory(atPath: directory)) ?? []
    let tails = homes.sorted().map { "\($0): \(log($0).suffix(1500))" }
    return Comment(rawValue: tails.joined(separator: "\n"))
  }

  /// Processes whose configuration is below the directory, or in one of its homes.
  func processes(_ home: String = "") -> [pid_t] { Nodes.processes(below: "\(directory)/\(home)") }

  /// Ends a node as a service manager does.
  func stop(_ home: String) -> Bool {
    for pid in processes(home) { kill(pid, SIGTERM) }
    defer { Ports.reserve(forNodeAt: "\(directory)/\(home)") }
    return Moment.wait { processes(home).isEmpty }
  }

  func tearDown() {
    for pid in processes() { kill(pid, SIGKILL) }
    _ = Moment.wait { processes().isEmpty }
    folder.remove()
  }
}
