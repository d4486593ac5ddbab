// Host names under failing name servers and under an nsswitch.conf that lists loadable modules.

import Foundation
import Glibc
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized, .enabled(if: IsolatedNetwork.isAvailable, "needs root, iproute2 and namespaces"))
  struct NameResolutionTests {
    /// A silent name holds its lookup for 150 s.
    private static let patientResolver: String = "nameserver 127.0.0.1\noptions timeout:30 attempts:5\n"

    @Test func aHungLookupDelaysNothingElse() throws {
      let network: IsolatedNetwork = try IsolatedNetwork(
        resolvConf: Self.patientResolver, zone: ["hung.test": "silent", "one.test": "127.0.0.1", "api.test": "silent"])
      defer { network.tearDown() }
      let devnet: Devnet = network.devnet
      for node in [0, 2] { try network.setPeers(of: node, hosts: ["127.0.0.1", "one.test", "127.0.0.1", "hung.test"]) }
      // Validator 1 reaches nobody, so there is a quorum only if the others reach it by name.
      try network.setPeers(of: 1, hosts: Array(repeating: "hung.test", count: 4))
      try devnet.configure(2, "\nlisten = \"\"", "\nlisten = \"api.test:8080\"")
      let began: Double = Moment.now
      for node in 0..<3 {
        try network.start(node)
        try #require(Moment.wait { network.queries(for: "hung.test") > node }, devnet.logs())
      }
      try #require(network.makesBlocks(), devnet.logs())
      // One lookup a node, which the C library repeats every 30 s, however many dials wait for it.
      #expect(network.queries(for: "hung.test") <= 3 * (1 + Int((Moment.now - began) / 30)))

      // Validator 1 moves to another address.
      #expect(network.stop(1), devnet.logs())
      try devnet.configure(1, "\nlisten = \"127.0.0.1:", "\nlisten = \"127.0.0.5:")
      try network.publish(["hung.test": "silent", "one.test": "127.0.0.5", "api.test": "silent"])
      try network.start(1)
      try #require(network.makesBlocks(), devnet.logs())

      // It restarts during an outage of DNS and is found at its last address.
      try network.publish(["hung.test": "silent", "one.test": "silent", "api.test": "silent"])
      #expect(network.stop(1), devnet.logs())
      try network.start(1)
      try #require(network.makesBlocks(), devnet.logs())

      let report: String = "the name servers in /etc/resolv.conf did not answer"
      #expect(Moment.wait { devnet.log(0).contains(report) }, devnet.logs())
      let lines: [Substring] = devnet.log(0).split(separator: "\n").filter { $0.contains(report) }
      // The dial says it once. If the outage lasts, the node's health warning repeats it once.
      let dials: Int = lines.count { $0.contains("cannot connect to peer") }
      let warnings: Int = lines.count { $0.contains("peers: cannot reach") }
      #expect(dials == 1 && warnings <= 1 && lines.count == dials + warnings, devnet.logs())
      #expect(lines.allSatisfy { $0.contains("hung.test") }, devnet.logs())
      for node in 0..<3 { #expect(network.stop(node), devnet.logs()) }
    }

    @Test func aDeadFirstNameServerIsPassedOver() throws {
      let hosts: [String] = (0..<4).map { "node\($0).test" }
      // The failover takes longer than the connect timeout, and longer than a dial waits for a lookup.
      let network: IsolatedNetwork = try IsolatedNetwork(
        resolvConf: "nameserver 127.0.0.2\nnameserver 127.0.0.1\noptions timeout:7\n",
        zone: Dictionary(uniqueKeysWithValues: hosts.map { ($0, "127.0.0.1") }))
      defer { network.tearDown() }
      let devnet: Devnet = network.devnet
      try devnet.configure(2, "\nlisten = \"127.0.0.1:", "\nlisten = \"node2.test:")
      try devnet.configure(1, "\nlisten = \"\"", "\nlisten = \"node1.test:8080\"")
      for node in 0..<3 {
        try network.setPeers(of: node, hosts: hosts)
        try network.start(node)
      }
      #expect(network.makesBlocks(), devnet.logs())
      #expect(Moment.wait { devnet.log(1).contains("node1.test:8080") }, devnet.logs())
    }

    @Test func noModuleOfTheHostIsLoaded() throws {
      let accounts: String = ["passwd", "group", "initgroups", "services"].map { "\($0): compat sss systemd files\n" }
        .joined()
      let nsswitch: String = "hosts: myhostname mdns4_minimal resolve compat files dns\n" + accounts
      let network: IsolatedNetwork = try IsolatedNetwork(
        resolvConf: Self.patientResolver, nsswitch: nsswitch, zone: ["one.test": "127.0.0.1"])
      defer { network.tearDown() }
      let devnet: Devnet = network.devnet
      // Neither localhost nor the group is listed in a file.
      try devnet.configure(0, "\nlisten = \"127.0.0.1:", "\nlisten = \"localhost:")
      try devnet.configure(0, "\nsocket_group = \"\"", "\nsocket_group = \"61234\"")
      for node in 0..<3 {
        try network.setPeers(of: node, hosts: ["localhost", "one.test", "localhost", "missing.test"])
        try network.start(node)
      }
      try #require(network.makesBlocks(), devnet.logs())
      var socket: stat = stat()
      #expect(stat(devnet.socket(0), &socket) == 0 && socket.st_gid == 61234)

      // The C library reads a changed nsswitch.conf again unless it is told not to.
      let file: FileHandle = try #require(FileHandle(forWritingAtPath: devnet.folder.path("nsswitch.conf")))
      try file.write(contentsOf: Data((nsswitch + "# changed\n").utf8))
      try file.close()
      let asked: Int = network.queries(for: "missing.test")
      #expect(Moment.wait { network.queries(for: "missing.test") > asked + 6 })
      for node in 0..<3 { #expect(network.libraries(of: node) == [], devnet.logs()) }

      // The command line resolves the same way: it gets as far as a port on which nobody listens.
      for (host, reason) in [("one.test", "connection refused"), ("missing.test", "cannot resolve")] {
        let status: Program.Result = try network.run(["status", "--node", "https://\(host):9"])
        #expect(status.code == 3 && status.error.contains(reason), status.summary)
      }

      let start: [String] = ["start", "--config", devnet.home(3) + "/novation.toml"]
      try devnet.configure(3, "\nlisten = \"127.0.0.1:", "\nlisten = \"missing.test:")
      let unknownHost: Program.Result = try network.run(start)
      #expect(
        unknownHost.code == 1 && unknownHost.error.contains("cannot resolve \"missing.test\""), unknownHost.summary)
      try devnet.configure(3, "\nlisten = \"missing.test:", "\nlisten = \"127.0.0.1:")
      try devnet.configure(3, "\nlisten = \"\"", "\nlisten = \"missing.test:8080\"")
      let unknownListener: Program.Result = try network.run(start)
      #expect(
        unknownListener.code == 1 && unknownListener.error.contains("api.listen: cannot resolve"),
        unknownListener.summary)
      try devnet.configure(3, "\nsocket_group = \"\"", "\nsocket_group = \"traders-in-ldap\"")
      let unknownGroup: Program.Result = try network.run(start + ["--check"])
      #expect(
        unknownGroup.code != 0 && unknownGroup.error.contains("getent group traders-in-ldap"), unknownGroup.summary)
    }
  }
}
