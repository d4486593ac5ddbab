// The vault that the environment names, for commands whose main subject is something else.

package import ClearingModel
package import Client
import Ethereum
import Glibc
package import Platform

package enum VaultVariables {
  package static let address: String = "NOVATION_VAULT"
  package static let url: String = "NOVATION_ETHEREUM"

  /// Nil if it is unset or empty.
  package static func value(of variable: String) -> String? {
    getenv(variable).map { String(cString: $0) }.flatMap { $0.isEmpty ? nil : $0 }
  }

  /// Nil unless both are set. Any Ethereum chain will do, because the caller checks that the vault names its network.
  package static func vault() throws(CommandFailure) -> VaultContract? {
    guard let addressText = value(of: address), let urlText = value(of: url) else { return nil }
    do {
      return VaultContract(at: try EthereumAddress(addressText), onChain: nil, through: try EthereumURL(urlText))
    } catch let fault as EthereumAddress.Fault {
      throw CommandFailure(.usage, "\(address) \(fault)")
    } catch {
      throw CommandFailure(.usage, "\(url) is not a URL: \(error)")
    }
  }
}

extension SubmitArguments {
  /// Refuses a withdrawal that the vault could never pay. It reads nothing for other actions, or under --no-strict.
  package func checkVaultWithdrawals(in actions: [Action], terms: NetworkTerms) async throws(CommandFailure) {
    let withdrawals = VaultGuard.withdrawals(in: actions, terms: terms)
    guard strictness.isStrict, !withdrawals.isEmpty else { return }
    guard let vault = try VaultVariables.vault() else {
      throw CommandFailure(
        .failed, "nothing was signed: only the vault can tell whether it would pay this withdrawal",
        hint: "set \(VaultVariables.address) and \(VaultVariables.url), as for a deposit; or add --no-strict")
    }
    let progress = Progress("reading the vault")
    defer { progress.finish() }
    try await VaultGuard(vault).check(withdrawals, terms: terms)
  }
}
