// TUNE-5: what moves D and what does not.

import Consensus
import Primitives
import Testing

@testable import ConsensusFixtures

@Suite struct DelayEstimateTests {
  /// Runs views 1 to `views`, which others lead. Q first votes take `quorumAfter(view)`; the rest follow `lateBy` later.
  private func run(n: Int, views: View, lateBy: Instant = 0, quorumAfter: (View) -> Instant) -> Bench {
    var bench: Bench = Bench(n: n)
    var parent: Proposal?
    for view in 1...views {
      let proposal: Proposal = bench.proposal(view: view, over: parent)
      let prompt: Int = bench.committee.quorum - 1
      bench.deliver(proposal)
      bench.wait(quorumAfter(view))
      for voter in bench.others.prefix(prompt) { bench.hear(.first, voter, view, bench.hash(proposal)) }
      bench.wait(lateBy)
      for voter in bench.others.dropFirst(prompt) { bench.hear(.first, voter, view, bench.hash(proposal)) }
      parent = proposal
    }
    #expect(bench.finals.count == Int(views))
    return bench
  }

  @Test(arguments: [7, 8, 9, 10]) func `TUNE-5: late voters do not inflate D`(n: Int) {
    let bench: Bench = run(n: n, views: View(n - 1), lateBy: 900 * millisecond) { _ in 20 * millisecond }
    #expect(bench.node.currentDelay == 30 * millisecond)
  }

  @Test(arguments: [4, 5, 6, 7, 10]) func `TUNE-5: f slow leaders do not inflate D, and one more counts`(n: Int) {
    let f: View = View((n - 1) / 3)
    for (slow, expected) in [(f, 30), (f + 1, 450)] as [(View, Instant)] {
      let bench: Bench = run(n: n, views: View(n - 1)) { ($0 <= slow ? 300 : 20) * millisecond }
      #expect(bench.node.currentDelay == expected * millisecond, "\(slow) slow leaders")
    }
  }

  @Test func `TUNE-5: fewer than Q leaders can raise D but not lower it`() {
    #expect(run(n: 7, views: 4) { _ in 20 * millisecond }.node.currentDelay == 200 * millisecond)
    #expect(run(n: 7, views: 2) { _ in 400 * millisecond }.node.currentDelay == 200 * millisecond)
    #expect(run(n: 7, views: 3) { _ in 400 * millisecond }.node.currentDelay == 600 * millisecond)
  }

  /// A distant node sees votes arrive together with the proposal, except in the views that it leads.
  @Test func `TUNE-5: a node's own views are never discarded`() throws {
    var bench: Bench = Bench(leading: true)
    bench.step(
      .proposalContent(
        view: 1, parent: bench.chain, cut: [1], executedHeight: 0, executedRoot: bench.genesisRoot, historyRoot: .zero))
    let block: Digest = try #require(bench.votes.first?.block)
    bench.wait(300 * millisecond)
    for voter in bench.others { bench.hear(.first, voter, 1, block) }
    #expect(bench.node.currentDelay == 450 * millisecond)
  }

  /// Otherwise each timeout would raise D, which would delay the next timeout.
  @Test func `TUNE-5: a nullify among the first Q votes does not lengthen the sample`() throws {
    var bench: Bench = Bench(leading: true)
    bench.step(
      .proposalContent(
        view: 1, parent: bench.chain, cut: [1], executedHeight: 0, executedRoot: bench.genesisRoot, historyRoot: .zero))
    let block: Digest = try #require(bench.votes.first?.block)
    bench.wait(200 * millisecond)
    bench.hear(.first, bench.others[0], 1, block)
    bench.wait(400 * millisecond)
    bench.hear(.first, bench.others[1], 1, nil)
    bench.wait(400 * millisecond)
    bench.hear(.first, bench.others[2], 1, block)
    #expect(bench.node.currentDelay == 300 * millisecond)
  }

  @Test(arguments: [2, 3, 4]) func `TUNE-5: small committees measure D too`(validators: Int) {
    let world: World = World(WorldOptions(validators: validators)) { $0.delayInitial = Duration64.second }
    world.start()
    world.run(for: 2 * Duration64.second) { $0.lowestFinal >= 12 }
    // Two hops of at most 11 ms.
    for host in world.hosts { #expect(host.consensus.currentDelay <= 33 * millisecond) }
  }
}
