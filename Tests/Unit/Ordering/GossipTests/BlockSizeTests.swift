// BOUND-1: the size of a block, for voters and leaders. ANSWER-1: the open batch in amnesia.

import Gossip
import Primitives
import Sodium
import Testing
import Wire

@testable import GossipFixtures

@Suite struct BlockSizeTests {
  private static let ms: Int64 = Duration64.millisecond
  private static let released: ProtocolRules = ProtocolRules(version: 1)

  /// One node of a committee of `n`, which holds these batches.
  private func node(of n: Int, holding batches: [LaneBatch] = [], rules: ProtocolRules = .newest) -> Lanes {
    var lanes = Lanes(
      chain: LaneNetwork.chain, keys: (0..<n).map(LaneNetwork.key), f: (n - 1) / 3, index: 0,
      signer: LaneNetwork.signer(0), scheme: .standIn, rules: rules)
    for batch in batches { step(&lanes, .message(from: batch.lane, .batch(batch))) }
    return lanes
  }

  @discardableResult private func step(_ lanes: inout Lanes, _ input: Lanes.Input, at now: Instant = 0) -> [Lanes
    .Effect]
  {
    var effects: [Lanes.Effect] = []
    lanes.step(input, at: now, into: &effects)
    return effects
  }

  private func cut(_ tips: [LaneTip]) throws -> LaneCut { try #require(LaneCut(tips: tips)) }

  @Test func bound1_aCutOfTooManyBytesIsInvalid() throws {
    let chain = signedChain(lane: 1, count: 64, bytes: LaneLimits.transactionBytes - 1)
    let fitting = BlockLoad.bytesMax / chain[0].encodedBytes
    var voter = node(of: 4, holding: chain)
    #expect(voter.verdict(try cut([tip(chain[fitting - 1])]), over: LaneCut(), view: 1, leader: 1) == .available)
    #expect(voter.verdict(try cut([tip(chain[fitting])]), over: LaneCut(), view: 1, leader: 1) == .invalid(.tooLarge))
    // Version 1 votes for more than the smallest message limit.
    #expect(chain.reduce(0) { $0 + $1.encodedBytes } > 8 << 20)
    var old = node(of: 4, holding: chain, rules: Self.released)
    #expect(old.verdict(try cut([tip(chain[63])]), over: LaneCut(), view: 1, leader: 1) == .available)
  }

  @Test func bound1_provenTipsAreJudgedAlikeWithAndWithoutTheirData() throws {
    let chains = [1, 2].map { signedChain(lane: $0, count: 15) }
    let tips = chains.map { tip($0[14], proof: proof(of: $0[14], by: [1, 2])) }
    let shorter = tip(chains[1][13], proof: proof(of: chains[1][13], by: [1, 2]))
    for var voter in [node(of: 4), node(of: 4, holding: chains[0] + chains[1])] {
      #expect(voter.verdict(try cut([tips[0], shorter]), over: LaneCut(), view: 1, leader: 1) == .available)
      #expect(voter.verdict(try cut(tips), over: LaneCut(), view: 1, leader: 1) == .invalid(.tooLarge))
    }
  }

  /// An honest leader of version 1 makes a block that no node can decode.
  @Test func bound1_aLeaderOfManyLanesStaysWithinTheBatchLimit() throws {
    let batches = (1..<128).flatMap { signedChain(lane: $0, count: 33) }
    let old = node(of: 128, holding: batches, rules: Self.released)
    let unbounded = old.cut(over: LaneCut())
    #expect(try #require(old.batches(after: LaneCut(), upTo: unbounded, view: 1)).count > BlockLoad.batchesMax)
    var leader = node(of: 128, holding: batches)
    #expect(leader.verdict(unbounded, over: LaneCut(), view: 1, leader: 1) == .invalid(.tooLarge))
    let bounded = leader.cut(over: LaneCut())
    #expect(leader.batches(after: LaneCut(), upTo: bounded, view: 1)?.count == BlockLoad.batchesMax)
    #expect(leader.verdict(bounded, over: LaneCut(), view: 1, leader: 1) == .available)
  }

  /// Every lane always has more to order than a block holds: the even ones with proofs, the odd ones in large batches.
  @Test(arguments: [4, 31, 128]) func bound1_noLaneStarvesAndNoHonestLeaderIsAccused(n: Int) throws {
    let vouchers = Array(0...(n - 1) / 3)
    var nodes = [node(of: n), node(of: n)]
    var (parent, now): (LaneCut, Instant) = (LaneCut(), 0)
    let large = signedBatch(lane: 1, sequence: 1, transactions: [[UInt8](repeating: 1, count: 100 << 10)])
    var waiting = Array(1..<n)
    for round in 1...View(n) {
      for lane in waiting {
        let before = parent.tip(of: ValidatorIndex(lane))
        var batch = large
        (batch.lane, batch.previousHash) = (ValidatorIndex(lane), before?.hash ?? .zero)
        batch.sequence = (before?.sequence ?? 0) + (lane.isMultiple(of: 2) ? BlockLoad.provenBatchesMax : 1)
        batch.signature = LaneNetwork.signer(lane).sign(batch.hash(chain: LaneNetwork.chain).bytes)
        let message: LaneMessage = lane.isMultiple(of: 2) ? .proof(proof(of: batch, by: vouchers)) : .batch(batch)
        for place in nodes.indices { step(&nodes[place], .message(from: batch.lane, message), at: now) }
      }
      // So late that D7 applies to every proof.
      now += Duration64.second
      step(&nodes[1], .enteredView(4 * round, leader: 1, nullifiedInARow: 0, delay: Self.ms), at: now)
      let cut = nodes[0].cut(over: parent)
      #expect(nodes[1].verdict(cut, over: parent, view: 4 * round, leader: 1) == .available)
      waiting = (1..<n).filter { cut.sequence(of: ValidatorIndex($0)) > parent.sequence(of: ValidatorIndex($0)) }
      for place in nodes.indices { step(&nodes[place], .final(cut), at: now) }
      parent = cut
      if parent.tips.count == n - 1 { break }
    }
    #expect(parent.tips.count == n - 1)
  }

  @Test(arguments: 1...newestProtocolVersion) func bound1_d7SparesALeaderThatGivesALaneItsShare(
    version: ProtocolVersion
  ) throws {
    let chain = signedChain(lane: 1, count: 3)
    var voter = node(of: 4, holding: chain, rules: ProtocolRules(version: version))
    step(&voter, .message(from: 1, .proof(proof(of: chain[2], by: [1, 2]))))
    step(&voter, .enteredView(5, leader: 2, nullifiedInARow: 0, delay: Self.ms), at: Duration64.second)
    #expect(voter.verdict(LaneCut(), over: LaneCut(), view: 5, leader: 2) == .omission(1))
    let verdict = voter.verdict(try cut([tip(chain[0])]), over: LaneCut(), view: 5, leader: 2)
    #expect(verdict == (version == 1 ? .omission(1) : .available))
  }

  @Test func bound1_aTipTooFarAheadIsAcknowledgedOnlyWhenOrderHasFollowed() throws {
    let chain = signedChain(lane: 1, count: Int(BlockLoad.provenBatchesMax) + 1)
    var voter = node(of: 4, holding: chain)
    step(&voter, .message(from: 1, .solicit(point(chain[chain.count - 1]))))
    #expect(voter.statistics.acks == 0)
    step(&voter, .ordered(try cut([tip(chain[0])])))
    #expect(voter.statistics.acks == 1)
  }

  /// Blocks come four times a second, and the lane seals far more often than proofs can advance it.
  @Test func bound1_aLaneThatNeedsProofsKeepsUpWithItsClients() throws {
    var network = LaneNetwork(n: 4)
    network.step(0, .viewSlow(0, lanes: [1]))
    var (parent, ordered): (LaneCut, Int) = (LaneCut(), 0)
    for value in 0..<1_500 {
      if value < 1_000 { network.step(1, .submit(transaction: number(value))) }
      try network.run(for: 5 * Self.ms)
      guard value % 50 == 49 else { continue }
      let cut = network.nodes[0].cut(over: parent)
      #expect(network.nodes[2].verdict(cut, over: parent, view: 0, leader: 0) == .available)
      let batches = try #require(network.nodes[2].batches(after: parent, upTo: cut, view: 0))
      #expect(batches.isEmpty || cut.tip(of: 1)?.proof != nil)
      ordered += batches.reduce(0) { $0 + $1.batch.transactions.count }
      network.finalize(cut)
      parent = cut
    }
    #expect(ordered == 1_000 && network.refusals.isEmpty)
  }

  @Test func answer1_amnesiaDoesNotRefuseWhatWaitsToBeSealedAgain() throws {
    var owner = node(of: 4)
    step(&owner, .submit(transaction: [1]))
    // Finality takes another branch. Peers may hold the first one, with a proof.
    let rival = try cut([tip(signedBatch(lane: 0, sequence: 1, transactions: [[9]]))])
    #expect(owner.abandonBranch(beside: rival) == [[1]])
    step(&owner, .final(rival))
    step(&owner, .submit(transaction: [2]))
    step(&owner, .submit(transaction: [1]))
    #expect(owner.tip(of: 0)?.sequence == 2)
    let effects = step(&owner, .suspendOwnLane) + step(&owner, .tick, at: Duration64.second)
    #expect(!effects.contains { if case .refused = $0 { true } else { false } })
    #expect(owner.tip(of: 0)?.sequence == 2)
    step(&owner, .resumeOwnLane, at: Duration64.second)
    for peer in 1...3 as ClosedRange<ValidatorIndex> {
      step(&owner, .message(from: peer, .tip(ordered: 1, newest: nil)), at: Duration64.second)
    }
    let last = try #require(owner.tip(of: 0))
    #expect(last.sequence == 3 && owner.batch(lane: 0, hash: last.hash)?.transactions == [[1]])
  }
}
