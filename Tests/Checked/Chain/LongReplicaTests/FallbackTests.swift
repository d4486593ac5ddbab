// Whole replicas in a long fallback, with the coin of a real ceremony (docs/spec/protocol/asynchrony.md).

import Clearing
import CommitteeKey
import Consensus
import Execution
import Gossip
import Governance
import Ledger
import Primitives
import Replica
import ReplicaCluster
import SealQueue
import Sodium
import Testing
import Threshold
import Wire

@testable import ReplicaFixtures

private let second = Duration64.second
private let millisecond = Duration64.millisecond

extension PeerMessage {
  fileprivate var unbound: PeerMessage { if case .bound(_, let message) = self { message } else { self } }

  fileprivate var isOrdinaryProposal: Bool {
    if case .consensus(.proposal(let proposal)) = unbound { !proposal.header.isCandidate } else { false }
  }

  fileprivate var candidate: Candidate? {
    if case .consensus(.candidate(let candidate)) = unbound { candidate } else { nil }
  }

  fileprivate var election: ElectionMessage? {
    if case .consensus(.election(let message)) = unbound { message } else { nil }
  }
}

extension Cluster {
  fileprivate func fallback(_ node: Int = 0) -> FallbackStatus {
    nodes[node].replica?.inPlace(\.fallback) ?? FallbackStatus()
  }

  /// Waits for the coin key, delays every ordinary proposal beyond the timers, and runs until all validators are in fallback. `delay`
  /// applies to the other messages.
  fileprivate func attackLeaders(delay: @escaping (PeerMessage, Int, Int) -> Instant? = { _, _, _ in 0 }) throws {
    let validators = 0..<validators
    try #require(run(for: 120 * second) { validators.allSatisfy { fallback($0).available } })
    heldBack = { $0.isOrdinaryProposal ? second : delay($0, $1, $2) }
    try #require(run(for: 60 * second) { validators.allSatisfy { fallback($0).active && fallback($0).finalised > 0 } })
  }

  /// Pays through `node`, and returns the header of the block that executed the payment.
  @discardableResult fileprivate func pay(through node: Int, within span: Instant = 5 * second) throws -> Header {
    let ticket = submit(payment(), to: node)
    run(for: span) { nodes[node].receipts[ticket] != nil }
    return try block(of: ticket, at: node)
  }

  /// Meanwhile node 0 asks for certificates, as often as a host does while one of its clients waits for a proof.
  fileprivate func payWantingProofs(through node: Int) throws -> Header {
    wantProof(at: 0)
    let (ticket, deadline) = (submit(payment(), to: node), now + 5 * second)
    while now < deadline, !run(for: second / 100, until: { nodes[node].receipts[ticket] != nil }) { wantProof(at: 0) }
    return try block(of: ticket, at: node)
  }

  private func block(of ticket: UInt64, at node: Int) throws -> Header {
    let receipt = try #require(nodes[node].receipts[ticket])
    #expect(receipt.outcome.status == .executed)
    return try #require(nodes[node].finalized.last { $0.header.height == receipt.height }).header
  }

  fileprivate func expectNoFaults() {
    expectAgreement(self)
    for node in nodes.indices where nodes[node].isUp {
      #expect(nodes[node].reports == [] && fallback(node).invalidMessages == 0)
      #expect(nodes[node].replica?.inPlace(\.consensus.isAmnesiac) == false)
    }
  }
}

@Suite struct FallbackTests {
  @Test(arguments: [4, 7]) func ordersReadsAndCertificatesContinueUntilTheAttackEnds(validators: Int) throws {
    let cluster = Cluster(validators: validators, epochBlocks: 2_000)
    let observer = cluster.addObserver()
    var messagesOfObserver = 0
    try cluster.attackLeaders { message, from, to in
      if from == observer || to == observer, message.candidate != nil || message.election != nil {
        messagesOfObserver += 1
      }
      return 0
    }
    let (start, committee) = (cluster.heights[0], try #require(cluster.nodes[0].committee))
    // More views than a signer has nonces for at any time.
    let headers = try (0..<24).map { try cluster.payWantingProofs(through: $0 % (validators + 1)) }
    #expect(headers.allSatisfy { $0.isCandidate })
    #expect(headers.contains { $0.leader != committee.leader(of: $0.view) })
    let (end, read) = (cluster.heights[0], cluster.read(at: observer))
    cluster.run(for: 3 * second)
    #expect(cluster.nodes[observer].ready.contains(read) && messagesOfObserver == 0)
    let certified = try (start + 1...end).count { try cluster.nodes[0].store.certificate(at: $0) != nil }
    #expect(certified == Int(end - start))
    #expect(cluster.fallback().elections >= cluster.fallback().finalised && cluster.fallback().finalised > end - start)
    let observed = cluster.fallback(observer)
    #expect(observed.elections == 0 && observed.active && observed.finalised > end - start)

    cluster.heldBack = { _, _, _ in 0 }
    #expect(cluster.run(for: 20 * second) { (0..<validators).allSatisfy { !cluster.fallback($0).active } })
    #expect(try !cluster.pay(through: 0).isCandidate)
    cluster.expectNoFaults()
  }

  @Test func anElectionOutlastsEveryTimeout() throws {
    let cluster = Cluster(epochBlocks: 2_000)
    try cluster.attackLeaders()
    cluster.heldBack = { message, _, _ in
      if message.isOrdinaryProposal { return nil }
      return message.election == nil && message.candidate == nil ? 0 : 17 * second
    }
    // A transaction a second must not fill the lane.
    var tickets: [UInt64] = []
    for _ in 0..<70 {
      tickets.append(cluster.submit(cluster.payment(), to: 0))
      cluster.run(for: second)
    }
    #expect(cluster.nodes[0].receipts[tickets[69]] == nil && cluster.nodes[0].refusals.isEmpty)
    #expect(cluster.nodes[0].replica?.readiness(at: cluster.now).voting == [true, true, true, true])
    let finalised = cluster.fallback().finalised
    #expect(cluster.run(for: 60 * second) { cluster.fallback().finalised > finalised })
    cluster.heldBack = { message, _, _ in message.isOrdinaryProposal ? nil : 0 }
    #expect(cluster.run(for: 120 * second) { tickets.allSatisfy { cluster.nodes[0].receipts[$0] != nil } })
    cluster.expectNoFaults()
  }

  // MARK: Data (BOUND-5)

  @Test func bound5_dataComesFromAThirdValidatorAndLosersStayOutOfTheTree() throws {
    let cluster = Cluster(epochBlocks: 2_000)
    // Validator 0 gives its batches to validator 1 alone.
    try cluster.attackLeaders { message, from, to in
      if case .lane = message.unbound, from == 0, to != 1 { nil } else { 0 }
    }
    for _ in 0..<10 {
      try cluster.pay(through: 0)
      cluster.run(for: 300 * millisecond)
      #expect(cluster.nodes[2].replica?.inPlace(\.heldBlocks) ?? .max <= 12)
    }
    for node in cluster.nodes { #expect(node.replica?.inPlace { $0.lanes.isInGoodStanding(0) } == true) }
    cluster.expectNoFaults()
  }

  // MARK: Restarts (ASYNC-8)

  @Test func async8_everyValidatorRestartsBeforeReadyWithTheSameCandidate() throws {
    var settings = ReplicaSettings()
    settings.journalBytesMax = 1
    let cluster = Cluster(settings: settings, epochBlocks: 2_000)
    var candidates: [View: [ValidatorIndex: Set<Header>]] = [:]
    var isHoldingHaves = false
    try cluster.attackLeaders { message, _, _ in
      if let header = message.candidate?.proposal.header {
        candidates[header.view, default: [:]][header.leader, default: []].insert(header)
      }
      return isHoldingHaves && message.election?.content == .have ? nil : 0
    }
    for round in 0..<4 {
      try cluster.pay(through: round)
      // The ledger commits while the election is open, so the journal may be truncated around the candidate.
      isHoldingHaves = true
      let ticket = cluster.submit(cluster.payment(), to: 0)
      cluster.run(for: 3 * second)
      let (view, height) = (try #require(cluster.nodes[0].replica).consensus.view, cluster.heights[0])
      #expect(candidates[view]?.count == 4 && cluster.nodes[0].receipts[ticket] == nil)
      for node in 0..<4 { cluster.crash(node) }
      isHoldingHaves = false
      for node in 0..<4 { cluster.start(node) }
      #expect(cluster.run(for: 10 * second) { cluster.heights.allSatisfy { $0 > height + 1 } })
      #expect(cluster.nodes[0].finalized.last { $0.header.height == height + 1 }?.header.view == view)
    }
    #expect(candidates.values.allSatisfy { $0.values.allSatisfy { $0.count == 1 } })
    cluster.expectNoFaults()
  }

  @Test func aJournalWithoutTheVotesForCandidatesIsOlderThanTheLedger() throws {
    let cluster = Cluster(epochBlocks: 2_000)
    try cluster.attackLeaders()
    let journal = cluster.nodes[1].journal
    for node in 0..<4 { try cluster.pay(through: node) }
    cluster.run(for: 300 * millisecond)
    cluster.crash(1)
    cluster.nodes[1].journal = journal
    cluster.nodes[1].sent = []
    cluster.start(1)
    #expect(cluster.nodes[1].replica?.inPlace(\.consensus.isAmnesiac) == true)
    var spokeInAmnesia = false
    let hasRecovered = cluster.run(for: 30 * second) {
      guard cluster.nodes[1].replica?.inPlace(\.consensus.isAmnesiac) == true else { return true }
      spokeInAmnesia = spokeInAmnesia || cluster.sent(by: 1).contains { $0.election != nil || $0.candidate != nil }
      return false
    }
    #expect(hasRecovered && !spokeInAmnesia)
    // Its lane resumes once three others have answered (D1). After that, every quorum needs it.
    #expect(cluster.run(for: 5 * second) { cluster.nodes[1].replica?.inPlace(\.lanes.remembersOwnLane) == true })
    cluster.crash(2)
    let elected = cluster.fallback(1).finalised
    try cluster.pay(through: 1, within: 20 * second)
    #expect(cluster.run(for: 30 * second) { cluster.fallback(1).finalised > elected + 2 })
    cluster.expectNoFaults()
  }

  // MARK: Pacing (PACE-6)

  @Test func pace6_aSealedBatchOpensWithoutWaitingForAHeartbeat() throws {
    let cluster = try Cluster.withSealingKey()
    try cluster.attackLeaders()
    for node in 0..<4 {
      let ticket = cluster.submit(try cluster.envelope(), to: node)
      cluster.run(for: 700 * millisecond) { cluster.nodes[node].receipts[ticket] != nil }
      #expect(cluster.nodes[node].receipts[ticket]?.outcome.sealed?.state == .opened)
    }
    cluster.expectNoFaults()
  }

  @Test func pace6_aValidatorJoinsThroughElectionsAlone() throws {
    let cluster = SuccessionTests.network()
    try cluster.attackLeaders()
    #expect(SuccessionTests.propose(.add(SuccessionTests.validator(cluster, 4)), 1, in: cluster))
    let (before, height, time) = (cluster.fallback(), cluster.heights[0], cluster.now)
    try #require(cluster.run(for: 120 * second) { SuccessionTests.everybodyIs(at: 1, cluster) })
    let blocks = cluster.heights[0] - height
    #expect(cluster.now - time < Instant(blocks) * 400 * millisecond)
    #expect(cluster.fallback().finalised >= before.finalised + blocks - 1)
    // The new committee has a coin of its own, and needs the new validator.
    cluster.crash(0)
    let header = try cluster.pay(through: 4, within: 60 * second)
    #expect(header.epoch == 1 && header.isCandidate && cluster.fallback(4).elections > 0)
    expectAgreement(cluster)
  }

  // MARK: Health (H11)

  @Test func h11_nobodyLosesASeatToAnAttack() throws {
    let cluster = try #require(HealthTests.network(seed: 1))
    try cluster.attackLeaders()
    let members = HealthTests.keys(cluster)
    // Validator 3 looks both late and silent.
    cluster.slowness = { $0 == 3 || $1 == 3 ? 50 : 1 }
    func silence(_ message: PeerMessage, _ from: Int, _: Int) -> Instant? {
      if case .lane = message.unbound, from == 3 { nil } else { 0 }
    }
    cluster.heldBack = { $0.isOrdinaryProposal ? nil : silence($0, $1, $2) }
    let end = (cluster.heights[0] / HealthTests.epochBlocks + 2) * HealthTests.epochBlocks
    try #require(cluster.run(for: 300 * second) { cluster.heights[0] + 12 >= end })
    // The attack on the leaders ends just before the epoch does, so that epoch is evaluated.
    cluster.heldBack = silence
    try #require(cluster.run(for: 60 * second) { cluster.heights[0] > end + 2 })
    #expect(!cluster.fallback().active)
    let clearing = try #require(cluster.nodes[0].replica).clearing
    #expect(clearing.changes.isEmpty && HealthTests.keys(cluster) == members)
    for key in members { #expect(clearing.health(of: key)?.faults.isEmpty == true) }
    // An epoch without elections counts again.
    #expect(
      cluster.run(for: 120 * second) { cluster.nodes[0].replica?.inPlace { $0.clearing.changes.isEmpty } == false })
    expectAgreement(cluster)
  }

  // MARK: Messages

  @Test func onlyACandidateWaitsForTheJournalAndVersion1PeersGetNothing() throws {
    let cluster = Cluster(epochBlocks: 2_000)
    var messages: [PeerMessage] = []
    try cluster.attackLeaders { message, _, _ in
      if message.election != nil || message.candidate != nil { messages.append(message) }
      return 0
    }
    #expect(messages.contains { $0.candidate != nil } && messages.contains { $0.election?.content == .ready })
    for message in messages {
      #expect(message.promise == (message.candidate == nil ? .none : .binding))
      #expect(message.minimumVersion == 2 && PeerMessage.bound(1, message).minimumVersion == 2)
    }
  }
}
