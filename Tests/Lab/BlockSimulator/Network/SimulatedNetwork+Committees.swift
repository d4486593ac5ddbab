// LINK-12: the proofs of past committees that a node serves with its successions.

public import ChainModel
import Clearing
import Consensus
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

  /// Nil if none is wanted, or the peer's protocol version takes none.
  func committeeProof(_ wanted: UInt32?, for peer: SimulatedNetwork) -> CommitteeProof? {
    peer.house.rules.provesMissedCommittees ? wanted.flatMap(committeeProof) : nil
  }

  /// Whether a peer's pin has this network's key, or can still follow the next succession: within a day of the pin's last
  /// refresh if its committee is the same (LINK-11), or within a day of the succession (LINK-12).
  func isFollowable(by pin: PeerPin, on peer: SimulatedNetwork) -> Bool {
    guard pin.chain == chain else { return false }
    guard let next = executor.system.keys.successions.first(where: { $0.succession.oldKey == pin.groupKey }) else {
      return true
    }
    if next.succession.committee == pin.committee, clock.now - pin.time < Duration64.day { return true }
    return peer.house.rules.provesMissedCommittees
      && clock.now - block(at: next.activatedAt - 1).header.timestamp < Duration64.day
  }
}
