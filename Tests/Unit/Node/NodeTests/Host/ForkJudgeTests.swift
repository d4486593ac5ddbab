// FORK-1: two networks of one genesis, and what the longer one makes of the shorter one's certificates.

import Consensus
import Execution
import Ledger
import Node
import Primitives
import Replica
import ReplicaCluster
import Sodium
import Testing

@Suite struct ForkJudgeTests {
  private func lastClaim(of cluster: Cluster) throws -> FinalityClaim {
    let stored = try #require(try cluster.nodes[1].store.block(at: cluster.nodes[1].proven))
    return FinalityClaim(certificate: try #require(FinalBlock(stored)).certificate)
  }

  @Test func `FORK-1 an early conflict is found after more views were skipped than lie before it`() throws {
    let (short, long) = (Cluster(seed: 1), Cluster(seed: 1))
    long.crash(0)
    try #require(short.run(for: 30 * Duration64.second) { short.nodes[1].proven >= 6 })
    try #require(long.run(for: 30 * Duration64.second) { long.nodes[1].proven >= 6 })
    let (foreign, own) = (try lastClaim(of: short), try lastClaim(of: long))
    try #require(long.run(for: 120 * Duration64.second) { long.nodes[1].proven >= 60 })
    // With this many views without a block, the search for either certificate begins at the genesis.
    let skipped = try lastClaim(of: long).certificate.view - long.nodes[1].proven
    try #require(skipped > max(foreign.certificate.view, own.certificate.view))

    let committee = try #require(long.nodes[1].committee)
    let judge = ForkJudge(store: long.nodes[1].store, uncommitted: [], committee: committee, scheme: .standIn)
    let evidence = try #require(judge.evidence(in: foreign))
    #expect((1...short.nodes[1].proven).contains(evidence.height))
    #expect(judge.evidence(in: own) == nil)
  }
}
