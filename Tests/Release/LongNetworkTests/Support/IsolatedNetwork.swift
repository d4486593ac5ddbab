// Runs the nodes of a devnet in network and mount namespaces of their own, with their own name servers, resolv.conf, hosts and
// nsswitch.conf. Nothing can leave the namespace. The tests reach the nodes through their Unix sockets.

import Foundation
import Glibc
import Testing

@testable import NetworkFixtures

final class IsolatedNetwork {
  static let isAvailable: Bool =
    Program.runTool(["unshare", "--net", "--mount", "ip", "link", "set", "lo", "up"]).code == 0

  /// Two such waits together are shorter than a hung lookup of 150 s, so what ends within them has not waited for one.
  private static let patienceSeconds: Double = 70

  let devnet: Devnet
  /// The peer port of each validator.
  let ports: [String]
  /// Holds the namespaces open.
  private var nameServer: Process?
  private var nodes: [Int: Process] = [:]

  /// All nodes are stopped at first. `zone` is as for `publish`.
  init(resolvConf: String, nsswitch: String = "hosts: files dns\n", zone: [String: String]) throws {
    devnet = try Devnet()
    ports = devnet.api(0).get("/v1/validators").json["validators"].list.map {
      String($0["address"].text.split(separator: ":").last ?? "")
    }
    do {
      try #require(ports.count == 4 && devnet.signal(SIGTERM, 0, 1, 2, 3))
      for (name, text) in ["resolv.conf": resolvConf, "nsswitch.conf": nsswitch, "hosts": ""] {
        devnet.folder.write(name, text)
      }
      try publish(zone)
      try startNameServer()
    } catch {
      tearDown()
      throw error
    }
  }

  private func startNameServer() throws {
    let script: String = """
      ip link set lo up
      for file in resolv.conf nsswitch.conf hosts; do mount --bind "$1/$file" "/etc/$file"; done
      exec python3 "$2" "$1"
      """
    let folder: TemporaryFolder = devnet.folder
    nameServer = try launch(
      [
        "unshare", "--net", "--mount", "sh", "-ec", script, "sh", folder.directory,
        Package.path("Tests/EndToEnd/Names/name_server.py"),
      ],
      log: folder.path("name-server.log"))
    try #require(Moment.wait { access(folder.path("queries"), F_OK) == 0 }, "\(folder.read("name-server.log"))")
  }

  /// Replaces what the name server knows: an IPv4 address for each name, or "silent" for no answer at all.
  func publish(_ zone: [String: String]) throws {
    try JSONEncoder().encode(zone).write(to: URL(fileURLWithPath: devnet.folder.path("zone.json")), options: .atomic)
  }

  /// How often the live name server was asked for the IPv4 address of a name.
  func queries(for name: String) -> Int { devnet.folder.read("queries").split(separator: "\n").count { $0 == name } }

  /// Tells a stopped node the hosts of the other validators.
  func setPeers(of node: Int, hosts: [String]) throws {
    let peers: [String] = hosts.indices.filter { $0 != node }.map { "\"\($0)@\(hosts[$0]):\(ports[$0])\"" }
    try devnet.configure(node, "\npeers = []", "\npeers = [\(peers.joined(separator: ", "))]")
  }

  /// Does not wait for the node. Its log starts empty.
  func start(_ node: Int) throws {
    let arguments: [String] = ["start", "--config", devnet.home(node) + "/novation.toml", "--synthetic-seed", "1"]
    nodes[node] = try launch(try entering(arguments), log: devnet.home(node) + "/log")
  }

  /// Whether validators 0 to 2 answer and then add blocks, which takes all three.
  func makesBlocks() -> Bool {
    Moment.wait(Self.patienceSeconds) { (0..<3).allSatisfy { devnet.api($0).height > 0 } }
      && devnet.advances([0, 1, 2], by: 5, seconds: Self.patienceSeconds)
  }

  /// Runs a command of the executable in the namespaces.
  func run(_ arguments: [String]) throws -> Program.Result { Program.runTool(try entering(arguments)) }

  /// Runs another program in the namespaces.
  func runTool(_ arguments: [String]) throws -> Program.Result { Program.runTool(try entrance + arguments) }

  /// Starts the executable in the namespaces, and does not wait for it.
  func launch(_ arguments: [String], isManaged: Bool = false) throws -> LaunchedProcess {
    try LaunchedProcess(arguments, behind: try entrance, isManaged: isManaged, in: devnet.folder)
  }

  /// Sends SIGTERM and tells whether the node ended in time with exit code 0.
  func stop(_ node: Int) -> Bool {
    guard let process = nodes[node], process.isRunning else { return false }
    kill(process.processIdentifier, SIGTERM)
    return Moment.wait(Self.patienceSeconds) { !process.isRunning } && process.terminationStatus == 0
  }

  /// The shared libraries that a node has loaded; nil if it does not run.
  func libraries(of node: Int) -> [Substring]? {
    guard let process = nodes[node], process.isRunning else { return nil }
    let maps: String = Program.runTool(["cat", "/proc/\(process.processIdentifier)/maps"]).output
    return maps.isEmpty ? nil : maps.split(separator: "\n").filter { $0.contains(".so") }
  }

  func tearDown() {
    for process in Array(nodes.values) + [nameServer].compactMap(\.self) where process.isRunning {
      kill(process.processIdentifier, SIGKILL)
      _ = Moment.wait { !process.isRunning }
    }
    devnet.tearDown()
  }

  /// The command that runs another in the namespaces.
  private var entrance: [String] {
    get throws { ["nsenter", "--target", "\(try #require(nameServer).processIdentifier)", "--net", "--mount"] }
  }

  /// The modules that `.ci/run` unpacks are visible to these commands only.
  private func entering(_ arguments: [String]) throws -> [String] {
    let modules: String = ProcessInfo.processInfo.environment["NOVATION_NSS_MODULES"] ?? Package.path(".build/nss")
    let program: String = URL(fileURLWithPath: try #require(Program.path)).path
    return try entrance + ["env", "LD_LIBRARY_PATH=\(modules)", program] + arguments
  }

  private func launch(_ command: [String], log: String) throws -> Process {
    _ = FileManager.default.createFile(atPath: log, contents: nil)
    let process: Process = Process()
    process.executableURL = URL(fileURLWithPath: "/usr/bin/env")
    // The threads of the test runner block signals, and a child would inherit that.
    process.arguments = ["--default-signal"] + Program.commonVariables + command
    process.standardOutput = FileHandle.nullDevice
    process.standardError = FileHandle(forWritingAtPath: log)
    try process.run()
    return process
  }
}
