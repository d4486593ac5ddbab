// What commands and services sign with, wherever the secret is.

public import Primitives
public import Sodium

/// An Ed25519 key in this process, or in another that may ask a person first.
public protocol KeyHolder: Sendable {
  var publicKey: PublicKey { get }

  /// A valid signature. It blocks for at most `lifetime` nanoseconds, after which the message is of no use.
  func signature(of message: [UInt8], lifetime: Int64) throws(CommandFailure) -> Signature
}

extension SigningKey: KeyHolder {
  public func signature(of message: [UInt8], lifetime: Int64) -> Signature { sign(message) }
}
