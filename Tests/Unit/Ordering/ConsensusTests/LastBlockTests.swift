// ASYNC-10 in the state machine: void blocks and the votes on a committee's last block.

import Consensus
import Primitives
import Sodium
import Testing

@testable import ConsensusFixtures

@Suite struct LastBlockTests {
  private let root: Digest = Digest(words: (5, 5, 5, 5))

  /// Four others of seven vote for it: with this node's vote it is notarised, and not final.
  private func notarize(_ proposal: Proposal, _ bench: inout Bench) {
    bench.deliver(proposal)
    for voter in bench.others.prefix(4) { bench.hear(.first, voter, proposal.header.view, bench.hash(proposal)) }
    bench.wait(millisecond)
  }

  private func execute(
    last: Proposal, isFinal: Bool = false, version: ProtocolVersion = newestProtocolVersion, _ bench: inout Bench
  ) {
    bench.step(.executed(block: bench.hash(last), stateRoot: root))
    bench.step(.lastBlock(last, stateRoot: root, isFinal: isFinal, rulesAfter: ProtocolRules(version: version)))
  }

  /// The proposal with another executed state.
  private func naming(_ height: Height, _ root: Digest, in proposal: Proposal, _ bench: Bench) -> Proposal {
    var other: Proposal = proposal
    (other.header.executedHeight, other.header.executedRoot) = (height, root)
    other.signature = bench.signers[Int(other.header.leader)].sign(
      Header.signingBytes(of: bench.hash(other), under: .newest))
    return other
  }

  @Test(arguments: 1...newestProtocolVersion)
  func `ASYNC-10: Finalize for a void block counts for the order only`(version: ProtocolVersion) throws {
    var bench: Bench = Bench(n: 7)
    let last: Proposal = bench.proposal(view: 1)
    notarize(last, &bench)
    execute(last: last, version: version, &bench)
    let void: Proposal = bench.proposal(view: 2, over: last)
    notarize(void, &bench)
    let vote: Vote = try #require(bench.votes.last)
    #expect(vote.kind == .finalize && vote.view == 2 && vote.stateRoot == Vote.orderOnlyRoot(of: bench.index))
    for voter in bench.others.prefix(4) {
      bench.hear(.finalize, voter, 2, bench.hash(void), root: Vote.orderOnlyRoot(of: voter))
    }
    #expect(bench.finals == [bench.hash(last), bench.hash(void)])
    #expect(bench.certificates(.state).isEmpty && bench.node.lastStateFinalHeight == 0)

    // After a restart it repeats the same vote and makes no other.
    bench.restart()
    execute(last: last, version: version, &bench)
    #expect(bench.votes.filter { $0.view == 2 && $0.kind != .first } == [vote])
  }

  /// Version 1 keeps its rule of validity: the seventeenth void block cannot be voted for.
  @Test(arguments: 1...newestProtocolVersion)
  func `ASYNC-10: void blocks name the last block's root beyond 16 heights`(version: ProtocolVersion) {
    var bench: Bench = Bench(n: 31)
    var parent: Proposal = bench.proposal(view: 1)
    for view in 1...18 as ClosedRange<View> {
      if view > 1 { parent = naming(1, root, in: bench.proposal(view: view, over: parent), bench) }
      bench.deliver(parent)
      for voter in bench.others.prefix(20) { bench.hear(.first, voter, view, bench.hash(parent)) }
      if view == 1 { execute(last: parent, version: version, &bench) }
      bench.wait(millisecond)
    }
    let first: Vote? = bench.votes.first { $0.view == 18 }
    #expect(first != nil && first?.block == (version == 1 ? nil : bench.hash(parent)))
  }

  @Test func `ASYNC-10: a void block omits nothing`() {
    var bench: Bench = Bench(n: 7)
    let last: Proposal = bench.proposal(view: 1)
    notarize(last, &bench)
    execute(last: last, &bench)
    let void: Proposal = bench.proposal(view: 2, over: last)
    bench.deliver(void, available: false)
    bench.step(.verdict(block: bench.hash(void), .available(omission: true)))
    #expect(bench.votes.first { $0.view == 2 }?.block == bench.hash(void))
  }

  /// `isForgetful`: amnesia has left the vote floor above the last block.
  @Test(arguments: [false, true])
  func `ASYNC-10: a last block that catch-up has passed is attested`(isForgetful: Bool) throws {
    var maker: Bench = Bench()
    let last: Proposal = maker.proposal(view: 1)
    maker.wait(millisecond)
    let void: Proposal = maker.proposal(view: 2, over: last)
    for proposal in [last, void] {
      maker.deliver(proposal)
      for voter in maker.others { maker.hear(.first, voter, proposal.header.view, maker.hash(proposal)) }
    }
    var bench: Bench = Bench()
    if isForgetful {
      bench.journal = [.floor(2)]
      bench.restart()
    }
    bench.step(.caughtUp(void, try #require(maker.certificates(.fastFinal).last)))
    execute(last: last, isFinal: true, &bench)
    #expect(bench.votes.map(\.kind) == [.attest] && bench.votes.first?.stateRoot == root)
    for voter in bench.others.prefix(2) { bench.hear(.attest, voter, 1, bench.hash(last), root: root) }
    #expect(bench.node.lastStateFinalHeight == 1)
  }
}
