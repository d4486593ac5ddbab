// Today's executable on the directories, backups, states and proofs that a released one wrote.

import Clearing
import Foundation
import Governance
import Primitives
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct FrozenNodeTests: FrozenNodeFixture {
    /// One of the validators was killed during a key generation, and one observer began with a fetched state.
    /// It takes the last two releases, because the last one may have no version to upgrade to.
    @Test(arguments: TestVolume.first(2, of: FrozenRelease.versions.sorted(by: >)))
    func aNetworkGoesOnReplaysAndUpgrades(version: ProtocolVersion) throws {
      let frozen: FrozenNetwork = try FrozenRelease(version).market
      let network: RevivedNetwork = try RevivedNetwork(frozen)
      defer { network.stop() }
      try network.start(frozen.nodes)
      for node in frozen.nodes {
        #expect(try network.root(of: node, at: frozen.head(of: node).height) == frozen.head(of: node).stateRoot)
      }
      try network.expectNewCertificates()
      try network.startFresh("fresh", identity: ("keys/sealed.key", "keys/sealed.password"))
      try expectReplay(by: "fresh", of: network)
      for next in (version...newestProtocolVersion).dropFirst() { try upgrade(network, to: next) }
    }

    /// Replay pins the rules of the releases that are not in the quick sample.
    @Test(arguments: Array(FrozenRelease.versions.dropLast()))
    func anOlderMarketReplays(version: ProtocolVersion) throws {
      let network = try RevivedNetwork(FrozenRelease(version).market)
      defer { network.stop() }
      try network.start(["node0", "node1", "node2"])
      try network.startFresh("fresh", identity: ("keys/frank.key", ""))
      try expectReplay(by: "fresh", of: network)
    }

    // MARK: Steps

    private func upgrade(_ network: RevivedNetwork, to version: ProtocolVersion) throws {
      let activation: Int = try network.transfer() + 60
      let proposal: Action = .proposeChange(.upgrade(Upgrade(version: version, from: Height(activation))))
      try network.submit(proposal, keyFile: "node0/keys/identity.key")
      let changes: [JSON] = network.api("node0").get("/v1/validators").json["changes"].list
      let change: JSON = try #require(changes.first { $0["kind"].text == "upgrade" })
      for node in ["node1", "node2"] {
        try network.submit(.approveChange(ChangeID(change["id"].integer)), keyFile: node + "/keys/identity.key")
      }
      // The new committee's first block queues any change of the group key.
      while try network.transfer() <= activation + 1 {}
      // Version 7 replaces a key that past validators hold. A node that lags behind that would offer a retired key's certificate.
      let isSettled = Moment.wait {
        !network.api("node0").get("/v1/validators").json["changes"].list.contains { $0["kind"].text == "groupKey" }
      }
      try #require(isSettled, network.logs)
      try network.expectNewCertificates()
      for node in network.frozen.nodes { #expect(network.api(node).status["protocolVersion"].integer == version) }
    }
  }
}
