// Which vault a command means, and through which Ethereum node it reads it.

import ArgumentParser
import Client
import CommandKit
import Ethereum
import Platform

struct VaultOptions: ParsableArguments {
  private static let addressVariable: String = VaultVariables.address
  private static let urlVariable: String = VaultVariables.url

  @Option(
    help: ArgumentHelp("The vault's address on Ethereum; \(addressVariable) sets the default.", valueName: "address"))
  var vault: String?
  @Option(
    help: ArgumentHelp(
      "JSON-RPC endpoint of an Ethereum node. \(urlVariable) sets the default; use that if the URL has an API key.",
      valueName: "url"))
  var ethereum: String?
  @Option(help: ArgumentHelp("The chain ID that the Ethereum node must have; 1 is the main network.", valueName: "id"))
  var ethereumChain: UInt64 = 1

  func validate() throws { _ = try open() }

  func open() throws -> VaultContract {
    let addressText = try Self.value(vault, "--vault", Self.addressVariable)
    let urlText = try Self.value(ethereum, "--ethereum", Self.urlVariable)
    do {
      return VaultContract(
        at: try EthereumAddress(addressText.text), onChain: ethereumChain, through: try EthereumURL(urlText.text))
    } catch let fault as EthereumAddress.Fault {
      // The text is not repeated, because it may be the URL in the wrong place.
      throw ValidationError("\(addressText.origin) \(fault).")
    } catch {
      throw ValidationError("\(urlText.origin) is not a URL: \(error).")
    }
  }

  private static func value(_ given: String?, _ option: String, _ variable: String) throws -> (
    text: String, origin: String
  ) {
    if let given { return (given, option) }
    guard let inherited = VaultVariables.value(of: variable) else {
      throw ValidationError("Give \(option), or set \(variable).")
    }
    return (inherited, variable)
  }
}
