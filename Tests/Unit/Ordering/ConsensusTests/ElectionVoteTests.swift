// ASYNC-5, ASYNC-6 and ASYNC-8: the coin, the votes that follow it, and restarts.

import CommitteeKey
import Consensus
import Primitives
import Sodium
import Testing

@testable import ConsensusFixtures

@Suite struct ElectionVoteTests {
  private let root = Digest(words: (5, 5, 5, 5))
  private let minute = Duration64.minute

  /// The strongest certificate that the other validators' votes of one kind make.
  private func certificate(of candidate: Candidate, by kind: VoteKind) throws -> Certificate {
    var maker = Bench()
    while maker.view < candidate.proposal.header.view { maker.nullify() }
    let view = maker.view
    maker.deliver(candidate)
    for voter in maker.others {
      maker.hear(kind, voter, view, maker.hash(candidate), root: kind == .finalize ? root : .zero)
    }
    return try #require(maker.certificates(kind == .finalize ? .state : .notarization).first)
  }

  @Test(arguments: [4, 5, 6, 7]) func `ASYNC-5: Ready needs Q Haves, and the share Q Readys`(n: Int) {
    var bench = Bench.electing(n: n)
    bench.join()
    bench.answerRequest()
    let (few, last) = (bench.quorumOfOthers.dropLast(), bench.quorumOfOthers.suffix(1))
    bench.hear(.have, from: few + few)
    #expect(!bench.said.contains(.ready))
    bench.hear(.have, from: last)
    #expect(bench.said.contains(.ready))
    bench.hear(.ready, from: few + few)
    #expect(!bench.hasShared)
    bench.hear(.ready, from: last)
    #expect(bench.said.last == bench.share(of: bench.index) && bench.node.electedLeader == nil)
    for peer in bench.others.prefix(bench.committee.f) { bench.hear(bench.share(of: peer), from: [peer]) }
    #expect(bench.node.electedLeader == bench.rival)
  }

  @Test func `ASYNC-5: false shares are counted and name no leader`() {
    var bench = Bench.electing()
    bench.join()
    let (liar, key) = (bench.others[0], bench.coins[0].key)
    let right = bench.coins[Int(liar)].share(for: bench.view) ?? []
    let ofAnotherView = bench.coins[Int(liar)].share(for: bench.view + 1) ?? []
    let ofAnother = bench.coins[Int(bench.others[2])].share(for: bench.view) ?? []
    for share in [[], Array(right.dropLast()), right.reversed(), ofAnotherView, ofAnother] {
      var copy = bench
      copy.hear(.share(key: key, share), from: [liar])
      copy.hear(copy.share(of: copy.others[1]), from: [copy.others[1]])
      #expect(copy.invalid == 1 && copy.node.electedLeader == nil)
      copy.hear(copy.share(of: copy.others[2]), from: [copy.others[2]])
      #expect(copy.node.electedLeader == copy.rival)
    }
  }

  @Test func `ASYNC-5: shares under another key are neither combined nor invalid`() {
    var bench = Bench.electing()
    var ahead = bench
    ahead.deal(electing: bench.scheduled)
    bench.join()
    for peer in bench.others { bench.hear(ahead.share(of: peer), from: [peer]) }
    #expect(bench.node.electedLeader == nil && bench.invalid == 0)
    bench.reveal()
    #expect(bench.node.electedLeader == bench.rival)
  }

  @Test func `ASYNC-5: a new key repeats the coin and the vote, and two votes allow no Finalize`() {
    var bench = Bench.electing()
    let (view, second) = (bench.view, bench.candidate(of: bench.scheduled))
    bench.deliver(second)
    bench.hear(.ready, from: bench.others)
    let first = bench.elect()
    bench.deal(electing: bench.scheduled)
    #expect(bench.node.electedLeader == nil && bench.said.contains(bench.share(of: bench.index)))
    bench.reveal()
    for voter in bench.quorumOfOthers { bench.hear(.fallback, voter, view, bench.hash(second)) }
    bench.step(.executed(block: bench.hash(second), stateRoot: root))
    bench.wait(minute)
    #expect(bench.view == view + 1)
    #expect(bench.cast(in: view) == [first, second].map { Cast(.fallback, bench.hash($0)) })
  }

  @Test func `ASYNC-5: a validator without a share takes every other step`() {
    var bench = Bench()
    bench.deal(electing: bench.rival, withoutShare: [bench.index])
    bench.hear(.ready, from: bench.others)
    let winner = bench.elect()
    #expect(!bench.hasShared && bench.havesSentTo == [bench.rival] && bench.requests == [1])
    #expect(bench.cast(in: 1) == [Cast(.fallback, bench.hash(winner))])
  }

  @Test func `ASYNC-6: the winner is relayed, voted for and finalised`() {
    var bench = Bench.electing()
    let view = bench.view
    bench.deliver(bench.candidate(of: bench.scheduled))
    let winner = bench.elect()
    let hash = bench.hash(winner)
    #expect(bench.candidatesSent.map(bench.hash) == [hash] && !bench.said.contains(.missing(leader: bench.rival)))
    for voter in bench.quorumOfOthers { bench.hear(.fallback, voter, view, hash) }
    bench.step(.executed(block: hash, stateRoot: root))
    #expect(bench.cast(in: view) == [Cast(.fallback, hash), Cast(.finalize, hash)])
    for voter in bench.quorumOfOthers { bench.hear(.finalize, voter, view, hash, root: root) }
    #expect(bench.finals == [hash] && bench.node.lastStateFinalHeight == 1 && bench.evidence.isEmpty)
    #expect(bench.node.statistics.electedFinals == 1 && bench.node.statistics.elections == 1)
    #expect(bench.node.isInFallback, "ASYNC-1: its last final block is a candidate")
  }

  @Test func `ASYNC-6: a validator votes for its own candidate if that wins`() throws {
    var bench = Bench.electing(winner: .own)
    bench.join()
    bench.answerRequest()
    bench.reveal()
    #expect(bench.cast(in: bench.view) == [Cast(.fallback, bench.hash(try #require(bench.candidatesSent.first)))])
  }

  @Test func `ASYNC-6: a missing candidate gets its vote when another validator relays it`() {
    var bench = Bench.electing()
    bench.join()
    bench.reveal()
    #expect(bench.said.contains(.missing(leader: bench.rival)))
    let winner = bench.candidate(of: bench.rival)
    bench.deliver(winner, from: bench.scheduled)
    #expect(bench.cast(in: bench.view) == [Cast(.fallback, bench.hash(winner))])
  }

  @Test(arguments: [4, 5, 6, 7]) func `ASYNC-6: Q Missing for the leader nullify, and fewer do not`(n: Int) {
    var bench = Bench.electing(n: n)
    bench.join()
    bench.deliver(bench.candidate(of: bench.rival), available: false)
    bench.reveal()
    let few = bench.quorumOfOthers.dropLast()
    bench.hear(.missing(leader: bench.rival), from: few + few)
    bench.hear(.missing(leader: bench.scheduled), from: bench.others.suffix(1))
    bench.wait(minute)
    #expect(bench.cast(in: bench.view).isEmpty)
    bench.hear(.missing(leader: bench.rival), from: bench.quorumOfOthers.suffix(1))
    #expect(bench.cast(in: bench.view) == [.nullify])
  }

  @Test(arguments: [false, true])
  func `ASYNC-6: two candidates of the leader are relayed and nullify`(isSecondLate: Bool) {
    var bench = Bench.electing()
    let pair = [[1], [2]].map { bench.candidate(of: bench.rival, cut: $0) }
    bench.deliver(pair[0])
    if isSecondLate { bench.reveal() }
    bench.deliver(pair[1], from: isSecondLate ? bench.scheduled : bench.rival)
    bench.reveal()
    #expect(bench.cast(in: bench.view).contains(.nullify) && bench.evidence.isEmpty)
    #expect(Set(bench.candidatesSent.map(bench.hash)) == Set(pair.map(bench.hash)))
  }

  @Test func `ASYNC-6: two candidates of a loser change nothing`() {
    var bench = Bench.electing()
    for cut in [[1], [2]] as [[UInt8]] { bench.deliver(bench.candidate(of: bench.scheduled, cut: cut)) }
    let winner = bench.elect()
    #expect(bench.cast(in: bench.view) == [Cast(.fallback, bench.hash(winner))])
  }

  /// It must still cast a first vote, or those who voted for the header could not fall back.
  @Test(arguments: [false, true])
  func `ASYNC-6: after a vote for a candidate, an ordinary header gets a first nullify`(restarts: Bool) {
    var bench = Bench.electing()
    let winner = bench.elect()
    if restarts { bench.restart() }
    bench.deliver(bench.proposal(view: bench.view))
    bench.wait(minute)
    #expect(bench.cast(in: bench.view) == [Cast(.fallback, bench.hash(winner)), .nullify])
  }

  @Test func `ASYNC-6: no nullify follows a Finalize`() {
    var bench = Bench.electing()
    let (view, second) = (bench.view, bench.candidate(of: bench.rival, cut: [2]))
    let (leader, hash) = (bench.rival, bench.hash(bench.elect()))
    for voter in bench.quorumOfOthers { bench.hear(.fallback, voter, view, hash) }
    bench.step(.executed(block: hash, stateRoot: root))
    bench.deliver(second)
    bench.hear(.missing(leader: leader), from: bench.others, in: view)
    for voter in bench.others { bench.hear(.first, voter, view, nil) }
    bench.wait(minute)
    #expect(bench.cast(in: view) == [Cast(.fallback, hash), Cast(.finalize, hash)])
  }

  @Test(arguments: [false, true]) func `ASYNC-6: a late vote is a fallback vote`(hasCoin: Bool) throws {
    var bench = Bench()
    if hasCoin { bench.deal() }
    let winner = bench.candidate(of: bench.rival)
    let hash = bench.hash(winner)
    bench.step(.message(from: bench.rival, .certificate(try certificate(of: winner, by: .fallback))))
    #expect(bench.sent.contains(.getProposal(hash)))
    bench.step(.message(from: bench.scheduled, .proposal(winner.proposal)))
    bench.step(.verdict(block: hash, .available(omission: false)))
    bench.step(.executed(block: hash, stateRoot: root))
    #expect(bench.view == 2 && bench.cast(in: 1) == [Cast(.fallback, hash), Cast(.finalize, hash)])
  }

  @Test(arguments: 1...newestProtocolVersion, [false, true])
  func `ASYNC-6: Finalize and a fallback for the same block are evidence under version 1 only`(
    version: ProtocolVersion, isSameBlock: Bool
  ) {
    var bench = Bench(rules: ProtocolRules(version: version))
    let finalize = bench.vote(.finalize, bench.rival, 1, root, root: root)
    let fallback = bench.vote(.fallback, bench.rival, 1, isSameBlock ? root : nil)
    let isEvidence = version == 1 || !isSameBlock
    #expect(Evidence.votes(finalize, fallback).verify(committee: bench.committee, scheme: .standIn) == isEvidence)
    #expect(Evidence.votes(fallback, finalize).verify(committee: bench.committee, scheme: .standIn) == isEvidence)
    for vote in [finalize, fallback] { bench.step(.message(from: vote.voter, .vote(vote))) }
    #expect(bench.evidence.count == (isEvidence ? 1 : 0))
  }

  @Test func `ASYNC-6: an elected void block gets a Finalize for the order only`() throws {
    var bench = Bench.electing()
    let last = bench.elect().proposal
    for voter in bench.quorumOfOthers { bench.hear(.fallback, voter, last.header.view, bench.hash(last)) }
    bench.step(.executed(block: bench.hash(last), stateRoot: root))
    bench.step(.lastBlock(last, stateRoot: root, isFinal: false, rulesAfter: .newest))
    bench.wait(millisecond)
    bench.deal(electing: bench.rival)
    let (view, void) = (bench.view, bench.candidate(of: bench.rival, over: last))
    bench.deliver(void)
    bench.reveal()
    for voter in bench.quorumOfOthers { bench.hear(.fallback, voter, view, bench.hash(void)) }
    let vote = try #require(bench.votes.last { $0.view == view })
    #expect(vote.kind == .finalize && vote.stateRoot == Vote.orderOnlyRoot(of: bench.index))
    for voter in bench.quorumOfOthers {
      bench.hear(.finalize, voter, view, bench.hash(void), root: Vote.orderOnlyRoot(of: voter))
    }
    #expect(bench.finals == [bench.hash(last), bench.hash(void)] && bench.node.lastStateFinalHeight == 0)
  }

  @Test func `ASYNC-1: catching up to a candidate starts the fallback, and peers can fetch it`() throws {
    var bench = Bench()
    let candidate = bench.candidate(of: bench.rival, in: 3)
    let (winner, proof) = (candidate.proposal, try certificate(of: candidate, by: .finalize))
    bench.deal()
    bench.step(.caughtUp(winner, proof))
    #expect(bench.node.isInFallback && bench.view == winner.header.view + 1)
    bench.step(.message(from: bench.rival, .getProposal(bench.hash(winner))))
    #expect(
      bench.sent.contains { if case .proposal(let one) = $0 { one.signature == winner.signature } else { false } })

    bench.node = Consensus(
      committee: bench.committee, index: bench.index, signer: bench.signers[Int(bench.index)], scheme: .standIn,
      recovered: Recovered(head: RecoveredHead(proposal: winner, certificate: proof), genesisRoot: root), bootId: 79)
    bench.deal()
    bench.step(.start)
    #expect(bench.node.isInFallback)
  }

  @Test(arguments: 0...4, [false, true])
  func `ASYNC-8: after a restart at any step, a validator repeats its candidate and its vote`(
    steps: Int, isRewritten: Bool
  ) throws {
    var bench = Bench.electing()
    let (view, winner) = (bench.view, bench.candidate(of: bench.rival))
    let script: [(inout Bench) -> Void] = [
      { $0.deliver(winner) }, { $0.hear(.have, from: $0.others) }, { $0.hear(.ready, from: $0.others) },
      { $0.reveal() },
    ]
    bench.join()
    bench.answerRequest()
    let own = try #require(bench.candidatesSent.first)
    let stored = bench.log.firstIndex { if case .persist(.candidate) = $0 { true } else { false } }
    let sent = bench.log.firstIndex { if case .broadcast(.candidate) = $0 { true } else { false } }
    #expect(try #require(stored) < (try #require(sent)))
    for step in script.prefix(steps) { step(&bench) }
    for _ in 0..<2 {
      if isRewritten { bench.journal = bench.node.liveJournal() }
      bench.restart()
    }
    bench.step(.work(true))
    bench.wait(minute)
    bench.join()
    bench.answerRequest(cut: [8])
    bench.step(.verdict(block: bench.hash(own), .available(omission: false)))
    for step in script { step(&bench) }
    let again = bench.candidatesSent.filter { $0.proposal.header.leader == bench.index }
    #expect(!again.isEmpty && again.allSatisfy { bench.hash($0) == bench.hash(own) && $0.calls == own.calls })
    #expect(bench.said.contains(.ready) && bench.hasShared)
    let hash = bench.hash(winner)
    for voter in bench.quorumOfOthers { bench.hear(.fallback, voter, view, hash) }
    bench.step(.executed(block: hash, stateRoot: root))
    #expect(bench.cast(in: view) == [Cast(.fallback, hash), Cast(.finalize, hash)])
  }

  @Test func `ASYNC-8: everything is resent at growing intervals until the view ends`() {
    var bench = Bench.electing()
    bench.join()
    bench.answerRequest()
    bench.hear(.have, from: bench.others)
    bench.hear(.ready, from: bench.others)
    let winner = bench.candidate(of: bench.rival)
    bench.reveal()
    bench.deliver(winner)
    let (said, candidates) = (Set(bench.said), Set(bench.candidatesSent.map(bench.hash)))
    #expect(said.count == 5 && candidates.count == 2)
    bench.wait(minute)
    for _ in 0..<3 {
      bench.log = []
      bench.wait(2 * Duration64.second)
      #expect(Set(bench.said) == said && Set(bench.candidatesSent.map(bench.hash)) == candidates)
      #expect(bench.cast(in: bench.view) == [Cast(.fallback, bench.hash(winner))])
    }
    let view = bench.view
    bench.nullify()
    bench.log = []
    bench.wait(minute)
    #expect(bench.candidatesSent.isEmpty)
    #expect(!bench.sent.contains { if case .election(let message) = $0 { message.view == view } else { false } })
  }

  enum Silent: CaseIterable { case amnesiac, belowFloor, observer }

  @Test(arguments: Silent.allCases) func `ASYNC-8: a node that may not vote sends nothing, and follows`(kind: Silent)
    throws
  {
    var bench = Bench.electing()
    let view = bench.view
    if kind == .belowFloor { bench.journal.append(.floor(view)) }
    bench.restart(amnesiac: kind == .amnesiac)
    if kind == .observer {
      bench.node = Consensus(
        committee: bench.committee, index: nil, signer: bench.signers[0], scheme: .standIn,
        recovered: Recovered(entries: bench.journal, genesisRoot: bench.genesisRoot), bootId: 79)
      bench.log = []
      bench.step(.coin(bench.coins[0]))
      bench.step(.start)
    }
    bench.step(.work(true))
    bench.hear(.have, from: bench.others)
    bench.hear(.ready, from: bench.others)
    let winner = bench.elect()
    bench.wait(minute)
    bench.step(.message(from: bench.rival, .certificate(try certificate(of: winner, by: .finalize))))
    bench.deliver(winner.proposal)
    #expect(bench.said.isEmpty && bench.candidatesSent.isEmpty && bench.requests.isEmpty)
    #expect(bench.cast(in: view).isEmpty && bench.finals == [bench.hash(winner)])
  }
}
