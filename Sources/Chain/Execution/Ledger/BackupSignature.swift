// What a host writes beside each of its backups, so that it knows them again (BACKUP-2).

public import Primitives
public import Sodium
public import Wire

/// A backup key's signature on a backup's files, with the identity key's endorsement of that backup key.
///
/// The identity key is not used directly, because the nightly backup must run without it and without its password.
public struct BackupSignature: Hashable, Sendable, WireCodable {
  /// An identity key's statement that another key signs its backups.
  public struct Endorsement: Hashable, Sendable, WireCodable {
    public let identity: PublicKey
    public let key: PublicKey
    private let signature: Signature

    public init(of key: PublicKey, by identity: Signer) {
      self.identity = identity.publicKey
      self.key = key
      signature = identity.sign(Self.message(key))
    }

    public func isValid(scheme: SignatureScheme) -> Bool { scheme.verify(signature, Self.message(key), by: identity) }

    private static func message(_ key: PublicKey) -> [UInt8] { Array("novation/backup-key/v1".utf8) + key.bytes }

    public func encode(to writer: inout WireWriter) {
      writer.write(identity)
      writer.write(key)
      writer.write(signature)
    }

    public init(from reader: inout WireReader) throws(WireError) {
      identity = try reader.readBytes32()
      key = try reader.readBytes32()
      signature = try reader.readSignature()
    }
  }

  /// What the signer vouches for.
  public enum Scope: UInt8, Sendable {
    /// It has written the files itself.
    case files
    /// It has only compared the last block and the state with its ledger.
    case state
  }

  private static let magic: [UInt8] = Array("novation-backup-signature/1\n".utf8)

  public let scope: Scope
  /// The digest of the manifest, which names the chain, the block, the state root and the digests of the history files.
  public let manifest: Digest
  /// The digests of the ledger's file and of the account history's. The latter is zero if there is no such file.
  public let ledger: Digest
  public let accounts: Digest
  private let endorsement: Endorsement
  private let signature: Signature

  public init(_ scope: Scope, manifest: Digest, ledger: Digest, accounts: Digest, key: Signer, endorsement: Endorsement)
  {
    self.scope = scope
    self.manifest = manifest
    self.ledger = ledger
    self.accounts = accounts
    self.endorsement = endorsement
    signature = key.sign(Self.message(scope, manifest, ledger, accounts))
  }

  /// The identity that has signed the three digests, or nil if a signature is invalid. Anybody can sign, so the caller must
  /// know this key from elsewhere.
  public func signer(scheme: SignatureScheme) -> PublicKey? {
    let isSigned = scheme.verify(signature, Self.message(scope, manifest, ledger, accounts), by: endorsement.key)
    return isSigned && endorsement.isValid(scheme: scheme) ? endorsement.identity : nil
  }

  private static func message(_ scope: Scope, _ manifest: Digest, _ ledger: Digest, _ accounts: Digest) -> [UInt8] {
    magic + [scope.rawValue] + manifest.bytes + ledger.bytes + accounts.bytes
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(raw: Self.message(scope, manifest, ledger, accounts))
    writer.write(endorsement)
    writer.write(signature)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    guard try reader.read(raw: Self.magic.count) == Self.magic else { throw reader.invalid("backup signature") }
    guard let scope = Scope(rawValue: try reader.read(UInt8.self)) else { throw reader.invalid("scope") }
    self.scope = scope
    manifest = try reader.readBytes32()
    ledger = try reader.readBytes32()
    accounts = try reader.readBytes32()
    endorsement = try Endorsement(from: &reader)
    signature = try reader.readSignature()
  }
}
