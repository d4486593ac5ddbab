// EPOCH-1 and REKEY-1 to REKEY-3 on whole replicas.

import Clearing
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

@Suite struct RekeyTests {
  private static let second: Int64 = Duration64.second

  /// Four validators with a group key and epochs of 64 blocks.
  private func network(version: ProtocolVersion = newestProtocolVersion, _ parameters: ParameterValue...) throws
    -> Cluster
  {
    let cluster: Cluster = Cluster(epochBlocks: 64, version: version, parameters: parameters)
    try #require(cluster.run(for: 120 * Self.second) { cluster.nodes.allSatisfy { $0.certified > 0 } })
    return cluster
  }

  private func loseTwoShareFiles(_ cluster: Cluster) {
    for node in [0, 1] {
      cluster.crash(node)
      cluster.nodes[node].secrets = nil
    }
    for node in [0, 1] { cluster.start(node) }
    cluster.run(for: 3 * Self.second)
  }

  private func schedule(_ cluster: Cluster, _ node: Int = 2) -> KeySchedule? {
    cluster.nodes[node].replica?.inPlace(\.keySchedule)
  }

  /// Runs until the key has been replaced and all validators have a certificate under the new one.
  private func replaceKey(_ cluster: Cluster) throws -> ActivatedSuccession {
    loseTwoShareFiles(cluster)
    try #require(cluster.run(for: 900 * Self.second) { schedule(cluster)?.generation == 1 })
    let activated: ActivatedSuccession = try #require(schedule(cluster)?.successions.first)
    try #require(
      cluster.run(for: 30 * Self.second) { cluster.nodes.prefix(4).allSatisfy { $0.certified > activated.activatedAt } }
    )
    return activated
  }

  private func trade(_ cluster: Cluster, until isDone: () -> Bool) {
    let deadline: Instant = cluster.now + 60 * Self.second
    while !isDone(), cluster.now < deadline {
      cluster.submit(cluster.transaction(100, [.transfer(to: AccountID(Cluster.key(101)), amount: 1)]), to: 2)
      cluster.run(for: 20 * Duration64.millisecond)
    }
  }

  private func certificates(_ cluster: Cluster, _ node: Int, through last: Height) throws -> [GroupCertificate] {
    try (1...last).compactMap { try cluster.nodes[node].store.certificate(at: $0) }
      .map { try WireReader.decode(GroupCertificate.self, from: $0.bytes) }
  }

  @Test(arguments: 1...newestProtocolVersion)
  func `EPOCH-1 load shortens an epoch under version 1 only`(version: ProtocolVersion) throws {
    let cluster: Cluster =
      try version == 1 ? network(version: 1) : network(version: version, ParameterValue(.epochSeconds, 3))
    trade(cluster) { cluster.heights[2] >= 64 }
    let began: Instant = cluster.now
    trade(cluster) { cluster.heights[2] >= 100 }
    // A restart in the middle of the epoch keeps its start time.
    cluster.crash(3)
    cluster.start(3)
    trade(cluster) { schedule(cluster)?.active?.epoch != 0 }
    #expect((cluster.now - began >= 3 * Self.second) == (version >= 2), "\(cluster.now - began) ns")
    let changed: Height = cluster.heights[2]
    #expect(schedule(cluster)?.runningSince == changed / 64 * 64)
    trade(cluster) { cluster.nodes.allSatisfy { $0.certified > changed + 2 } }
    #expect(cluster.nodes.allSatisfy { $0.certified > changed + 2 })
    expectAgreement(cluster)
  }

  @Test func `REKEY-1 version 1 never certifies again after two of four share files are lost`() throws {
    let cluster: Cluster = try network(version: 1)
    let key: PublicKey? = cluster.nodes[2].replica?.groupKey
    loseTwoShareFiles(cluster)
    let last: Height = cluster.nodes[2].certified
    cluster.run(for: 800 * Self.second)
    #expect(cluster.heights[2] > last + 700 && cluster.nodes.allSatisfy { $0.certified <= last })
    #expect(schedule(cluster)?.lastFailure == .tooFewDealings && cluster.nodes[2].replica?.groupKey == key)
    expectAgreement(cluster)
  }

  @Test func `REKEY-1 REKEY-2 a network replaces the key, proves withdrawals again and changes validators`() throws {
    let cluster: Cluster = try network()
    let joiner: Int = cluster.addObserver()
    cluster.submit(cluster.transaction(100, [.withdraw(amount: 5_000_000, destination: [1])]), to: 2)
    loseTwoShareFiles(cluster)
    let lostAt: Instant = cluster.now
    #expect(SuccessionTests.propose(.add(SuccessionTests.validator(cluster, joiner)), 1, in: cluster))
    try #require(cluster.run(for: 900 * Self.second) { schedule(cluster)?.replacement.isUnderWay == true })
    #expect(cluster.now - lostAt >= 600 * Self.second)
    let fired: Height = cluster.heights[2]
    // One validator restarts during the key generation, and another while signatures are collected.
    cluster.run(for: 5 * Self.second) { schedule(cluster)?.running?.phaseNumber == 1 }
    cluster.crash(3)
    cluster.start(3)
    try #require(cluster.run(for: 200 * Self.second) { schedule(cluster, 0)?.replacement.proposed != nil })
    cluster.crash(0)
    cluster.start(0)
    try #require(cluster.run(for: 200 * Self.second) { cluster.nodes.allSatisfy { $0.certified > fired } })
    #expect(cluster.heights[2] <= fired + 200)
    print("certificates resumed \(cluster.nodes[2].certified - fired) blocks after the replacement began")

    let activated: ActivatedSuccession = try #require(schedule(cluster)?.successions.first)
    #expect(activated.succession.isSigned(chain: cluster.genesis.chain, quorum: 3, scheme: .standIn))
    let oldShares: [Epoch] = cluster.nodes.compactMap(\.secrets).compactMap { ShareKeeper(contents: $0) }.flatMap(
      \.epochs)
    #expect(!oldShares.isEmpty && !oldShares.contains(0))
    try expectWithdrawalIsProven(cluster, under: activated.succession.newKey)

    #expect(cluster.run(for: 300 * Self.second) { SuccessionTests.everybodyIs(at: 1, cluster) })
    let joined: Height = cluster.heights[joiner]
    #expect(cluster.run(for: 30 * Self.second) { cluster.nodes.allSatisfy { $0.certified > joined } })
    #expect(cluster.nodes.allSatisfy { $0.replica?.groupKey == activated.succession.newKey })
    expectAgreement(cluster)
  }

  private func expectWithdrawalIsProven(_ cluster: Cluster, under key: PublicKey) throws {
    let store: InMemoryStore = cluster.nodes[2].store
    try #require(
      cluster.run(for: 30 * Self.second) { (try? ExportedState(of: store, chain: cluster.genesis.chain))?.group != nil }
    )
    let state: ExportedState = try ExportedState(of: store, chain: cluster.genesis.chain)
    #expect(state.value(table: Custody().tables.withdrawals.id, key: WithdrawalKey(1).wireBytes) != nil)
    #expect(state.fault(anchor: .groupKey(key), scheme: .standIn) == nil && state.groupKey == key)
  }

  @Test func `REKEY-2 a node that was away blames nobody and keeps the certificates of both keys`() throws {
    let cluster: Cluster = try network(ParameterValue(.rekeySeconds, 1))
    let observer: Int = cluster.addObserver()
    try #require(cluster.run(for: 30 * Self.second) { cluster.nodes[observer].certified > 0 })
    cluster.crash(observer)
    let activated: ActivatedSuccession = try replaceKey(cluster)
    cluster.run(for: 10 * Self.second)
    let last: Height = cluster.heights[2] - 3
    cluster.start(observer)
    #expect(cluster.run(for: 60 * Self.second) { cluster.nodes[observer].certified > last + 6 })
    #expect(cluster.nodes[observer].reports.isEmpty && cluster.nodes[observer].rests.isEmpty)
    let held: [GroupCertificate] = try certificates(cluster, observer, through: last)
    let new: [GroupCertificate] = held.filter { $0.height >= activated.activatedAt }
    #expect(!new.isEmpty && new.count < held.count)
    let all: [GroupCertificate] = try certificates(cluster, 2, through: last)
    #expect(new == all.filter { $0.height >= activated.activatedAt })
    for certificate in held {
      let key: PublicKey = try #require(schedule(cluster, observer)?.groupKey(at: certificate.height))
      #expect(certificate.verify(chain: cluster.genesis.chain, groupKey: key))
    }
    expectAgreement(cluster)
  }

  /// A certificate with a false state root, made by whoever kept three shares of the first key.
  private func forge(_ header: Header, claiming height: Height, shares: [SecretBytes], _ keys: GroupKeys, chain: Digest)
    throws -> GroupCertificate
  {
    let statement: CertificateStatement = CertificateStatement(
      chain: chain, epoch: header.epoch, view: header.view, height: height, headerHash: header.hash(chain: chain),
      stateRoot: .zero)
    var signers: [ThresholdSigner] = []
    var entries: [SigningPlan.Entry] = []
    for index in 0..<3 {
      guard let share = ShareKeeper(contents: shares[index])?.share(of: keys.epoch) else { throw MissingShare() }
      let signer: ThresholdSigner = ThresholdSigner(
        keyEpoch: keys.epoch, participant: Participant(index + 1), threshold: 3, participants: 4,
        groupKey: keys.groupKey, share: share, seed: SecretBytes(count: 32), bootId: 1)
      let commitment: CommitmentEighths = try #require(signer.prepare(header.view))
      signers.append(signer)
      entries.append(SigningPlan.Entry(participant: Participant(index + 1), bootId: 1, commitment: commitment))
    }
    let plan: SigningPlan = SigningPlan(keyEpoch: keys.epoch, view: header.view, entries: entries)
    var collector: ShareCollector = ShareCollector(validators: 4)
    collector.prepare(statement, plan: plan, isFair: true, keys: keys, session: nil)
    for (index, signer) in signers.enumerated() {
      let share: [UInt8] = try signer.sign(statement, plan: plan, isInHeader: true, headerView: header.view).get().share
        .bytes.bytes
      _ = collector.take(share, of: Participant(index + 1), root: .zero, block: statement.headerHash, view: header.view)
    }
    guard case .certificate(let certificate, _) = collector.certify(statement.headerHash) else { throw MissingShare() }
    return certificate
  }

  private struct MissingShare: Error {}

  /// The forger names either a height that the old key did certify, or the block's own to a node that is still before the replacement.
  @Test(arguments: [true, false])
  func `REKEY-2 shares of a replaced key cannot halt a node`(claimsOldHeight: Bool) throws {
    let cluster: Cluster = try network(ParameterValue(.rekeySeconds, 1))
    let observer: Int = cluster.addObserver()
    try #require(cluster.run(for: 30 * Self.second) { cluster.nodes[observer].certified > 0 })
    cluster.run(for: 3 * Self.second)
    cluster.crash(observer)
    let (shares, keys): ([SecretBytes], GroupKeys) = (
      cluster.nodes.compactMap(\.secrets), try #require(schedule(cluster)?.active)
    )
    let activated: ActivatedSuccession = try replaceKey(cluster)
    let header: Header = try #require(cluster.nodes[2].finalized.last).header
    let forged: GroupCertificate = try forge(
      header, claiming: claimsOldHeight ? activated.activatedAt - 1 : header.height, shares: shares, keys,
      chain: cluster.genesis.chain)
    cluster.forge = { message, sender, _ in
      guard sender == 0, case .blocks(var blocks) = message else { return message }
      for index in blocks.indices where blocks[index].proposal.header == header {
        blocks[index].groupCertificate = forged
      }
      return .blocks(blocks)
    }
    cluster.start(observer)
    cluster.push(observer, .message(from: 0, PeerMessage.certificate(forged).wireBytes), after: 1)
    #expect(
      cluster.run(for: 60 * Self.second) { cluster.nodes[observer].replica?.committedHeight ?? 0 > header.height + 5 })
    let kept: [GroupCertificate] = try certificates(cluster, observer, through: header.height)
    #expect(!kept.contains { $0.height == header.height && $0.stateRoot == .zero })
    expectAgreement(cluster)
  }

  /// Both the key and the committee have changed, and the blocks in between are pruned.
  @Test func `REKEY-3 state sync follows a succession from its own state or takes the key of an invitation`() throws {
    let cluster: Cluster = try network(ParameterValue(.rekeySeconds, 1))
    let (joiner, returner): (Int, Int) = (cluster.addObserver(), cluster.addObserver())
    try #require(cluster.run(for: 30 * Self.second) { cluster.nodes[returner].certified > 0 })
    cluster.run(for: 3 * Self.second)
    cluster.crash(returner)
    for node in cluster.nodes { node.keptBlocks = 20 }
    let succession: KeySuccession = try replaceKey(cluster).succession
    #expect(SuccessionTests.propose(.add(SuccessionTests.validator(cluster, joiner)), 1, in: cluster))
    try #require(cluster.run(for: 300 * Self.second) { SuccessionTests.everybodyIs(at: 1, cluster) })
    cluster.catchUpBy = .stateIfNeeded
    cluster.start(returner)
    let outdated: Int = cluster.addObserver()
    let invitation = try #require(cluster.invitation(from: 2))
    #expect(invitation.groupKeys == [succession.oldKey, succession.newKey])
    let confirmed: Int = cluster.addObserver(invitation: invitation)
    let goal: Height = cluster.heights[2]
    #expect(
      cluster.run(for: 120 * Self.second) {
        [returner, confirmed].allSatisfy { cluster.nodes[$0].certified > goal + 20 }
      })
    for node in [returner, confirmed] {
      #expect(cluster.nodes[node].adoptions == 1 && schedule(cluster, node)?.generation == 1)
    }
    // Its only block is the genesis, which is no recent pin. It can tell so only once enough peers have offered a checkpoint.
    #expect(
      cluster.run(for: 5 * Self.second) { cluster.nodes[outdated].replica?.stateProgress?.needsInvitation == true })
    #expect(cluster.nodes[outdated].adoptions == 0 && cluster.nodes[outdated].reports.isEmpty)
    expectAgreement(cluster)
  }

  @Test func `REKEY-2 a chain resumed after a replacement starts again at generation 0`() throws {
    let former: Cluster = try network(ParameterValue(.rekeySeconds, 1))
    _ = try replaceKey(former)
    let state: ExportedState = try ExportedState(of: former.nodes[2].store, chain: former.genesis.chain)
    var genesis: Genesis = former.genesis
    (genesis.resume, genesis.version, genesis.parameters) = (state.resumePoint, 1, [])
    genesis.market.accounts = []
    let resumed: Cluster = try Cluster(resuming: genesis, from: state, after: former)
    #expect(resumed.run(for: 120 * Self.second) { resumed.nodes.allSatisfy { $0.certified > state.height } })
    #expect(schedule(resumed)?.generation == 0 && resumed.nodes[2].replica?.groupKey != state.groupKey)
    expectAgreement(resumed)
  }

  @Test func `REKEY-2 a vote is an undecodable key generation message to version 1`() throws {
    let succession: KeySuccession = KeySuccession(generation: 1, oldKey: .zero, newKey: .zero, height: 1, committee: [])
    let vote: SuccessionVote = SuccessionVote(for: succession, chain: .zero, signer: .standIn(Cluster.key(1)))
    #expect(KeyMessageEnvelope.isOne(vote.entry) && KeyMessageEnvelope.decode(vote.entry) == nil)
    #expect(SuccessionVote(entry: vote.entry) == vote)
    let shortest: KeyGenerationMessage = KeyGenerationMessage(
      ceremony: .zero, sender: 1, body: .acknowledgement, signedBy: .standIn(Cluster.key(1)))
    #expect(vote.entry.count < KeyMessageEnvelope.encode(shortest).count)
  }
}
