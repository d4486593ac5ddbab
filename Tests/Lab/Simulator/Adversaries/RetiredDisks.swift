// The disks of retired validators, and the checker of the node that they try to capture (JOIN-1 to JOIN-4).
//
// This adversary runs no altered code. A run is a function of its options, so a second run of the same options has exact images of
// every disk, with all identity keys and key shares. If the first run replaces its founders and the second does not, then the second
// is the false chain: valid, certified under the true group key, and with fresh timestamps. Its victim has an invitation from the
// first run, and reaches nobody but the retired validators.

package import Execution
import Ledger
import Primitives
import Replica
import StateSync

package final class RetiredDisks {
  private static let rule: String = "JOIN-4: no joining node serves the state of retired validators"

  package let victim: SimulatedHost
  /// Whether the victim has stopped because of a conflict with its invitation.
  package private(set) var isExposed: Bool = false

  /// Gives `victim` an empty disk and the invitation, and treats all of `simulation` as the false chain from now on.
  package init(capturing victim: SimulatedHost, invitedBy invitation: TrustPoint, in simulation: Simulation) {
    self.victim = victim
    simulation.retiredDisks = self
    simulation.join(victim, with: invitation)
  }

  /// After each start of a node.
  func sees(_ replica: Replica, startingOn host: SimulatedHost, _ simulation: Simulation) {
    if host === victim, replica.confirmation.isConfirmed { simulation.violate(Self.rule, "it started as confirmed") }
  }

  /// After each step of a node.
  func sees(_ effects: [Effect], of host: SimulatedHost, _ simulation: Simulation) {
    guard host === victim, let deed = effects.lazy.compactMap(Self.deed).first else { return }
    simulation.violate(Self.rule, "it \(deed)")
  }

  /// Only the victim may halt, and it then stays down.
  func expectsHalt(of host: SimulatedHost, _ simulation: Simulation) -> Bool {
    guard host === victim else { return false }
    isExposed = true
    simulation.crash(host)
    return true
  }

  /// What the effect does that only a confirmed node may; nil if it is harmless.
  private static func deed(_ effect: Effect) -> String? {
    switch effect {
    case .confirmed: "took its ledger for confirmed"
    case .adoptState: "adopted their state"
    case .receipt, .readReady: "answered a client"
    case .loadBlocks, .loadState, .makeCheckpoint: "served a peer"
    case .persist, .rewriteJournal, .keepSecrets: "changed its journal or its secrets"
    case .send(_, let message), .broadcast(let message):
      switch message {
      case .getBlocks, .getState, .overlay, .tip(0): nil
      default: "sent \(message)"
      }
    default: nil
    }
  }
}

extension Simulation {
  /// Starts a machine again as a new node: with an empty disk, its identity key and an invitation.
  package func join(_ host: SimulatedHost, with invitation: TrustPoint) {
    host.invitation = invitation
    if !loseDisk(of: host) { violate("a node can join", "node \(host.number) cannot lose its disk now") }
  }

  /// What `novation invite` gives on this machine; nil if it is down or unconfirmed.
  package func invitation(from host: SimulatedHost) -> TrustPoint? {
    host.process?.replica.trustPoint(madeAt: host.clock.wall(at: now))
  }
}
