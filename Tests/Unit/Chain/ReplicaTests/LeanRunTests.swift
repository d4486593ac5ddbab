// STORE-9: the store's own reading of headers, cuts, batches and events agrees with the types that write them.

import Execution
import Ledger
import Primitives
import ReplicaCluster
import Storage
import Testing

@testable import ReplicaFixtures

@Suite struct LeanRunTests: GroupedCommitFixture {
  let cluster: Cluster = Cluster(seed: 2)

  @Test func store9_aRunOmitsFourHashesOfEachBlock() throws {
    let heights: [Height] = try trade(count: 16).map(\.height)
    cluster.run(for: Duration64.second / 2)
    let store: InMemoryStore = cluster.nodes[0].store
    let members: [BlockRun.Member] = try heights.map {
      BlockRun.Member(block: try #require(try store.block(at: $0)), events: try store.events(at: $0))
    }
    let whole = try #require(BlockRun.compress(members[...]))
    let lean = try #require(BlockRun.compress(members[...], leanChain: cluster.genesis.chain))
    // Those of the block, its cut, its batch and its parent's events. Three would save at most 96 bytes.
    #expect(whole.count - lean.count > 100 * members.count, "\(whole.count) and \(lean.count) bytes")

    // A wrong chain ID only makes the guesses wrong.
    for frame in [lean, try #require(BlockRun.compress(members[...], leanChain: .zero))] {
      let run = try #require(BlockRun(frame: frame, count: members.count))
      #expect(members.indices.map(run.block(at:)) == members.map(\.block))
      #expect(members.indices.map(run.events(at:)) == members.map(\.events))
    }
  }
}
