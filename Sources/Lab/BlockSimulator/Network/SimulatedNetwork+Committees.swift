// LINK-12: the proofs of past committees that a node serves with its successions.

public import ChainModel
import Execution
import Primitives
import Threshold

extension SimulatedNetwork {
  /// Of the last block that was certified before the key of this generation took over.
  public func committeeProof(_ generation: UInt32) -> CommitteeProof? {
    guard let activated = executor.system.keys.successions.first(where: { $0.succession.generation == generation })
    else { return nil }
    let last: Height = activated.activatedAt - 1
    return CommitteeProof(certificate: certified([], at: last).certificate, header: block(at: last).header)
  }
}
