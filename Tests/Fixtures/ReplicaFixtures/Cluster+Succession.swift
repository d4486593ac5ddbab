import Clearing
import Consensus
import Execution
import Foundation
import Gossip
import Governance
import Ledger
import Primitives
import Replica
import ReplicaCluster
import Sodium
import TestSupport
import Testing
import Threshold
import Wire

extension Cluster {
  /// Signed by the identity of a node.
  func transaction(of node: Int, _ actions: [Action]) -> [UInt8] {
    let key = key(node)
    var transaction = Transaction(
      chain: genesis.chain, signer: key, nonce: Nonce.make(time: moment.wall, random: random.next()),
      expiry: moment.wall + 60 * Duration64.second, mode: .bestEffort, actions: actions)
    transaction.signature = Signer.standIn(key).sign(transaction.signingBytes)
    return transaction.wireBytes
  }
}
