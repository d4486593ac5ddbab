// What a validator keeps secret between its starts besides its identity: shares of the group key, sealed under a key that
// only the identity opens. Lies in the home, outside the ledger, so no backup of the ledger holds it.

import Glibc
import Logging
import Platform
public import Primitives
public import Sodium
public import Threshold

public struct SecretsFile {
  public static let name = "shares"
  static let limit = 64 << 10
  private static let magic = Array("novation-shares/1\n".utf8)

  public let path: String
  private let key: SecretBytes
  private let context: [UInt8]

  public init(home: String, identity: SigningKey, chain: Digest) {
    path = home + "/" + Self.name
    key = identity.withSeed { SecretBytes(copying: $0) }.derived("novation/shares-file/v1", counter: 0)
    context = chain.bytes
  }

  /// What was kept. A file that does not open is moved aside, and the other validators repair the share (SHARE-1). Throws
  /// if this account may not read the file: it is probably whole, and the operator should correct its owner.
  func loadOrQuarantine(log: Logger) throws -> ShareKeeper {
    try UnreadableFileWait(log: log).repeating { try loadOrQuarantine(isDiskFaultLasting: $0, log: log) }
  }

  private func loadOrQuarantine(isDiskFaultLasting: Bool, log: Logger) throws -> ShareKeeper {
    do {
      return try load()
    } catch {
      guard access(path, R_OK) == 0, isDiskFaultLasting || !error.isDiskFault else { throw error }
      let aside = path + SetAside.suffix(".damaged-", for: path)
      try FileAccess.move(path, to: aside)
      log.warning(
        "starting without a key share; delete the damaged file, which may still hold secrets",
        metadata: ["reason": "\(error)", "moved to": "\(aside)"])
      return ShareKeeper()
    }
  }

  /// What was kept; nothing where there is no file. Throws for a damaged one.
  public func load() throws -> ShareKeeper {
    guard FileAccess.exists(path) else { return ShareKeeper() }
    let bytes = try FileAccess.read(path, limit: Self.limit)
    let body = Array(bytes.dropFirst(Self.magic.count))
    guard bytes.starts(with: Self.magic), body.count > AEAD.extendedNonceBytes,
      let contents = AEAD.openExtended(
        Array(body.dropFirst(AEAD.extendedNonceBytes)), key: key, nonce: Array(body.prefix(AEAD.extendedNonceBytes)),
        authenticating: context),
      let keeper = ShareKeeper(contents: contents)
    else {
      throw NodeError("\(path) is damaged, or belongs to another identity or chain")
    }
    return keeper
  }

  /// The bytes of the file.
  func seal(_ contents: SecretBytes) -> [UInt8] {
    let nonce = SecureRandom.bytes(AEAD.extendedNonceBytes)
    let sealed = contents.withBytes { AEAD.sealExtended($0, key: key, nonce: nonce, authenticating: context) }
    return Self.magic + nonce + sealed
  }

  /// Durable when this returns.
  static func write(_ sealed: [UInt8], to path: String) throws { try FileAccess.write(sealed, to: path, mode: 0o600) }
}
