// ASYNC-10: states from which nothing could become final or certified again. TUNE-5: how long a hand-over takes.

import Clearing
import Consensus
import Execution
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

@Suite struct DeadEndTests {
  private static let second: Instant = Duration64.second

  /// A network of version 1 that has run long enough to measure D.
  private func network(validators: Int, heartbeat: Instant = 20 * Duration64.millisecond, limit: Int = 512) -> Cluster {
    var settings: ReplicaSettings = ReplicaSettings()
    settings.consensus.heartbeat = heartbeat
    settings.uncommittedMax = limit
    let cluster: Cluster = Cluster(validators: validators, settings: settings, version: 1)
    #expect(cluster.run(for: 20 * Self.second) { cluster.heights.allSatisfy { $0 > validators + 1 } })
    return cluster
  }

  /// Schedules version 2 and returns the height of the committee's last block.
  private func upgrade(_ cluster: Cluster) throws -> Height {
    let from: Height = try #require(cluster.heights.max()) + 40
    try #require(SuccessionTests.propose(.upgrade(Upgrade(version: 2, from: from)), 1, in: cluster))
    return from
  }

  /// Two of seven stop. At these heights one of the other five gets the proposal only after it has voted to nullify, so the block
  /// is notarised through CONS-9 with four Finalize votes at most.
  private func keepFromFinality(_ heights: Range<Height>, _ cluster: Cluster) {
    for node in [5, 6] { cluster.crash(node) }
    cluster.heldBack = { [unowned cluster] message, _, to in
      guard case .consensus(.proposal(let proposal)) = message, heights.contains(proposal.header.height),
        to == (proposal.header.leader == 0 ? 1 : 0)
      else { return 0 }
      let voted: View = cluster.nodes[to].replica?.inPlace(\.consensus.highestVotedView) ?? 0
      return voted >= proposal.header.view ? 0 : nil
    }
  }

  private static func isStateVote(_ message: PeerMessage) -> Bool {
    if case .consensus(.vote(let vote)) = message { vote.kind == .finalize || vote.kind == .attest } else { false }
  }

  private func passes(_ height: Height, _ nodes: Range<Int>, _ cluster: Cluster) -> Bool {
    if cluster.run(for: 120 * Self.second, until: { nodes.allSatisfy { cluster.nodes[$0].height > height } }) {
      return true
    }
    for replica in cluster.nodes.compactMap(\.replica) {
      let consensus: Consensus = replica.consensus
      Issue.record(
        """
        final \(replica.finalHeight) in view \(replica.finalView), executed \(replica.executedTip.height), \
        committed \(replica.committedHeight), now in view \(consensus.view) with D = \(consensus.currentDelay) ns
        """)
    }
    return false
  }

  /// 1: the last block alone. 18: the void blocks as well, beyond the 16 heights of CONS-15.
  @Test(arguments: [1, 18] as [Height])
  func `ASYNC-10: an activation block that is notarised but not final does not halt the upgrade`(run: Height) throws {
    let cluster: Cluster = network(validators: 7)
    let last: Height = try upgrade(cluster)
    keepFromFinality(last..<last + run, cluster)
    var void: [Proposal] = []
    var orderOnly: [Vote] = []
    var certified: View = 0
    cluster.forge = { message, _, _ in
      switch message {
      case .consensus(.proposal(let proposal)) where proposal.header.height > last: void.append(proposal)
      case .consensus(.vote(let vote)) where vote.kind == .finalize && void.contains { $0.header.view == vote.view }:
        orderOnly.append(vote)
      case .consensus(.certificate(let certificate)) where certificate.kind == .state:
        certified = max(certified, certificate.view)
      default: break
      }
      return message
    }
    try #require(cluster.run(for: 30 * Self.second) { void.contains { $0.header.height == last + 1 } })
    let transfer: [UInt8] = cluster.transaction(100, [.transfer(to: AccountID(Cluster.key(101)), amount: 7)])
    let ticket: UInt64 = cluster.submit(transfer, to: 2)
    try #require(passes(last + 2, 0..<5, cluster))
    #expect(cluster.nodes[2].receipts[ticket]?.outcome.status == .executed)
    expectAgreement(cluster)

    // A void block made it final, ordered nothing, and got neither a state certificate nor a share.
    let block: FinalizedBlock = try #require(cluster.nodes[2].finalized.first { $0.header.height == last })
    #expect(block.certificate.kind == .final && block.certificate.block != block.hash)
    #expect(void.map(\.header.height).max() ?? 0 >= last + run)
    #expect(Set(void.filter { $0.header.height > last + 1 }.map(\.cut)).count <= 1)
    #expect(void.allSatisfy { $0.header.height == last + 1 || $0.header.executedHeight == last })
    #expect(certified == block.header.view)
    #expect(!orderOnly.isEmpty && orderOnly.allSatisfy(\.frostShare.isEmpty))
    // Nodes of version 1 would take a quorum of equal roots for a state certificate.
    #expect(Set(orderOnly.map(\.stateRoot)).count == Set(orderOnly.map(\.voter)).count)
    for node in cluster.nodes { #expect(node.reports.isEmpty, "\(node.reports)") }
  }

  @Test func `ASYNC-10: a node that cannot run the new version stops with everything before it in its ledger`() throws {
    let cluster: Cluster = network(validators: 7)
    let last: Height = try upgrade(cluster)
    keepFromFinality(last..<last + 1, cluster)
    // It listens, and its own votes are lost.
    cluster.isCut = { from, _ in from == 6 }
    cluster.settings.newestVersion = 1
    cluster.start(6)
    try #require(passes(last + 2, 0..<5, cluster))
    cluster.isCut = { _, _ in false }
    #expect(cluster.run(for: 30 * Self.second) { cluster.nodes[6].halted != nil })
    #expect(cluster.nodes[6].halted?.contains("install") == true && cluster.nodes[6].proven <= last)
    cluster.crash(6)
    (cluster.nodes[6].halted, cluster.settings.newestVersion) = (nil, 2)
    cluster.start(6)
    #expect(passes(last + 2, 6..<7, cluster))
    expectAgreement(cluster)
  }

  /// Void views count as progress, so no standstill makes anybody send them again.
  @Test func `ASYNC-10: lost votes on the last block's state are sent again`() throws {
    let cluster: Cluster = network(validators: 4)
    let last: Height = try upgrade(cluster)
    cluster.heldBack = { [unowned cluster] message, _, _ in
      Self.isStateVote(message) && cluster.heights.contains { $0 >= last - 1 } ? nil : 0
    }
    try #require(passes(last - 1, 0..<4, cluster))
    cluster.run(for: Self.second / 2)
    try #require(SuccessionTests.everybodyIs(at: 0, cluster))
    cluster.heldBack = { _, _, _ in 0 }
    #expect(cluster.run(for: 3 * Self.second) { SuccessionTests.everybodyIs(at: 1, cluster) })
    expectAgreement(cluster)
  }

  /// The runs exceed `uncommittedMax` and four times that, which bound execution and held blocks while the ledger is behind.
  @Test(arguments: [6, 18] as [Height])
  func `ASYNC-10: a long run of blocks that are not final does not stop Finalize`(run: Height) throws {
    let cluster: Cluster = network(validators: 7, limit: 4)
    let first: Height = try #require(cluster.heights.max()) + 3
    keepFromFinality(first..<first + run, cluster)
    try #require(passes(first + run, 0..<5, cluster))
    let block: FinalizedBlock = try #require(cluster.nodes[2].finalized.first { $0.header.height == first })
    #expect(block.certificate.view >= block.header.view + run)
    expectAgreement(cluster)
  }

  /// One validator's ledger stalls until it drops blocks. The last of those are in no other ledger either, and the
  /// others cannot certify them without it.
  @Test func `ASYNC-10: blocks that were dropped while the ledger was behind are taken up again`() throws {
    let cluster: Cluster = network(validators: 7, limit: 2)
    cluster.nodes[4].isDiskStuck = true
    let stuck: Height = cluster.nodes[4].height
    try #require(passes(stuck + 12, 0..<4, cluster))
    cluster.heldBack = { message, _, _ in Self.isStateVote(message) ? nil : 0 }
    try #require(passes(stuck + 16, 0..<4, cluster))
    for node in [5, 6] { cluster.crash(node) }
    cluster.run(for: Self.second / 10)
    cluster.heldBack = { _, _, _ in 0 }
    let height: Height = try #require(cluster.heights.max())
    cluster.nodes[4].isDiskStuck = false
    cluster.push(4, try #require(cluster.nodes[4].stuckCommit), after: 0)
    #expect(passes(height + 2, 0..<5, cluster))
    expectAgreement(cluster)
  }

  /// Views 1 and 2 each have a notarised child of the genesis and a nullification. The node follows the higher one, and the leader
  /// of view 3 builds on the lower one and names its root.
  @Test func `ASYNC-10: a voter executes the branch whose root a proposal names`() throws {
    let reference: Script = Script()
    reference.certify(reference.propose(view: 1))
    let root: Digest = try #require(reference.replica?.executedTip.root)

    let script: Script = Script()
    let lower: Proposal = script.propose(view: 1)
    script.vote(.fallback, view: 1, for: nil)
    script.certify(script.propose(view: 2))
    script.vote(.fallback, view: 2, for: nil)
    script.certify(lower)
    try #require(script.replica?.consensus.view == 3 && script.replica?.executedTip.root != root)
    let child: Proposal = script.propose(view: 3, over: lower, root: root)
    let votes: [Vote] = script.cluster.sent(by: script.node).compactMap {
      if case .consensus(.vote(let vote)) = $0, vote.view == 3 { vote } else { nil }
    }
    #expect(votes.first?.block == child.header.hash(chain: script.cluster.genesis.chain))
  }

  /// The network is idle, and in one of the four runs the dead validator leads the new committee's first view.
  @Test(arguments: 0..<4) func `TUNE-5: with one of four dead a hand-over takes far less than 2 s`(dead: Int) throws {
    let cluster: Cluster = network(validators: 4, heartbeat: Self.second)
    let last: Height = try upgrade(cluster)
    let live: [Int] = (0..<4).filter { $0 != dead }
    try #require(cluster.run(for: 120 * Self.second) { cluster.heights.contains { $0 >= last } })
    cluster.crash(dead)
    let began: Instant = cluster.now
    #expect(cluster.run(for: 2 * Self.second) { live.allSatisfy { cluster.nodes[$0].height > last } })
    // In virtual time, with links of about 1 ms. An estimate that began anew would wait 400 ms for the dead leader.
    #expect(cluster.now - began < 200 * Duration64.millisecond)
    expectAgreement(cluster)
  }
}

/// One replica of four, which leads none of the first three views. The script speaks for the others.
private struct Script {
  let cluster: Cluster = Cluster()
  let committee: Committee
  let node: Int

  init() {
    committee = cluster.genesis.committee
    node = Int(committee.leader(of: 4))
    for other in 0..<4 where other != node { cluster.crash(other) }
    cluster.run(for: 5 * Duration64.millisecond)
  }

  var replica: Replica? { cluster.nodes[node].replica }

  func propose(view: View, over parent: Proposal? = nil, root: Digest? = nil) -> Proposal {
    let chain: Digest = cluster.genesis.chain
    let parentHash: Digest = parent?.header.hash(chain: chain) ?? chain
    var history: HistoryTree = HistoryTree()
    history.append(chain)
    if parent != nil { history.append(parentHash) }
    let (cut, leader): ([UInt8], ValidatorIndex) = (LaneCut().wireBytes, committee.leader(of: view))
    let height: Height = parent?.header.height ?? 0
    let header: Header = Header(
      epoch: 0, view: view, height: height + 1, parentHash: parentHash, parentView: parent?.header.view ?? 0,
      cutHash: Proposal.hash(ofCut: cut), executedHeight: height, executedRoot: root ?? replica?.finalRoot ?? .zero,
      timestamp: cluster.moment.wall, validatorSetHash: committee.setHash, historyRoot: history.root, leader: leader)
    let signed: [UInt8] = Header.signingBytes(of: header.hash(chain: chain), under: committee.protocolRules)
    let proposal: Proposal = Proposal(header: header, signature: cluster.identities[Int(leader)].sign(signed), cut: cut)
    say(.proposal(proposal), from: leader)
    return proposal
  }

  /// Notarises a block without making it final.
  func certify(_ proposal: Proposal) {
    vote(.fallback, view: proposal.header.view, for: proposal.header.hash(chain: cluster.genesis.chain))
  }

  func vote(_ kind: VoteKind, view: View, for block: Digest?) {
    for other in 0..<4 where other != node {
      let vote: Vote = Vote(kind: kind, epoch: 0, view: view, block: block, voter: ValidatorIndex(other))
      say(.vote(vote.signed(by: cluster.identities[other], committee: committee)), from: ValidatorIndex(other))
    }
  }

  private func say(_ message: ConsensusMessage, from peer: ValidatorIndex) {
    cluster.push(node, .message(from: peer, PeerMessage.consensus(message).wireBytes), after: 0)
    cluster.run(for: Duration64.millisecond)
  }
}
