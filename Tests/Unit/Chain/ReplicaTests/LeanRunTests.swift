// STORE-9: the store's own reading of headers, cuts, batches and events agrees with the types that write them.

import CZstd
import Consensus
import Execution
import Ledger
import Primitives
import Replica
import ReplicaCluster
import Storage
import Testing
import Wire

@testable import ReplicaFixtures

@Suite struct LeanRunTests: GroupedCommitFixture {
  let cluster: Cluster = Cluster(seed: 2)

  /// Those of the block, its cut, its batch and its parent's events. Three would save at most 96 bytes.
  @Test func store9_aRunOmitsFourHashesOfEachBlock() throws {
    try expectRun(of: trade(count: 16).map(\.height), toSave: 100)
  }

  /// A leader that proposes before its parent's state is certified names an earlier root, which PROOF-1 makes up for.
  @Test func store9_aRunOmitsTwoMoreOfABlockWithRecentRoots() throws {
    cluster.heldBack = { message, _, _ in
      guard case .consensus(.vote(let vote)) = message, vote.kind == .finalize || vote.kind == .attest else { return 0 }
      return 10 * Duration64.millisecond
    }
    try expectRun(of: trade(count: 24).dropFirst(4).map(\.height), toSave: 150)
  }

  private func zeroHashes(in bytes: [UInt8]) -> Int {
    bytes.split { $0 != 0 }.reduce(0) { $0 + $1.count / 32 }
  }

  private func expectRun(of heights: [Height], toSave bytes: Int) throws {
    cluster.run(for: Duration64.second / 2)
    let store: InMemoryStore = cluster.nodes[0].store
    let members: [BlockRun.Member] = try heights.map {
      BlockRun.Member(block: try #require(try store.block(at: $0)), events: try store.events(at: $0))
    }
    let lean = try #require(BlockRun.compress(members[...], chain: cluster.genesis.chain))
    let content = [UInt8](unsafeUninitializedCapacity: Int(ZSTD_getFrameContentSize(lean, lean.count))) {
      $1 = ZSTD_decompress($0.baseAddress, $0.count, lean, lean.count)
    }
    let omitted = zeroHashes(in: content) - zeroHashes(in: members.flatMap { $0.block.wireBytes + ($0.events ?? []) })
    #expect(32 * omitted > bytes * members.count, "\(omitted) hashes of \(members.count) blocks")

    // A wrong chain ID only makes the guesses wrong.
    for frame in [lean, try #require(BlockRun.compress(members[...], chain: .zero))] {
      let run = try #require(BlockRun(frame: frame, count: members.count))
      #expect(members.indices.map(run.block(at:)) == members.map(\.block))
      #expect(members.indices.map(run.events(at:)) == members.map(\.events))
    }
  }
}
