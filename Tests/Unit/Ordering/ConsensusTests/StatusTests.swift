// FORK-1: what a validator tells its peers about its own history.

import Consensus
import Primitives
import Testing

@testable import ConsensusFixtures

@Suite struct StatusTests {
  /// Makes the block of `view` final, directly above the genesis.
  private func finalise(_ view: View, on bench: inout Bench) -> Digest {
    let proposal = bench.proposal(view: view)
    bench.deliver(proposal)
    for kind in [VoteKind.first, .finalize] {
      for voter in bench.others { bench.hear(kind, voter, view, bench.hash(proposal)) }
    }
    return bench.hash(proposal)
  }

  private func greeting(from bench: inout Bench) -> Status? {
    bench.log = []
    bench.step(.connected(bench.others[1]))
    for case .send(_, .status(let status)) in bench.log { return status }
    return nil
  }

  @Test func `FORK-1 a status proves the node's own history after it has heard of another`() throws {
    var (short, long) = (Bench(), Bench())
    let own = finalise(1, on: &short)
    let other = finalise(3, on: &long)
    let heard = try #require(long.node.highestFinalCertificate)
    short.step(.message(from: short.others[0], .certificate(heard)))
    try #require(short.node.highestFinalCertificate?.block == other && short.node.lastFinalHash == own)

    let status = try #require(greeting(from: &short))
    #expect(status.highestFinal?.block == own && status.highestFinal?.provesFinality == true)
    #expect(status.entry?.block == other)
  }
}
