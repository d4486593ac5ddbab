// When blocks are made, and what a ledger keeps of them (docs/spec/protocol/blocks.md).

import Clearing
import Consensus
import Execution
import Governance
import Ledger
import Primitives
import Replica
import ReplicaCluster
import Testing
import Wire

@testable import ReplicaFixtures

@Suite struct PacingTests {
  private static let millisecond = Duration64.millisecond

  private func observation(_ cluster: Cluster, of node: Int) -> [UInt8] {
    let round = Round((cluster.moment.wall - cluster.genesis.market.time) / Duration64.second)
    let prices = [IndexQuote(underlying: 0, price: 60_000_000_000)]
    return cluster.transaction(UInt8(node + 1), [.observe(Observation(round: round, prices: prices, surfaces: []))])
  }

  /// A network just after a block, so that no heartbeat is near.
  private func idle(version: ProtocolVersion = newestProtocolVersion) -> Cluster {
    let cluster = Cluster(seed: 1, version: version)
    cluster.run(for: 12 * Duration64.second)
    let height = cluster.heights[0]
    cluster.run(for: 2 * Duration64.second) { cluster.heights[0] > height }
    cluster.run(for: 100 * Self.millisecond)
    return cluster
  }

  private func sizes(_ cluster: Cluster, above height: Height) -> [Int] {
    cluster.nodes[0].finalized.filter { $0.header.height > height }.map(\.executed.result.outcomes.count)
  }

  @Test(arguments: [4, 3]) func pace1_aRoundIsOneBlockWithNoEmptyOneAfterIt(publishers: Int) {
    let cluster = idle()
    let height = cluster.heights[0]
    for node in 0..<publishers {
      cluster.submit(observation(cluster, of: node), to: node)
      cluster.run(for: 3 * Self.millisecond)
    }
    cluster.run(for: 300 * Self.millisecond)
    #expect(sizes(cluster, above: height) == [publishers])
    // PACE-2: the leader that held its proposal back still makes the heartbeat block.
    cluster.run(for: Duration64.second)
    #expect(sizes(cluster, above: height) == [publishers, 0])
    let views = cluster.nodes[0].finalized.suffix(3).map(\.header.view)
    #expect(views[2] == views[0] + 2)
  }

  @Test func pace1_aLeaderThatLacksAnObservationKeepsItsView() throws {
    let cluster = idle()
    let view = try #require(cluster.nodes[0].replica?.consensus.view)
    let leader = Int(try #require(cluster.nodes[0].replica?.consensus.leader))
    let height = cluster.heights[leader]
    cluster.isCut = { from, to in from == (leader + 1) % 4 && to == leader }
    for node in 0..<4 { cluster.submit(observation(cluster, of: node), to: node) }
    cluster.run(for: 300 * Self.millisecond)
    let block = cluster.nodes[leader].finalized.first { $0.header.height == height + 1 }
    #expect(block?.header.view == view && block?.executed.result.outcomes.count == 3)
  }

  @Test func pace1_anOrderDoesNotWaitForPrices() {
    let cluster = idle()
    cluster.submit(observation(cluster, of: 0), to: 0)
    let sent = cluster.moment.wall
    let ticket = cluster.submit(
      cluster.transaction(100, [.transfer(to: AccountID(Cluster.key(101)), amount: 5)]), to: 1)
    let height = cluster.heights[1]
    #expect(cluster.run(for: Duration64.second) { cluster.nodes[1].receipts[ticket] != nil })
    let first = cluster.nodes[1].finalized.first { $0.header.height == height + 1 }
    #expect((first?.header.timestamp ?? .max) - sent < 20 * Self.millisecond)
  }

  @Test func pace1_version1OrdersPricesAtOnce() {
    let cluster = idle(version: 1)
    let (height, sent) = (cluster.heights[0], cluster.moment.wall)
    cluster.submit(observation(cluster, of: 0), to: 0)
    cluster.run(for: 300 * Self.millisecond)
    #expect(sizes(cluster, above: height) == [1])
    #expect((cluster.nodes[0].finalized.last?.header.timestamp ?? .max) - sent < 20 * Self.millisecond)
  }

  @Test(arguments: 1...newestProtocolVersion) func pace2_aLoneOrderTakesOneBlock(version: ProtocolVersion) {
    let cluster = idle(version: version)
    let height = cluster.heights[0]
    cluster.submit(cluster.transaction(100, [.transfer(to: AccountID(Cluster.key(101)), amount: 5)]), to: 1)
    cluster.run(for: 300 * Self.millisecond)
    #expect(sizes(cluster, above: height) == [1])
    #expect(cluster.nodes.allSatisfy { $0.proven == height + 1 })
  }

  @Test(arguments: 1...newestProtocolVersion)
  func store1_redundantCertificatesAreNotStored(version: ProtocolVersion) throws {
    let cluster = idle(version: version)
    let stored = try #require(try cluster.nodes[0].store.block(at: cluster.heights[0] - 1))
    let held = try WireReader.decode(Certificates.self, from: stored.certificates)
    #expect(held.state == nil)
    let block = try #require(FinalBlock(stored))
    #expect(block.proposal.parentCertificate == nil)
    #expect(block.certificate.provesFinality && block.stateCertificate?.stateRoot == stored.stateRoot)
  }

  @Test func theTagOfASoleActionIsReadWithoutDecoding() {
    let cluster = Cluster(seed: 1)
    let transfer = Action.transfer(to: AccountID(Cluster.key(101)), amount: 5)
    let bytes = observation(cluster, of: 0)
    #expect(Transaction.soleActionTag(of: bytes) == .observe)
    #expect(Transaction.soleActionTag(of: cluster.transaction(100, [transfer])) == .transfer)
    #expect(Transaction.soleActionTag(of: cluster.transaction(100, [transfer, transfer])) == nil)
    #expect((0..<120).allSatisfy { Transaction.soleActionTag(of: Array(bytes.prefix($0))) == nil })
    let named = Transaction(
      chain: .zero, signer: Cluster.key(100), nonce: 1, expiry: 1, clientID: 7, actions: [transfer])
    #expect(Transaction.soleActionTag(of: named.wireBytes) == .transfer)
  }
}
