// The ways to name a public key on the command line.

import Client
import Platform
import Primitives
import Sodium

extension PublicKey {
  /// A command's argument. With `socket`, a devnet's keys have names too.
  package init(argument text: String, socket: String? = nil) throws {
    guard let key = PublicKey(hex: try Self.spelledOut(text, socket: socket)), Ed25519.agreementKey(of: key) != nil
    else {
      throw CommandFailure(
        .failed, "\"\(printable(text))\" is not a valid public key",
        hint:
          "give the 64 hexadecimal digits that `novation init` or `novation key show` prints, agent:NAME, or an SSH .pub file"
      )
    }
    self = key
  }

  /// The hexadecimal digits of an SSH key, an address or a key file. Any other text stays as it is, for the caller to refuse.
  package static func spelledOut(_ text: String, socket: String? = nil) throws -> String {
    let locator = KeyLocator(socket: socket)
    if let key = try KeyLocator.sshKey(text) { return key.hex }
    if let account = try locator.spelledAccount(text) { return account.hex }
    if text.hasSuffix(".key") || text.contains("/") { return try locator.publicKey(text).hex }
    return (try? locator.publicKey(text))?.hex ?? text
  }
}
