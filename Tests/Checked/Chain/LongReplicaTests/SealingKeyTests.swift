// ASYNC-9 and SEAL-1 on whole replicas.

import Clearing
import CommitteeKey
import Consensus
import Execution
import Governance
import Ledger
import Primitives
import Replica
import ReplicaCluster
import Sodium
import StateSync
import Testing
import Threshold
import Wire

@testable import ReplicaFixtures

@Suite struct SealingKeyTests {
  private static let second = Duration64.second

  private func network(validators: Int = 4) -> Cluster {
    Cluster(validators: validators, epochBlocks: 80, parameters: [ParameterValue(.sealing, 1)])
  }

  private func schedule(_ cluster: Cluster, _ node: Int = 0) -> CommitteeKeySchedule? {
    cluster.nodes[node].replica?.inPlace { $0.system.finalSealingKeys }
  }

  /// Runs until every running node has this generation active in its final state.
  private func key(_ generation: UInt64, in cluster: Cluster, within seconds: Int64) throws -> ThresholdKey {
    let running = cluster.nodes.indices.filter { cluster.nodes[$0].isUp }
    let isActive = cluster.run(for: seconds * Self.second) {
      running.allSatisfy { schedule(cluster, $0)?.active?.generation == generation }
    }
    try #require(isActive)
    return try #require(schedule(cluster, running[0])?.active)
  }

  /// The nodes whose durable secrets have a share of the key.
  private func holders(of key: ThresholdKey, in cluster: Cluster) -> [Int] {
    cluster.nodes.indices.filter { node in
      guard let keeper = cluster.nodes[node].secrets.flatMap({ ShareKeeper(contents: $0) }) else { return false }
      return CommitteeKeyHolder.share(of: key, heldBy: cluster.key(node), in: keeper) != nil
    }
  }

  private func approve(_ change: ValidatorChange, _ id: ChangeID, in cluster: Cluster) {
    cluster.submit(cluster.transaction(of: 0, [.proposeChange(change)]), to: 0)
    cluster.run(for: Self.second)
    for voter in 1..<3 { cluster.submit(cluster.transaction(of: voter, [.approveChange(id)]), to: voter) }
  }

  @Test(arguments: [1, 2, 4, 7]) func theFirstKeyFollowsTheGroupKeyAtOnce(n: Int) throws {
    let cluster = network(validators: n)
    _ = try #require(cluster.groupKey())
    let key = try key(1, in: cluster, within: 1)
    #expect(key.threshold == VoteRules(n: n).f + 1 && holders(of: key, in: cluster) == Array(0..<n))
    #expect(cluster.nodes[0].finalized.allSatisfy { $0.executed.receipts.isEmpty })
    expectAgreement(cluster)
  }

  @Test(arguments: 1...newestProtocolVersion) func nothingChangesWhileSealingIsOff(version: ProtocolVersion) throws {
    let cluster = Cluster(
      epochBlocks: 80, version: version, parameters: version == 1 ? [] : [ParameterValue(.fallback, 0)])
    _ = try #require(cluster.groupKey())
    cluster.run(for: 5 * Self.second)
    var tables: Set<TableID> = []
    try cluster.nodes[0].store.records { table, _, _ in
      tables.insert(table)
      return true
    }
    #expect(tables.isDisjoint(with: CommitteeKeyTables().ids))
    #expect(cluster.nodes.allSatisfy { $0.secrets?.withBytes { $0[0] } == 1 })
  }

  @Test func aParameterChangeMakesAKeyWithoutADeadValidatorAndAnotherWhenItReturns() throws {
    let cluster = Cluster(epochBlocks: 80)
    _ = try #require(cluster.groupKey())
    cluster.crash(3)
    approve(.parameter(ParameterValue(.sealing, 1)), 1, in: cluster)
    #expect(cluster.run(for: 300 * Self.second) { cluster.nodes[0].replica?.inPlace(\.clearing.isSealingOn) == true })
    let first = try key(1, in: cluster, within: 8)
    #expect(holders(of: first, in: cluster) == [0, 1, 2])
    cluster.start(3)
    let second = try key(2, in: cluster, within: 15)
    #expect(holders(of: second, in: cluster) == [0, 1, 2, 3] && holders(of: first, in: cluster).isEmpty)
    expectAgreement(cluster)
  }

  @Test(arguments: 0...3) func allValidatorsCrashInMidCeremony(phase: Int) throws {
    let cluster = network()
    #expect(cluster.run(for: 60 * Self.second) { schedule(cluster)?.ceremony?.state.phaseNumber == phase })
    for node in 0..<4 { cluster.crash(node) }
    for node in 0..<4 { cluster.start(node) }
    #expect(holders(of: try key(1, in: cluster, within: 20), in: cluster) == [0, 1, 2, 3])
    expectAgreement(cluster)
  }

  /// The dead validator keeps the first phase open, so the ledger holds a part of the transcript.
  @Test func aValidatorRestartsFromALedgerWithARunningCeremony() throws {
    let cluster = network()
    _ = try #require(cluster.groupKey())
    _ = try key(1, in: cluster, within: 5)
    cluster.crash(3)
    cluster.crash(1)
    cluster.nodes[1].secrets = nil
    cluster.start(1)
    let isStored = cluster.run(for: 30 * Self.second) {
      let state = try? LedgerState(of: cluster.nodes[0].store, genesis: cluster.genesis, scheme: .standIn)
      return state?.system.sealingKeys.ceremony?.state.hasPublishedKey(1) == true
        && state?.system.sealingKeys.generation == 1
    }
    #expect(isStored)
    cluster.crash(0)
    cluster.start(0)
    #expect(holders(of: try key(2, in: cluster, within: 30), in: cluster) == [0, 1, 2])
    expectAgreement(cluster)
  }

  @Test func twoLostFilesRetireTheKeyAndAllGetANewOne() throws {
    let cluster = network()
    _ = try key(1, in: cluster, within: 60)
    cluster.run(for: 3 * Self.second)
    for node in [1, 2] { cluster.crash(node) }
    for node in [1, 2] {
      cluster.nodes[node].secrets = nil
      cluster.start(node)
    }
    #expect(cluster.run(for: 20 * Self.second) { schedule(cluster)?.active == nil })
    #expect(holders(of: try key(2, in: cluster, within: 5), in: cluster) == [0, 1, 2, 3])
    expectAgreement(cluster)
  }

  @Test func successorsTakeOfficeWithTheirKey() throws {
    let cluster = network()
    let joiner = cluster.addObserver()
    let first = try key(1, in: cluster, within: 60)
    approve(.replaceKey(cluster.key(1), by: cluster.key(joiner)), 1, in: cluster)
    var hadGap = false
    let isHandedOver = cluster.run(for: 300 * Self.second) {
      hadGap = hadGap || schedule(cluster)?.active == nil
      return SuccessionTests.everybodyIs(at: 1, cluster)
    }
    #expect(isHandedOver && !hadGap)
    let second = try key(2, in: cluster, within: 1)
    #expect(second.members == cluster.nodes[0].committee?.keys)
    #expect(holders(of: second, in: cluster) == [0, 2, 3, joiner] && holders(of: first, in: cluster).isEmpty)
    expectAgreement(cluster)
  }

  @Test func aResumedChainMakesItsOwnKey() throws {
    let old = network()
    let former = try key(1, in: old, within: 60)
    old.run(for: 5 * Self.second)
    let state = try ExportedState(of: old.nodes[0].store, chain: old.genesis.chain)
    var genesis = old.genesis
    (genesis.market.accounts, genesis.parameters, genesis.version) = ([], [], 1)
    genesis.resume = state.resumePoint
    let new = try Cluster(resuming: genesis, from: state, after: old)
    #expect(schedule(new)?.hasStarted == false)
    let key = try key(1, in: new, within: 60)
    #expect(key.publicKey != former.publicKey && holders(of: key, in: new) == [0, 1, 2, 3])
  }

  @Test func entriesTakeNoPlaceOfTheGroupKeys() {
    let signer = Signer.standIn(Cluster.key(1))
    let entries: [CommitteeKeyEntry] = [
      .message(.sealing, KeyGenerationMessage(ceremony: .zero, sender: 1, body: .acknowledgement, signedBy: signer)),
      .lostShare(LostShareReport(purpose: .sealing, key: Cluster.key(2), signedBy: signer)),
    ]
    for entry in entries {
      #expect(CommitteeKeyEntry(entry: entry.entry) == entry && CommitteeKeyEntry(entry: entry.entry + [0]) == nil)
      #expect(KeyMessageEnvelope.isOne(entry.entry) && KeyMessageEnvelope.decode(entry.entry) == nil)
      #expect(SuccessionVote(entry: entry.entry) == nil)
    }
  }
}
