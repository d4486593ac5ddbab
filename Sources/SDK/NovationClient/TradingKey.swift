import ClearingModel
import Platform
import Primitives
import Sodium

/// An Ed25519 key that signs transactions. The secret stays in protected memory and is never printed.
public struct TradingKey: Sendable {
  let key: SigningKey

  /// The key of a 32-byte seed.
  public init(seed: [UInt8]) throws(NovationError) {
    guard let key: SigningKey = SigningKey(seed: seed) else { throw .invalid("a seed has 32 bytes, not \(seed.count)") }
    self.key = key
  }

  /// Reads a file made by `novation key new`. An encrypted one needs `passwordFile`, whose first line is the password,
  /// and blocks for about a second. Either path can be `credential:NAME`, for a systemd credential.
  public init(file: String, passwordFile: String? = nil) throws(NovationError) {
    do throws(KeyError) {
      key = try LoadedKeyFile(try Self.source(file)).open { () throws(KeyError) -> SecretBytes in
        guard let passwordFile else { throw KeyError("the key is encrypted, and no password file was given") }
        return try Password.read(from: try Self.source(passwordFile))
      }
    } catch {
      throw .invalid(error.description)
    }
  }

  /// The public key in hexadecimal, which is also the id of the key's main account.
  public var publicKey: String { key.publicKey.hex }

  /// The address of the key's main account, which has a checksum. It is accepted wherever an id is.
  public var address: String { AccountID(key.publicKey).address }

  /// The id of the key's sub-account with a number from 1 to 32; nil for any other number.
  public func subAccount(_ number: Int) -> String? {
    guard (1...Int(Limits.maxSubAccounts)).contains(number) else { return nil }
    return AccountID(subAccount: SubAccountNumber(number), of: AccountID(key.publicKey)).hex
  }

  private static func source(_ text: String) throws(KeyError) -> SecretSource {
    guard let source: SecretSource = SecretSource(text) else { throw KeyError("\"\(printable(text))\" is not a path") }
    return source
  }
}
