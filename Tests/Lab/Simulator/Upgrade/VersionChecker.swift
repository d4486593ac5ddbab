// The rules of protocol versions (docs/spec/protocol/versions.md), checked against the committees and final blocks of honest nodes.

import Clearing
import Consensus
import Execution
import Governance
import Primitives
import Replica
import Threshold

final class VersionChecker {
  /// The version of each committee, as the first node to reach it had it.
  private var versions: [Epoch: ProtocolVersion]
  /// Transactions that do not decode under the old version.
  private var premature: Set<Digest> = []
  /// The group key in the last state of the old version that was seen.
  private var groupKeyBefore: PublicKey?
  /// The time of the last timed upgrade that was seen decided.
  private var agreedTime: Timestamp?

  init(_ founding: Committee) { versions = [founding.epoch: founding.protocolRules.version] }

  func sees(premature transaction: Digest) { premature.insert(transaction) }

  func rules(of epoch: Epoch) -> ProtocolRules { ProtocolRules(version: versions[epoch] ?? 0) }

  /// VER-3: a node has started in a committee, or has come over to it.
  func sees(committeeOf replica: borrowing Replica, node: Int, _ simulation: Simulation) {
    let (epoch, version): (Epoch, ProtocolVersion) = (replica.committee.epoch, replica.committee.protocolRules.version)
    let who: String = "node \(node), committee \(epoch), version \(version)"
    if let known = versions[epoch] {
      if known != version { simulation.violate("VER-3: one version a committee", "\(who) instead of \(known)") }
      return
    }
    versions[epoch] = version
    guard let former = versions[epoch &- 1], former != version else { return }
    if version != former + 1 { simulation.violate("V11: versions follow each other", "\(who) after \(former)") }
    simulation.note(.upgradeActivated)
    if simulation.checker.committees[epoch - 1]?.keys != replica.committee.keys {
      simulation.note(.upgradeChangedValidators)
    }
    if let key = groupKeyBefore, replica.groupKeys?.groupKey != key {
      simulation.violate("an upgrade keeps the group key", who)
    }
  }

  /// A block is final for the first time, at `host`.
  func sees(_ block: FinalizedBlock, from host: SimulatedHost, _ simulation: Simulation) {
    let rules: ProtocolRules = rules(of: block.header.epoch)
    let who: Witness = Witness(node: host.number, height: block.header.height)
    let isCandidate: Bool = block.header.isCandidate(under: rules)
    if rules.marksHeaders, block.header.extensionSlot != Header.extensionSlot(under: rules, isCandidate: isCandidate) {
      simulation.violate("VER-4: a header states its committee's version", who)
    }
    guard simulation.options.upgrade != nil, let process = host.process else { return }
    let next = simulation.options.nextVersion
    let isActive: Bool = process.replica.clearing.activations.contains {
      $0.version == next && $0.record.height < block.header.height
    }
    if isActive != (rules.version == next) {
      simulation.violate("VER-3: the activation block ends its committee", "\(who), ordered under \(rules.version)")
    }
    guard !isActive else { return }
    agreedTime = process.replica.clearing.timedUpgrade?.time ?? agreedTime
    if agreedTime != nil, process.replica.clearing.upgrade != nil {
      let ready = simulation.hosts.count { $0.newestVersion >= next }
      if ready < process.replica.committee.quorum {
        simulation.violate("UPGRADE-3: an upgrade waits for a quorum", who)
      }
    }
    if block.executed.endsCommittee, process.replica.clearing.protocolVersion == next {
      checkTimedActivation(by: block.header, who, simulation)
    }
    groupKeyBefore = groupKeyBefore ?? process.replica.groupKeys?.groupKey
    for outcome in block.executed.result.outcomes where premature.contains(outcome.hash) {
      simulation.note(.prematureActionOrdered)
      if outcome.rejection != .malformed { simulation.violate("VER-2: a premature action does not decode", who) }
    }
  }

  private func checkTimedActivation(by header: Header, _ who: Witness, _ simulation: Simulation) {
    guard let agreedTime else { return }
    if header.timestamp < agreedTime { simulation.violate("UPGRADE-1: no upgrade comes before its time", who) }
  }
}
