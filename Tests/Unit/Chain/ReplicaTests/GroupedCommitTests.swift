import Clearing
import Consensus
import Execution
import Ledger
import Primitives
import Replica
import ReplicaCluster
import Testing

@testable import ReplicaFixtures

/// STORE-3: the ledger follows the journal at a distance.
@Suite struct GroupedCommitTests: GroupedCommitFixture {
  let cluster: Cluster

  init() { self.init(epochBlocks: 0) }

  init(epochBlocks: UInt64) {
    var settings: ReplicaSettings = ReplicaSettings()
    settings.commitInterval = 5 * Duration64.second
    cluster = Cluster(settings: settings, epochBlocks: epochBlocks)
  }

  @Test func store3_blocksShareCommitsUnderLoadAndAllAreStoredInTheEnd() throws {
    var heads: Set<Height> = []
    let receipts: [Receipt] = try trade(count: 60) { _ in heads.insert(stored(0)) }
    #expect(heads.count < 15)
    cluster.run(for: cluster.settings.commitInterval + 50 * Duration64.millisecond)
    #expect(try receipts.allSatisfy { try cluster.nodes[3].store.place(of: $0.transaction)?.height == $0.height })
  }

  @Test func store3_validatorsTakeTurnsToCommit() throws {
    try trade(count: 30)
    let interval: Instant = cluster.settings.commitInterval
    cluster.run(for: interval)
    var heads: [Height] = (0..<4).map(stored)
    var quarters: [[Instant]] = Array(repeating: [], count: 4)
    cluster.run(for: 2 * interval) {
      for node in 0..<4 where stored(node) != heads[node] {
        heads[node] = stored(node)
        quarters[node].append(cluster.moment.wall % interval / (interval / 4))
      }
      return false
    }
    for node in 0..<4 {
      let index: ValidatorIndex = try #require(cluster.nodes[node].replica?.index)
      #expect(Set(quarters[node]) == [Instant(index)])
    }
  }

  @Test func store3_aReaderHurriesTheCommit() throws {
    let receipts: [Receipt] = try tradeAheadOfTheLedgers(by: 4)
    _ = cluster.nodes[0].replica?.hurryCommit()
    cluster.push(0, .tick, after: 0)
    cluster.run(for: Duration64.millisecond)
    #expect(stored(0) >= receipts[receipts.count - 3].height)
  }

  @Test func store5_groupCertificatesSurviveALossOfPowerOnAllNodes() throws {
    let signing: Self = Self(epochBlocks: 128)
    let cluster: Cluster = signing.cluster
    try #require(cluster.run(for: 30 * Duration64.second) { cluster.nodes.allSatisfy { $0.certified > 0 } })
    cluster.wantProof(at: 0)
    let receipts: [Receipt] = try signing.tradeAheadOfTheLedgers(by: 12) { _ in cluster.wantProof(at: 0) }
    let heights: [Height] = receipts.suffix(12).map(\.height).filter { $0 <= cluster.nodes[0].certified }
    try #require(heights.count >= 8)
    signing.restartAll()
    #expect(cluster.run(for: 20 * Duration64.second) { signing.stored(0) >= receipts[receipts.count - 1].height })
    #expect(try heights.allSatisfy { try cluster.nodes[0].store.certificate(at: $0) != nil })
  }
}
