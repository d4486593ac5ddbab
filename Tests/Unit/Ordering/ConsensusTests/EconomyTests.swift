// CONS-16 and CONS-17: the certificates that are not sent, and the state votes that wait.

import Consensus
import Primitives
import Testing

@testable import ConsensusFixtures

@Suite struct EconomyTests {
  private let root: Digest = Digest(words: (5, 5, 5, 5))
  /// D is 200 ms here, and an Attest waits 50 ms at most.
  private let relayDelay: Instant = 250 * millisecond

  /// The block of view 1, with this node's first vote and those of `voters` others.
  private func vote(_ bench: inout Bench, voters: Int) -> Proposal {
    let proposal: Proposal = bench.proposal(view: 1)
    bench.deliver(proposal)
    for voter in bench.others.prefix(voters) { bench.hear(.first, voter, 1, bench.hash(proposal)) }
    return proposal
  }

  private func relayed(_ bench: Bench) -> [ValidatorIndex: CertificateKind] {
    var sent: [ValidatorIndex: CertificateKind] = [:]
    for case .send(let peer, .certificate(let certificate)) in bench.log { sent[peer] = certificate.kind }
    for case .broadcast(.certificate(let certificate)) in bench.log {
      for peer in bench.others { sent[peer] = certificate.kind }
    }
    return sent
  }

  private func journaledKinds(_ bench: Bench) -> [VoteKind] {
    bench.journal.compactMap { if case .vote(let vote) = $0 { vote.kind } else { nil } }
  }

  @Test(arguments: 0...3) func `CONS-16: a certificate goes to those who sent no state vote`(voters: Int) {
    var bench: Bench = Bench()
    let block: Digest = bench.hash(vote(&bench, voters: 2))
    bench.step(.executed(block: block, stateRoot: root))
    for voter in bench.others.prefix(voters) { bench.hear(.attest, voter, 1, block, root: root) }
    bench.wait(100 * millisecond - 1)
    #expect(relayed(bench).isEmpty)
    // After D / 2 the next leader alone, and only once.
    bench.wait(1)
    #expect(Set(relayed(bench).keys) == Set(bench.others.dropFirst(voters)).intersection([bench.node.leader]))
    bench.log = []
    bench.wait(relayDelay - 100 * millisecond - 1)
    #expect(relayed(bench).isEmpty)
    bench.wait(1)
    #expect(Set(relayed(bench).keys) == Set(bench.others.dropFirst(voters)))
    #expect(relayed(bench).values.allSatisfy { $0 == (voters < 2 ? .fastFinal : .state) })
    bench.log = []
    bench.wait(relayDelay)
    #expect(relayed(bench).isEmpty)
  }

  @Test func `CONS-16: a node that settles a state without voting sends the certificate to all`() {
    var bench: Bench = Bench()
    let block: Digest = bench.hash(vote(&bench, voters: 2))
    for voter in bench.others { bench.hear(.attest, voter, 1, block, root: root) }
    bench.wait(relayDelay)
    #expect(bench.others.allSatisfy { relayed(bench)[$0] == .state })
  }

  @Test func `CONS-16: a nullification is broadcast at once`() {
    var bench: Bench = Bench()
    for voter in bench.others { bench.hear(.first, voter, 1, nil) }
    #expect(bench.others.allSatisfy { relayed(bench)[$0] == .nullification })
  }

  @Test func `CONS-16, CONS-17: version 1 broadcasts certificates and journals a Finalize at once`() {
    var bench: Bench = Bench(rules: ProtocolRules(version: 1))
    let block: Digest = bench.hash(vote(&bench, voters: 2))
    #expect(bench.others.allSatisfy { relayed(bench)[$0] == .fastFinal })
    bench.step(.executed(block: block, stateRoot: root))
    #expect(bench.votes.map(\.kind) == [.first, .finalize] && journaledKinds(bench) == [.first, .finalize])
  }

  @Test(arguments: [false, true]) func `CONS-17: an Attest is not journaled, and its wait is bounded`(isBusy: Bool) {
    var bench: Bench = Bench()
    bench.step(.work(isBusy))
    let block: Digest = bench.hash(vote(&bench, voters: 2))
    bench.step(.executed(block: block, stateRoot: root))
    bench.wait((isBusy ? 50 : 10) * millisecond - 1)
    #expect(bench.votes.map(\.kind) == [.first])
    bench.wait(1)
    #expect(bench.votes.map(\.kind) == [.first, .attest] && journaledKinds(bench) == [.first])
  }

  @Test func `CONS-17: an Attest leaves with the next first vote`() {
    var bench: Bench = Bench()
    let parent: Proposal = vote(&bench, voters: 2)
    bench.step(.executed(block: bench.hash(parent), stateRoot: root))
    bench.wait(millisecond)
    bench.deliver(bench.proposal(view: 2, over: parent))
    #expect(bench.votes.map(\.kind) == [.first, .attest, .first])
  }

  /// The sixth validator has been heard, but its vote for view 1 is still missing.
  @Test(arguments: [false, true]) func `CONS-17: a Finalize waits briefly for the fast path`(succeeds: Bool) {
    var bench: Bench = Bench(n: 7)
    bench.hear(.first, bench.others[4], 2, nil)
    let block: Digest = bench.hash(vote(&bench, voters: 4))
    bench.step(.executed(block: block, stateRoot: root))
    bench.wait(9 * millisecond)
    #expect(bench.votes.map(\.kind) == [.first])
    if succeeds { bench.hear(.first, bench.others[4], 1, block) }
    bench.wait(millisecond)
    #expect(bench.votes.map(\.kind) == [.first, succeeds ? .attest : .finalize])
    #expect(journaledKinds(bench) == (succeeds ? [.first] : [.first, .finalize]))
  }

  @Test func `CONS-17: a Finalize does not wait where the fast path has failed`() {
    var bench: Bench = Bench(n: 7)
    for voter in bench.others.suffix(2) { bench.hear(.first, voter, 1, nil) }
    let block: Digest = bench.hash(vote(&bench, voters: 4))
    bench.step(.executed(block: block, stateRoot: root))
    #expect(bench.votes.map(\.kind) == [.first, .finalize])
  }

  @Test func `CONS-17: a waiting vote is cast, with its share, although others settle the state first`() {
    var bench: Bench = Bench(n: 7)
    bench.hear(.first, bench.others[4], 2, nil)
    let block: Digest = bench.hash(vote(&bench, voters: 4))
    bench.step(.executed(block: block, stateRoot: root, frostShare: [7]))
    for voter in bench.others.prefix(5) { bench.hear(.attest, voter, 1, block, root: root) }
    bench.wait(10 * millisecond)
    #expect(bench.node.lastStateFinalHeight == 1 && bench.votes.last?.frostShare == [7])
  }

  @Test func `CONS-17: a forgotten Attest is no sign of amnesia`() {
    var bench: Bench = Bench()
    let status: Status = Status(
      view: 1, floor: 0, finalView: 0, stateFinalView: 0, entry: nil, highestFinal: nil, bootId: 1,
      latestVote: bench.vote(.attest, bench.index, 1, root, root: root), amnesiac: false)
    bench.step(.message(from: bench.others[0], .status(status)))
    #expect(!bench.node.isAmnesiac)
  }
}
