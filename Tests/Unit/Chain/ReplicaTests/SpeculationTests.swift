// What a speculative reader is told, held against what becomes final.

import Clearing
import Consensus
import Execution
import Ledger
import Primitives
import Replica
import ReplicaCluster
import Testing

@testable import ReplicaFixtures

@Suite struct SpeculationTests {
  /// A reader of node 0 who looks after every step, as a host does, and keeps what it heard.
  private final class Listener {
    let cluster: Cluster
    private var reader = SpeculativeReader()
    private var finals = 0
    /// State roots of blocks that were told and have not ended.
    private(set) var open: [Digest: Digest] = [:]
    private(set) var undone = 0
    /// Blocks that were told before they were final, and became it.
    private(set) var early = 0

    init(_ cluster: Cluster) { self.cluster = cluster }

    func look() {
      for block in cluster.nodes[0].finalized[finals...] {
        hear(reader.settle(block.hash))
        if let root = open.removeValue(forKey: block.hash) {
          #expect(root == block.executed.stateRoot)
          early += 1
        }
        // Nothing that was told stands beside what is final.
        #expect(open.count == reader.blocks.count)
      }
      finals = cluster.nodes[0].finalized.count
      guard let replica = cluster.nodes[0].replica else { return }
      hear(reader.follow(replica))
      #expect(reader.blocks.isEmpty != replica.hasSpeculation)
      #expect(reader.blocks.last.map { $0.executed.stateRoot == replica.executedTip.root } ?? true)
    }

    private func hear(_ changes: [SpeculativeReader.Change]) {
      for change in changes {
        switch change {
        case .executed(let block):
          #expect(open.updateValue(block.executed.stateRoot, forKey: block.hash) == nil, "told twice")
        case .undone(let block):
          #expect(open.removeValue(forKey: block.hash) != nil, "undone, and never told")
          undone += 1
        }
      }
    }
  }

  @Test func aRewindShowsFinalStateWithoutConsensusAndLeavesNoTrace() throws {
    // With two of seven away, a block is executed a round before it is final.
    let cluster = Cluster(validators: 7)
    for node in [5, 6] { cluster.crash(node) }
    let (node, listener, payee) = (cluster.nodes[0], Listener(cluster), AccountID(Cluster.key(101)))
    func cash() -> Amount { node.replica?.clearing.market.portfolios.tables.accounts[AccountKey(payee)]?.cash ?? 0 }
    var rewinds = 0
    for _ in 0..<8 {
      let before = cash()
      let ticket = cluster.submit(cluster.transaction(100, [.transfer(to: payee, amount: 5)]), to: 0)
      try #require(cluster.run(for: 5 * Duration64.second) { cash() != before })
      guard node.receipts[ticket] == nil else { continue }
      listener.look()
      let undone = listener.undone
      guard let rewound = node.replica?.rewind() else { continue }
      rewinds += 1
      #expect(cash() == before)
      #expect(node.replica?.executedTip.height == node.height)
      #expect(node.replica?.executedTip.root == node.replica?.finalRoot)
      let isSame = node.replica?.replay(rewound)
      listener.look()
      #expect(isSame == true && cash() == before + 5 && listener.undone == undone)
      try #require(cluster.run(for: 5 * Duration64.second) { node.receipts[ticket] != nil })
    }
    #expect(rewinds > 0 && node.halted == nil)
  }

  @Test func aBlockIsToldBeforeItIsFinalAndTakenBackWhenItIsUndone() {
    // Of seven, five votes let a block be executed, and six make it final (CONS-7): with two away it takes another
    // round.
    let cluster = Cluster(validators: 7)
    for node in [5, 6] { cluster.crash(node) }
    let listener = Listener(cluster)
    for round in 1...8 {
      let transfer = cluster.transaction(100, [.transfer(to: AccountID(Cluster.key(101)), amount: Int64(round))])
      let ticket = cluster.submit(transfer, to: 0)
      if round.isMultiple(of: 2) {
        let isExecuted = cluster.run(for: 5 * Duration64.second) {
          listener.look()
          return !listener.open.isEmpty
        }
        #expect(isExecuted)
        // The block is executed again.
        let (undone, open) = (listener.undone, listener.open.count)
        cluster.nodes[0].replica?.discardSpeculation()
        listener.look()
        #expect(listener.undone == undone + open && listener.open.isEmpty)
      }
      let isFinal = cluster.run(for: 5 * Duration64.second) {
        listener.look()
        return cluster.nodes[0].receipts[ticket] != nil
      }
      #expect(isFinal)
    }
    // Where the votes of the others come in another order, a block is final as soon as it is executed.
    #expect(listener.early > 4)
  }
}
