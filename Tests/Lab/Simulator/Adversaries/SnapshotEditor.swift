// Somebody who can write to a stored backup, and has no key of the network.

import Clearing
import Consensus
import Execution
import Governance
package import Ledger
package import Primitives
package import Sodium
import Wire

/// Moves cash between two accounts, adds a committee of fresh keys to the records, and lets three of them vote for the new root.
/// The copy is consistent in itself: its checksums, its root and its votes all hold, and it has no group certificate.
package struct SnapshotEditor {
  package struct Unsuitable: Error {}

  private let chain: Digest
  private let forgers: [Signer]

  package init(chain: Digest, scheme: SignatureScheme) {
    self.chain = chain
    forgers = (9001...9004).map { Identities.signer($0, scheme) }
  }

  /// The key with which it would sign a backup.
  package var signer: Signer { forgers[0] }

  /// Writes the edited copy of `source` into the empty `target`.
  package func forge(
    _ source: any LedgerStore, into target: any LedgerStore, moving amount: Amount, from payer: AccountID,
    to payee: AccountID
  ) throws {
    guard let head = try source.head(), let first = try source.firstHeight() else { throw Unsuitable() }
    var records = try source.allRecords()
    try credit(payer, -amount, in: &records)
    try credit(payee, amount, in: &records)
    let committee = try addCommittee(to: &records)
    var tree = StateTree()
    tree.update(records)
    var blocks = try (first...head.height).compactMap { try source.block(at: $0) }
    try vote(on: &blocks[blocks.count - 1], root: tree.root, as: committee)
    let events = try (first...head.height).compactMap { height in
      try source.events(at: height).map { StoredEvents(height: height, bytes: $0) }
    }
    var notes: [String: [UInt8]] = [:]
    for name in [LedgerMeta.history, LedgerMeta.earlierHistory] { notes[name] = try source.meta(name) }
    try target.commit(LedgerCommit(blocks: blocks, changes: records, events: events, meta: notes))
  }

  private func credit(_ account: AccountID, _ amount: Amount, in records: inout [RecordChange]) throws {
    let key = AccountKey(account).wireBytes
    guard let place = records.firstIndex(where: { $0.table == ClearingTable.accounts && $0.key == key }) else {
      throw Unsuitable()
    }
    var record = try WireReader.decode(AccountRecord.self, from: records[place].value ?? [])
    record.cash += amount
    records[place] = RecordChange(table: ClearingTable.accounts, key: key, value: record.wireBytes)
  }

  private func addCommittee(to records: inout [RecordChange]) throws -> Committee {
    guard let place = records.lastIndex(where: { $0.table == GovernanceTable.committees }) else { throw Unsuitable() }
    let number = try WireReader.decode(CommitteeKey.self, from: records[place].key).number + 1
    var record = try WireReader.decode(CommitteeRecord.self, from: records[place].value ?? [])
    record.keys = forgers.map(\.publicKey)
    records.insert(
      RecordChange(table: GovernanceTable.committees, key: CommitteeKey(number).wireBytes, value: record.wireBytes),
      at: place + 1)
    return Committee(chain: chain, epoch: number, keys: record.keys)
  }

  private func vote(on block: inout StoredBlock, root: Digest, as committee: Committee) throws {
    guard var votes = FinalBlock(block)?.certificate, var entry = votes.entries.first else { throw Unsuitable() }
    (votes.kind, votes.epoch, votes.block, votes.stateRoot) = (.state, committee.epoch, block.hash, root)
    let unsigned = votes
    votes.entries = (0..<committee.quorum).map { voter in
      (entry.voter, entry.kind, entry.stateRoot) = (ValidatorIndex(voter), .finalize, .zero)
      entry.signature = unsigned.vote(entry).signed(by: forgers[voter], committee: committee).signature
      return entry
    }
    block.stateRoot = root
    block.certificates = Certificates(final: votes, state: nil).wireBytes
  }
}
