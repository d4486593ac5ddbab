// RECONF-6 of docs/spec/protocol/consensus.md: what a peer gains by claiming to be in a later committee.

import Consensus
import Execution
import Ledger
import Primitives
import Replica
import ReplicaCluster
import Testing
import Wire

@Suite struct LaterPeerTests {
  private static let second: Instant = Duration64.second
  private let cluster: Cluster = Cluster(seed: 11)
  private let claimant: Int

  init() {
    claimant = cluster.addObserver()
    cluster.run(for: 2 * Self.second)
  }

  /// Validator 3 hears no other validator, and falls behind.
  private func strand() {
    cluster.isCut = { [claimant] in ($0 == 3 || $1 == 3) && $0 != claimant && $1 != claimant }
    cluster.run(for: 5 * Self.second)
  }

  /// An observer says to validator 3 what a validator of committee 1 would say.
  private func claim(by claimant: Int, tips: Int = 1) {
    let echo: PeerMessage = .bound(1, .echo(Echo(sent: 0, measured: [])))
    for message in [echo] + Array(repeating: .tip(cluster.heights[claimant]), count: tips) {
      cluster.push(3, .message(from: cluster.number(of: claimant, at: 3), message.wireBytes), after: 0)
    }
    cluster.run(for: Self.second)
  }

  /// An observer serves no validator, so the test answers for it from its ledger.
  private func answerAsValidator(altering alter: @escaping (inout FinalBlock) -> Void = { _ in }) {
    cluster.forge = { [unowned cluster, claimant] message, from, to in
      guard from == 3, to == claimant, case .getBlocks(let height) = message else { return message }
      var blocks: [FinalBlock] = FinalBlock.answer(from: height, store: cluster.nodes[claimant].store, blocksMax: 4)
      for place in blocks.indices { alter(&blocks[place]) }
      let answer: [UInt8] = PeerMessage.blocks(blocks).wireBytes
      cluster.push(3, .message(from: cluster.number(of: claimant, at: 3), answer), after: Duration64.millisecond)
      return nil
    }
  }

  private var isFollowed: Bool { cluster.nodes[3].replica?.inPlace(\.followsLaterPeers) == true }

  @Test func `RECONF-3 and RECONF-6 a node that hears its committee neither follows a claimant nor strikes it`() {
    claim(by: claimant, tips: 8)
    #expect(!isFollowed && cluster.nodes[claimant].dismissals.isEmpty)
  }

  @Test func `RECONF-6 a stranded node takes proven blocks from a claimant until it hears its committee again`() {
    strand()
    answerAsValidator()
    let goal: Height = cluster.heights[claimant] - 2
    #expect(cluster.heights[3] < goal)
    claim(by: claimant)
    #expect(isFollowed && cluster.heights[3] >= goal)
    cluster.isCut = { _, _ in false }
    #expect(cluster.run(for: 2 * Self.second) { !isFollowed })
  }

  @Test func `RECONF-6 blocks without a valid certificate end a claimant's session`() {
    strand()
    let height: Height = cluster.heights[3]
    answerAsValidator { block in
      block.certificate.view += 1
      block.stateCertificate?.view += 1
    }
    claim(by: claimant)
    #expect(cluster.heights[3] == height && !isFollowed)
    #expect(cluster.nodes[claimant].dismissals.contains("sent something that it cannot prove"))
  }

  @Test func `RECONF-6 only four strangers get places, and lose them if they supply nothing`() {
    let strangers: [Int] = (0..<6).map { _ in cluster.addObserver() }
    cluster.run(for: Self.second)
    for node in [0, 1, 2, claimant] + strangers { cluster.crash(node) }
    cluster.run(for: 5 * Self.second)
    for stranger in strangers { claim(by: stranger) }
    cluster.run(for: 30 * Self.second)
    #expect(strangers.filter { !cluster.nodes[$0].dismissals.isEmpty } == Array(strangers.prefix(4)) && !isFollowed)
  }
}
