// An SSH public key of any algorithm, and the names by which people know it.

import FoundationEssentials
public import Platform
public import Primitives
import Sodium

public struct SSHKey: Equatable, Sendable {
  static let ed25519: String = "ssh-ed25519"

  let blob: [UInt8]
  public let comment: String

  public var algorithm: String {
    var fields = SSHFields(blob)
    return String(decoding: fields.string()?.prefix(64) ?? [], as: UTF8.self)
  }

  /// As `ssh-add -l` prints it.
  public var fingerprint: String {
    "SHA256:" + Data(SHA256.hash(blob).bytes).base64EncodedString().prefix { $0 != "=" }
  }

  /// Throws for any algorithm but plain Ed25519.
  public func publicKey() throws(KeyError) -> PublicKey {
    if let key = SSHFields.ed25519(blob).flatMap({ PublicKey($0) }) { return key }
    throw KeyError(
      "the key \(fingerprint) is of type \(printable(algorithm)), but only \(Self.ed25519) keys can sign",
      hint: algorithm.hasPrefix("sk-")
        ? "a FIDO key signs in a format of its own; use an Ed25519 key in the token's OpenPGP or PIV slot"
        : "make one with `ssh-keygen -t ed25519`")
  }

  /// AGENT-1. A name that is a key or a fingerprint is never taken for a comment, which could say anything.
  public func hasName(_ name: String) -> Bool {
    if let account = try? AccountID(text: name) { return (try? publicKey()).map { AccountID($0) } == account }
    return name == (name.hasPrefix("SHA256:") ? fingerprint : comment)
  }
}

extension SSHKey {
  init?(lineOrPath text: String) {
    let file = text.hasSuffix(".pub") ? try? FileAccess.read(TypedPath.expandingHome(text), limit: 16 << 10) : nil
    self.init(line: file.map { String(decoding: $0, as: UTF8.self) } ?? text)
  }

  /// From a line of a .pub file or of `ssh-add -L`.
  public init?(line: String) {
    let words = line.split(maxSplits: 2, whereSeparator: \.isWhitespace).map(String.init)
    guard words.count >= 2, let data = Data(base64Encoded: words[1]) else { return nil }
    self.init(blob: Array(data), comment: words.count > 2 ? words[2] : "")
    guard algorithm == words[0] else { return nil }
  }
}
