// Listeners whose address the host does not have yet, whose name does not resolve yet, or whose port is taken.

import Foundation
import Glibc
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized, .enabled(if: IsolatedNetwork.isAvailable, "needs root, iproute2 and namespaces"))
  struct LateAddressTests {
    /// From a range for documentation (RFC 5737). It exists only in the test's namespace.
    private static let late: String = "192.0.2.7"
    private static let missing: String = "this host does not have that address"

    private func makeNetwork() throws -> IsolatedNetwork {
      try IsolatedNetwork(resolvConf: "nameserver 127.0.0.1\n", zone: [:])
    }

    private func addLateAddress(to network: IsolatedNetwork) throws {
      try #require(try network.runTool(["ip", "address", "add", Self.late + "/32", "dev", "lo"]).code == 0)
    }

    private func answers(_ address: String, in network: IsolatedNetwork) -> Bool {
      Moment.wait { (try? network.runTool(["curl", "-s", "--noproxy", "*", "http://\(address)/healthz"]))?.code == 0 }
    }

    private func listenerWarnings(_ api: API) -> [String] {
      api.status["warnings"].list.map(\.text).filter { $0.hasPrefix("a listener is waiting") }
    }

    @Test func aValidatorVotesAndNamesItsListenersUntilTheirAddressComes() throws {
      let network = try makeNetwork()
      defer { network.tearDown() }
      let devnet = network.devnet
      let config = devnet.home(2) + "/novation.toml"
      let settings = ["api.listen", "network.listen", "trading.listen"]
      try devnet.configure(2, "\nlisten = \"127.0.0.1:", "\nlisten = \"\(Self.late):")
      try devnet.configure(2, "\nlisten = \"\"", "\nlisten = \"\(Self.late):8080\"")
      try devnet.configure(2, "# [trading]", "[trading]\nlisten = \"\(Self.late):8081\"")
      let checked = try network.run(["start", "--check", "--config", config])
      #expect(checked.code == 0 && settings.allSatisfy { checked.error.contains("warning: \($0): ") }, checked.summary)

      let began = Moment.now
      for node in 0..<3 {
        try network.setPeers(of: node, hosts: ["127.0.0.1", "127.0.0.1", Self.late, "127.0.0.1"])
        try network.start(node)
      }
      // The quorum needs validator 2, which nobody can dial.
      try #require(network.makesBlocks(), devnet.logs())
      let status = try network.run(["status", "--socket", devnet.socket(2)])
      let doctor = try network.run(["doctor", "--config", config, "--json"])
      for setting in settings {
        #expect(status.output.contains(setting), status.summary)
        #expect(doctor.output.contains("or change \(setting)"), doctor.summary)
        let lines = devnet.log(2).split(separator: "\n").count { $0.contains("or change \(setting)") }
        #expect((1...1 + Int((Moment.now - began) / 60)).contains(lines), devnet.logs())
      }
      #expect(listenerWarnings(devnet.api(2)).count { $0.contains(Self.missing) } == 3)
      #expect(!devnet.log(2).contains("errno"), devnet.logs())
      #expect(network.stop(2), devnet.logs())

      try network.start(2)
      try #require(Moment.wait { listenerWarnings(devnet.api(2)).count == 3 }, devnet.logs())
      try addLateAddress(to: network)
      #expect(answers("\(Self.late):8080", in: network) && answers("\(Self.late):8081", in: network), devnet.logs())
      #expect(Moment.wait { devnet.api(2).height > 0 && listenerWarnings(devnet.api(2)).isEmpty }, devnet.logs())
      #expect(try network.runTool(["ss", "-Hltn"]).output.contains("\(Self.late):\(network.ports[2])"))
      #expect(network.stop(2), devnet.logs())
    }

    @Test func everyServiceStartsAndBindsLater() throws {
      let network = try makeNetwork()
      defer { network.tearDown() }
      let devnet = network.devnet
      let venues = try Venues(Venues.three, certificate: "none")
      var addresses = ["\(Self.late):9000"]
      func nextAddress() -> String {
        addresses.append("\(Self.late):\(9000 + addresses.count)")
        return addresses[addresses.count - 1]
      }
      let feederText = "[node]\nsocket = \"none.sock\"\n\(venues.section())\n[metrics]\nlisten = \"\(addresses[0])\"\n"
      devnet.folder.write("oracle.toml", feederText)
      var commands = [(["oracle", "feed", "--config", devnet.folder.path("oracle.toml")], ["metrics.listen"])]
      for command in devnet.serviceCommands.values {
        let options = ["--metrics-listen"] + (command[0] == "shard" ? ["--listen"] : [])
        let arguments = command + options.flatMap { [$0, nextAddress()] }
        let checked = try network.run(arguments + ["--check"])
        #expect(options.allSatisfy { checked.output.contains("\n\($0): cannot listen on ") }, checked.summary)
        commands.append((arguments, options))
      }

      let services = try commands.map { try network.launch($0.0, isManaged: true) }
      for (service, settings) in zip(services, commands.map(\.1)) {
        #expect(service.tellsManager("READY=1"), service.summary)
        #expect(settings.allSatisfy { service.logs("or change \($0)") }, service.summary)
        #expect(settings.contains("metrics.listen") || service.tellsManager(Self.missing), service.summary)
      }
      try addLateAddress(to: network)
      for address in addresses { #expect(answers(address, in: network), "\(address)") }
      for (service, settings) in zip(services, commands.map(\.1)) {
        #expect(settings.allSatisfy { service.logs("\($0): recovered") }, service.summary)
        #expect(service.log.ranges(of: Self.missing).count == settings.count, service.summary)
        #expect(service.stop() == 0, service.summary)
      }
    }

    @Test func aTakenPortOrAnUnknownNameEndsOnlyAStartByHand() throws {
      let network = try makeNetwork()
      defer { network.tearDown() }
      let devnet = network.devnet
      let relayer = try #require(devnet.serviceCommands["relayer"]) + ["--metrics-listen"]
      let taken = "127.0.0.1:\(network.ports[0])"
      let rival = try network.launch(relayer + [taken])
      try #require(answers(taken, in: network), rival.summary)
      try devnet.configure(0, "\nlisten = \"\"", "\nlisten = \"api.test:8080\"")
      let start = ["start", "--config", devnet.home(0) + "/novation.toml"]
      for (arguments, text) in [
        (start, "network.listen: cannot listen on \(taken): address already in use"),
        (relayer + [taken], "--metrics-listen: cannot listen on \(taken): address already in use"),
        (relayer + ["relay.test:8081"], "--metrics-listen: cannot resolve \"relay.test\""),
      ] {
        let byHand = try network.run(arguments)
        #expect(byHand.code == 1 && byHand.error.contains(text), byHand.summary)
      }

      let node = try network.launch(start, isManaged: true)
      let service = try network.launch(relayer + ["relay.test:8081"], isManaged: true)
      try #require(node.tellsManager("READY=1") && service.tellsManager("READY=1"), node.summary)
      let warnings = listenerWarnings(devnet.api(0)).joined(separator: "\n")
      #expect(warnings.contains("api.listen: cannot resolve") && warnings.contains("`ss -ltnp`"), "\(warnings)")
      #expect(rival.stop() == 0)
      try network.publish(["api.test": "127.0.0.1", "relay.test": "127.0.0.1"])
      #expect(answers("127.0.0.1:8080", in: network) && answers("127.0.0.1:8081", in: network), node.summary)
      #expect(Moment.wait { listenerWarnings(devnet.api(0)).isEmpty }, node.summary)
      #expect(node.stop() == 0 && service.stop() == 0, node.summary)
    }
  }
}
