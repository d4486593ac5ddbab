// How a name on the command line becomes an account.

import Client
import Platform
import Primitives
import Sodium
import TestSupport
import Testing

@Suite struct KeyLocatorTests {
  @Test func namesOfADevnetAreFoundFromItsSocket() throws {
    let key = try #require(SigningKey(seed: [UInt8](repeating: 7, count: 32)))
    let directory = TemporaryDirectory()
    try Keystore(directory: directory.path + "/keys").add(.clear(key, name: "alice"))
    let empty = Keystore(directory: directory.path + "/none")
    let locator = KeyLocator(socket: directory.path + "/node0/novation.sock", keystore: empty)
    let account = AccountID(words: key.publicKey.words)
    #expect(try locator.account("alice") == account)
    #expect(try locator.account(account.hex) == account)
    let path = directory.path + "/keys/alice.key"
    #expect(try locator.account(path) == account)
    #expect(try locator.account(path + "/2") == locator.account("alice/2"))
    #expect(throws: KeyError.self) { try locator.account("alice/1/2") }
    // The node is not there either, and its network may have the key.
    let error = #expect(throws: KeyError.self) { try locator.account("carol") }
    #expect(error?.code == .unreachable)
    #expect(throws: KeyError.self) { try locator.account("../alice") }
  }
}
