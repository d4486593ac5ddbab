// TIME-1: a block with an old timestamp and the fallback of CONS-9.

import Consensus
import Primitives
import Testing

@testable import ConsensusFixtures

@Suite struct BackdatingTests {
  private static let second: Instant = Duration64.second

  /// A backdated block of view 1 and n - f first votes: the leader's and `witnesses` more for the block, the rest nullify.
  private func backdated(n: Int, witnesses: Int) -> (bench: Bench, block: Digest, unheard: [ValidatorIndex]) {
    var bench: Bench = Bench(n: n)
    let proposal: Proposal = bench.proposal(view: 1, timestamp: bench.now.wall - 60 * Self.second)
    let block: Digest = bench.hash(proposal)
    bench.deliver(proposal)
    bench.hear(.first, proposal.header.leader, 1, block)
    let rest: [ValidatorIndex] = bench.others.filter { $0 != proposal.header.leader }
    let heard: Int = n - bench.committee.f - 2
    for (place, voter) in rest.prefix(heard).enumerated() {
      bench.hear(.first, voter, 1, place < witnesses ? block : nil)
    }
    return (bench, block, Array(rest.dropFirst(heard)))
  }

  /// The validators that were not shown the block nullify only when their idle timer fires, after 1.4 s.
  @Test(arguments: 4...12) func `TIME-1: f faulty validators cannot get a backdated block notarised`(n: Int) {
    var (bench, _, unheard) = backdated(n: n, witnesses: (n - 1) / 3 - 1)
    bench.wait(1500 * millisecond)
    for voter in unheard { bench.hear(.first, voter, 1, nil) }
    bench.wait(60 * Self.second)
    #expect(bench.node.statistics.viewsNullified == 1)
    #expect(bench.votes.allSatisfy { $0.block == nil })
  }

  /// With six validators the nullify votes among n - f are a quorum already.
  @Test(arguments: [4, 5, 7, 8, 9, 10]) func `TIME-1: the fallback follows after the grace period`(n: Int) throws {
    var (bench, block, _) = backdated(n: n, witnesses: (n - 1) / 3 - 1)
    // The heartbeat, 2 D and 4 D.
    bench.wait(2199 * millisecond)
    #expect(!bench.votes.contains { $0.kind == .fallback })
    let timers: [Instant] = bench.log.compactMap { if case .timer(let at) = $0 { at } else { nil } }
    #expect(timers.last == bench.now.monotonic + millisecond)
    bench.wait(millisecond)
    #expect(bench.votes.last?.kind == .fallback && bench.votes.last?.block == block)
  }

  @Test(arguments: 4...12) func `TIME-1: with a correct witness the fallback does not wait`(n: Int) {
    let (bench, block, _) = backdated(n: n, witnesses: (n - 1) / 3)
    #expect(bench.votes.last?.kind == .fallback && bench.votes.last?.block == block)
  }

  /// The threshold of the equivocation branch, f + p without the leader, always includes a correct witness.
  @Test(arguments: 4...12) func `TIME-1: equivocation does not help a backdated block`(n: Int) {
    var (bench, _, _) = backdated(n: n, witnesses: (n - 1) / 3 - 1)
    let other: Proposal = bench.proposal(view: 1, cut: "other")
    bench.deliver(other)
    bench.wait(60 * Self.second)
    #expect(bench.votes.allSatisfy { $0.block == nil })
  }

  @Test func `TIME-1: a header that was sent ahead of its view is judged when the view begins`() {
    var bench: Bench = Bench()
    bench.deliver(bench.proposal(view: 2))
    bench.wait(3 * Self.second)
    for voter in bench.others { bench.hear(.first, voter, 1, nil) }
    #expect(bench.votes.filter { $0.view == 2 }.map(\.block) == [nil])
  }

  /// The timer bounds how long data can be withheld: afterwards the block needs the fallback, which a nullification ends.
  @Test func `TIME-1: a timely header with withheld data gets no vote after the view is nullified`() {
    var bench: Bench = Bench()
    let proposal: Proposal = bench.proposal(view: 1)
    bench.deliver(proposal, available: false)
    bench.hear(.first, proposal.header.leader, 1, bench.hash(proposal))
    bench.wait(1400 * millisecond)
    for voter in bench.others where voter != proposal.header.leader { bench.hear(.first, voter, 1, nil) }
    bench.wait(60 * Self.second)
    bench.step(.verdict(block: bench.hash(proposal), .available(omission: false)))
    #expect(bench.votes.allSatisfy { $0.block == nil })
  }
}
