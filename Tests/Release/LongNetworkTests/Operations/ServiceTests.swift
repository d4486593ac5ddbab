// What an operator's machines see of a node: metrics, the read-only listener, signals, notifications of systemd, and no
// secret anywhere.

import Foundation
import Glibc
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  /// One node of a network, stopped and started again in other circumstances.
  @Suite(.serialized) struct ServiceTests {
    private let devnet: Devnet
    init() throws { devnet = try Devnet() }

    @Test func theListenerServesReadsAlone() throws {
      defer { devnet.tearDown() }
      let port = Socket.freePort()
      #expect(devnet.signal(SIGTERM, 0))
      try devnet.configure(0, "\nlisten = \"\"", "\nlisten = \"127.0.0.1:\(port)\"")
      #expect(devnet.restart(0).code == 0, devnet.logs())
      #expect(devnet.advances([0]), devnet.logs())
      let listener = API(socket: "\(port)")
      for path in ["/healthz", "/readyz", "/v1/status", "/v1/instruments", "/v1/validators", "/metrics"] {
        let answer = listener.get(path)
        #expect(answer.status == 200, answer.summary)
      }
      let page = listener.get("/")
      #expect(page.status == 200 && page.headers["content-type"] == "text/html; charset=utf-8", page.summary)
      let policy = page.headers["content-security-policy"] ?? ""
      let nonce = try #require(policy.firstMatch(of: /script-src 'nonce-([0-9a-f]{16})'/)).1
      #expect(page.body.contains("<script nonce=\(nonce)>") && policy.contains("default-src 'none'"))
      #expect(!page.body.contains(/(?:src|href)=["']?(?:https?:)?\/\//), "no outside assets")
      // The numbers are in the page itself.
      for part in ["Time to finality", "node3", "volatility smile", "<polyline", "Insurance fund", devnet.chain] {
        #expect(page.body.contains(part), "\(part)")
      }
      #expect(devnet.api(0).get("/").status == 404, "the socket is for programs")
      for path in ["/v1/transactions", "/v1/test/observations", "/v1/status"] {
        let answer = listener.post(path, Array("{}".utf8))
        #expect([404, 405].contains(answer.status) && answer.isError, answer.summary)
      }
      #expect(devnet.agrees(), devnet.logs())
    }

    /// A pruned history forgets old blocks, and the node goes on and starts again without them.
    @Test func aPrunedHistoryStaysShort() throws {
      defer { devnet.tearDown() }
      #expect(devnet.signal(SIGTERM, 3))
      try devnet.configure(3, "history = \"full\"", "history = \"pruned\"")
      try devnet.configure(3, "keep_blocks = 1000000", "keep_blocks = 100")
      #expect(devnet.restart(3).code == 0, devnet.logs())
      try devnet.grow(beyond: 110, on: 3)
      #expect(Moment.wait { devnet.api(3).get("/v1/blocks/3").status == 404 }, devnet.logs())
      #expect(devnet.api(3).get("/v1/blocks/100").status == 200)
      #expect(devnet.api(0).get("/v1/blocks/3").status == 200)
      #expect(devnet.restart(3).code == 0 && devnet.advances([3]) && devnet.agrees(), devnet.logs())
      #expect(devnet.signal(SIGTERM, 3))
      let well = devnet.run(["doctor", "--config", devnet.home(3) + "/novation.toml"])
      #expect(well.code == 0, well.summary)
    }

    @Test func aReloadChangesWhatItCan() throws {
      defer { devnet.tearDown() }
      let pid = try #require(devnet.pid(1))
      #expect(!devnet.log(1).contains(" debug "))
      try devnet.configure(1, "level = \"info\"", "level = \"debug\"")
      try devnet.configure(1, "streams = 1024", "streams = 5")
      kill(pid, SIGHUP)
      #expect(Moment.wait { devnet.log(1).contains("needs a restart=limits.streams") }, devnet.logs())
      // A peer that comes back is told at the level debug.
      #expect(devnet.signal(SIGTERM, 0))
      #expect(devnet.restart(0).code == 0)
      #expect(Moment.wait { devnet.log(1).contains(" debug ") }, devnet.logs())
      try devnet.configure(1, "level = \"debug\"", "level = \"loud\"")
      kill(pid, SIGHUP)
      #expect(Moment.wait { devnet.log(1).contains("keeping the current configuration") }, devnet.logs())
      #expect(devnet.isAlive(1) && devnet.advances([1]), devnet.logs())
    }

    /// What only root may do must not be needed: nodes that run as nobody find each other and agree.
    @Test(.enabled(if: geteuid() != 0 || access("/usr/bin/setpriv", X_OK) == 0, "no setpriv on this machine"))
    func aNetworkNeedsNoPrivilege() throws {
      devnet.tearDown()
      let folder = try #require(TemporaryFolder())
      defer { folder.remove() }
      // Where nobody may not enter, such as a home of root, the program is copied from.
      let program = folder.path("novation")
      try FileManager.default.copyItem(atPath: try #require(Program.path), toPath: program)
      for path in [folder.directory, program] { chown(path, 65534, 65534) }
      func run(_ arguments: [String]) throws -> (code: Int32, output: String) {
        let process = Process()
        let asNobody = ["/usr/bin/setpriv", "--reuid=65534", "--regid=65534", "--clear-groups", program]
        let words = (geteuid() == 0 ? asNobody : [program]) + arguments
        process.executableURL = URL(fileURLWithPath: "/usr/bin/env")
        process.arguments = ["-i", "HOME=\(folder.directory)", "PATH=/usr/bin:/bin"] + Program.commonVariables + words
        // Foundation waits for what the child inherited, too: this ends only if the nodes hold nothing of it.
        folder.write("output", "")
        process.standardOutput = FileHandle(forWritingAtPath: folder.path("output"))
        process.standardError = FileHandle.nullDevice
        try process.run()
        process.waitUntilExit()
        return (process.terminationStatus, folder.read("output"))
      }
      defer { _ = try? run(["devnet", "down", "--dir", folder.path("d")]) }
      let up = try run(["devnet", "up", "--dir", folder.path("d"), "--detach", "--json"])
      #expect(up.code == 0, "\(up.output)")
      let status = try run(["devnet", "status", "--dir", folder.path("d"), "--json"])
      #expect(JSON.parse(status.output)?["agreement"]["rootsEqual"].flag == true, "\(status.output)")
    }
  }
}
