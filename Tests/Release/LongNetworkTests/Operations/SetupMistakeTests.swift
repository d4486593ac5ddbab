// Each ordinary mistake in setting up a node names its own cause, and none of these is blamed on a firewall.

import Foundation
import Glibc
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct SetupMistakeTests {
    private let devnet: Devnet

    init() throws { devnet = try Devnet(["--observers", "1"], nodes: 5) }

    private func address(_ node: Int) -> String {
      devnet.api(0).get("/v1/validators").json["validators"][node]["address"].text
    }

    private func start(_ node: Int) throws -> ForegroundNode {
      try ForegroundNode(devnet.home(node) + "/novation.toml", log: devnet.folder.path("log\(node)"))
    }

    @Test func eachWrongAddressHasItsOwnCause() throws {
      defer { devnet.tearDown() }
      let (httpPort, closedPort) = (Socket.freePort(), Socket.freePort())
      let peers = ["0@\(address(1))", "1@127.0.0.1:\(httpPort)", "2@127.0.0.1:\(closedPort)", "3@\(address(3))"]
      #expect(devnet.signal(SIGTERM, 1, 4))
      try devnet.configure(1, "\nlisten = \"\"", "\nlisten = \"127.0.0.1:\(httpPort)\"")
      try #require(devnet.restart(1).code == 0, devnet.logs())
      try devnet.configure(4, "\npeers = []", "\npeers = \(peers)")
      let observer = try start(4)
      devnet.expectWarning(on: 4, "cannot reach node0", "another identity key", "swapped")
      devnet.expectWarning(on: 4, "cannot reach node1", "such as a node's API")
      devnet.expectWarning(on: 4, "cannot reach node2", "nothing listens there", "127.0.0.1")
      #expect(!devnet.allWarnings(4).contains { $0.contains("firewall") || $0.contains("cannot reach node3") })
      #expect(devnet.doctor(of: 4).output.contains("nothing listens there"))
      #expect(Moment.wait { observer.log.contains("peers: cannot reach") }, observer.summary)
    }

    @Test func anotherGenesisIsNamed() throws {
      defer { devnet.tearDown() }
      let other = try Devnet(["--validators", "1"], nodes: 1)
      defer { other.tearDown() }
      let key = devnet.api(0).get("/v1/validators").json["validators"][0]["publicKey"].text
      #expect(other.signal(SIGTERM, 0))
      // The key and the address are right, so only the genesis differs.
      let home = other.folder.path("stranger")
      let made = other.run(["init", "--home", home, "--listen", "127.0.0.1:\(Socket.freePort())", "--unencrypted"])
      try #require(made.code == 0, made.summary)
      try FileManager.default.copyItem(atPath: other.directory + "/genesis.json", toPath: home + "/genesis.json")
      let settings = TemporaryFolder.contents(of: home + "/novation.toml")
      try settings.replacing("\npeers = []", with: "\npeers = [\"\(key)@\(address(0))\"]")
        .write(toFile: home + "/novation.toml", atomically: true, encoding: .utf8)
      let stranger = try ForegroundNode(home + "/novation.toml", log: home + "/log")
      #expect(Moment.wait { stranger.log.contains("this node probably has another genesis") }, stranger.summary)
      #expect(!stranger.log.contains("firewall"))
    }

    @Test func aWrongKeyOrRoleOnAValidatorsHostIsNamed() throws {
      defer { devnet.tearDown() }
      #expect(devnet.signal(SIGTERM, 3, 4))
      try devnet.configure(3, "role = \"validator\"", "role = \"observer\"")
      let checked = devnet.run(["start", "--check", "--config", devnet.home(3) + "/novation.toml"])
      #expect(checked.code == 1 && checked.error.contains("node.role is \"observer\""), checked.summary)

      // The observer's key is not listed, and now sits at node3's address.
      let settings = TemporaryFolder.contents(of: devnet.home(4) + "/novation.toml")
      let listen = try #require(settings.firstMatch(of: /\nlisten = "[^"]+"/)).output
      try devnet.configure(4, String(listen), "\nlisten = \"\(address(3))\"")
      let impostor = try start(4)
      devnet.expectWarning(on: 4, "cannot reach node3", "this node's own address", "identity.key")
      devnet.expectWarning(on: 0, "cannot reach node3", "another identity key")
      #expect(impostor.exitCode == nil, impostor.summary)
    }
  }
}
