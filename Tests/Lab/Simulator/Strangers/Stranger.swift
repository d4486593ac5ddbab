// What somebody is who has no place among the validators and means harm: it comes to each of them as an observer does, and
// says what it likes. Those who harm observers and their overlay are in `Tests/Checked/Ordering/LongGossipTests`.

import Clearing
import Gossip
import Primitives
import Sodium
import Wire

/// The named strangers, one file each.
public enum StrangerKind: String, CaseIterable, Sendable {
  case invalidFlood, duplicateFlood, unpaidFlood, flashCrowd
  case greedyGateway, forgingGateway

  /// OBS-11: the key under which every validator knows it as a gateway, with the smallest allowance.
  var gatewayKey: NodeKey? {
    switch self {
    case .greedyGateway: NodeKey(words: (1, 0, 0, 0))
    case .forgingGateway: NodeKey(words: (2, 0, 0, 0))
    case .invalidFlood, .duplicateFlood, .unpaidFlood, .flashCrowd: nil
    }
  }

  func make(_ tools: StrangerTools) -> any Stranger {
    switch self {
    case .invalidFlood: InvalidFlood(tools)
    case .duplicateFlood: DuplicateFlood(tools)
    case .unpaidFlood: UnpaidFlood(tools)
    case .flashCrowd: FlashCrowd()
    case .greedyGateway: GreedyGateway(tools)
    case .forgingGateway: ForgingGateway(tools)
    }
  }
}

/// Its chance, keys that hold no money, and one that does.
struct StrangerTools {
  let chain: Digest
  var random: SeededRandom
  let poor: [Signer]
  let paying: Signer

  func transfer(by signer: Signer, to: Signer, nonce: UInt64, at wall: Timestamp) -> [UInt8] {
    var transaction = Transaction(
      chain: chain, signer: signer.publicKey, nonce: Nonce.make(time: wall, random: nonce),
      expiry: wall + 60 * Duration64.second, actions: [.transfer(to: AccountID(to.publicKey), amount: 1)])
    transaction.signature = signer.sign(transaction.signingBytes)
    return transaction.wireBytes
  }
}

protocol Stranger: AnyObject {
  /// What it says to each validator now; ten times a second.
  func speaks(at wall: Timestamp) -> [[UInt8]]
}
