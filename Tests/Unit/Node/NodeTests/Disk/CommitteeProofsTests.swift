// LINK-12 on a real LMDB file.

import ChainModel
import Consensus
import Execution
import Foundation
import Ledger
import Node
import Primitives
import Sodium
import Storage
import Testing
import Threshold
import Wire

@Suite final class CommitteeProofsTests {
  private let directory: String = NSTemporaryDirectory() + "novation-proofs-" + UUID().uuidString

  deinit { try? FileManager.default.removeItem(atPath: directory) }

  private func key(_ generation: UInt32) -> PublicKey { PublicKey(words: (0, 0, 1, UInt64(generation))) }

  /// The store checks no signatures.
  private func commit(_ height: Height, isCertified: Bool, activates generation: UInt32?) -> LedgerCommit {
    let hash = Digest(words: (0, 0, 0, height))
    let header = Header(
      epoch: 0, view: height, height: height, parentHash: .zero, parentView: 0, cutHash: .zero, executedHeight: 0,
      executedRoot: .zero, timestamp: 0, validatorSetHash: .zero, historyRoot: .zero, leader: 0)
    let block = StoredBlock(
      height: height, hash: hash, timestamp: 0, stateRoot: .zero,
      proposal: Proposal(header: header, signature: .zero, cut: []).wireBytes, batches: [],
      certificates: [2], transactions: [], receipts: [])
    let statement = CertificateStatement(
      chain: .zero, epoch: 0, view: height, height: height, headerHash: hash, stateRoot: .zero)
    let certificate = StoredCertificate(height: height, bytes: GroupCertificate(statement, signature: .zero).wireBytes)
    var commit = LedgerCommit(blocks: [block], certificates: isCertified ? [certificate] : [])
    if let generation {
      let succession = KeySuccession(
        generation: generation, oldKey: key(generation - 1), newKey: key(generation), height: 0, committee: [])
      let value = ActivatedSuccession(succession, activatedAt: height).wireBytes
      commit.changes = [
        RecordChange(table: SystemTables().successions.id, key: GenerationKey(generation).wireBytes, value: value)
      ]
    }
    return commit
  }

  /// With a short history, the first key's last block is pruned before anybody knows that it was the last.
  @Test(arguments: [false, true])
  func `LINK-12: the last certified block of each replaced key is found, also after pruning`(isPruned: Bool) throws {
    let store = try LMDBStore(path: directory, chain: .zero, maximumMapSize: 1 << 30)
    let writer = LedgerWriter(store: store, policy: isPruned ? RetentionPolicy(blocks: 1) : RetentionPolicy())
    let activations: [Height: UInt32] = [300: 1, 320: 2, 330: 3]
    for height in Height(1)...600 {
      let isCertified = [3, 4, 17, 301, 308].contains(height) || height > 330
      try writer.commit(
        commit(height, isCertified: isCertified, activates: activations[height]),
        holds: LedgerWriter.Holds(countEnd: isPruned && height.isMultiple(of: 50) ? height : nil))
    }
    #expect((try #require(try store.firstHeight()) > 330) == isPruned)
    let proofs = CommitteeProofs(in: store)
    #expect(try (0...4).map { try proofs.proof(for: $0)?.header.height } == [nil, 17, 308, nil, nil])
  }

  @Test func `REKEY-8: the key of every height is found among hundreds of successions`() throws {
    let store = try LMDBStore(path: directory, chain: .zero, maximumMapSize: 1 << 30)
    var all = LedgerCommit(changes: [
      RecordChange(table: SystemTables().keys.id, key: SystemKey().wireBytes, value: [0])
    ])
    for height in Height(1)...905 {
      let one = commit(height, isCertified: false, activates: height.isMultiple(of: 3) ? UInt32(height / 3) : nil)
      all.blocks += one.blocks
      all.changes += one.changes
    }
    try store.commit(all)
    for height in Height(0)...905 {
      #expect(try LedgerCertificate.groupKey(at: height, in: store) == key(UInt32(height / 3)))
    }
  }
}
