// For which account a key signs.

package import ArgumentParser
import Clearing
import Client
package import Primitives

package struct SubAccountOption: ParsableArguments {
  @Option(help: "Number of the sub-account to act for. (default: the main account)") package var subaccount: UInt8?

  package init() {}

  package func validate() throws {
    if let subaccount, !(1...Limits.maxSubAccounts).contains(subaccount) {
      throw ValidationError("--subaccount is \(subaccount), but must be from 1 to \(Limits.maxSubAccounts).")
    }
  }

  /// Nil unless a sub-account was named.
  func account(of owner: AccountID) -> AccountID? { subaccount.map { AccountID(subAccount: $0, of: owner) } }
}

package struct PrincipalOption: ParsableArguments {
  @Option(help: "Act for an account that has delegated to this key: a key name, an address or an ID.")
  package var onBehalfOf: String?
  @OptionGroup package var part: SubAccountOption

  package init() {}

  /// Nil for the key's own main account.
  package func account(socket: String?, key: PublicKey) throws -> AccountID? {
    let main = try onBehalfOf.map { try KeyLocator(socket: socket).account($0) }
    return part.account(of: main ?? AccountID(key)) ?? main
  }
}
