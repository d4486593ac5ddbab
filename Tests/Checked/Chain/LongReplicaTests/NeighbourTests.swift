// Observers that follow each other: rules OVERLAY-7 and OVERLAY-8, with whole replicas.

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
import Threshold
import Wire

@testable import ReplicaFixtures

@Suite struct NeighbourTests {
  private static let second = Duration64.second

  private func trade(_ cluster: Cluster, _ count: Int) {
    for round in 0..<count {
      let bytes = cluster.transaction(100, [.transfer(to: AccountID(Cluster.key(101)), amount: Int64(round + 1))])
      let ticket = cluster.submit(bytes, to: 0)
      cluster.run(for: 5 * Self.second) { cluster.nodes[0].receipts[ticket] != nil }
    }
  }

  /// A chain of observers of which only the first one hears validators.
  private func chain(_ count: Int, seed: UInt64, epochBlocks: UInt64 = 0) -> Cluster {
    let cluster = Cluster(seed: seed, epochBlocks: epochBlocks)
    let first = cluster.addObserver()
    cluster.isCut = { min($0, $1) < cluster.validators && max($0, $1) > first }
    for _ in 1..<count {
      let observer = cluster.addObserver()
      for validator in 0..<cluster.validators {
        cluster.push(observer, .disconnected(ValidatorIndex(validator)), after: 2_000_000)
      }
      cluster.link(observer, to: observer - 1)
    }
    cluster.run(for: Self.second)
    return cluster
  }

  @Test func n8_blocksAndTransactionsPassAlongAChainOfObservers() {
    let cluster = chain(4, seed: 71)
    trade(cluster, 20)
    let height = cluster.heights[0]
    let last = cluster.nodes.count - 1
    #expect(cluster.run(for: 5 * Self.second) { cluster.heights[last] >= height })
    for node in cluster.validators...last { #expect(cluster.root(node, at: height) == cluster.root(0, at: height)) }

    let bytes = cluster.transaction(101, [.transfer(to: AccountID(Cluster.key(102)), amount: 5)])
    let ticket = cluster.submit(bytes, to: last)
    #expect(cluster.run(for: 5 * Self.second) { cluster.nodes[last].receipts[ticket] != nil })
    #expect(cluster.nodes.allSatisfy { $0.halted == nil && $0.dismissals.isEmpty })
  }

  /// Whoever follows a node waits neither for its execution nor for its disk.
  @Test func n8_blocksArePassedOnBeforeTheyAreStored() {
    let cluster = chain(3, seed: 74)
    let last = cluster.nodes.count - 1
    trade(cluster, 3)
    cluster.run(for: Self.second)
    cluster.nodes[last - 1].isDiskStuck = true
    trade(cluster, 10)
    let height = cluster.heights[0]
    #expect(cluster.run(for: 5 * Self.second) { cluster.heights[last] >= height })
    #expect(cluster.nodes[last - 1].replica.map { $0.committedHeight < height } ?? false)
    #expect(cluster.nodes.allSatisfy { $0.halted == nil && $0.dismissals.isEmpty })
  }

  /// What a neighbour has sent it takes for something on its way. Where it did not arrive, what follows shows that at once.
  @Test func n8_anAnswerThatWasLostIsAskedForAgain() {
    let cluster = chain(2, seed: 80, epochBlocks: 200)
    let last = cluster.nodes.count - 1
    trade(cluster, 40)
    #expect(cluster.run(for: Self.second) { cluster.heights[last] >= cluster.heights[0] })
    let isCut = cluster.isCut
    cluster.isCut = { isCut($0, $1) || $1 == last }
    trade(cluster, 1)
    cluster.run(for: 20_000_000)
    cluster.isCut = isCut
    trade(cluster, 1)
    let height = cluster.heights[0]
    #expect(cluster.run(for: Self.second / 4) { cluster.heights[last] >= height })
  }

  /// A node whose number is nobody's in the cluster.
  private static let stranger: ValidatorIndex = 30

  /// An observer with final blocks that are not in its ledger, and what a stranger may ask it for first.
  private func holder(_ cluster: Cluster, transfers: Int = 1) throws -> (node: Int, first: Height) {
    let node = cluster.validators
    trade(cluster, 3)
    cluster.run(for: Self.second)
    cluster.nodes[node].isDiskStuck = true
    cluster.run(for: 10_000_000)
    let first = try #require(cluster.nodes[node].replica).committedHeight + 1
    cluster.push(node, .connected(Self.stranger), after: 0)
    let actions = [Action](repeating: .transfer(to: AccountID(Cluster.key(101)), amount: 1), count: transfers)
    for _ in 0..<12 {
      let ticket = cluster.submit(cluster.transaction(100, actions), to: 0)
      cluster.run(for: 5 * Self.second) { cluster.nodes[0].receipts[ticket] != nil }
    }
    cluster.run(for: Self.second)
    try #require(cluster.nodes[node].replica.map { $0.committedHeight < first && $0.finalHeight > first + 8 } ?? false)
    return (node, first)
  }

  /// What a node sends a stranger at once that asks for the blocks from `height` on.
  private func answers(
    of replica: inout Replica, from height: Height, _ cluster: Cluster
  ) throws -> [(bytes: Int, blocks: [FinalBlock])] {
    var effects: [Effect] = []
    let question = PeerMessage.getBlocks(from: height).wireBytes
    replica.step(.message(from: Self.stranger, question), at: cluster.moment, into: &effects)
    return try effects.compactMap { effect in
      guard case .publish(let peers, let bytes) = effect, peers.contains(Self.stranger),
        case .blocks(let blocks) = try WireReader.decode(PeerMessage.self, from: bytes)
      else { return nil }
      return (bytes.count, blocks)
    }
  }

  /// Who has taken an answer only in part gets the rest; what is on its way as a whole is not sent again.
  @Test func n8_whoAsksFromWithinAnAnswerGetsWhatFollows() throws {
    let cluster = chain(1, seed: 76)
    let (node, first) = try holder(cluster)
    func heights(_ replica: inout Replica, _ height: Height) throws -> [Height] {
      try answers(of: &replica, from: height, cluster).flatMap { $0.blocks.map(\.proposal.header.height) }
    }
    var replica = try #require(cluster.nodes[node].replica)
    let top = try #require(try heights(&replica, first).last)
    try #require(top > first + 3)
    #expect(try heights(&replica, first + 3) == Array(first + 3...top))
    #expect(try heights(&replica, top + 1).isEmpty)

    // The first answer, and what follows it without a question.
    cluster.push(node, .message(from: Self.stranger, PeerMessage.getBlocks(from: first).wireBytes), after: 0)
    cluster.run(for: 1_000_000)
    let end = try #require(cluster.nodes[node].replica?.progress(of: Self.stranger))
    trade(cluster, 1)
    cluster.run(for: Self.second)
    replica = try #require(cluster.nodes[node].replica)
    let sent = try #require(replica.progress(of: Self.stranger))
    try #require(sent > end && end >= top)
    #expect(try heights(&replica, end + 1).allSatisfy { $0 > sent })
  }

  /// OBS-3: a small question costs a node megabytes only so often. What a stranger has had comes from the ledger in the
  /// end.
  @Test func o3_whoAsksAgainAndAgainIsServedFromTheLedger() throws {
    let cluster = chain(1, seed: 77)
    let (node, first) = try holder(cluster, transfers: 300)
    var replica = try #require(cluster.nodes[node].replica)
    var sizes: [Int] = []
    for round in 0..<500 {
      sizes += try answers(of: &replica, from: first + Height(round % 2), cluster).map(\.bytes)
    }
    let largest = try #require(sizes.max())
    try #require(250 * largest > 16 << 20, "too little for the test to mean anything")
    #expect(sizes.reduce(0, +) <= 8 << 20 + 2 * largest)
  }

  /// Each certificate that reaches the first observer reaches the last one, in its block or after it: what it proves of its
  /// own height no later one does.
  @Test func n7_certificatesFollowTheirBlocks() throws {
    let cluster = chain(4, seed: 75, epochBlocks: 200)
    let (first, last) = (cluster.validators, cluster.nodes.count - 1)
    // An observer has a source only once it has been sent blocks.
    trade(cluster, 10)
    cluster.run(for: 2 * Self.second)
    // TSS-13: the request of the last observer's client reaches the validators through all the others.
    for _ in 0..<60 {
      cluster.wantProof(at: last)
      trade(cluster, 1)
    }
    let height = cluster.heights[0]
    #expect(cluster.run(for: 5 * Self.second) { cluster.heights[last] >= height })
    cluster.run(for: 3 * Self.second)
    func certified(_ node: Int) throws -> [Height] {
      try (1...height).filter { try cluster.nodes[node].store.certificate(at: $0) != nil }
    }
    // The first ones come while nodes down the line have yet to learn the group's key.
    let known = try #require(try certified(first).first) + 8
    let expected = try certified(first).filter { $0 >= known }
    #expect(try certified(last).filter { $0 >= known } == expected)
    #expect(expected.count > 20)
  }

  /// A certificate that came before its block goes on with it, also while both are being written.
  @Test func n7_aCertificateThatCameFirstFollowsItsBlock() throws {
    let cluster = chain(2, seed: 79, epochBlocks: 200)
    let (source, node) = (cluster.validators, cluster.nodes.count - 1)
    trade(cluster, 60)
    cluster.run(for: Self.second)
    cluster.isCut = { _, to in to == node }
    cluster.run(for: 100_000_000)
    let first = cluster.heights[node] + 1
    trade(cluster, 8)
    cluster.run(for: Self.second)
    cluster.nodes[node].isDiskStuck = true
    let store = cluster.nodes[0].store
    var blocks = try (first...cluster.heights[0]).compactMap { try store.block(at: $0) }.compactMap { FinalBlock($0) }
    let end = try #require(blocks.lastIndex { $0.stateCertificate != nil })
    // All of them are written at once.
    for place in 0..<end { blocks[place].stateCertificate = nil }
    let heights = blocks[...end].map(\.proposal.header.height)
    let certificates = try heights.compactMap { try store.certificate(at: $0) }
    try #require(!certificates.isEmpty)
    let number = cluster.number(of: source, at: node)
    for stored in certificates {
      let certificate = try WireReader.decode(GroupCertificate.self, from: stored.bytes)
      cluster.push(node, .message(from: number, PeerMessage.certificate(certificate).wireBytes), after: 0)
    }
    cluster.push(node, .message(from: number, PeerMessage.blocks(Array(blocks[...end])).wireBytes), after: 1)
    cluster.push(node, .connected(Self.stranger), after: 2)
    cluster.run(for: 500_000_000)
    try #require(cluster.nodes[node].stuckCommit != nil, "it writes nothing")
    var replica = try #require(cluster.nodes[node].replica)
    let sent = try answers(of: &replica, from: first, cluster).flatMap(\.blocks)
    #expect(sent.map(\.proposal.header.height) == heights)
    #expect(sent.compactMap(\.groupCertificate?.height) == certificates.map(\.height))
  }

  /// Nor is it lost to whoever asks for the block while it is on its way to the disk.
  @Test func n7_aCertificateThatIsBeingWrittenGoesWithItsBlock() throws {
    let cluster = chain(1, seed: 82, epochBlocks: 200)
    let node = cluster.validators
    trade(cluster, 60)
    cluster.run(for: 2 * Self.second)
    // From now on it remembers no certificate, and hears of none.
    cluster.isCut = { _, to in to == node }
    cluster.crash(node)
    cluster.start(node)
    cluster.run(for: 100_000_000)
    let store = cluster.nodes[node].store
    var replica = try #require(cluster.nodes[node].replica)
    let height = try #require(try (1...replica.committedHeight).last { try store.certificate(at: $0) != nil })
    let stored = try #require(try store.certificate(at: height))
    let certificate = try WireReader.decode(GroupCertificate.self, from: stored.bytes)
    let block = try #require(try store.block(at: height).flatMap { FinalBlock($0) })
    try #require(block.groupCertificate == nil)
    var effects: [Effect] = []
    let inputs: [Input] = [
      .connected(Self.stranger), .message(from: 0, PeerMessage.certificate(certificate).wireBytes),
      .message(from: Self.stranger, PeerMessage.getBlocks(from: height).wireBytes),
      // As the ledger was read before it was written.
      .loaded(for: Self.stranger, [block]),
    ]
    for input in inputs { replica.step(input, at: cluster.moment, into: &effects) }
    let sent = effects.compactMap { effect -> [FinalBlock]? in
      if case .send(Self.stranger, .blocks(let blocks)) = effect { blocks } else { nil }
    }
    #expect(sent.map { $0.map(\.groupCertificate) } == [[certificate]])
  }

  /// A certificate beside a block that is proven without it costs as much as one alone.
  @Test func n6_whoPutsAForgedCertificateBesideABlockIsLeft() throws {
    let cluster = chain(2, seed: 83, epochBlocks: 200)
    let (source, node) = (cluster.validators, cluster.nodes.count - 1)
    trade(cluster, 60)
    cluster.run(for: Self.second)
    cluster.isCut = { _, to in to == node }
    cluster.run(for: 100_000_000)
    let next = cluster.heights[node] + 1
    trade(cluster, 4)
    cluster.run(for: Self.second)
    let store = cluster.nodes[0].store
    var blocks = try (next...cluster.heights[0]).compactMap { try store.block(at: $0) }.compactMap { FinalBlock($0) }
    let end = try #require(blocks.firstIndex { $0.stateCertificate != nil })
    let known = try #require(try store.latestCertificate())
    var forged = try WireReader.decode(GroupCertificate.self, from: known.bytes)
    forged.headerHash = blocks[end].proposal.header.hash(chain: cluster.genesis.chain)
    forged.signature = .zero
    blocks[end].groupCertificate = forged
    let before = cluster.nodes[source].dismissals.count
    let number = cluster.number(of: source, at: node)
    cluster.push(node, .message(from: number, PeerMessage.blocks(Array(blocks[...end])).wireBytes), after: 0)
    cluster.run(for: Self.second / 2)
    #expect(cluster.heights[node] == next + Height(end))
    #expect(cluster.nodes[source].dismissals.count == before + 1)
  }

  /// An old certificate is as valid as ever. Whoever sends the blocks could have all of them checked, written and passed on again
  /// and again.
  @Test func n7_aCertificateIsTakenOnce() throws {
    let cluster = chain(2, seed: 78, epochBlocks: 200)
    let (first, last) = (cluster.validators, cluster.nodes.count - 1)
    trade(cluster, 60)
    for _ in 0..<10 {
      cluster.wantProof(at: 0)
      trade(cluster, 1)
    }
    cluster.run(for: 2 * Self.second)
    let senders = (0..<cluster.validators).map { (first, ValidatorIndex($0)) }
    for (node, sender) in senders + [(last, cluster.number(of: first, at: last))] {
      var replica = try #require(cluster.nodes[node].replica)
      let known = try (1...replica.committedHeight).compactMap { try cluster.nodes[node].store.certificate(at: $0) }
      try #require(known.count > 8)
      for stored in known.suffix(8) {
        let certificate = try WireReader.decode(GroupCertificate.self, from: stored.bytes)
        var effects: [Effect] = []
        replica.step(
          .message(from: sender, PeerMessage.certificate(certificate).wireBytes), at: cluster.moment, into: &effects)
        #expect(!effects.contains { if case .certified = $0 { true } else { false } }, "\(stored.height) to \(node)")
      }
    }
  }

  /// The one in the middle dies: whoever followed it goes on with another neighbour.
  @Test func n8_anObserverGoesOnWithAnotherNeighbour() {
    let cluster = chain(3, seed: 72)
    let last = cluster.nodes.count - 1
    trade(cluster, 5)
    cluster.crash(last - 1)
    cluster.push(last, .disconnected(cluster.number(of: last - 1, at: last)), after: Self.second)
    cluster.link(last, to: last - 2)
    trade(cluster, 10)
    let height = cluster.heights[0]
    #expect(cluster.run(for: 5 * Self.second) { cluster.heights[last] >= height })
  }

  /// What a neighbour sends as final is taken for its certificates alone.
  @Test func o2_aNeighbourIsBelievedNoMoreThanAValidator() throws {
    let cluster = chain(2, seed: 73)
    trade(cluster, 5)
    let (liar, victim) = (cluster.nodes.count - 2, cluster.nodes.count - 1)
    try #require(cluster.run(for: 10 * Self.second) { cluster.heights[victim] > 0 })
    // What was on its way when the links were cut still arrives, so the height is read afterwards.
    cluster.isCut = { _, to in to == victim }
    cluster.run(for: Self.second)
    let height = cluster.heights[victim]
    let stored = try #require(try cluster.nodes[0].store.block(at: height))
    var block = try #require(FinalBlock(stored))
    block.proposal.header.height += 1
    let number = cluster.number(of: liar, at: victim)
    for _ in 0..<3 { cluster.push(victim, .message(from: number, PeerMessage.blocks([block]).wireBytes), after: 0) }
    cluster.run(for: Self.second)
    #expect(cluster.heights[victim] == height)
    #expect(cluster.nodes[victim].reports.contains { $0.hasPrefix("\(number): blocks") })
  }
}
