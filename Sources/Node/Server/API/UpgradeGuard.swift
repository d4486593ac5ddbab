// UPGRADE-4: refuses a vote for an upgrade that names a height, until a quorum runs a release with its version.
//
// Up to protocol version 6 the chain activates an upgrade at its height, whether the validators are ready or not, and a trader can
// reach any height early by making blocks. Released rules never change, so the node that takes the vote has to check.

import Clearing
import Consensus
import Execution
import Governance
import Node
import Primitives
import Replica

enum UpgradeGuard {
  static let code: String = "notInstalled"

  /// Whether `obstacle` can have anything to say under these rules.
  static func concerns(_ actions: [Action], under rules: ProtocolRules) -> Bool {
    guard !rules.schedulesUpgradesByTime else { return false }
    return actions.contains {
      switch $0 {
      case .proposeChange(.upgrade), .approveChange: true
      default: false
      }
    }
  }

  /// Why the actions must not be sent yet, in sentences. What the engine rejects anyway is left to it.
  static func obstacle(to actions: [Action], by signer: PublicKey, _ host: ReplicaHost) async throws -> String? {
    guard concerns(actions, under: host.rules) else { return nil }
    return try await host.readSpeculative { replica -> String? in
      guard replica.clearing.voters.place(of: signer) != nil else { return nil }
      for action in actions {
        guard case .upgrade(let upgrade)? = action.votedChange(in: replica.clearing),
          let obstacle = obstacle(to: upgrade, in: replica, host)
        else { continue }
        return obstacle
      }
      return nil
    }
  }

  private static func obstacle(to upgrade: Upgrade, in replica: Replica, _ host: ReplicaHost) -> String? {
    guard upgrade.version == replica.clearing.protocolVersion &+ 1 else { return nil }
    // Postponing is how a quorum gains time for an upgrade that is scheduled already.
    if let scheduled = replica.clearing.upgrade, scheduled.from < upgrade.from { return nil }
    let validators = NodeWarnings.versions(replica, host)
    let missing = validators.filter { $0.newest ?? 0 < upgrade.version }
    let ready = validators.count - missing.count
    guard ready < replica.committee.quorum else { return nil }
    let names = missing.map { $0.newest == nil ? "\($0.name) (not connected)" : $0.name }.joined(separator: ", ")
    return """
      Protocol version \(upgrade.version) is known to \(ready) of the \(replica.committee.quorum) validators that the chain \
      needs, and traffic can bring block \(upgrade.from) forward: install the release first on \(names).
      """
  }
}

extension Action {
  /// The change that this action proposes or approves.
  func votedChange(in clearing: borrowing ClearingHouse) -> ValidatorChange? {
    switch self {
    case .proposeChange(let change): change
    case .approveChange(let id): clearing.changes.first { $0.id == id }?.record.change
    default: nil
    }
  }
}
