// Lets a test choose the moment of a hand-over. From version 5 the successors take over as soon as the last of them has proven its
// share, so the newcomer's proof is held back until the test is ready.

import Execution
import Primitives
import Replica
import ReplicaCluster
import Testing
import Threshold
import Wire

final class WithheldProof {
  private let cluster: Cluster
  private let newcomer: Int
  private var message: PeerMessage?

  /// Takes over `cluster.forge` until `release`.
  init(of newcomer: Int, in cluster: Cluster) {
    self.cluster = cluster
    self.newcomer = newcomer
    cluster.forge = { [self] sent, from, _ in
      guard from == newcomer, case .transaction(let entry) = sent,
        case .proofOfLife? = KeyMessageEnvelope.decode(entry)?.body
      else { return sent }
      message = sent
      return nil
    }
  }

  /// Runs until the hand-over lacks nothing else on any node that is up.
  func awaitOthers() throws {
    let isAwaited = cluster.run(for: 60 * Duration64.second) {
      message != nil && cluster.nodes.allSatisfy { $0.replica?.inPlace(awaitsOnlyTheProof) ?? true }
    }
    try #require(isAwaited)
  }

  /// Every validator that is up gets the proof in the cluster's next steps.
  func release() {
    cluster.forge = { sent, _, _ in sent }
    guard let message else { return }
    for node in cluster.nodes.indices where cluster.nodes[node].replica?.index != nil {
      cluster.push(node, .message(from: cluster.number(of: newcomer, at: node), message.wireBytes), after: 0)
    }
  }

  private func awaitsOnlyTheProof(_ replica: Replica) -> Bool {
    let resharing = replica.keySchedule.running
    guard case .life? = resharing?.phase else { return false }
    return resharing?.silent == [cluster.key(newcomer)] && replica.system.haveSuccessorsCommitteeKeys
  }
}
