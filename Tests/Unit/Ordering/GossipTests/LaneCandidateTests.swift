// BOUND-5: what lanes do when every validator proposes in one view.

import Gossip
import Primitives
import Sodium
import Testing

@testable import GossipFixtures

private let ms = Duration64.millisecond

extension LaneNetwork {
  /// Judges a candidate of view 1 as a replica does: pins its cut, and fetches what is missing.
  @discardableResult fileprivate mutating func judge(_ tips: [LaneTip], of proposer: Int, at node: Int = 0)
    -> LaneVerdict?
  {
    guard let cut = LaneCut(tips: tips) else { return nil }
    let proposer = ValidatorIndex(proposer)
    let block = Blake2b.hash(number(Int(proposer)) + tips.flatMap(\.hash.bytes))
    let isPinned = nodes[node].pin(
      ProposedCut(block: block, view: 1, proposer: proposer, isCandidate: true, cut: cut, parent: LaneCut()))
    let verdict = nodes[node].verdict(cut, over: LaneCut(), view: 1, leader: proposer)
    if isPinned, case .missing(let missing) = verdict {
      var effects: [Lanes.Effect] = []
      nodes[node].fetch(missing, forCandidateOf: proposer, at: now, into: &effects)
      perform(effects, of: node)
    }
    return verdict
  }

  fileprivate mutating func give(_ batches: some Sequence<LaneBatch>, to node: Int) {
    for batch in batches { step(node, .message(from: batch.lane, .batch(batch))) }
  }

  fileprivate func held(of batches: some Sequence<LaneBatch>, at node: Int = 0) -> Int {
    batches.count { nodes[node].holds(point($0).hash) }
  }
}

private func madeUpTip(lane: Int, salt: Int) -> LaneTip {
  LaneTip(point: LanePoint(lane: ValidatorIndex(lane), sequence: 1, hash: Blake2b.hash(number(salt))))
}

@Suite struct LaneCandidateTests {
  /// The proposer and the lane's owner stay silent, and the holder is the last validator to be asked.
  @Test(arguments: [4, 128]) func bound5DataIsFetchedFromItsOnlyHolderAmongFloodingProposers(n: Int) throws {
    var network = LaneNetwork(n: n)
    let batches = signedChain(lane: 2, count: 3)
    network.give(batches, to: 1)
    network.isCut = { from, to, _ in min(from, to) != 0 || max(from, to) != 1 }
    network.step(0, .enteredView(1, leader: 0, nullifiedInARow: 0))
    var verdict: LaneVerdict?
    for _ in 0..<(n + 8) where verdict != .available {
      verdict = network.judge([tip(batches[2])], of: 2)
      for proposer in 3..<min(n, 24) { network.judge([madeUpTip(lane: 2, salt: proposer)], of: proposer) }
      try network.run(for: 250 * ms)
    }
    #expect(verdict == .available)
    #expect(network.standingLost.isEmpty)
  }

  @Test func bound5AProposerHasEightRequestsAndTheyEndWithTheView() throws {
    var network = LaneNetwork(n: 31)
    var asked: Set<Digest> = []
    network.isCut = { _, _, message in
      if case .getBatches(let requests) = message { asked.formUnion(requests.map(\.hash)) }
      return true
    }
    network.enter(1, leader: 0)
    for salt in 0..<5 { network.judge((0..<31).map { madeUpTip(lane: $0, salt: 100 * salt + $0) }, of: 5) }
    try network.run(for: 1000 * ms)
    #expect(asked.count == 8)
    network.enter(2, leader: 0)
    asked = []
    try network.run(for: 1000 * ms)
    #expect(asked.isEmpty)
  }

  @Test func bound5CandidatesOnOtherBranchesDoNotEvictAnAcceptedOne() throws {
    var settings = LaneSettings()
    settings.foreignBatchesAhead = 4
    var network = LaneNetwork(n: 10, settings: settings)
    network.isCut = { _, _, message in if case .evidence = message { true } else { false } }
    let branches = (0..<8).map { signedChain(lane: 1, count: 4, salt: UInt8($0)) }
    network.give(branches[0], to: 0)
    network.enter(1, leader: 0)
    for proposer in 2..<8 {
      network.give(branches[proposer], to: proposer)
      network.judge([tip(branches[proposer][3])], of: proposer)
      try network.run(for: 10 * ms)
    }
    for proposer in 2..<8 { #expect(network.judge([tip(branches[proposer][3])], of: proposer) == .available) }
    // The view ends with a vote for the oldest of them, and the rest shrinks to the lane's budget.
    network.nodes[0].unpin { $0.proposer != 2 }
    #expect(network.held(of: branches[2]) == 4)
    #expect(network.held(of: branches[3...].joined()) == 8)
  }

  @Test func bound5AFullLaneDoesNotKeepACandidateFromBeingJudged() throws {
    var settings = LaneSettings()
    settings.foreignBytesAhead = 3000
    var network = LaneNetwork(n: 4, settings: settings)
    let filler = signedChain(lane: 1, count: 8, salt: 1, bytes: 800)
    let named = signedChain(lane: 1, count: 2, salt: 2, bytes: 1200)
    network.enter(1, leader: 0)
    // Solicited batches may fill twice the budget.
    for batch in filler {
      network.step(0, .message(from: 1, .solicit(point(batch))))
      network.give([batch], to: 0)
    }
    #expect((4..<8).contains(network.held(of: filler)))
    network.give(named, to: 2)
    network.judge([tip(named[1])], of: 2)
    try network.run(for: 10 * ms)
    #expect(network.judge([tip(named[1])], of: 2) == .available)
  }

  @Test func bound5ACandidateLargerThanABlockLosesItsPin() throws {
    var settings = LaneSettings()
    (settings.foreignBatchesAhead, settings.foreignBytesAhead) = (64, 256 << 10)
    var network = LaneNetwork(n: 4, settings: settings)
    // The oldest batch never comes, so the verdict cannot tell that the cut is too large.
    let branch = signedChain(lane: 1, count: 60, salt: 2, bytes: 120 << 10)
    network.enter(1, leader: 0)
    network.judge([tip(branch[59])], of: 2)
    var most = 0
    for batch in branch.dropFirst().reversed() {
      network.step(0, .message(from: 2, .batches([batch])))
      most = max(most, branch.count - Int(batch.sequence) < 50 ? 0 : network.nodes[0].journalSnapshot().count - 1)
    }
    #expect((51...53).contains(most))
    #expect(network.nodes[0].journalSnapshot().count - 1 <= 4)
  }

  @Test(arguments: [false, true]) func d5SlowLinksCostNoStandingInFallback(isInFallback: Bool) throws {
    var network = LaneNetwork(n: 4)
    let batch = signedChain(lane: 1, count: 1)[0]
    network.give([batch], to: 2)
    network.latency = 500 * ms
    network.nodes[0].isInFallback = isInFallback
    network.enter(1, leader: 2)
    network.fetch(0, [MissingBatch(point: point(batch), after: 0)], from: 2)
    try network.run(for: 1100 * ms)
    #expect(network.held(of: [batch]) == 1)
    #expect(network.nodes[0].isInGoodStanding(1) == isInFallback)
  }

  @Test(arguments: [false, true]) func d2ASlowElectionDoesNotFillTheLane(isInFallback: Bool) throws {
    var network = LaneNetwork(n: 4)
    network.isCut = { _, _, _ in true }
    network.nodes[0].isInFallback = isInFallback
    for count in 0..<1200 {
      network.step(0, .submit(transaction: number(count)))
      try network.run(for: 100 * ms)
    }
    #expect(network.refusals.isEmpty == isInFallback)
    network.step(0, .seal)
    #expect(!network.nodes[0].hasOpenBatch)
  }
}
