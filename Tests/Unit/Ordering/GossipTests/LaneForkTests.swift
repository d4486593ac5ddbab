// Two batches of one (lane, sequence): what a Byzantine owner can do, and cannot.

import Gossip
import Primitives
import Sodium
import Testing

@testable import GossipFixtures

private let ms = Duration64.millisecond

@Suite struct LaneForkTests {
  let a = signedChain(lane: 1, count: 4, salt: 1)
  let b = signedChain(lane: 1, count: 4, salt: 2)

  @Test func d1AForkIsProvenReportedAndToldToAll() throws {
    var network = LaneNetwork(n: 4)
    network.step(0, .message(from: 1, .batch(a[0])))
    network.step(0, .message(from: 1, .batch(b[0])))
    try network.run(for: 5 * ms)
    for node in [0, 2, 3] {
      let evidence = try #require(network.nodes[node].evidence(of: 1))
      #expect(evidence.isProof(chain: LaneNetwork.chain, keys: (0..<4).map(LaneNetwork.key), scheme: .standIn))
      #expect(!network.nodes[node].isInGoodStanding(1))
      #expect(network.reports.count { $0.node == node && $0.peer == 1 && $0.fault == .fork } == 1)
    }
    // The first branch is kept, the second is not; and nobody proposes either without proof.
    #expect(network.nodes[0].tip(of: 1) == point(a[0]))
    #expect(network.nodes[0].batch(lane: 1, hash: point(b[0]).hash) == nil)
    #expect(network.nodes[0].cut(over: LaneCut()) == LaneCut())
    network.restart(0)
    #expect(network.nodes[0].evidence(of: 1) != nil)
    #expect(!network.nodes[0].isInGoodStanding(1))
  }

  @Test func d1FalseEvidenceAccusesTheSender() {
    var network = LaneNetwork(n: 4)
    var forged = b[0].header
    forged.signature = .zero
    let cases = [
      LaneEvidence(first: a[0].header, second: a[0].header), LaneEvidence(first: a[0].header, second: a[1].header),
      LaneEvidence(first: a[0].header, second: forged),
    ]
    for evidence in cases { network.step(0, .message(from: 3, .evidence(evidence))) }
    #expect(network.reports.map(\.peer) == [3, 3, 3])
    #expect(network.nodes[0].isInGoodStanding(1))
  }

  @Test func d4TheOtherBranchIsFetchedWhenACutNamesIt() throws {
    var network = LaneNetwork(n: 4)
    for batch in a { network.step(0, .message(from: 1, .batch(batch))) }
    for batch in b { network.step(2, .message(from: 1, .batch(batch))) }
    let cut = try #require(LaneCut(tips: [tip(b[2])]))
    guard case .missing(let missing) = network.nodes[0].verdict(cut, over: LaneCut(), view: 1, leader: 2) else {
      Issue.record("nothing is missing")
      return
    }
    network.fetch(0, missing, from: 2)
    try network.run(for: 10 * ms)
    #expect(network.nodes[0].verdict(cut, over: LaneCut(), view: 1, leader: 2) == .available)
    for node in [0, 2] {
      #expect(network.nodes[node].batches(after: LaneCut(), upTo: cut, view: 0)?.map(\.batch) == Array(b.prefix(3)))
    }
    // Final along b: the main branch follows.
    network.step(0, .final(cut))
    #expect(network.nodes[0].tip(of: 1) == point(b[2]))
    network.step(0, .message(from: 1, .batch(b[3])))
    #expect(network.nodes[0].tip(of: 1) == point(b[3]))
  }

  @Test func d1WhatWasSealedOnTheLosingBranchIsTakenOnceMore() throws {
    var network = LaneNetwork(n: 4)
    network.step(1, .submit(transaction: number(7)))
    let sealed = try #require(network.nodes[1].tip(of: 1))
    let (own, other) = (try #require(LaneCut(tips: [LaneTip(point: sealed)])), try #require(LaneCut(tips: [tip(a[1])])))
    let (ordered, stranded) = (
      network.nodes[1].abandonBranch(beside: own), network.nodes[1].abandonBranch(beside: other)
    )
    #expect(ordered.isEmpty && stranded == [number(7)])
    network.step(1, .final(other))
    network.step(1, .submit(transaction: number(7)))
    #expect(network.nodes[1].tip(of: 1)?.sequence == 3)
  }

  /// An owner with an old disk sealed `b` where `a` was out there already, and `a` became final: the rest of `b`, which
  /// everybody holds, follows nothing that is final. Seed 1 of the simulator's histories stood still here for good.
  @Test func d1AForkedLaneGoesOnFromTheBranchThatBecameFinal() throws {
    var network = LaneNetwork(n: 4)
    let final = try #require(LaneCut(tips: [tip(a[0])]))
    for node in network.nodes.indices {
      for batch in b { network.journals[node].append(.batch(batch)) }
      network.restart(node, final: final)
    }
    network.step(1, .submit(transaction: number(7)))
    try network.run(for: 200 * ms)
    for node in network.nodes.indices {
      let newest = try #require(network.nodes[node].tip(of: 1))
      #expect(newest.sequence == 2)
      #expect(network.nodes[node].batch(lane: 1, hash: newest.hash)?.transactions == [number(7)])
    }
    // A forked lane is ordered by proofs.
    let cut = network.nodes[0].cut(over: final)
    #expect(cut.sequence(of: 1) == 2)
    #expect(cut.tips.first?.proof != nil)
  }

  /// An owner that gets a forgotten batch of its own back from a peer, and seals the next one behind it, waits between its
  /// solicitations. (It sent them without end: seed 41 of the simulator never came to one.)
  @Test func d3AForgottenBatchIsSolicitedWithPauses() throws {
    var network = LaneNetwork(n: 4)
    // A leader wanted a proof, so each new tip is solicited at once.
    let final = try #require(LaneCut(tips: [tip(a[0], proof: proof(of: a[0], by: [0, 2]))]))
    network.restart(1, final: final)
    network.step(1, .message(from: 0, .batch(a[1])))
    network.step(1, .submit(transaction: number(7)))
    for _ in 0..<20 {
      let due = try #require(network.timers[1])
      network.now = max(network.now, due)
      network.step(1, .tick)
    }
    #expect(network.now > 20 * ms)
    #expect(network.nodes[1].tip(of: 1)?.sequence == 3)
  }

  /// Whatever branch the parent's tip is on, everybody finds the same batches by walking back from the new tip.
  @Test func d4ContentIsTheWalkBackWhateverTheParentNamed() throws {
    var network = LaneNetwork(n: 4)
    for batch in a { network.step(0, .message(from: 1, .batch(batch))) }
    let parent = try #require(LaneCut(tips: [tip(b[1])]))
    let cut = try #require(LaneCut(tips: [tip(a[3], proof: proof(of: a[3], by: [0, 1]))]))
    #expect(network.nodes[0].verdict(cut, over: parent, view: 1, leader: 2) == .available)
    #expect(network.nodes[0].batches(after: parent, upTo: cut, view: 0)?.map(\.batch) == [a[2], a[3]])
  }

  @Test func d3TwoProofsOfOneSequenceShowAFork() {
    var network = LaneNetwork(n: 4)
    network.step(0, .message(from: 2, .proof(proof(of: a[0], by: [1, 2]))))
    #expect(network.nodes[0].isInGoodStanding(1))
    network.step(0, .message(from: 3, .proof(proof(of: b[0], by: [1, 3]))))
    #expect(!network.nodes[0].isInGoodStanding(1))
    #expect(network.reports.map(\.fault) == [.fork])
  }

  /// An owner that has lost its disk goes on from what is final, and knows nothing of the branch that the others hold. Seeds 2000341
  /// and 2001104 of the simulator: nobody acknowledged its new one, and its clients were never answered again.
  @Test func d3ABranchIsVouchedForOnceAllOfItIsThere() {
    var network = LaneNetwork(n: 4)
    network.isCut = { _, _, _ in true }
    for batch in a { network.step(0, .message(from: 1, .batch(batch))) }
    // Of the other branch only what follows the end of the main one is kept unasked.
    for batch in b { network.step(0, .message(from: 1, .batch(batch))) }
    network.step(0, .message(from: 1, .solicit(point(b[3]))))
    #expect(network.nodes[0].statistics.acks == 0)
    network.step(0, .message(from: 1, .batches(b.reversed())))
    #expect(network.nodes[0].statistics.acks == 1)
    #expect(network.nodes[0].tip(of: 1) == point(a[3]))
  }

  @Test func d1BatchesThatDoNotLinkAreRefused() {
    var network = LaneNetwork(n: 4)
    network.step(0, .message(from: 1, .batch(a[0])))
    let skipping = signedBatch(lane: 1, sequence: 3, previous: point(a[0]).hash, transactions: [[1]])
    let rootless = signedBatch(lane: 1, sequence: 2, previous: .zero, transactions: [[1]])
    var unsigned = a[1]
    unsigned.signature = .zero
    let stranger = signedBatch(lane: 8, sequence: 1, transactions: [[1]])
    let huge = signedBatch(
      lane: 1, sequence: 2, previous: point(a[0]).hash,
      transactions: [[UInt8](repeating: 0, count: LaneLimits.batchBytes)])
    for batch in [skipping, rootless, unsigned, stranger, huge] {
      network.step(0, .message(from: 1, .batch(batch)))
    }
    #expect(network.reports.map(\.fault) == [.badLink, .badLink, .badSignature, .unknownLane, .tooLarge])
    #expect(network.nodes[0].tip(of: 1) == point(a[0]))
  }

  // MARK: - What was vouched for or voted on stays

  /// Byzantine node 1 makes node 0 fetch more batches than it holds for one lane: by `solicit`, or by cuts that name them.
  private func flood(_ network: inout LaneNetwork, isNamed: Bool) {
    for salt in 10..<16 as Range<UInt8> {
      let junk = signedChain(lane: 1, count: isNamed ? 65 : 128, salt: salt)
      guard let last = junk.last else { return }
      if isNamed {
        network.fetch(0, [MissingBatch(point: point(last), after: 1)], from: 1)
      } else {
        network.step(0, .message(from: 1, .solicit(point(last))))
      }
      network.step(0, .message(from: 1, .batches(junk.reversed())))
    }
  }

  /// The owner shows `a` to node 0 alone and keeps the proof back, until `b` is final and node 0 has been flooded. A
  /// leader may name the proven tip all the same, and then everybody needs it.
  @Test(arguments: [false, true]) func d3WhatWasVouchedForCanBeHadUntilFinalityPassesIt(isNamed: Bool) throws {
    var network = LaneNetwork(n: 4)
    network.isCut = { from, to, _ in from == 1 || to == 1 }
    for batch in a.prefix(2) { network.step(0, .message(from: 1, .batch(batch))) }
    network.step(0, .message(from: 1, .solicit(point(a[1]))))
    #expect(network.nodes[0].statistics.acks == 1)
    let parent = try #require(LaneCut(tips: [tip(b[0])]))
    network.finalize(parent)
    flood(&network, isNamed: isNamed)
    // A restart forgets neither the batch nor the promise.
    network.journals[0] = network.nodes[0].journalSnapshot()
    network.restart(0)
    #expect(network.nodes[0].journalSnapshot() == network.journals[0])
    flood(&network, isNamed: isNamed)

    let cut = try #require(LaneCut(tips: [tip(a[1], proof: proof(of: a[1], by: [0, 1]))]))
    #expect(network.nodes[2].verdict(cut, over: parent, view: 1, leader: 3) == .available)
    network.fetch(2, network.nodes[2].missing(after: parent, upTo: cut), from: 3)
    try network.run(for: 500 * ms)
    #expect(network.nodes[2].batches(after: parent, upTo: cut, view: 1)?.map(\.batch) == [a[1]])
    #expect(network.nodes[0].journalSnapshot().contains(.vouched(point(a[1]))))
    network.step(0, .final(cut))
    #expect(!network.nodes[0].journalSnapshot().contains(.vouched(point(a[1]))))
  }

  /// What must be kept is bounded: an owner that forks on and on gets no more acknowledgements until finality goes on.
  @Test func d9NobodyVouchesForMoreThanItCanKeep() throws {
    var settings = LaneSettings()
    settings.foreignBatchesAhead = 4
    var network = LaneNetwork(n: 4, settings: settings)
    network.isCut = { _, _, _ in true }
    func acks(for batch: LaneBatch) -> UInt64 {
      let before = network.nodes[0].statistics.acks
      network.now += settings.ackPause
      network.step(0, .message(from: 1, .solicit(point(batch))))
      return network.nodes[0].statistics.acks - before
    }
    for batch in a { network.step(0, .message(from: 1, .batch(batch))) }
    #expect(acks(for: a[3]) == 1)
    network.step(0, .final(try #require(LaneCut(tips: [tip(b[0])]))))
    for batch in b.dropFirst() { network.step(0, .message(from: 1, .batch(batch))) }
    #expect(network.nodes[0].tip(of: 1) == point(b[3]))
    // Three of `a` are above the final tip.
    #expect(acks(for: b[2]) == 0)
    #expect(acks(for: b[1]) == 1)
    network.step(0, .final(try #require(LaneCut(tips: [tip(b[1])]))))
    #expect(acks(for: b[3]) == 1)
  }

  /// Node 0 has voted for an optimistic tip on another branch than its main one, and has not executed the block yet.
  @Test func d4WhatACutNamedDoesNotGiveWayToWhatTheOwnerSolicits() throws {
    var network = LaneNetwork(n: 4)
    network.isCut = { _, _, _ in true }
    network.step(0, .message(from: 1, .batch(a[0])))
    network.fetch(0, [MissingBatch(point: point(b[1]), after: 0)], from: 2)
    network.step(0, .message(from: 2, .batches([b[1], b[0]])))
    let cut = try #require(LaneCut(tips: [tip(b[1])]))
    #expect(network.nodes[0].verdict(cut, over: LaneCut(), view: 1, leader: 2) == .available)
    flood(&network, isNamed: false)
    #expect(network.nodes[0].batches(after: LaneCut(), upTo: cut, view: 1)?.map(\.batch) == [b[0], b[1]])
  }

  /// Execution needs a batch that only node 3 gives, and asks again and again. The owner solicits without end meanwhile.
  @Test func d9SolicitationsDoNotDisplaceWhatACutNeeds() throws {
    var network = LaneNetwork(n: 4)
    for batch in b { network.step(3, .message(from: 1, .batch(batch))) }
    network.isCut = { _, to, _ in to == 1 || to == 2 }
    let missing = [MissingBatch(point: point(b[0]), after: 0)]
    for round in 0..<100 as Range<UInt8> {
      network.fetch(0, missing, from: 2)
      for salt in 0..<10 as Range<UInt8> {
        let invented = Blake2b.hash([round, salt])
        network.step(0, .message(from: 1, .solicit(LanePoint(lane: 1, sequence: 9, hash: invented))))
      }
      try network.run(for: 5 * ms)
    }
    #expect(network.nodes[0].batch(lane: 1, hash: point(b[0]).hash) == b[0])
  }
}
