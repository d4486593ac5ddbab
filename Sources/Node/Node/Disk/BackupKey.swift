// The key with which a host signs its backups (BACKUP-2).

public import Execution
import Glibc
import Platform
public import Primitives
public import Sodium
import Wire

/// A key that is derived from the identity key, and can do nothing but sign backups.
///
/// The node writes it into its home at every start. The nightly backup reads it there, and so needs neither the identity key nor
/// its password. The file needs no copy, because a backup is checked against the identity's public key.
public struct BackupKey: Sendable {
  public static let fileName: String = "backup.key"
  private static let seedBytes: Int = 32

  private let key: SigningKey
  private let endorsement: BackupSignature.Endorsement

  public var identity: PublicKey { endorsement.identity }

  public init(of identity: SigningKey) {
    let seed = identity.withSeed { SecretBytes(copying: $0) }.derived("novation/backup-key/v1", counter: 0)
    guard let key = SigningKey(seed: seed) else { preconditionFailure("a derived secret has the length of a seed") }
    self.key = key
    endorsement = BackupSignature.Endorsement(of: key.publicKey, by: .ed25519(identity))
  }

  /// The key of this node's present identity: from its home, or else from an identity key that opens without a prompt.
  public init?(of node: NodeSetup) {
    let file = try? node.loadIdentityFile().file
    if let stored = Self(home: node.configuration.node.home), stored.identity == file?.publicKey ?? stored.identity {
      self = stored
      return
    }
    guard let file, !file.isEncrypted || SecretSource(node.configuration.identity.passwordFile) != nil,
      let identity = try? node.loadIdentity()
    else { return nil }
    self.init(of: identity)
  }

  /// Nil if the file is missing or damaged.
  public init?(home: String) {
    guard var bytes = try? FileAccess.read(home + "/" + Self.fileName, limit: 1024) else { return nil }
    defer { explicit_bzero(&bytes, bytes.count) }
    guard let key = bytes.prefix(Self.seedBytes).withUnsafeBytes({ SigningKey(seed: SecretBytes(copying: $0)) }),
      let endorsement = try? WireReader.decode(
        BackupSignature.Endorsement.self, from: Array(bytes.dropFirst(Self.seedBytes))),
      endorsement.key == key.publicKey, endorsement.isValid(scheme: .ed25519)
    else { return nil }
    self.key = key
    self.endorsement = endorsement
  }

  /// Writes the file unless it is there already.
  public func save(home: String) throws {
    guard Self(home: home)?.endorsement != endorsement else { return }
    var bytes = [UInt8](repeating: 0, count: Self.seedBytes) + endorsement.wireBytes
    defer { explicit_bzero(&bytes, bytes.count) }
    key.withSeed { bytes.replaceSubrange(0..<Self.seedBytes, with: $0) }
    try FileAccess.write(bytes, to: home + "/" + Self.fileName, mode: 0o600)
  }

  public func sign(_ scope: BackupSignature.Scope, manifest: Digest, ledger: Digest, accounts: Digest)
    -> BackupSignature
  {
    BackupSignature(
      scope, manifest: manifest, ledger: ledger, accounts: accounts, key: .ed25519(key), endorsement: endorsement)
  }
}
