// One Byzantine validator of four, played by hand: what it sends is signed with its own key and otherwise arbitrary.

import Clearing
import Consensus
import Execution
import Gossip
import Ledger
import Primitives
import Replica
import ReplicaCluster
import Sodium
import Testing
import Wire

@testable import ReplicaFixtures

@Suite struct AdversaryTests {
  private static let second = Duration64.second

  private func transfer(_ cluster: Cluster, amount: Amount = 1_000_000) -> [UInt8] {
    cluster.transaction(100, [.transfer(to: AccountID(Cluster.key(101)), amount: amount)])
  }

  private func committee(_ cluster: Cluster) -> Committee {
    Committee(chain: cluster.genesis.chain, epoch: 0, keys: cluster.genesis.validators.map(\.key))
  }

  private func say(_ cluster: Cluster, _ message: PeerMessage, from liar: Int, to node: Int, after: Instant = 1_000_000)
  {
    cluster.push(node, .message(from: ValidatorIndex(liar), message.wireBytes), after: after)
  }

  /// A proposal of `leader` for `view`, signed.
  private func proposal(
    _ cluster: Cluster, view: View, height: Height = 1, parent: Digest? = nil, parentView: View = 0, cut: [UInt8],
    executedHeight: Height = 0, executedRoot: Digest, timestamp: Timestamp, history: [Digest],
    certificate: Certificate? = nil
  ) -> Proposal {
    let committee = committee(cluster)
    let leader = committee.leader(of: view)
    var tree = HistoryTree()
    for hash in history { tree.append(hash) }
    let header = Header(
      epoch: 0, view: view, height: height, parentHash: parent ?? cluster.genesis.chain, parentView: parentView,
      cutHash: Proposal.hash(ofCut: cut), executedHeight: executedHeight, executedRoot: executedRoot,
      timestamp: timestamp, validatorSetHash: committee.setHash, historyRoot: tree.root, leader: leader)
    let hash = header.hash(chain: cluster.genesis.chain)
    let bytes = Header.signingBytes(of: hash, under: .newest)
    return Proposal(
      header: header, signature: cluster.identities[Int(leader)].sign(bytes), cut: cut, parentCertificate: certificate)
  }

  private func firstVote(_ cluster: Cluster, _ voter: Int, _ view: View, _ block: Digest) -> Vote {
    Vote(kind: .first, epoch: 0, view: view, block: block, voter: ValidatorIndex(voter))
      .signed(by: cluster.identities[voter], committee: committee(cluster))
  }

  private func genesisRoot(_ cluster: Cluster) -> Digest {
    ((try? cluster.nodes[0].store.block(at: 0)).flatMap { $0 })?.stateRoot ?? .zero
  }

  private func block(_ cluster: Cluster, of node: Int, at height: Height) -> FinalBlock? {
    cluster.orderedBlock(of: node, at: height)
  }

  private func expectAgreement(_ cluster: Cluster, _ location: SourceLocation = #_sourceLocation) {
    var blocks: [Height: Set<String>] = [:]
    for node in cluster.nodes {
      #expect(node.halted == nil, sourceLocation: location)
      for block in node.finalized {
        blocks[block.header.height, default: []].insert("\(block.hash.hex)/\(block.executed.stateRoot.hex)")
      }
    }
    #expect(blocks.values.allSatisfy { $0.count == 1 }, sourceLocation: location)
  }

  /// CONS-14: the leader votes for a header stamped a year ahead; with its vote and the nullifications a fallback is
  /// open.
  @Test func c14_aHeaderFromTheFutureIsNotNotarisedByFallbacks() {
    let cluster = Cluster(seed: 21)
    let liar = Int(committee(cluster).leader(of: 1))
    cluster.crash(liar)
    let year = 365 * 86_400 * Self.second
    let bad = proposal(
      cluster, view: 1, cut: LaneCut().wireBytes, executedRoot: genesisRoot(cluster),
      timestamp: cluster.moment.wall + year, history: [cluster.genesis.chain])
    let hash = bad.header.hash(chain: cluster.genesis.chain)
    for node in 0..<4 where node != liar {
      say(cluster, .consensus(.proposal(bad)), from: liar, to: node)
      say(cluster, .consensus(.vote(firstVote(cluster, liar, 1, hash))), from: liar, to: node)
    }
    let honest = (liar + 1) % 4
    let ticket = cluster.submit(transfer(cluster), to: honest)
    #expect(cluster.run(for: 60 * Self.second) { cluster.nodes[honest].receipts[ticket] != nil })
    expectAgreement(cluster)
  }

  /// CONS-15: a lie about the root reaches one validator before it has executed that height, the others after.
  @Test func c15_aWrongRootDoesNotSplitTheVotersForGood() {
    let cluster = Cluster(seed: 22)
    let committee = committee(cluster)
    let liar = Int(committee.leader(of: 2))
    let leader = Int(committee.leader(of: 1))
    cluster.crash(liar)
    let others = (0..<4).filter { $0 != liar && $0 != leader }
    let (late, early) = (others[0], others[1])
    cluster.isCut = { _, to in to == late }
    // The first block: with the liar's vote it is final without the late one.
    var first: Proposal?
    cluster.run(for: 10 * Self.second) {
      first =
        cluster.sent(by: leader).lazy.compactMap { if case .consensus(.proposal(let p)) = $0 { p } else { nil } }
        .first
      return first != nil
    }
    guard let first else { return #expect(Bool(false), "no proposal in view 1") }
    let parent = first.header.hash(chain: cluster.genesis.chain)
    for node in [leader, early] {
      say(cluster, .consensus(.vote(firstVote(cluster, liar, 1, parent))), from: liar, to: node)
    }
    #expect(cluster.run(for: Self.second) { (cluster.nodes[early].replica?.consensus.view ?? 0) == 2 })
    let bad = proposal(
      cluster, view: 2, height: 2, parent: parent, parentView: 1, cut: first.cut, executedHeight: 1,
      executedRoot: Digest(words: (6, 6, 6, 6)), timestamp: first.header.timestamp + 1,
      history: [cluster.genesis.chain, parent],
      certificate: cluster.nodes[early].replica?.consensus.entryCertificate(of: 2))
    #expect(bad.parentCertificate != nil)
    say(cluster, .consensus(.proposal(first)), from: leader, to: late)
    say(cluster, .consensus(.proposal(bad)), from: liar, to: late, after: 2_000_000)
    for node in [leader, early] { say(cluster, .consensus(.proposal(bad)), from: liar, to: node) }
    cluster.run(for: 100_000_000)
    cluster.isCut = { _, _ in false }
    let ticket = cluster.submit(transfer(cluster), to: early)
    #expect(cluster.run(for: 60 * Self.second) { cluster.nodes[early].receipts[ticket] != nil })
    expectAgreement(cluster)
  }

  /// D4: a proven tip is voted on without its data; two of three must get it from the one that holds it.
  @Test func d4_dataBehindAProofIsFetchedForExecution() {
    let cluster = Cluster(seed: 23)
    let chain = cluster.genesis.chain
    let liar = Int(committee(cluster).leader(of: 1))
    cluster.crash(liar)
    let holder = (liar + 1) % 4
    let client = (liar + 2) % 4
    var batch = LaneBatch(
      lane: ValidatorIndex(liar), sequence: 1, previousHash: .zero, transactions: [transfer(cluster, amount: 7)])
    batch.signature = cluster.identities[liar].sign(batch.hash(chain: chain).bytes)
    let point = LanePoint(lane: ValidatorIndex(liar), sequence: 1, hash: batch.hash(chain: chain))
    let vouchers = [liar, holder].sorted().map {
      LaneProof.Voucher(
        voter: ValidatorIndex($0), signature: cluster.identities[$0].sign(point.ackBytes(chain: chain)))
    }
    var cut = WireWriter()
    cut.write([LaneTip(point: point, proof: LaneProof(point: point, vouchers: vouchers))])
    let named = proposal(
      cluster, view: 1, cut: cut.bytes, executedRoot: genesisRoot(cluster), timestamp: cluster.moment.wall,
      history: [chain])
    say(cluster, .lane(.batch(batch)), from: liar, to: holder)
    for node in 0..<4 where node != liar {
      say(cluster, .consensus(.proposal(named)), from: liar, to: node, after: 2_000_000)
    }
    cluster.run(for: Self.second)
    let ticket = cluster.submit(transfer(cluster), to: client)
    #expect(cluster.run(for: 60 * Self.second) { cluster.nodes[client].receipts[ticket] != nil })
    #expect(cluster.nodes[client].finalized.contains { $0.header.cutHash == named.header.cutHash })
    expectAgreement(cluster)
  }

  /// OBS-8: a false signature costs as much as a true one, so few of one validator are checked.
  @Test func o8_whoForgesSignaturesIsSoonNotHeard() throws {
    let cluster = Cluster(seed: 25)
    let ticket = cluster.submit(transfer(cluster), to: 0)
    #expect(cluster.run(for: 10 * Self.second) { cluster.nodes[0].receipts[ticket] != nil })
    let view = try #require(cluster.nodes[0].finalized.last?.header.view)
    func forge(_ count: UInt64) {
      for number in 0..<count {
        var vote = firstVote(cluster, 3, view + 1 + number % 8, Digest(words: (number, 7, 7, 7)))
        vote.signature = cluster.identities[3].sign([1])
        say(cluster, .consensus(.vote(vote)), from: 3, to: 0)
      }
      cluster.run(for: 100 * Duration64.millisecond)
    }
    func checked() -> Int { cluster.nodes[0].reports.count { $0.hasPrefix("3: badSignature") } }
    forge(500)
    let first = checked()
    #expect((8...40).contains(first))
    let rest = try #require(cluster.nodes[0].rests.first)
    #expect(rest.peer == 3 && cluster.nodes[0].rests.count == 1)
    forge(500)
    #expect(checked() == first)
    // The others go on meanwhile, and it is heard again afterwards.
    let next = cluster.submit(transfer(cluster, amount: 2_000_000), to: 1)
    #expect(cluster.run(for: 10 * Self.second) { cluster.nodes[1].receipts[next] != nil })
    cluster.run(for: max(0, rest.until - cluster.now) + Self.second)
    let last = cluster.submit(transfer(cluster, amount: 3_000_000), to: 3)
    #expect(cluster.run(for: 10 * Self.second) { cluster.nodes[3].receipts[last] != nil })
    expectAgreement(cluster)
  }

  /// CONS-1: nobody waits for a leader that is silent. One that only sends what it did not sign is no better.
  @Test func c1_whoForgesVotesIsNotWaitedFor() throws {
    /// Virtual time for as many transfers, while validator 3 is gone and somebody speaks in its name or does not.
    func duration(isForging: Bool) throws -> Instant {
      let cluster = Cluster(seed: 28)
      cluster.crash(3)
      var began = cluster.now
      for round in 0..<40 {
        // By then the others know that it is silent.
        if round == 15 { began = cluster.now }
        // So few that it is heard all the time (OBS-8).
        if isForging, round >= 12 {
          let view = try #require(cluster.nodes[0].replica?.consensus.view)
          var vote = firstVote(cluster, 3, view + 1, Digest(words: (UInt64(round), 7, 7, 7)))
          vote.signature = cluster.identities[3].sign([1])
          for node in 0..<3 { say(cluster, .consensus(.vote(vote)), from: 3, to: node) }
        }
        let ticket = cluster.submit(transfer(cluster, amount: Int64(round + 1)), to: 0)
        #expect(cluster.run(for: 10 * Self.second) { cluster.nodes[0].receipts[ticket] != nil })
      }
      #expect(cluster.nodes[0].rests.isEmpty)
      return cluster.now - began
    }
    #expect(try duration(isForging: true) < 2 * duration(isForging: false))
  }

  /// OBS-8: certificates in a proposal are not under its leader's signature, so whoever passes it on may be honest.
  @Test func o8_whoPassesOnAProposalIsNotHeldToBeItsForger() throws {
    let donor = Cluster(seed: 26)
    let made = donor.submit(transfer(donor), to: 0)
    #expect(donor.run(for: 10 * Self.second) { donor.nodes[0].receipts[made] != nil })
    var forged = try #require(donor.nodes[0].replica?.consensus.entryCertificate(of: 1))
    (forged.kind, forged.block, forged.stateRoot) = (.nullification, nil, .zero)
    for place in forged.entries.indices {
      (forged.entries[place].kind, forged.entries[place].stateRoot) = (.first, .zero)
    }

    let cluster = Cluster(seed: 27)
    let liar = Int(committee(cluster).leader(of: 1))
    let relay = (liar + 1) % 4
    cluster.crash(liar)
    var bad = proposal(
      cluster, view: 1, cut: LaneCut().wireBytes, executedRoot: genesisRoot(cluster), timestamp: cluster.moment.wall,
      history: [cluster.genesis.chain])
    bad.nullifications = (0..<ConsensusLimits.nullifications).map { number in
      forged.view = View(number + 2)
      return forged
    }
    // The others know of it by the vote of the only one that has it, and ask that one.
    say(cluster, .consensus(.proposal(bad)), from: liar, to: relay, after: 2_000_000)
    let ticket = cluster.submit(transfer(cluster), to: relay)
    #expect(cluster.run(for: 5 * Self.second) { cluster.nodes[relay].receipts[ticket] != nil })
    cluster.run(for: Self.second)
    let hash = bad.header.hash(chain: cluster.genesis.chain)
    #expect(cluster.nodes[relay].reports.contains { $0.hasPrefix("\(liar): badRelay") })
    for node in (0..<4) where node != liar {
      #expect(cluster.nodes[node].finalized.contains { $0.hash == hash })
      #expect(cluster.nodes[node].rests.isEmpty)
      #expect(!cluster.nodes[node].reports.contains { $0.hasPrefix("\(relay): ") })
    }
    expectAgreement(cluster)
  }

  /// OBS-9: forgeries that one passes on are checked as long as they are few; what it says itself goes on to count.
  @Test func o9_whoPassesOnForgeriesIsSoonNotHeardOfOthers() throws {
    let cluster = Cluster(seed: 28)
    let ticket = cluster.submit(transfer(cluster), to: 0)
    #expect(cluster.run(for: 10 * Self.second) { cluster.nodes[0].receipts[ticket] != nil })
    let view = try #require(cluster.nodes[0].finalized.last?.header.view)
    var forged = try #require(cluster.nodes[0].replica?.consensus.entryCertificate(of: 1))
    (forged.kind, forged.block, forged.stateRoot) = (.nullification, nil, .zero)
    for place in forged.entries.indices {
      (forged.entries[place].kind, forged.entries[place].stateRoot) = (.first, .zero)
    }
    func passOn(_ count: UInt64) {
      for number in 0..<count {
        forged.view = view + 50 + number
        say(cluster, .consensus(.certificate(forged)), from: 3, to: 0)
      }
      cluster.run(for: 100 * Duration64.millisecond)
    }
    func checked() -> Int { cluster.nodes[0].reports.count { $0.hasPrefix("3: badRelay") } }
    passOn(500)
    let first = checked()
    #expect((8...40).contains(first))
    passOn(500)
    #expect(checked() == first && cluster.nodes[0].rests.isEmpty)
    // Without another one its votes are needed.
    cluster.crash(1)
    for round in 0..<5 as Range<Int64> {
      let next = cluster.submit(transfer(cluster, amount: 2_000_000 + round), to: round % 2 == 0 ? 0 : 3)
      #expect(cluster.run(for: 5 * Self.second) { cluster.nodes[round % 2 == 0 ? 0 : 3].receipts[next] != nil })
    }
    cluster.run(for: 11 * Self.second)
    passOn(500)
    #expect(checked() > first)
    expectAgreement(cluster)
  }

  /// OBS-9: a ledger may end with a block that is final through the next one. Whoever answers with it has forged
  /// nothing.
  @Test func o9_anAnswerThatEndsBelowItsProofCostsNothing() throws {
    let cluster = clusterWithABeginner(seed: 30)
    var first = try #require(block(cluster, of: 0, at: 1))
    first.certificate = try #require(block(cluster, of: 0, at: 2)).certificate
    first.stateCertificate = nil
    try #require(first.certificate.block != first.proposal.header.hash(chain: cluster.genesis.chain))
    for _ in 0..<100 { say(cluster, .blocks([first]), from: 0, to: 1) }
    var forged = try #require(cluster.nodes[0].replica?.consensus.entryCertificate(of: 1))
    (forged.view, forged.kind, forged.block, forged.stateRoot) = (forged.view + 50, .nullification, nil, .zero)
    for place in forged.entries.indices {
      (forged.entries[place].kind, forged.entries[place].stateRoot) = (.first, .zero)
    }
    say(cluster, .consensus(.certificate(forged)), from: 0, to: 1, after: 2_000_000)
    cluster.run(for: 100 * Duration64.millisecond)
    #expect(cluster.heights[1] == 0)
    // It is still heard for others as well.
    #expect(cluster.nodes[1].reports.contains { $0.hasPrefix("0: badRelay") })
  }

  /// A leader may order many megabytes of a lane at once. Whoever was away gets such a block by itself, or the answer would
  /// be too long for a message, and so would each one after it.
  @Test func aLargeBlockIsAnAnswerOfItsOwn() throws {
    let cluster = Cluster(seed: 31)
    let ticket = cluster.submit(transfer(cluster), to: 0)
    #expect(cluster.run(for: 10 * Self.second) { cluster.nodes[0].receipts[ticket] != nil })
    cluster.run(for: Self.second)
    let made = try #require(try cluster.nodes[0].store.block(at: 1))
    let batch = LaneBatch(
      lane: 0, sequence: 1, previousHash: .zero, transactions: [[UInt8](repeating: 0, count: 100 << 10)])
    let store = InMemoryStore()
    // In tenths of a megabyte.
    let sizes = [0, 1, 2, 15, 15, 120, 1, 25, 30, 1, 35, 50, 1, 1]
    for (height, size) in sizes.enumerated() {
      let block = StoredBlock(
        height: Height(height), hash: Digest(words: (UInt64(height), 0, 0, 0)), timestamp: 0, stateRoot: .zero,
        proposal: made.proposal, batches: Array(repeating: batch.wireBytes, count: size),
        certificates: made.certificates, transactions: [], receipts: [])
      try store.commit(LedgerCommit(blocks: [block]))
    }
    var (next, answers) = (1, 0)
    while next < sizes.count {
      let answer = FinalBlock.answer(from: Height(next), store: store)
      try #require(!answer.isEmpty)
      #expect(answer.count == 1 || PeerMessage.blocks(answer).wireBytes.count < 8 << 20)
      next += answer.count
      answers += 1
    }
    #expect(next == sizes.count && answers < 9)
  }

  /// OBS-10: however much a validator asks for, it is given its share, and goes on to be given it.
  @Test func o10_answersToAValidatorHaveALimit() {
    var settings = ReplicaSettings()
    settings.answerBytesPerSecond = 200_000
    let cluster = Cluster(seed: 29, settings: settings)
    for round in 0..<20 {
      let ticket = cluster.submit(transfer(cluster, amount: Int64(round + 1)), to: 0)
      #expect(cluster.run(for: 10 * Self.second) { cluster.nodes[0].receipts[ticket] != nil })
    }
    cluster.run(for: Self.second)
    var (answers, late) = (0, 0)
    let began = cluster.now
    cluster.forge = { message, from, to in
      guard from == 0, to == 3, case .blocks(let blocks) = message else { return message }
      answers += blocks.count
      if cluster.now - began > 9 * Self.second { late += blocks.count }
      return nil
    }
    for round in 0..<10_000 {
      say(cluster, .getBlocks(from: 1), from: 3, to: 0, after: Instant(round) * Duration64.millisecond)
    }
    cluster.run(for: 11 * Self.second)
    // Each block counts for 4 KB at least; one answer may go beyond what was left.
    #expect(answers * 4_096 <= 12 * 200_000 + 64 * 4_096 && late > 0)
    expectAgreement(cluster)
  }

  /// D1: of a batch that a liar shows to one node alone nothing stays there when another takes its place.
  @Test func d1_batchesThatNothingOrdersAreForgotten() {
    let cluster = Cluster(seed: 24)
    for round in 0..<300 {
      let tip = cluster.nodes[0].replica?.lanes.tip(of: 3)
      var batch = LaneBatch(
        lane: 3, sequence: (tip?.sequence ?? 0) + 1, previousHash: tip?.hash ?? .zero,
        transactions: [transfer(cluster, amount: 7)])
      batch.signature = cluster.identities[3].sign(batch.hash(chain: cluster.genesis.chain).bytes)
      say(cluster, .lane(.batch(batch)), from: 3, to: 0)
      cluster.run(for: 5 * Duration64.millisecond)
      let ticket = cluster.submit(transfer(cluster, amount: Int64(round + 8)), to: 3)
      #expect(cluster.run(for: 10 * Self.second) { cluster.nodes[3].receipts[ticket] != nil })
    }
    cluster.run(for: Self.second)
    #expect(cluster.nodes[0].replica.map { $0.checkedBatches < 270 } == true)
    expectAgreement(cluster)
  }

  /// Blocks 1... of a running network, and a node that has none of them and hears nobody.
  private func clusterWithABeginner(seed: UInt64) -> Cluster {
    let cluster = Cluster(seed: seed)
    cluster.crash(1)
    for round in 0..<12 {
      let ticket = cluster.submit(transfer(cluster, amount: Int64(round + 1)), to: 0)
      cluster.run(for: 5 * Self.second) { cluster.nodes[0].receipts[ticket] != nil }
    }
    cluster.run(for: 3 * Self.second)
    cluster.isCut = { _, to in to == 1 }
    cluster.start(1)
    cluster.run(for: 100_000_000)
    return cluster
  }

  @Test func aCertificateOfOrderIsNotTakenForOneOfState() {
    let cluster = clusterWithABeginner(seed: 24)
    guard var forged = block(cluster, of: 0, at: 1) else { return #expect(Bool(false), "no block 1") }
    guard forged.certificate.block == forged.proposal.header.hash(chain: cluster.genesis.chain) else {
      return #expect(Bool(false), "block 1 has no certificate of its own")
    }
    forged.stateCertificate = forged.certificate
    say(cluster, .blocks([forged]), from: 3, to: 1)
    cluster.run(for: Self.second)
    #expect(cluster.nodes[1].halted == nil)
    #expect(cluster.heights[1] == 1)
    cluster.isCut = { _, _ in false }
    let height = cluster.heights[0]
    #expect(cluster.run(for: 30 * Self.second) { cluster.heights[1] >= height })
    expectAgreement(cluster)
  }

  @Test func anAnswerThatEndsBelowItsProofIsTakenAsFarAsItIsProven() {
    let cluster = clusterWithABeginner(seed: 25)
    var blocks = (1...5).compactMap { block(cluster, of: 0, at: Height($0)) }
    guard blocks.count == 5, let next = block(cluster, of: 0, at: 6) else {
      return #expect(Bool(false), "too few blocks")
    }
    // As if block 5 had become final through block 6.
    let state = blocks[4].stateCertificate
    (blocks[4].certificate, blocks[4].stateCertificate) = (next.certificate, nil)
    say(cluster, .blocks(blocks), from: 0, to: 1)
    cluster.run(for: Self.second)
    #expect(cluster.heights[1] == 4)
    // That its state is certified proves it too. Seed 2000165 of the simulator: no other block came before this node had it.
    blocks[4].stateCertificate = state
    say(cluster, .blocks(blocks), from: 0, to: 1)
    cluster.run(for: Self.second)
    #expect(cluster.heights[1] == 5)
    // And a forged one is not taken at all.
    blocks = (6...7).compactMap { block(cluster, of: 0, at: Height($0)) }
    let height = cluster.heights[1]
    blocks[1].certificate.entries.removeLast()
    blocks[0].certificate.entries[0].signature = .zero
    say(cluster, .blocks(blocks), from: 3, to: 1)
    cluster.run(for: Self.second)
    #expect(cluster.heights[1] == height)
  }

  @Test func nobodyKeepsANodeBehindByEmptyAnswers() {
    let cluster = clusterWithABeginner(seed: 26)
    let height = cluster.heights[2]
    cluster.crash(0)
    cluster.isCut = { _, _ in false }
    for instant in stride(from: Instant(0), to: 20 * Self.second, by: 20_000_000) {
      say(cluster, .tip(1 << 40), from: 0, to: 1, after: instant)
      say(cluster, .blocks([]), from: 0, to: 1, after: instant + 1)
    }
    #expect(cluster.run(for: 20 * Self.second) { cluster.heights[1] >= height })
  }

  /// D1: a node that crashes before it is whole again still knows that its lane may go further than it remembers.
  @Test func aRestartDoesNotEndAmnesia() {
    let cluster = Cluster(seed: 27)
    cluster.run(for: Self.second)
    cluster.crash(0)
    cluster.nodes[0].journal = []
    cluster.isCut = { from, to in from == 0 || to == 0 }
    cluster.start(0, amnesiac: true)
    cluster.run(for: Self.second)
    cluster.crash(0)
    cluster.start(0)
    let ticket = cluster.submit(transfer(cluster), to: 0)
    cluster.run(for: Self.second)
    #expect(cluster.nodes[0].refusals[ticket] != nil)
    #expect(cluster.nodes[0].replica?.consensus.isAmnesiac == true)
  }
}
