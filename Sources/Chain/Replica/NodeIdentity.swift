// Who a node is, and on which chain.

import Clearing
import Primitives
import Sodium
import Wire

struct NodeIdentity {
  /// Hash of the genesis.
  let chain: Digest
  let signer: Signer
  let scheme: SignatureScheme

  var key: PublicKey { signer.publicKey }

  /// A signed transaction of this node that expires in a minute. `random` tells apart those made at the same time.
  func transaction(_ action: Action, random: UInt64, at time: Timestamp) -> [UInt8] {
    var transaction: Transaction = Transaction(
      chain: chain, signer: key, nonce: Nonce.make(time: time, random: random),
      expiry: time.saturatingAdding(Duration64.minute), actions: [action])
    transaction.signature = signer.sign(transaction.signingBytes)
    return transaction.wireBytes
  }
}
