// An upgrade of the protocol on whole replicas (V14), and what two nodes say first (V15).

import Clearing
import Execution
import Consensus
import Governance
import Ledger
import Primitives
import Replica
import ReplicaCluster
import Testing
import Wire

@testable import ReplicaFixtures

@Suite struct UpgradeTests {
  static let second = Duration64.second

  private static var released: ReplicaSettings {
    var settings = ReplicaSettings()
    settings.newestVersion = 1
    return settings
  }

  /// Four validators that run version 1 and have decided on version 2, so many blocks later.
  private func network(after blocks: Height) throws -> (cluster: Cluster, from: Height) {
    let cluster = Cluster(settings: Self.released, version: 1)
    #expect(cluster.run(for: 20 * Self.second) { cluster.heights.allSatisfy { $0 > 2 } })
    let from = try #require(cluster.heights.max()) + blocks
    #expect(SuccessionTests.propose(.upgrade(Upgrade(version: 2, from: from)), 1, in: cluster))
    return (cluster, from)
  }

  /// The host stops a node that says that it must not go on.
  private func stopHalted(_ cluster: Cluster) {
    for (place, node) in cluster.nodes.enumerated() where node.halted != nil && node.isUp {
      cluster.crash(place)
    }
  }

  private func install(_ version: ProtocolVersion, on node: Int, _ cluster: Cluster) {
    cluster.crash(node)
    cluster.nodes[node].halted = nil
    cluster.settings.newestVersion = version
    cluster.start(node)
  }

  private func stored(_ cluster: Cluster, _ node: Int) -> Height? { try? cluster.nodes[node].store.head()?.height }

  @Test func `V14: who is too old stops in front of the upgrade, and goes on where it stopped`() throws {
    let (cluster, from) = try network(after: 40)
    // One after the other, while the network goes on.
    for node in 1...3 {
      install(2, on: node, cluster)
      let height = try #require(cluster.heights.max())
      #expect(cluster.run(for: 30 * Self.second) { cluster.heights.allSatisfy { $0 > height } })
    }
    #expect(try #require(cluster.heights.max()) < from - 1, "the upgrade came before the hosts were ready")
    let isPast = cluster.run(for: 120 * Self.second) {
      stopHalted(cluster)
      return !cluster.nodes[0].isUp && cluster.heights[1...].allSatisfy { $0 > from + 5 }
    }
    #expect(isPast)
    let reason = try #require(cluster.nodes[0].halted)
    #expect(reason.contains("block \(from) ") && reason.contains("version 2") && reason.contains("install"))
    // Everything before it, and nothing of it.
    #expect(stored(cluster, 0) == from - 1 && cluster.nodes[0].finalized.last?.header.height == from - 1)
    // The same program stays where it is.
    install(1, on: 0, cluster)
    #expect(cluster.run(for: 20 * Self.second) { cluster.nodes[0].halted != nil })
    #expect(cluster.nodes[0].replica?.finalHeight == from - 1)
    install(2, on: 0, cluster)
    #expect(cluster.run(for: 60 * Self.second) { cluster.heights.allSatisfy { $0 > from + 10 } })
    for node in cluster.nodes { #expect(node.replica?.clearing.protocolVersion == 2) }
    expectAgreement(cluster)
  }

  /// It fetches what it missed, where the group's signatures stand for the lists of votes; its ledger needs the last of these.
  @Test func `V14: who was away stops in front of the upgrade as well`() throws {
    let cluster = Cluster(settings: Self.released, epochBlocks: 80, version: 1)
    #expect(cluster.run(for: 60 * Self.second) { cluster.nodes.allSatisfy { $0.certified > 0 } })
    let from = try #require(cluster.heights.max()) + 40
    #expect(SuccessionTests.propose(.upgrade(Upgrade(version: 2, from: from)), 1, in: cluster))
    for node in 1...3 { install(2, on: node, cluster) }
    #expect(cluster.run(for: 60 * Self.second) { cluster.heights.allSatisfy { $0 > from - 12 } })
    cluster.crash(0)
    #expect(cluster.run(for: 120 * Self.second) { cluster.heights[1...].allSatisfy { $0 > from + 20 } })
    install(1, on: 0, cluster)
    #expect(cluster.run(for: 20 * Self.second) { cluster.nodes[0].halted != nil })
    #expect(cluster.nodes[0].halted?.contains("install") == true)
    install(2, on: 0, cluster)
    #expect(cluster.run(for: 60 * Self.second) { cluster.heights.allSatisfy { $0 > from + 30 } })
    expectAgreement(cluster)
  }

  @Test func `V14: where nobody is ready the network stands still, and loses nothing`() throws {
    let (cluster, from) = try network(after: 20)
    var last: (node: Int, ticket: UInt64)?
    let to = AccountID(Cluster.key(101))
    let isOver = cluster.run(for: 120 * Self.second) {
      stopHalted(cluster)
      if cluster.heights.max() == from - 3, last == nil {
        last = (2, cluster.submit(cluster.transaction(100, [.transfer(to: to, amount: 7)]), to: 2))
      }
      return cluster.nodes.count { !$0.isUp } >= 2
    }
    #expect(isOver)
    for node in cluster.nodes { #expect(node.finalized.allSatisfy { $0.header.height < from }) }
    let sent = try #require(last)
    #expect(cluster.nodes[sent.node].receipts[sent.ticket]?.outcome.status == .executed)
    for node in cluster.nodes.indices { install(2, on: node, cluster) }
    #expect(cluster.run(for: 60 * Self.second) { cluster.heights.allSatisfy { $0 > from + 5 } })
    let money = cluster.nodes[2].replica?.account(to)?.cash
    #expect(money == 1_000_000_000_007)
    expectAgreement(cluster)
  }

  @Test func `V15: nodes one version apart talk to each other`() throws {
    func greeting(_ newest: ProtocolVersion) -> Greeting { Greeting(newest: newest, life: nil) }
    for (one, other, isFine) in [(1, 1, true), (1, 2, true), (2, 1, true), (1, 3, false), (.max, 0, false)]
      as [(
        ProtocolVersion, ProtocolVersion, Bool
      )]
    {
      #expect(greeting(one).canTalk(to: greeting(other)) == isFine, "\(one) and \(other)")
    }
    let own = Greeting(newest: 2, life: LifeState(Life(began: 3, bootId: 4), .unopposed))
    #expect(Greeting(heard: own.wireBytes) == own)
    #expect(Greeting(heard: own.wireBytes + [9, 9]) == own, "what a later version adds")
    for cut in 0..<own.wireBytes.count { #expect(Greeting(heard: Array(own.wireBytes.prefix(cut))) == nil) }
  }
}
