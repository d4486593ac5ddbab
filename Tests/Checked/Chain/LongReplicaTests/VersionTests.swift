// Two protocol versions in one network and in one history: the VER rules of docs/spec/protocol/versions.md on whole replicas.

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

@Suite struct VersionTests {
  let second = Duration64.second
  let one = ProtocolRules(version: 1)
  let change = Action.proposeChange(.parameter(ParameterValue(.epochSeconds, 45)))

  /// Version 1 with a group key, and an approved upgrade.
  func network(seed: UInt64 = 1) throws -> (cluster: Cluster, from: Height) {
    let cluster = Cluster(seed: seed, epochBlocks: 80, version: 1)
    #expect(cluster.run(for: 60 * second) { cluster.nodes.allSatisfy { $0.certified > 0 } })
    let from = try #require(cluster.heights.max()) + 24
    #expect(SuccessionTests.propose(.upgrade(Upgrade(version: 2, from: from)), 1, in: cluster))
    return (cluster, from)
  }

  func outcome(of bytes: [UInt8], at node: Int, _ cluster: Cluster) -> TransactionOutcome? {
    let ticket = cluster.submit(bytes, to: node)
    cluster.run(for: 20 * second) { cluster.nodes[node].receipts[ticket] != nil }
    return cluster.nodes[node].receipts[ticket]?.outcome
  }

  /// The test host checks what clients submit under the newest rules, so the replica has to check it again.
  @Test func `VER-2: a version 2 action is malformed on every node until version 2 is active`() throws {
    let (cluster, from) = try network()
    let early = cluster.transaction(of: 1, [change])
    #expect(outcome(of: early, at: 1, cluster)?.rejection == .malformed)
    #expect(try #require(cluster.heights.max()) < from)
    #expect(cluster.run(for: 60 * second) { SuccessionTests.everybodyIs(at: 1, cluster) })
    #expect(outcome(of: cluster.transaction(of: 1, [change]), at: 1, cluster)?.status == .executed)
    expectAgreement(cluster)
  }

  @Test func `VER-3, VER-4: the activation block is the last one of its committee, and a new node replays both`() throws
  {
    let (cluster, from) = try network()
    let key = cluster.nodes[0].replica?.groupKey
    #expect(cluster.run(for: 90 * second) { cluster.nodes.allSatisfy { $0.certified > from + 2 } })
    for block in cluster.nodes[0].finalized {
      let isNew = block.header.height > from
      #expect(block.header.epoch == (isNew ? 1 : 0))
      #expect(block.header.extensionSlot?.bytes == (isNew ? [2] + [UInt8](repeating: 0, count: 31) : nil))
    }
    #expect(key != nil && cluster.nodes.allSatisfy { $0.replica?.groupKey == key })
    let observer = cluster.addObserver()
    #expect(cluster.run(for: 60 * second) { cluster.heights[observer] > from + 2 })
    #expect(cluster.nodes[observer].finalized.first?.header.height == 1)
    let exported = try ExportedState(of: cluster.nodes[0].store, chain: cluster.genesis.chain)
    #expect(exported.votes.epoch == 1 && exported.fault(anchor: .genesis(cluster.genesis), scheme: .standIn) == nil)
    expectAgreement(cluster)
  }

  @Test(arguments: [false, true])
  func `VER-7: a node that crashes around the migration finishes it after a restart`(isStored: Bool) throws {
    let (cluster, from) = try network(seed: 2)
    let reached = cluster.run(for: 90 * second) {
      isStored
        ? (try? cluster.nodes[2].store.head()?.height) == from
        : cluster.nodes[2].replica?.inPlace(\.executedTip.height) == from
    }
    #expect(try reached && (cluster.nodes[2].store.head()?.height == from) == isStored)
    cluster.crash(2)
    cluster.start(2)
    #expect(cluster.run(for: 60 * second) { cluster.heights.allSatisfy { $0 > from + 3 } })
    // Without another node the restarted one is needed for a quorum.
    cluster.crash(0)
    let height = try #require(cluster.heights.max())
    #expect(cluster.run(for: 60 * second) { cluster.nodes[2].certified > height + 1 })
    expectAgreement(cluster)
  }

  @Test(arguments: 2...newestProtocolVersion)
  func `VER-4: a candidate keeps the mark that the verifier of 0.2.0 knows`(version: ProtocolVersion) {
    let (rules, reserved) = (ProtocolRules(version: version), [UInt8](repeating: 0, count: 27))
    let (ordinary, elected): ([UInt8], [UInt8]) = ([UInt8(version), 0, 0, 0, 0], [2, 0, 0, 0, 1])
    #expect(Header.extensionSlot(under: rules)?.bytes == ordinary + reserved)
    #expect(Header.extensionSlot(under: rules, isCandidate: true)?.bytes == elected + reserved)
  }

  @Test func `VER-5: ballots and proposals are bound to their version, and state votes are not`() {
    let keys = (1...4).map { Cluster.key(UInt8($0)) }
    let old = Committee(chain: .zero, epoch: 0, keys: keys, protocolRules: one)
    let new = Committee(chain: .zero, epoch: 0, keys: keys)
    for kind in [VoteKind.first, .fallback, .finalize, .attest] {
      let vote = Vote(kind: kind, epoch: 0, view: 1, block: .zero, voter: 0).signed(
        by: .standIn(keys[0]), committee: new)
      #expect(vote.verify(committee: new, scheme: .standIn))
      #expect(vote.verify(committee: old, scheme: .standIn) == (kind == .finalize || kind == .attest))
    }
    #expect(Header.signingBytes(of: .zero, under: one) != Header.signingBytes(of: .zero, under: .newest))
  }

  @Test func `VER-8: a genesis with parameters has bytes of its own, and needs version 2`() throws {
    let plain = Cluster(epochBlocks: 200).genesis
    var genesis = plain
    for count in 1...Parameter.allCases.count {
      let sorted = Parameter.allCases.sorted { $0.rawValue < $1.rawValue }
      genesis.parameters = sorted.prefix(count).map { ParameterValue($0, $0.terms.range.upperBound) }
      #expect(genesis.fault() == nil && genesis.chain != plain.chain)
      #expect(try WireReader.decode(Genesis.self, from: genesis.wireBytes) == genesis)
    }
    genesis.version = 1
    #expect(genesis.fault()?.contains("needs protocol version 2") == true)
    (genesis.version, genesis.parameters) = (2, [ParameterValue(.epochSeconds, -1)])
    #expect(genesis.fault()?.contains("from 0 to 86400") == true)
  }
}
