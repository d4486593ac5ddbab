// Grows a chain quickly, for tests that need a certain height.

import Clearing
import Foundation
import Glibc
import Primitives
import Sodium
import Testing
import Wire

/// Sends one small transfer after another from maker1 to maker2. It signs them itself, because starting the executable for
/// each would cost more than the block does.
struct BlockProducer {
  private let api: API
  private let chain: Digest
  private let payer: SigningKey
  private let payee: AccountID
  /// How far the nodes' clocks are ahead.
  var clockAhead: Timestamp = 0

  /// `directory` is that of a devnet in which the node with the home `node` runs.
  init(directory: String, node: String = "node0") throws {
    api = API(socket: "\(directory)/\(node)/novation.sock")
    chain = try #require(Digest(hex: api.status["chainId"].text))
    payer = try SigningKey.read(directory + "/keys/maker1.key")
    payee = AccountID(try SigningKey.read(directory + "/keys/maker2.key").publicKey)
  }

  /// Whether a transfer became final at `height` or above.
  func reaches(_ height: Int) -> Bool {
    Moment.wait(every: 0.001) {
      let answer: Answer = api.post("/v1/transactions", type: "application/octet-stream", transfer())
      if answer.status != 200 { usleep(50_000) }
      return answer.json["height"].integer >= height
    }
  }

  func transfer(clientID: UInt64? = nil) -> [UInt8] {
    signed([.transfer(to: payee, amount: 1)], by: payer, clientID: clientID)
  }

  func signed(_ actions: [Action], by key: SigningKey, clientID: UInt64? = nil) -> [UInt8] {
    let now: Timestamp = Timestamp(Date().timeIntervalSince1970 * 1e9) + clockAhead
    var transaction: Transaction = Transaction(
      chain: chain, signer: key.publicKey, nonce: Nonce.make(time: now, random: SecureRandom.uint64()),
      expiry: now + 60 * Duration64.second, clientID: clientID, actions: actions)
    transaction.signature = key.sign(transaction.signingBytes)
    return transaction.wireBytes
  }
}

extension Devnet {
  /// Makes blocks until `node` has stored one above `height`.
  func grow(beyond height: Int, on node: Int, location: SourceLocation = #_sourceLocation) throws {
    let isStored: Bool =
      try BlockProducer(directory: directory).reaches(height + 1)
      && Moment.wait { api(node).status["storedHeight"].integer > height }
    try #require(isStored, logs(), sourceLocation: location)
  }
}
