// ASYNC-1 to ASYNC-3 and ASYNC-7: when a validator waits for an election, and what ends the waiting.

import CommitteeKey
import Consensus
import Primitives
import Sodium
import Testing

@testable import ConsensusFixtures

@Suite struct WaitingTests {
  private let minute = Duration64.minute

  @Test(arguments: [(4, 4), (10, 4), (13, 5), (25, 8)])
  func `ASYNC-1: the fallback starts after f + 1 views without a final block, from four to eight`(n: Int, views: Int) {
    var bench = Bench(n: n)
    bench.deal()
    for _ in 0..<views {
      #expect(bench.node.isFallbackAvailable && !bench.node.isInFallback)
      bench.nullify()
    }
    #expect(bench.node.isInFallback)
  }

  @Test(arguments: [false, true])
  func `ASYNC-1: the first final candidate does not end the waiting in the next view`(isHeld: Bool) throws {
    var bench = Bench.electing()
    var maker = bench
    let view = bench.view
    let winner = maker.elect()
    for kind in [VoteKind.fallback, .finalize] {
      for voter in maker.others { maker.hear(kind, voter, view, maker.hash(winner)) }
    }
    if isHeld { bench.deliver(winner) }
    bench.step(.message(from: bench.rival, .certificate(try #require(maker.certificates(.notarization).first))))
    bench.wait(minute)
    try #require(bench.view == view + 1 && bench.node.isWaitingForElection)
    bench.step(.message(from: bench.rival, .certificate(try #require(maker.certificates(.state).first))))
    bench.wait(minute)
    #expect(bench.finals.count == (isHeld ? 1 : 0) && bench.cast(in: view + 1).isEmpty)
  }

  @Test(arguments: [false, true]) func `ASYNC-1: without a share the timer runs`(hasCoin: Bool) {
    var bench = Bench.electing()
    let view = bench.view
    if hasCoin { bench.deal(withoutShare: [bench.index]) } else { bench.step(.coin(nil)) }
    #expect(!bench.node.isInFallback && bench.node.isFallbackAvailable == hasCoin)
    bench.wait(minute)
    #expect(bench.cast(in: view) == [.nullify])
  }

  @Test func `ASYNC-1: a scheduled leader that prefers an election proposes no ordinary header`() {
    var bench = Bench.electing()
    while bench.scheduled != bench.index || Bench.isReserved(bench.view, n: 4) { bench.nullify() }
    bench.wait(minute)
    #expect(!bench.requests.contains(bench.view))
    bench.step(
      .proposalContent(
        view: bench.view, parent: bench.chain, cut: [], executedHeight: 0, executedRoot: bench.genesisRoot,
        historyRoot: .zero))
    #expect(bench.node.statistics.proposalsMade == 0 && bench.candidatesSent.isEmpty)
  }

  @Test func `ASYNC-1: version 1 holds no elections even with a coin`() {
    var bench = Bench(rules: ProtocolRules(version: 1))
    bench.deal()
    bench.step(.work(true))
    for _ in 0..<6 { bench.nullify() }
    bench.join()
    bench.wait(minute)
    #expect(!bench.node.isInFallback && bench.said.isEmpty && bench.cast(in: 7) == [.nullify])
  }

  @Test func `ASYNC-2: no timer ends the waiting, even if the scheduled leader has given up`() {
    var bench = Bench.electing()
    bench.hear(.first, bench.scheduled, bench.view, nil)
    for _ in 0..<10 { bench.wait(minute) }
    #expect(bench.hasCalled && bench.cast(in: bench.view).isEmpty)
  }

  @Test func `ASYNC-2: an ordinary header gets its first vote`() {
    var bench = Bench.electing()
    let proposal = bench.proposal(view: bench.view)
    bench.deliver(proposal)
    #expect(bench.cast(in: bench.view) == [Cast(.first, bench.hash(proposal))])
  }

  @Test func `ASYNC-2: an ordinary header without data starts the timer`() {
    var bench = Bench.electing()
    bench.deliver(bench.proposal(view: bench.view), available: false)
    #expect(bench.cast(in: bench.view).isEmpty)
    bench.wait(minute)
    #expect(bench.cast(in: bench.view) == [.nullify])
  }

  /// Step 1 of the argument that every view ends.
  @Test(arguments: [false, true])
  func `ASYNC-2: a waiting validator keeps asking for a header that another has voted for`(isCrowded: Bool) {
    var bench = Bench.electing()
    let hash = bench.hash(bench.proposal(view: bench.view))
    // A faulty validator's votes for unknown blocks take every slot for fetches.
    for view in bench.view...bench.view + ConsensusLimits.viewWindow where isCrowded {
      for number in 0..<4 as Range<UInt64> {
        bench.hear(.fallback, bench.scheduled, view, Digest(words: (number, view, 3, 3)))
      }
    }
    bench.hear(.first, bench.rival, bench.view, hash)
    for _ in 0..<20 {
      bench.log = []
      for _ in 0..<2 { bench.wait(5 * Duration64.second) }
      #expect(bench.sent.contains(.getProposal(hash)))
    }
  }

  @Test(arguments: [4, 7, 10]) func `ASYNC-2: f + 1 first nullifies end the waiting, and f do not`(n: Int) {
    var bench = Bench.electing(n: n)
    let view = bench.view
    for voter in bench.others.prefix(bench.committee.f) { bench.hear(.first, voter, view, nil) }
    #expect(bench.cast(in: view).isEmpty)
    bench.hear(.first, bench.others[bench.committee.f], view, nil)
    #expect(bench.cast(in: view) == [.nullify])
  }

  @Test func `ASYNC-3: an idle validator calls at the heartbeat`() {
    var bench = Bench.electing()
    bench.step(.work(false))
    repeat { bench.nullify() } while !bench.isOpenView(bench.view)
    bench.log = []
    bench.wait(999 * millisecond)
    #expect(!bench.hasCalled)
    bench.wait(millisecond)
    #expect(bench.said == [.call(bench.call(by: bench.index))])
  }

  @Test(arguments: [4, 7]) func `ASYNC-3: f + 1 Calls make a validator join that is not in fallback`(n: Int) {
    var bench = Bench(n: n)
    bench.deal()
    for _ in 0..<3 { bench.hearCalls(from: bench.others.prefix(bench.committee.f)) }
    #expect(bench.requests.isEmpty && bench.node.statistics.elections == 0)
    bench.join()
    #expect(bench.requests == [1] && bench.node.statistics.elections == 1 && !bench.hasCalled)
  }

  @Test func `ASYNC-3: a validator joins and votes after a first nullify, but sends no Finalize`() {
    var bench = Bench()
    bench.deal(electing: bench.rival)
    bench.wait(minute)
    let hash = bench.hash(bench.elect())
    for voter in bench.quorumOfOthers { bench.hear(.fallback, voter, 1, hash) }
    bench.step(.executed(block: hash, stateRoot: .zero))
    bench.wait(minute)
    #expect(bench.view == 2 && bench.cast(in: 1) == [.nullify, Cast(.fallback, hash)])
  }

  @Test func `ASYNC-3: a first vote for a block ends all part in the election`() {
    var bench = Bench.electing()
    let proposal = bench.proposal(view: bench.view)
    bench.deliver(proposal)
    bench.log = []
    _ = bench.elect()
    bench.hear(.ready, from: bench.others)
    bench.wait(minute)
    #expect(bench.said.isEmpty && bench.requests.isEmpty)
    #expect(bench.cast(in: bench.view) == [Cast(.first, bench.hash(proposal))])
  }

  @Test func `ASYNC-3: false Calls are counted and make nobody join`() {
    var bench = Bench.electing()
    let (a, b) = (bench.others[0], bench.others[1])
    var altered = bench.call(by: a)
    altered.clock -= 1
    var stranger = bench.call(by: a)
    stranger.caller = .max
    let elsewhere = Call(by: a, clock: 0, in: bench.view, committee: .zero, signer: bench.signers[Int(a)])
    for call in [altered, stranger, elsewhere, bench.call(by: a, in: bench.view + 1), bench.call(by: b)] {
      var copy = bench
      copy.hear(.call(call), from: [a])
      #expect(copy.invalid == 1 && copy.requests.isEmpty)
    }
    bench.hearCalls(from: [a])
    #expect(bench.invalid == 0 && bench.requests == [bench.view])
  }

  /// A candidate's timestamp must cover its Calls, and one from the future would get no Have.
  @Test(arguments: [Timestamp.max, 1_800_000_000_000_000_000])
  func `ASYNC-3: a Call from the future does not delay or spoil the own candidate`(clock: Timestamp) throws {
    var bench = Bench.electing()
    let (liar, honest) = (bench.others[0], bench.others[1])
    bench.hear(.call(bench.call(by: liar, clock: clock)), from: [liar])
    bench.answerRequest()
    bench.hearCalls(from: [honest])
    bench.answerRequest()
    let own = try #require(bench.candidatesSent.first)
    #expect(own.proposal.header.timestamp == bench.now.wall && own.calls.allSatisfy { $0.caller != liar })
  }

  @Test func `ASYNC-7: a reserved view has a timer, which lasts as long as the last election`() {
    var bench = Bench.electing()
    while !Bench.isReserved(bench.view + 1, n: 4) || bench.committee.leader(of: bench.view + 1) == bench.index {
      bench.nullify()
    }
    bench.join()
    bench.wait(12 * Duration64.second)
    bench.reveal()
    bench.nullify()
    bench.log = []
    bench.wait(11_999 * millisecond)
    #expect(bench.cast(in: bench.view).isEmpty)
    bench.wait(millisecond)
    #expect(bench.cast(in: bench.view) == [.nullify] && !bench.hasCalled)
  }

  @Test func `ASYNC-7: the timer of a reserved view is at most 16 s`() {
    var bench = Bench.electing()
    while !Bench.isReserved(bench.view + 1, n: 4) { bench.nullify() }
    bench.join()
    bench.wait(60 * minute)
    bench.reveal()
    bench.nullify()
    bench.wait(16 * Duration64.second)
    #expect(bench.cast(in: bench.view) == [.nullify])
  }

  @Test func `ASYNC-7: a final block of a reserved view ends the fallback`() {
    var bench = Bench.electing()
    while !Bench.isReserved(bench.view, n: 4) || bench.scheduled == bench.index { bench.nullify() }
    let proposal = bench.proposal(view: bench.view)
    bench.deliver(proposal)
    #expect(bench.node.isInFallback)
    for voter in bench.others { bench.hear(.first, voter, proposal.header.view, bench.hash(proposal)) }
    #expect(bench.finals == [bench.hash(proposal)] && !bench.node.isInFallback)
  }
}
