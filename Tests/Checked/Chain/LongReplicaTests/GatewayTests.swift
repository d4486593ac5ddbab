// OBS-11: observers that validators name, and OBS-3: blocks that do not wait for a validator's disk.

import Clearing
import Consensus
import Gossip
import Governance
import Ledger
import Primitives
import Replica
import ReplicaCluster
import Sodium
import Testing
import Wire

@testable import ReplicaFixtures

@Suite struct GatewayTests {
  private let second = Duration64.second
  private let observer = 4

  /// Four validators, of which `naming` know the observer's key as a gateway's.
  private func cluster(naming: [Int], rate: Int64 = 100, version: ProtocolVersion = newestProtocolVersion) throws
    -> Cluster
  {
    let gateway = try #require(Ed25519.agreementKey(of: Cluster.key(155)))
    let address = try #require(NodeAddress([127, 0, 0, 1], port: 0))
    var settings = ReplicaSettings()
    (settings.gateways, settings.gatewayAllowance) = ([gateway], GatewayAllowance(transactionsPerSecond: rate))
    let cluster = Cluster(seed: 61, settings: settings, version: version)
    cluster.addObserver()
    for validator in naming {
      let number = cluster.number(of: observer, at: validator)
      cluster.push(validator, .overlay(.connected(number, gateway, address, isDialled: false)), after: 1_000_000)
    }
    cluster.run(for: 2 * second)
    return cluster
  }

  private func submit(_ count: Int, to node: Int, in cluster: Cluster) -> [UInt64] {
    (0..<count).map { _ in
      cluster.submit(cluster.transaction(100, [.transfer(to: AccountID(Cluster.key(101)), amount: 1)]), to: node)
    }
  }

  @Test func obs11_aGatewayForwardsWhatWouldEndAStrangersSession() throws {
    let cluster = try cluster(naming: [0], rate: 1_000)
    #expect(cluster.nodes[observer].replica?.gatewayAllowance == 1_000)
    let tickets = submit(800, to: observer, in: cluster)
    #expect(cluster.run(for: second / 2) { cluster.nodes[observer].receipts.count == tickets.count })
    #expect(cluster.nodes[0].replica?.counters.observerTransactions ?? 0 > 600)
    #expect(cluster.nodes[observer].dismissals.isEmpty)
  }

  @Test func obs11_aGatewayKeepsWithinEveryValidatorsLimitAndRefusesTheRest() throws {
    let cluster = try cluster(naming: [0, 1])
    let tickets = submit(700, to: observer, in: cluster)
    let node = cluster.nodes[observer]
    #expect(cluster.run(for: 10 * second) { node.receipts.count + node.refusals.count == tickets.count })
    // A second's worth is sent at once (100 + 100 + 50 + 50), and a second's worth of the allowances waits.
    #expect((500...520).contains(node.receipts.count) && node.dismissals.isEmpty)
    #expect(node.refusals.values.allSatisfy { $0 == .backPressure })
  }

  @Test func obs11_aStrangerGetsNothingAndGrantsNothing() throws {
    let cluster = try cluster(naming: [])
    #expect(cluster.nodes[observer].replica?.gatewayAllowance == 0)
    let claim = PeerMessage.allowance(GatewayAllowance(transactionsPerSecond: 100_000))
    cluster.push(0, .message(from: 4, claim.wireBytes), after: 0)
    for _ in 0..<1_000 { cluster.push(0, .message(from: 4, PeerMessage.readProbe(nonce: 1).wireBytes), after: 0) }
    cluster.run(for: second)
    #expect(cluster.nodes[0].replica?.gatewayAllowance == 0)
    #expect(!cluster.nodes[observer].dismissals.isEmpty)
  }

  @Test func obs11_aValidatorThatGrantsMuchAndDropsEverythingOnlyDelays() throws {
    let cluster = try cluster(naming: [0, 1, 2, 3])
    cluster.forge = { message, from, to in
      if case .allowance = message, from == 3 { return .allowance(GatewayAllowance(transactionsPerSecond: 100_000)) }
      if case .transaction = message, to == 3 { return nil }
      return message
    }
    cluster.run(for: 2 * second)
    let tickets = submit(100, to: observer, in: cluster)
    #expect(cluster.run(for: 5 * second) { cluster.nodes[observer].receipts.count == tickets.count })
  }

  @Test func obs11_aGatewayThatLosesItsAllowanceDoesNotFloodTheOthers() throws {
    let cluster = try cluster(naming: [0], rate: 5_000)
    cluster.crash(0)
    _ = submit(2_200, to: observer, in: cluster)
    cluster.push(observer, .disconnected(0), after: second / 10)
    cluster.run(for: 2 * second)
    #expect(cluster.nodes[observer].dismissals.isEmpty && cluster.nodes[observer].receipts.count >= 300)
  }

  @Test func obs11_repetitionsReturnToTheOnlyValidatorWithRoom() throws {
    let cluster = try cluster(naming: [0], rate: 1_000)
    cluster.isCut = { from, to in from == 4 && to == 0 }
    let tickets = submit(900, to: observer, in: cluster)
    cluster.run(for: second / 2)
    cluster.isCut = { _, _ in false }
    #expect(cluster.run(for: 3 * second) { cluster.nodes[observer].receipts.count == tickets.count })
  }

  /// An upgrade begins a new committee. Its validators grant nothing here, because the cluster does not name the gateway again.
  @Test func obs11_transactionsWaitForANewCommitteeButItsAllowanceIsNotAssumedForEver() throws {
    let cluster = try cluster(naming: [0], rate: 1_000, version: newestProtocolVersion - 1)
    let upgrade = Upgrade(version: newestProtocolVersion, from: try #require(cluster.heights.max()) + 20)
    try #require(SuccessionTests.propose(.upgrade(upgrade), 1, in: cluster))
    let node = cluster.nodes[observer]
    try #require(cluster.run(for: 60 * second) { node.replica?.committee.epoch == 1 })
    let tickets = submit(300, to: observer, in: cluster)
    #expect(cluster.run(for: 5 * second) { node.receipts.count == tickets.count })
    #expect(node.refusals.isEmpty && node.dismissals.isEmpty)
    #expect(cluster.run(for: 6 * second) { node.replica?.gatewayAllowance == 0 })
  }

  @Test func obs3_anObserverFollowsValidatorsWhoseCommitsDoNotEnd() throws {
    let cluster = try cluster(naming: [])
    for node in cluster.nodes.prefix(4) { node.isDiskStuck = true }
    for _ in 0..<5 {
      let ticket = submit(1, to: observer, in: cluster)[0]
      #expect(cluster.run(for: second / 2) { cluster.nodes[observer].receipts[ticket] != nil })
    }
  }
}
