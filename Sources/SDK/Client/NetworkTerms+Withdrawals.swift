// Withdrawals, and the check of a destination that a vault is to pay (VAULT-3).

public import ClearingModel
import Ethereum
public import Platform
public import Primitives

extension NetworkTerms {
  /// The name of the source that is a network's vault. Its successors append a hyphen and a number.
  public static let vaultSource: String = "usdc-vault"

  public static func isVault(named name: String) -> Bool { name == vaultSource || name.hasPrefix(vaultSource + "-") }

  public func isVault(_ source: SourceID) -> Bool {
    sources.indices.contains(Int(source)) && Self.isVault(named: sources[Int(source)])
  }

  /// The network takes any destination. A vault pays whatever address it names, so a mistyped one is refused here.
  public func withdrawal(of amount: Amount, to destination: String, source name: String?) throws(CommandFailure)
    -> Action
  {
    let source = try source(name)
    do {
      if isVault(source) { _ = try EthereumAddress(destination) }
    } catch {
      throw CommandFailure(
        .failed, "the destination \"\(printable(destination))\" \(error)",
        hint: "the vault pays USDC on Ethereum; copy the address again from your wallet")
    }
    return .withdraw(amount: amount, destination: Array(destination.utf8), source: source)
  }
}
