// What an operator is told about a node that needs an invitation, or is still following one.

import Execution
import Governance
import Platform
import Primitives
public import Replica
import StateSync

public enum JoiningWarnings {
  /// How the warning of an unconfirmed node begins.
  public static let unconfirmedPrefix: String = "unconfirmed"
  /// How the warning begins if waiting cannot help.
  public static let uninvitedPrefix: String = "\(unconfirmedPrefix), and needs an invitation"

  static let advice: String =
    "run `novation invite` on a node that you trust, give its output to `novation init --join` here, and restart this node"

  /// JOIN-4; nil for a confirmed node.
  public static func unconfirmed(_ replica: Replica) -> String? {
    switch replica.confirmation.status {
    case .confirmed: return nil
    case .uninvited:
      return
        "\(uninvitedPrefix): nothing from the last week, by this machine's clock, vouches for this node's ledger, so retired validators "
        + "could lead it onto a false chain; \(advice)"
    case .contradicted(let point):
      return "\(unconfirmedPrefix): this node's ledger conflicts with block \(point.height) of its invitation"
    case .awaiting(let point):
      if let obstacle = unvouchedState(replica) { return "\(uninvitedPrefix): \(obstacle)" }
      let names = point.validators.map { "\($0.name) at \(SocketAddressText(host: $0.host, port: $0.port))" }
      return
        "\(unconfirmedPrefix): this node does not vote or answer reads until the validators of its invitation have "
        + "vouched for its ledger at block \(point.height) or later. If its height does not grow, check that it reaches "
        + "\(printable(names.prefix(4).joined(separator: ", "))), or get a newer invitation. A ledger from a false chain has to be "
        + "put aside with `novation restore --from-peers`"
    }
  }

  /// CKPT-1
  static func unvouchedState(_ replica: Replica) -> String? {
    guard let progress = replica.stateProgress, progress.needsInvitation else { return nil }
    guard !progress.hasSeenForgedSuccession else {
      return
        "a group key that this node trusted has two different successors, so somebody has the secrets of a quorum "
        + "of its holders and is forging a chain; \(advice)"
    }
    return
      "the old blocks are pruned, and this node knows too few of the present validators to trust their state; \(advice)"
  }
}
