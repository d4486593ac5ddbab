// A call of the vault or its token, as the commands print it for a wallet.

import Client
import CommandKit
import Ethereum
import Platform
import VaultServices

/// One transaction to send, with no ether.
struct CallDocument: Encodable {
  let function: String
  let to: String
  let data: String
  let chainId: UInt64

  init(_ call: VaultCall, onChain chain: UInt64) {
    function = call.function
    to = call.contract.description
    data = EthereumRPC.text(of: call.data)
    chainId = chain
  }

  /// The data stays on one line however narrow the screen is, so that it can be copied.
  func show(step: Int, _ purpose: String) {
    Terminal.output.line("\n\(step). \(purpose)\nto    \(to)\ndata  \(data)")
  }
}
