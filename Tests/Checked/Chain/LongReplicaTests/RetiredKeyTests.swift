// REKEY-4 and REKEY-5 on whole replicas: small sets, nodes that were away, and a resumption.

import Clearing
import Consensus
import Execution
import Governance
import Ledger
import Primitives
import Replica
import ReplicaCluster
import Sodium
import Testing
import Threshold
import Wire

@testable import ReplicaFixtures

@Suite struct RetiredKeyTests {
  private static let second: Int64 = Duration64.second

  /// Gives the first validator's seat to the node `newcomer`, and runs until every node that is up has a certificate of the new set.
  private func replaceFirstValidator(by newcomer: Int, in cluster: Cluster) throws -> ActivatedSuccession {
    let change = ValidatorChange.replace(cluster.key(0), by: SuccessionTests.validator(cluster, newcomer))
    // In a set of one, the change can be over before anybody sees it approved.
    SuccessionTests.propose(change, 1, in: cluster)
    try #require(cluster.run(for: 60 * Self.second) { SuccessionTests.everybodyIs(at: 1, cluster) })
    let activated = try #require(cluster.nodes[newcomer].replica?.keySchedule.successions.first)
    try #require(
      cluster.run(for: 30 * Self.second) {
        cluster.nodes.allSatisfy { !$0.isUp || $0.certified > activated.activatedAt }
      })
    return activated
  }

  @Test(arguments: 1...4) func `REKEY-5 a set of any size certifies its successor, and wipes its shares`(size: Int)
    throws
  {
    let cluster = Cluster(validators: size, epochBlocks: 80)
    let newcomer = cluster.addObserver()
    let first = try #require(cluster.groupKey())
    let oldEpoch = try #require(cluster.nodes[0].replica?.keyEpoch)
    let activated = try replaceFirstValidator(by: newcomer, in: cluster)
    #expect(try cluster.groupKey(following: first) == (activated.succession.newKey, 1))
    #expect(
      activated.activatedAt <= activated.succession.height + 8, "the successors take over soon after their proofs")
    for node in cluster.nodes {
      #expect(node.secrets.flatMap { ShareKeeper(contents: $0) }?.epochs.contains(oldEpoch) != true)
    }
    expectAgreement(cluster)
  }

  @Test func `REKEY-5 a node that was away blames nobody, and has each certificate under the key of its height`() throws
  {
    let cluster = SuccessionTests.network(joiners: 2)
    let away = 5
    try #require(cluster.groupKey() != nil)
    cluster.crash(away)
    let activated = try replaceFirstValidator(by: 4, in: cluster)
    cluster.start(away)
    let last = activated.activatedAt + 4
    #expect(cluster.run(for: 60 * Self.second) { cluster.nodes[away].replica?.committedHeight ?? 0 > last })
    #expect(cluster.nodes[away].reports.isEmpty && cluster.nodes[away].rests.isEmpty)
    let held = try (1...last).compactMap { try cluster.nodes[away].store.certificate(at: $0) }
      .map { try WireReader.decode(GroupCertificate.self, from: $0.bytes) }
    #expect(held.contains { $0.height < activated.activatedAt } && held.contains { $0.height > activated.activatedAt })
    for certificate in held {
      let key = try #require([activated].groupKey(at: certificate.height))
      #expect(certificate.verify(chain: cluster.genesis.chain, groupKey: key))
    }
    expectAgreement(cluster)
  }

  @Test func `REKEY-5 a resumed chain starts without the successions of the former one`() throws {
    let former = SuccessionTests.network()
    try #require(former.groupKey() != nil)
    _ = try replaceFirstValidator(by: 4, in: former)
    let state = try ExportedState(of: former.nodes[2].store, chain: former.genesis.chain)
    #expect(state.value(table: CertifiedSuccession.table, key: GenerationKey(1).wireBytes) != nil)
    var genesis = former.genesis
    genesis.resume = state.resumePoint
    genesis.market.accounts = []
    let resumed = try Cluster(resuming: genesis, from: state, after: former)
    try #require(resumed.groupKey() != nil)
    // Its set lacks a former validator, who has never held a share of the new chain's key.
    try #require(resumed.run(for: 300 * Self.second) { resumed.heights[2] > state.height + 2 * 80 })
    let tables = try #require(resumed.nodes[2].replica?.system.tables)
    #expect(tables.successions.count + tables.nextKeys.count + tables.certifiedSuccessions.count == 0)
  }

  @Test func `REKEY-5 earlier versions skip the lane entry of a certified succession`() {
    let statement = CertificateStatement(
      chain: .zero, epoch: 0, view: 1, height: 1, headerHash: .zero, stateRoot: .zero)
    let entry = SuccessionEntry.encode(
      CertifiedSuccession(
        oldKey: .zero, next: NextKeyRecord(newKey: .zero, generation: 1),
        certificate: GroupCertificate(statement, signature: .zero), path: StateProof(siblings: [], end: .record)))
    #expect(KeyMessageEnvelope.isOne(entry) && KeyMessageEnvelope.decode(entry) == nil)
    #expect(SuccessionVote(entry: entry) == nil && SeatRefusal(entry: entry) == nil)
    #expect(CommitteeKeyEntry(entry: entry) == nil)
  }
}
