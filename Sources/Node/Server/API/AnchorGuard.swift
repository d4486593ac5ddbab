// SERVICE-3: keeps a shard's validators from a change that their anchor would answer by closing the shard.
//
// It is no rule of consensus, so it protects a shard at any protocol version. The node knows of the anchor only what the
// validator's signer reports.

import APIModel
import Clearing
import Consensus
import Execution
import Governance
import Node
import Platform
import Primitives
import Replica

struct AnchorGuard: Sendable {
  typealias Obstacle = (code: String, message: String)

  /// A step that the operator has just taken on the anchor is reported within this time.
  private static let reportDelay: Instant = 2 * Duration64.second

  private let host: ReplicaHost

  /// Nil on a network that is no shard.
  init?(_ host: ReplicaHost, _ info: NodeInfo) {
    guard info.genesis.market.anchor != nil else { return nil }
    self.host = host
  }

  /// Whether `obstacle` has anything to check.
  func concerns(_ actions: [Action]) -> Bool {
    actions.contains {
      switch $0 {
      case .proposeChange, .approveChange, .standby(.nominate): true
      default: false
      }
    }
  }

  /// Why the actions must not be sent yet. Those of anybody but a validator are left to the engine, which rejects them.
  func obstacle(to actions: [Action], by signer: PublicKey) async throws -> Obstacle? {
    guard concerns(actions) else { return nil }
    let deadline = Clock.monotonic + Self.reportDelay
    while true {
      let found = try await host.readSpeculative { replica -> Obstacle? in
        guard replica.clearing.voters.place(of: signer) != nil else { return nil }
        let changes = actions.compactMap { Self.change(by: $0, in: replica) }
        return changes.compactMap { obstacle(to: $0, beside: changes, in: replica) }.first
      }
      guard found != nil, Clock.monotonic < deadline else { return found }
      try await Task.sleep(for: .milliseconds(250))
    }
  }

  /// About changes that were approved through an earlier release, or whose bond has been released since. On the loop.
  func warnings(_ replica: Replica) -> [String] {
    guard let anchor = host.duties.anchor else { return [] }
    let changes = replica.clearing.changes.filter { $0.record.approvedAt != nil }.compactMap { id, record in
      obstacle(to: record.change, beside: [], in: replica).map {
        record.scheduledAt == nil
          ? "change \(id) is approved, and can close this shard unless it is withdrawn. \($0.message)"
          : "change \(id) is under way, and can close this shard. \($0.message)"
      }
    }
    return changes + Self.unbondedStandbys(in: replica, anchor)
  }

  /// CHANGE-2: healing takes effect within seconds, so a warning about its change would come too late.
  private static func unbondedStandbys(in replica: Replica, _ anchor: DutyDocument.Anchor) -> [String] {
    guard replica.clearing.rules.changesValidatorsPromptly else { return [] }
    return replica.clearing.standbys.filter { $0.readySince != nil }.compactMap { record in
      missingBond(of: record.validator.key, anchor).map {
        "standby \(record.validator.name) can close this shard if it takes a seat. \($0.message)"
      }
    }
  }

  private static func change(by action: Action, in replica: Replica) -> ValidatorChange? {
    // A standby takes a seat without another vote.
    if case .standby(.nominate(let validator)) = action { return .add(validator) }
    return action.votedChange(in: replica.clearing)
  }

  private func obstacle(to change: ValidatorChange, beside others: [ValidatorChange], in replica: Replica) -> Obstacle?
  {
    switch change {
    case .upgrade(let upgrade):
      // Postponing is how a quorum saves a shard whose upgrade is scheduled already.
      if let scheduled = replica.clearing.upgrade, scheduled.from < upgrade.from { return nil }
      return withAnchor { Self.obstacle(toVersion: upgrade.version, $0) }
    case .timedUpgrade(let upgrade):
      if let scheduled = replica.clearing.timedUpgrade, scheduled.time < upgrade.time { return nil }
      return withAnchor { Self.obstacle(toVersion: upgrade.version, $0) }
    // A replacement with a bond leaves no fewer bonds than there were, whether it succeeds or not.
    case .add(let validator), .replace(_, let validator):
      return withAnchor { Self.missingBond(of: validator.key, $0) }
    case .replaceKey(_, let key), .replaceKeyAndAddress(_, let key, _, _):
      return withAnchor { Self.missingBond(of: key, $0) }
    case .remove(let key):
      return withAnchor { anchor in
        guard anchor.bonded.contains(key.hex) else { return nil }
        let staying = StayingValidators(after: others, in: replica.clearing) { anchor.bonded.contains($0.hex) }
        return Self.missingQuorum(among: staying.keys, anchor)
      }
    case .address, .data, .parameter, .market, .operatorKey, .attestationKey, .newGroupKey: return nil
    }
  }

  private func withAnchor(_ check: (DutyDocument.Anchor) -> Obstacle?) -> Obstacle? {
    if let anchor = host.duties.anchor { return check(anchor) }
    return (
      "anchorUnknown",
      "No signer tells this node the anchor's version and bonds: start `novation shard sign` of this release for it, or use "
        + "the node of a validator whose signer runs."
    )
  }

  private static func obstacle(toVersion version: ProtocolVersion, _ anchor: DutyDocument.Anchor) -> Obstacle? {
    guard version > anchor.protocolVersion else { return nil }
    return (
      "aheadOfAnchor",
      "The anchor, or this node's signer, runs protocol version \(anchor.protocolVersion): activate version \(version) on "
        + "the anchor first."
    )
  }

  private static func missingBond(of key: PublicKey, _ anchor: DutyDocument.Anchor) -> Obstacle? {
    guard !anchor.bonded.contains(key.hex) else { return nil }
    return ("notBonded", "Key \(key.hex) has no bond on the anchor: run `novation shard bond post` with it first.")
  }

  private static func missingQuorum(among keys: [PublicKey], _ anchor: DutyDocument.Anchor) -> Obstacle? {
    let (bonded, quorum) = (keys.count { anchor.bonded.contains($0.hex) }, VoteRules(n: max(1, keys.count)).quorum)
    guard bonded < quorum else { return nil }
    return (
      "notBonded",
      "A checkpoint would need \(quorum) validators with a bond on the anchor, but \(bonded) would be left: have the others "
        + "run `novation shard bond post` first."
    )
  }
}
