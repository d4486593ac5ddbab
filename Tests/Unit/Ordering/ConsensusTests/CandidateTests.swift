// ASYNC-4: which candidates a validator makes, keeps and answers, and that the ordinary rules do not see them.

import Consensus
import Primitives
import Sodium
import Testing

@testable import ConsensusFixtures

@Suite struct CandidateTests {
  @Test(arguments: [4, 7]) func `ASYNC-4: a validator that has joined proposes once, in its own name`(n: Int) throws {
    var bench = Bench.electing(n: n)
    bench.join()
    #expect(bench.node.heartbeatTime == bench.node.viewEntryTime)
    bench.answerRequest()
    bench.answerRequest(cut: [3])
    let own = try #require(bench.candidatesSent.first)
    let header = own.proposal.header
    #expect(bench.candidatesSent == [own] && header.isCandidate && header.leader == bench.index)
    #expect(own.proposal.signedHeader.verify(committee: bench.committee, scheme: .standIn))
    #expect(own.proposal.nullifications.map(\.view) == Array(1..<bench.view))
    #expect(Set(own.calls.map(\.caller)).count == bench.committee.f + 1)
    for call in own.calls {
      #expect(call.clock <= header.timestamp && call == bench.call(by: call.caller, clock: call.clock))
    }
  }

  @Test func `ASYNC-4: Have follows the data, and only for a proposer's first candidate`() {
    var bench = Bench.electing()
    let first = bench.candidate(of: bench.rival)
    bench.deliver(first, available: false)
    bench.deliver(bench.candidate(of: bench.rival, cut: [9]))
    #expect(bench.havesSentTo.isEmpty)
    bench.step(.verdict(block: bench.hash(first), .available(omission: false)))
    #expect(bench.havesSentTo == [bench.rival] && bench.evidence.isEmpty && bench.invalid == 0)
  }

  @Test func `ASYNC-4: age and omissions are no objections`() {
    var bench = Bench.electing()
    let candidate = bench.candidate(of: bench.rival)
    bench.wait(Duration64.minute)
    bench.deliver(candidate, available: false)
    bench.step(.verdict(block: bench.hash(candidate), .available(omission: true)))
    bench.reveal()
    #expect(bench.havesSentTo == [bench.rival])
    #expect(bench.cast(in: bench.view) == [Cast(.fallback, bench.hash(candidate))])
  }

  @Test func `ASYNC-4: a candidate from the future waits for the clock`() {
    var bench = Bench.electing()
    let candidate = bench.candidate(of: bench.rival) { $0.timestamp += 50 * millisecond }
    bench.deliver(candidate)
    bench.reveal()
    let timers = bench.log.compactMap { if case .timer(let at) = $0 { at } else { nil } }
    #expect(timers.last == bench.now.monotonic + 50 * millisecond)
    bench.wait(49 * millisecond)
    #expect(bench.havesSentTo.isEmpty && bench.cast(in: bench.view).isEmpty)
    bench.wait(millisecond)
    #expect(bench.cast(in: bench.view) == [Cast(.fallback, bench.hash(candidate))])
  }

  @Test func `ASYNC-4: a candidate far in the future gets a Have at once, and a vote only in its time`() {
    var bench = Bench.electing()
    let candidate = bench.candidate(of: bench.rival) { $0.timestamp += Duration64.minute }
    bench.deliver(candidate)
    bench.reveal()
    bench.wait(Duration64.minute - 1)
    #expect(bench.havesSentTo == [bench.rival] && bench.said.contains(.missing(leader: bench.rival)))
    #expect(bench.cast(in: bench.view).isEmpty)
    bench.wait(1)
    #expect(bench.cast(in: bench.view) == [Cast(.fallback, bench.hash(candidate))])
  }

  enum Defect: CaseIterable {
    case backdated, noCalls, tooFewCalls, repeatedCall, callOfAnotherView, forgedCall, unknownCaller
    case ordinarySignature, anotherSigner, unknownProposer, anotherCut, notMarked, reservedBytes
  }

  @Test(arguments: Defect.allCases) func `ASYNC-4: a false candidate is dropped and counted`(defect: Defect) {
    var bench = Bench.electing()
    var candidate = bench.candidate(of: bench.rival)
    switch defect {
    case .backdated: candidate = bench.candidate(of: bench.rival) { $0.timestamp -= 1 }
    case .noCalls: candidate.calls = []
    case .tooFewCalls: candidate.calls.removeLast()
    case .repeatedCall: candidate.calls[1] = candidate.calls[0]
    case .callOfAnotherView: candidate.calls[1] = bench.call(by: candidate.calls[1].caller, in: bench.view - 1)
    case .forgedCall: candidate.calls[1].clock -= 1
    case .unknownCaller: candidate.calls[1].caller = .max
    case .ordinarySignature:
      candidate.proposal.signature = bench.signers[Int(bench.rival)].sign(
        Header.signingBytes(of: bench.hash(candidate), under: .newest))
    case .anotherSigner: candidate = bench.candidate(of: bench.rival) { $0.leader = bench.scheduled }
    case .unknownProposer: candidate = bench.candidate(of: bench.rival) { $0.leader = .max }
    case .anotherCut: candidate.proposal.cut = [7]
    case .reservedBytes:
      candidate = bench.candidate(of: bench.rival) { header in
        header.extensionSlot = header.extensionSlot.map { Digest(words: ($0.words.0, 0, 0, 1)) }
      }
    case .notMarked: candidate.proposal = bench.proposal(view: bench.view)
    }
    bench.deliver(candidate, from: defect == .notMarked ? bench.scheduled : bench.rival)
    #expect(bench.invalid == 1 && bench.validations == 0 && bench.node.proposal(bench.hash(candidate)) == nil)
    bench.join()
    bench.reveal()
    #expect(bench.havesSentTo.isEmpty && bench.cast(in: bench.view).isEmpty)
  }

  enum Flaw: CaseIterable { case height, root, parentView, validatorSet, cut, unknownParent }

  @Test(arguments: Flaw.allCases) func `ASYNC-4: an invalid candidate gets a Have but no vote`(flaw: Flaw) {
    var bench = Bench.electing()
    let candidate = bench.candidate(of: bench.rival) { header in
      switch flaw {
      case .height: header.height += 1
      case .root: header.executedRoot = .zero
      case .parentView: header.parentView += 1
      case .validatorSet: header.validatorSetHash = .zero
      case .unknownParent: header.parentHash = .zero
      case .cut: break
      }
    }
    bench.join()
    bench.deliver(candidate, available: flaw != .cut)
    if flaw == .cut { bench.step(.verdict(block: bench.hash(candidate), .invalid)) }
    bench.reveal()
    #expect(bench.havesSentTo == (flaw == .unknownParent ? [] : [bench.rival]) && bench.cast(in: bench.view).isEmpty)
    #expect(bench.said.contains(.missing(leader: bench.rival)))
  }

  /// Without Calls nothing bounds its timestamp.
  @Test(arguments: [false, true]) func `ASYNC-4: a candidate cannot come as a bare proposal`(isFetched: Bool) {
    var bench = Bench.electing()
    let backdated = bench.candidate(of: bench.rival) { $0.timestamp = 1 }
    if isFetched { bench.hear(.fallback, bench.rival, bench.view, bench.hash(backdated)) }
    bench.deliver(backdated.proposal)
    bench.join()
    bench.reveal()
    #expect(bench.havesSentTo.isEmpty && bench.cast(in: bench.view).isEmpty)
  }

  @Test func `ASYNC-4: a candidate of a later view opens that view with its certificates`() {
    var bench = Bench.electing()
    var ahead = bench
    ahead.nullify()
    var candidate = ahead.candidate(of: ahead.rival)
    candidate.proposal.nullifications = ahead.certificates(.nullification)
    bench.deliver(candidate)
    #expect(bench.view == ahead.view && bench.havesSentTo == [ahead.rival])
  }

  @Test func `ASYNC-4: candidates of the scheduled leader are no evidence`() {
    var bench = Bench.electing()
    let pair = [[1], [2]].map { bench.candidate(of: bench.scheduled, cut: $0) }
    let ordinary = bench.proposal(view: bench.view)
    for candidate in pair { bench.deliver(candidate) }
    bench.deliver(ordinary)
    #expect(bench.evidence.isEmpty && bench.cast(in: bench.view) == [Cast(.first, bench.hash(ordinary))])
    for other in [pair[1].proposal, ordinary] {
      let (a, b) = (pair[0].proposal.signedHeader, other.signedHeader)
      for claim in [Evidence.headers(a, b), .headers(b, a)] {
        #expect(!claim.verify(committee: bench.committee, scheme: .standIn))
        bench.step(.message(from: bench.rival, .evidence(claim)))
      }
    }
    #expect(bench.evidence.isEmpty)
  }

  /// With a second header, f + p first nullifies would be enough, and a fast final block could be undone.
  @Test func `ASYNC-4: a candidate is not a second header for CONS-9`() {
    var bench = Bench.electing()
    let (view, ordinary) = (bench.view, bench.proposal(view: bench.view))
    for proposer in bench.others { bench.deliver(bench.candidate(of: proposer)) }
    bench.deliver(ordinary)
    for voter in bench.others where voter != bench.scheduled { bench.hear(.first, voter, view, nil) }
    #expect(bench.cast(in: view) == [Cast(.first, bench.hash(ordinary))])
  }

  @Test func `ASYNC-4: a candidate is not the only block for CONS-9`() {
    var bench = Bench()
    bench.deal()
    bench.wait(Duration64.minute)
    let candidate = bench.candidate(of: bench.scheduled)
    bench.deliver(candidate)
    bench.hear(.first, bench.scheduled, 1, bench.hash(candidate))
    bench.hear(.first, bench.rival, 1, nil)
    bench.wait(Duration64.minute)
    #expect(bench.cast(in: 1) == [.nullify])
  }

  @Test func `ASYNC-4: the votes of all validators do not make a candidate final by CONS-7`() {
    var bench = Bench.electing()
    let (view, liar) = (bench.view, bench.rival)
    let hash = bench.hash(bench.elect())
    for voter in bench.others { bench.hear(voter == liar ? .first : .fallback, voter, view, hash) }
    #expect(bench.view == view + 1 && bench.finals.isEmpty)
  }

  @Test func `ASYNC-4: version 1 refuses candidates`() {
    var bench = Bench(rules: ProtocolRules(version: 1))
    bench.deal(electing: bench.rival)
    for proposer in [bench.rival, bench.scheduled] {
      let candidate = bench.candidate(of: proposer)
      #expect(!candidate.proposal.signedHeader.verify(committee: bench.committee, scheme: .standIn))
      bench.deliver(candidate)
      bench.deliver(candidate.proposal)
    }
    bench.reveal()
    #expect(bench.validations == 0 && bench.votes.isEmpty && bench.said.isEmpty)
  }

  /// Version 1 does not look at the slot, so its nodes vote for this header.
  @Test func `ASYNC-4: under version 1 the mark does not make an ordinary header a candidate`() {
    var bench = Bench(rules: ProtocolRules(version: 1))
    var proposal = bench.candidate(of: bench.scheduled).proposal
    proposal.signature = bench.signers[Int(bench.scheduled)].sign(
      Header.signingBytes(of: bench.hash(proposal), under: bench.committee.protocolRules))
    bench.deliver(proposal)
    for voter in bench.quorumOfOthers { bench.hear(.first, voter, 1, bench.hash(proposal)) }
    #expect(bench.cast(in: 1) == [Cast(.first, bench.hash(proposal))] && bench.finals == [bench.hash(proposal)])
  }
}
