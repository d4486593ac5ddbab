// Gathers what can vouch for a backup, and tells the operator what is missing (BACKUP-1).

import Execution
import Ledger
public import Node
import Platform
public import Primitives
import Sodium
import Storage

/// What an operator has given on the command line. A node adds its key, its ledger and its stored invitation.
public struct BackupVouchers: Sendable {
  private let signer: PublicKey?
  let named: (block: Digest, stateRoot: Digest)?
  let invitation: InvitationFile?

  public init(
    signer: PublicKey? = nil, named: (block: Digest, stateRoot: Digest)? = nil, invitation: InvitationFile? = nil
  ) {
    self.signer = signer
    self.named = named
    self.invitation = invitation
  }

  /// Throws if the backup was altered after it was signed, or is contradicted. Its ledger must have been verified.
  func verdict(on backup: StoredBackup, for node: NodeSetup?, _ progress: (String) -> Void) throws
    -> BackupTrust.Verdict
  {
    var trust = BackupTrust()
    trust.signers = Set([signer, node.flatMap(Self.identity)].compactMap(\.self))
    trust.named = named
    trust.invitation = try trustPoint(chain: backup.chain, for: node)
    let ledger = node.flatMap {
      try? NodeHome.openLedger($0.configuration.node.home + "/ledger", chain: backup.chain).store
    }
    defer { ledger?.close() }
    trust.ledger = ledger
    let signedBy = try backup.verifiedSigner(progress)
    let store = try backup.openLedger()
    defer { store.close() }
    let verdict = try trust.verdict(on: store, signer: signedBy, scheme: .ed25519)
    guard case .contradicted(let source) = verdict else { return verdict }
    throw NodeError(
      "\(backup.directory) may be forged: \(source) has another block or state than its block \(backup.manifest.height); use another backup"
    )
  }

  /// The given invitation, or else the node's stored one if that is still valid.
  func trustPoint(chain: Digest, for node: NodeSetup?) throws -> TrustPoint? {
    if let invitation {
      try invitation.check(chain: chain)
      return invitation.invitation.point
    }
    guard let node,
      let stored = try? InvitationFile(reading: InvitationFile.path(besideGenesis: node.configuration.node.genesis)),
      (try? stored.check(chain: chain)) != nil
    else { return nil }
    return stored.invitation.point
  }

  /// Why nothing vouches for a backup, and what would.
  func lack(of backup: StoredBackup, for node: NodeSetup?) -> String {
    let invitation = "--invitation with a new file from `novation invite` on a node that you trust"
    let named =
      "--block and --state-root with the values of block \(backup.manifest.height) from such a node or from your records"
    let start = "nothing vouches for \(backup.directory): "
    guard let signedBy = try? backup.signature()?.signer(scheme: .ed25519) else {
      return start + "it is not signed, as no backup of release 0.6.0 or earlier is. Give \(invitation), or \(named)"
    }
    if let node, Self.identity(of: node) == nil, node.isIdentityWithheld {
      return start + "only root can read this host's key, to compare it with the signature. Run this with sudo"
    }
    // A key is often rotated because it was exposed, so a retired one vouches only if the operator says so.
    if (try? node?.identityFiles().hasRetired(signedBy)) == true {
      return start
        + "it is signed by a key that this host has retired. Give --signer \(signedBy.hex) unless a thief of that "
        + "key could have changed the backup, or else \(invitation)"
    }
    let mismatch = node != nil || signer != nil ? "which is not the trusted key" : "but anybody can sign a backup"
    return start
      + "it is signed by \(signedBy.hex), \(mismatch). Give --signer with the public identity key of the host that "
      + "made it, as your records have it, or \(invitation)"
  }

  /// The service's user cannot read the key file, but the backup key in the node's home names the same identity.
  static func identity(of node: NodeSetup) -> PublicKey? {
    (try? node.loadIdentityFile().file.publicKey) ?? BackupKey(home: node.configuration.node.home)?.identity
  }
}

extension BackupTrust.Verdict {
  /// What vouches for the backup, for people; nil if nothing does yet.
  var voucher: String? {
    switch self {
    case .signed(let key): "the signature of \(key.hex)"
    case .named: "the given block and state root"
    case .inLedger: "this node's ledger"
    case .invited: "the invitation"
    case .beforeInvitation, .contradicted, .unvouched: nil
    }
  }
}
