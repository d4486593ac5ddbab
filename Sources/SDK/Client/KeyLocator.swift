// Which key a person means by "alice", "keys/alice.key", "agent:alice" or "credential:trader", and whose account a name is.

import ClearingModel
public import Platform
public import Primitives

public struct KeyLocator: Sendable {
  /// Searched in this order.
  public let keystores: [Keystore]
  /// A socket that is not there: whoever forgets to name a devnet's looks for its keys in vain.
  private let missingSocket: String?

  /// Looks in the key directory of the devnet that the socket belongs to (`D/nodeN/novation.sock` has `D/keys`), then
  /// in `keystore`.
  public init(socket: String?, keystore: Keystore = .standard) {
    guard let socket else {
      keystores = [keystore]
      missingSocket = nil
      return
    }
    let network = FilePaths.directory(of: FilePaths.directory(of: FilePaths.absolute(socket)))
    keystores = [Keystore(directory: (network == "/" ? "" : network) + "/keys"), keystore]
    missingSocket = FileAccess.exists(socket) ? nil : socket
  }

  /// Nil unless the text is "agent:NAME", or an SSH public key whose secret the agent is to have.
  public static func agentKey(_ text: String) throws(KeyError) -> (any KeyHolder)? {
    let name = text.hasPrefix(SSHAgent.prefix) ? String(text.dropFirst(SSHAgent.prefix.count)) : nil
    guard let wanted = SSHKey(lineOrPath: name ?? text)?.fingerprint ?? name else { return nil }
    return try SSHAgent.standard.key(named: wanted)
  }

  /// Nil unless the text is "agent:NAME" or an SSH public key.
  public static func sshKey(_ text: String) throws(KeyError) -> PublicKey? {
    if let key = SSHKey(lineOrPath: text) { return try key.publicKey() }
    return try agentKey(text)?.publicKey
  }

  /// Comments and fingerprints may contain slashes, so the whole name is tried before a sub-account.
  private static func sshAccount(_ text: String) throws(KeyError) -> AccountID? {
    do { return try sshKey(text).map { AccountID($0) } } catch {
      guard let slash = text.lastIndex(of: "/"), let number = SubAccountNumber(text[slash...].dropFirst()),
        (1...Limits.maxSubAccounts).contains(number)
      else { throw error }
      return try sshKey(String(text[..<slash])).map { AccountID(subAccount: number, of: AccountID($0)) }
    }
  }

  /// Of a key in the agent or in a file, without a password or a confirmation.
  public func publicKey(_ text: String) throws(KeyError) -> PublicKey {
    if let key = try Self.sshKey(text) { return key }
    return try load(text).file.publicKey
  }

  /// The file of a path (anything with "/" or ending in ".key"), a credential, or a name in a keystore.
  public func load(_ text: String) throws(KeyError) -> LoadedKeyFile {
    guard let source = SecretSource(text) else { throw KeyError("\"\(printable(text))\" is not a key name or path") }
    if case .path(let path) = source, !path.contains("/"), !path.hasSuffix(".key") {
      guard KeyFile.isName(path), let store = keystores.first(where: { FileAccess.exists($0.path(of: path)) }) else {
        throw KeyError(
          "there is no key named \"\(printable(path))\" in \(keystores.map(\.directory).joined(separator: " or "))",
          hint: missingSocket.map {
            "there is no node at \(printable($0)) either; give --socket to use a devnet's keys"
          }
            ?? "see `novation key list`, or give the path of a key file",
          code: missingSocket == nil ? .failed : .unreachable)
      }
      return try store.load(path)
    }
    return try LoadedKeyFile(source)
  }

  /// The account of an address or a hexadecimal ID. Nil for what may be a name or a path; a mistyped address is neither.
  public func spelledAccount(_ text: String) throws(KeyError) -> AccountID? {
    do {
      return try AccountID(text: TypedID.digits(text))
    } catch {
      // A key may have a name such as "novation1". No name is as long as an address.
      let isKey = KeyFile.isName(text) && keystores.contains { FileAccess.exists($0.path(of: text)) }
      if TypedID.isShortened(text), !isKey {
        throw KeyError("\"\(text)\" is a shortened ID", hint: TypedID.shortenedAdvice)
      }
      guard AccountID.resemblesAddress(text), !isKey, !text.hasSuffix(".key"), !text.contains("/") else { return nil }
      throw KeyError("\"\(printable(text))\" \(error)", hint: "copy it again from its owner")
    }
  }

  /// The account of an address, a hexadecimal ID, a key's name, or the path of a key file, which ends in ".key"; with "/1"
  /// after it, its first sub-account.
  public func account(_ text: String) throws(KeyError) -> AccountID {
    if let id = try Self.sshAccount(text) { return id }
    let isPath = text.hasSuffix(".key")
    if !isPath, let slash = text.lastIndex(of: "/") {
      let main = String(text[..<slash])
      // A sub-account has none of its own.
      guard let number = SubAccountNumber(text[text.index(after: slash)...]),
        (1...Limits.maxSubAccounts).contains(number), main.hasSuffix(".key") || !main.contains("/")
      else {
        throw KeyError(
          "\"\(printable(text))\" is not an account",
          hint: "write a sub-account like alice/1, with a number from 1 to \(Limits.maxSubAccounts)")
      }
      return AccountID(subAccount: number, of: try account(main))
    }
    if let id = try spelledAccount(text) { return id }
    guard isPath || KeyFile.isName(text) else {
      throw KeyError(
        "\"\(printable(text))\" is not an account",
        hint: "give an address, 64 hexadecimal digits, the name of a key, or the path of a key file")
    }
    return AccountID(words: try load(text).file.publicKey.words)
  }
}
