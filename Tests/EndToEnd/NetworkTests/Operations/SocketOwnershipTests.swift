// Two processes that want the same API socket: the one that has it keeps it.

import Foundation
import Glibc
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct SocketOwnershipTests {
    /// Node 0 runs. Node 1 is stopped and is configured with the socket of node 0.
    private let devnet: Devnet
    private var path: String { devnet.socket(0) }
    private var rivalConfiguration: String { devnet.home(1) + "/novation.toml" }

    init() throws {
      devnet = try Devnet(["--validators", "1", "--observers", "1", "--no-instruments"], nodes: 2)
      #expect(devnet.signal(SIGTERM, 1))
      try devnet.configure(1, devnet.socket(1), devnet.socket(0))
    }

    private func expectRivalRefused(
      _ reason: String, _ options: [String] = [], at place: SourceLocation = #_sourceLocation
    ) {
      let result: Program.Result = devnet.run(["start", "--config", rivalConfiguration] + options)
      #expect(result.code == 1, result.summary, sourceLocation: place)
      #expect(result.error.contains(path) && result.error.contains(reason), result.summary, sourceLocation: place)
    }

    private func inode() -> ino_t? {
      var status: stat = stat()
      return lstat(path, &status) == 0 ? status.st_ino : nil
    }

    /// Another program's socket at the path: it takes no lock, like a node of the first release.
    private func listenWithoutLock() throws -> Int32 {
      let descriptor: Int32 = socket(AF_UNIX, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
      var address: sockaddr_un = sockaddr_un()
      address.sun_family = sa_family_t(AF_UNIX)
      withUnsafeMutableBytes(of: &address.sun_path) { $0.copyBytes(from: path.utf8) }
      let bound: Int32 = withUnsafePointer(to: &address) { pointer in
        pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
          bind(descriptor, $0, socklen_t(MemoryLayout<sockaddr_un>.size))
        }
      }
      try #require(bound == 0 && listen(descriptor, 8) == 0)
      return descriptor
    }

    @Test func aSecondNodeIsRefusedUntilTheFirstIsGone() throws {
      defer { devnet.tearDown() }
      let before: ino_t? = inode()
      expectRivalRefused("in use")
      expectRivalRefused("in use", ["--check"])
      #expect(inode() == before && devnet.advances([0], by: 1), devnet.logs())
      let own: Program.Result = devnet.run(["start", "--check", "--config", devnet.home(0) + "/novation.toml"])
      #expect(own.code == 0, own.summary)

      // A crash leaves the socket and its lock file behind, and neither is in the way.
      #expect(devnet.signal(SIGKILL, 0))
      #expect(inode() != nil)
      let rival: ForegroundNode = try ForegroundNode(rivalConfiguration, log: devnet.folder.path("rival"))
      #expect(Moment.wait { devnet.api(0).get("/healthz").status == 200 }, rival.summary)
      // `devnet down` cleans up after its own nodes only.
      devnet.run(["devnet", "down", "--dir", devnet.directory])
      #expect(devnet.api(0).get("/healthz").status == 200, rival.summary)
      rival.send(SIGTERM)
      #expect(rival.waitForExit() == 0, rival.summary)
      let left: [String] = try FileManager.default.contentsOfDirectory(atPath: devnet.home(0))
      #expect(left.filter { $0.hasPrefix("novation.sock") } == [])
    }

    @Test func ofTwoNodesThatStartTogetherOneRuns() throws {
      defer { devnet.tearDown() }
      #expect(devnet.signal(SIGKILL, 0))
      let nodes: [ForegroundNode] = try [0, 1].map {
        try ForegroundNode(devnet.home($0) + "/novation.toml", log: devnet.folder.path("log\($0)"))
      }
      try #require(Moment.wait { nodes.contains { $0.exitCode != nil } })
      #expect(Moment.wait { devnet.api(0).get("/healthz").status == 200 })
      #expect(nodes.compactMap(\.exitCode) == [1])
      #expect(nodes.contains { $0.log.contains("in use") })
    }

    /// Around the length at which the name that the server first binds no longer fits.
    @Test func longPathsServeOrAreRefusedByTheCheck() throws {
      defer { devnet.tearDown() }
      var configured: String = path
      func configure(bytes: Int) throws {
        let next: String = devnet.folder.path(String(repeating: "s", count: bytes - devnet.folder.path("").utf8.count))
        try devnet.configure(1, "\"\(configured)\"", "\"\(next)\"")
        configured = next
      }
      for bytes in [95, 97, 99, 101, 103] {
        try configure(bytes: bytes)
        let node: ForegroundNode = try ForegroundNode(rivalConfiguration, log: devnet.folder.path("long"))
        _ = Moment.wait { node.exitCode != nil || API(socket: configured).get("/healthz").status == 200 }
        node.send(SIGINT)
        #expect(node.waitForExit() == 0, node.summary)
      }
      try configure(bytes: 104)
      let checked: Program.Result = devnet.run(["start", "--check", "--config", rivalConfiguration])
      #expect(checked.code == 1 && checked.error.contains("at most 103"), checked.summary)
    }

    @Test func whatBelongsToOthersIsNeverRemoved() throws {
      defer { devnet.tearDown() }
      // Another program replaces the socket of a running node, which then stops.
      unlink(path)
      let listener: Int32 = try listenWithoutLock()
      defer { close(listener) }
      let theirs: ino_t? = inode()
      #expect(devnet.signal(SIGTERM, 0))
      #expect(inode() == theirs)
      expectRivalRefused("in use")
      #expect(inode() == theirs && Socket(unix: path) != nil)

      unlink(path)
      try "notes".write(toFile: path, atomically: false, encoding: .utf8)
      expectRivalRefused("not a socket")
      #expect(FileManager.default.contents(atPath: path) == Data("notes".utf8))
    }
  }
}
