// Whether the certificates that a ledger holds match its state. The keys come from the ledger itself, so this finds damage and
// never a forgery: a ledger from elsewhere needs something outside it to vouch for it (BACKUP-1).

public import Consensus
public import Execution
import Governance
import Ledger
public import Primitives
import Sodium
public import Storage
import Threshold
import Wire

public enum LedgerCertificate {
  /// The group key that certifies a block of the ledger; nil before key generation is through.
  public static func groupKey(at height: Height, in store: LMDBStore) throws -> PublicKey? {
    guard let bytes = try store.record(table: SystemTables().keys.id, key: SystemKey().wireBytes) else { return nil }
    // Read second, so that a succession committed between the two reads is among them.
    return try StoredSuccessions(in: store).groupKey(at: height)
      ?? (try? WireReader.decode(KeyScheduleRecord.self, from: bytes))?.schedule.active?.groupKey
  }

  /// The validators that signed as this committee; nil for one that the ledger does not know.
  public static func committee(_ number: Epoch, in store: LMDBStore, genesis: Genesis?) throws -> Committee? {
    if let genesis, number == genesis.committee.epoch { return genesis.committee }
    guard let bytes = try store.record(table: GovernanceTable.committees, key: CommitteeKey(number).wireBytes),
      let record = try? WireReader.decode(CommitteeRecord.self, from: bytes),
      (1...ConsensusLimits.validators).contains(record.keys.count)
    else { return nil }
    return Committee(chain: store.chain, epoch: number, keys: record.keys)
  }

  /// What is wrong with what proves the newest block; nil when a quorum of its committee signed its state, and what the
  /// group signed last is what the ledger holds. `genesis` is nil for a backup that is checked away from its node.
  public static func fault(in store: LMDBStore, genesis: Genesis?) throws -> String? {
    guard let head = try store.head(), head.height > genesis?.base ?? 0 else { return nil }
    guard let block = try store.block(at: head.height) else { return "block \(head.height) is missing" }
    // Nobody has proposed the block that stands for a resumed genesis.
    if genesis == nil, block.proposal.isEmpty, try store.firstHeight() == head.height { return nil }
    guard let held = try? WireReader.decode(Certificates.self, from: block.certificates),
      let votes = held.stateVotes(of: block.hash)
    else {
      return "no quorum signed the state at height \(head.height)"
    }
    guard votes.kind == .state, votes.block == block.hash, votes.stateRoot == block.stateRoot else {
      return "the votes at height \(head.height) are for another block or state"
    }
    guard let committee = try committee(votes.epoch, in: store, genesis: genesis) else {
      return "the votes at height \(head.height) are from committee \(votes.epoch), which is not in the ledger"
    }
    guard votes.verify(committee: committee, scheme: .ed25519) else {
      return "the votes at height \(head.height) do not form a valid quorum certificate"
    }
    guard let stored = try store.latestCertificate() else { return nil }
    return try fault(of: stored, in: store)
  }

  /// What is wrong with a 64-byte certificate.
  static func fault(of stored: StoredCertificate, in store: LMDBStore) throws -> String? {
    let height = stored.height
    guard let certificate = try? WireReader.decode(GroupCertificate.self, from: stored.bytes) else {
      return "the certificate at height \(height) cannot be decoded"
    }
    guard let block = try store.block(at: height) else { return "certified block \(height) is missing" }
    guard certificate.headerHash == block.hash, certificate.stateRoot == block.stateRoot else {
      return "the certificate at height \(height) is for another block or state"
    }
    guard let key = try groupKey(at: height, in: store) else {
      return "a block is certified, but the state has no group key"
    }
    guard certificate.verify(chain: store.chain, groupKey: key) else {
      return "the certificate at height \(height) has an invalid group signature"
    }
    return nil
  }
}
