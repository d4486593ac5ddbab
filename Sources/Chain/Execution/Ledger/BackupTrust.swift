// Decides whether anything outside a backup vouches for its state (BACKUP-1).

import Consensus
import Governance
public import Ledger
public import Primitives
public import Sodium
import Wire

/// What a host knows without looking into a backup.
///
/// Whoever edits a backup can also add a committee of fresh keys to its records, and let those vote for the new root. So the
/// votes and certificates in a backup show only that it is not damaged.
public struct BackupTrust {
  public enum Verdict: Hashable, Sendable {
    /// A trusted identity has signed it.
    case signed(PublicKey)
    /// The operator has named its block and state root.
    case named
    /// The host's own ledger has its block and state root.
    case inLedger
    /// Its state is the invitation's, or a later one that the invitation's validators have signed.
    case invited
    /// It lies before the invitation's block. A node may start from it unconfirmed, since the blocks in between will tell.
    case beforeInvitation
    /// The source that is named has another block or state at this height.
    case contradicted(by: String)
    case unvouched
  }

  /// The identity keys whose signatures count.
  public var signers: Set<PublicKey> = []
  public var named: (block: Digest, stateRoot: Digest)?
  /// Of an invitation that has not expired.
  public var invitation: TrustPoint?
  /// The host's own ledger.
  public var ledger: (any LedgerStore)?

  public init() {}

  /// The caller must have checked that the backup's records have its last block's state root.
  ///
  /// - Parameter signer: The identity whose valid signature covers the backup's files, if there is one.
  public func verdict(on backup: any LedgerStore, signer: PublicKey?, scheme: SignatureScheme) throws(StoreError)
    -> Verdict
  {
    guard let head = try backup.head() else { return .unvouched }
    let invited = try invitation.map { point throws(StoreError) in try Self.verdict(of: point, on: backup, head, scheme)
    }
    if invited == .conflicting { return .contradicted(by: "the invitation") }
    if let named, named != (head.hash, head.stateRoot) { return .contradicted(by: "--block with --state-root") }
    if let signer, signers.contains(signer) || Mutant.has(.backupSignerUnchecked) { return .signed(signer) }
    if named != nil { return .named }
    // The ledger may be damaged, which is a reason to restore.
    let own = try? ledger?.vouchingBlock(at: head.height)
    if let own, own.hash == head.hash, own.stateRoot == head.stateRoot { return .inLedger }
    if invited == .vouched { return .invited }
    if own != nil { return .contradicted(by: "this node's ledger") }
    if Mutant.has(.backupVouchesForItself) { return .invited }
    return invited == .earlier ? .beforeInvitation : .unvouched
  }

  private static func verdict(
    of point: TrustPoint, on backup: any LedgerStore, _ head: LedgerHead, _ scheme: SignatureScheme
  ) throws(StoreError) -> TrustPoint.Verdict {
    let block = try backup.block(at: head.height).flatMap { FinalBlock($0) }
    // The votes name the block by its hash, and only the header ties that hash to a height.
    let isWhole = block.map {
      $0.proposal.header.hash(chain: point.chain) == head.hash && $0.proposal.header.height == head.height
    }
    let votes = isWhole == true ? block?.stateCertificate : nil
    var voters: [PublicKey] = []
    if let votes,
      let bytes = try backup.record(table: GovernanceTable.committees, key: CommitteeKey(votes.epoch).wireBytes)
    {
      voters = (try? WireReader.decode(CommitteeRecord.self, from: bytes))?.keys ?? []
    }
    return point.verdict(
      height: head.height, block: head.hash, stateRoot: head.stateRoot, votes: votes, voters: voters, scheme: scheme)
  }
}
