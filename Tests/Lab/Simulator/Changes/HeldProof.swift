// Lets a script choose the moment of a hand-over. From version 5 the successors take over as soon as the last of them has proven
// its share, so the network holds back the newcomer's proof until the script is ready.

import Execution
import Primitives
import Replica
import Sodium
import Threshold
import Wire

package final class HeldProof {
  private unowned let simulation: Simulation
  private let newcomer: SimulatedHost
  private var message: PeerMessage?

  /// Holds the proof from now on. The hand-over fails if it is not released within the long wait of CHANGE-3.
  package init(of newcomer: SimulatedHost, in simulation: Simulation) {
    self.simulation = simulation
    self.newcomer = newcomer
    simulation.heldProof = self
  }

  /// Whether the hand-over lacks nothing else in the final state of `host`.
  package func isAwaited(at host: SimulatedHost) -> Bool {
    guard message != nil, let system = host.process?.replica.system else { return false }
    return system.finalKeys.running?.silent == [newcomer.signer.publicKey] && system.haveSuccessorsCommitteeKeys
  }

  /// Every validator that is up gets the proof at once.
  package func release() {
    simulation.heldProof = nil
    guard let message else { return }
    for host in simulation.honest where host.process?.replica.index != nil {
      let sender = simulation.number(of: newcomer.identity, at: host)
      simulation.schedule(.message(from: sender, message.wireBytes), for: host, after: 0)
    }
  }

  /// Whether a message that is about to be sent is the proof, which is then kept.
  func takes(_ sent: PeerMessage, from sender: Int) -> Bool {
    guard sender == newcomer.number, case .transaction(let entry) = sent,
      case .proofOfLife? = KeyMessageEnvelope.decode(entry)?.body
    else { return false }
    message = sent
    return true
  }
}
