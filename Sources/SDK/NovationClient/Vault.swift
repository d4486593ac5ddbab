import Client
import Ethereum

/// A network's vault on Ethereum. A `Trader` reads it before it signs a withdrawal, and refuses one that could never be paid.
public struct Vault: Sendable {
  let withdrawalGuard: VaultGuard

  /// `ethereum` is the URL of an Ethereum node. Nothing is read yet.
  public init(address: String, ethereum: String) throws(NovationError) {
    do {
      let contract = VaultContract(at: try EthereumAddress(address), onChain: nil, through: try EthereumURL(ethereum))
      withdrawalGuard = VaultGuard(contract)
    } catch let fault as EthereumAddress.Fault {
      throw .invalid("the vault's address \(fault)")
    } catch {
      throw .invalid("the Ethereum node's URL is not valid: \(error)")
    }
  }
}
