// Today's program reads what a recorded version wrote, to the byte, checks it, executes it again, and goes on from it.
//
// When a change to bytes or rules breaks this, the change belongs to the next version of the protocol (V10), beside what was
// before. Nothing records these files again, and Tests/Compatibility/Recorded/SHA256SUMS pins them. They have mock signatures, so that a
// simulated cluster can go on from them; the complete fixtures of each release are described in docs/spec/development/testing.md.

import Audits
import Clearing
import Consensus
import Execution
import Foundation
import Gossip
import Ledger
import Primitives
import Replica
import ReplicaCluster
import Sodium
import Storage
import Testing
import Threshold
import Wire

@testable import ReplicaFixtures

@Suite(.serialized) struct CompatibilityTests {
  static let second = Duration64.second

  /// What the recording holds.
  /// 1.1 to 1.9 are of agreement, 2.0 to 2.8 of dissemination, 16.0 to 16.4 of the overlay; 14 and 15 are no `PeerMessage`.
  private static let messageKinds: [[UInt8]] =
    (1...9).map { [1, $0] } + (0...8).map { [2, $0] } + (3...13).map { [$0] } + (0...4).map { [16, $0] } + [[17]]
  private static let actionKinds: [UInt8] = Array(0...25) + [27, 28, 30, 31, 34, 35, 36, 40]

  @Test(arguments: [1] as [ProtocolVersion]) func messagesAndTransactionsAreWhatTheyWere(version: ProtocolVersion)
    throws
  {
    let recording = try Recording(from: Recording.folder(of: version)) { _, _ in }
    var kinds: Set<[UInt8]> = []
    for bytes in recording.messages {
      _ = try Recording.read(PeerMessage.self, bytes)
      kinds.insert(Recording.kind(of: bytes))
    }
    #expect(kinds.sorted { $0.lexicographicallyPrecedes($1) } == Self.messageKinds)
    var actions: Set<UInt8> = []
    for bytes in recording.transactions {
      let transaction = try Recording.read(Transaction.self, bytes)
      #expect(TransactionCheck.run(bytes, chain: recording.genesis.chain, scheme: .standIn).signatureValid)
      for action in transaction.actions { actions.formUnion(action.wireBytes.prefix(1)) }
    }
    #expect(actions.sorted() == Self.actionKinds)
  }

  @Test(arguments: [1] as [ProtocolVersion]) func aLedgerIsReadCheckedAndGoneOnFrom(version: ProtocolVersion) throws {
    let recording = try Recording(from: Recording.folder(of: version)) { store, genesis in
      // As a node opens it: the records have the root that the last block names.
      let state = try LedgerState(of: store, genesis: genesis, scheme: .standIn)
      var (clearing, system, records) = (state.clearing, state.system, Records())
      clearing.visitTables(&records)
      system.visitTables(&records)
      var stored: [RecordChange] = []
      try store.records { table, key, value in
        stored.append(RecordChange(table: table, key: key, value: value))
        return true
      }
      #expect(records.tree.root == state.tree.root && records.count == stored.count)
      let violations = clearing.checkInvariants()
      #expect(violations.isEmpty, "\(violations)")
    }
    let head = try #require(try recording.store.head())
    for height in 1...head.height {
      let block = try #require(try recording.store.block(at: height))
      #expect(try Recording.read(StoredBlock.self, block.wireBytes) == block)
      let final = try #require(FinalBlock(block))
      _ = try Recording.read(FinalBlock.self, final.wireBytes)
      for receipt in block.receipts { _ = try Recording.read(TransactionOutcome.self, receipt) }
    }
    // The network goes on, and whoever is new executes all of it again: a state other than the certified one halts it.
    let cluster = try Cluster(continuing: recording)
    let observer = cluster.addObserver()
    let goal = head.height + 10
    #expect(cluster.run(for: 120 * Self.second) { cluster.heights.allSatisfy { $0 >= goal } }, "\(cluster.heights)")
    expectAgreement(cluster)
    #expect(cluster.root(observer, at: head.height) == head.stateRoot)
    #expect(cluster.run(for: 60 * Self.second) { cluster.nodes.allSatisfy { $0.certified >= goal } })
  }
}

/// Every record as it is encoded today.
private struct Records: TableVisitor {
  var tree = StateTree()
  var count = 0

  mutating func visit<Key, Record>(_ table: inout Table<Key, Record>) {
    var changes: [RecordChange] = []
    for key in table.sortedKeys() {
      changes.append(RecordChange(table: table.id, key: key.wireBytes, value: table[key]?.wireBytes))
    }
    count += changes.count
    tree.update(changes)
  }
}
