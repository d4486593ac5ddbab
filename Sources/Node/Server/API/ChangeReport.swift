// What each open change of the validators waits for, and why.

import APIModel
import Clearing
import Consensus
import Governance
import Platform
import Primitives
import Replica
import Sodium
import Threshold

struct ChangeReport {
  private let members: [Validator]
  private let voters: [Validator]
  private let description: ChangeDescription
  private let quorum: Int
  private let keys: KeySchedule
  private let height: Height
  /// EPOCH-1
  private let mayExtendEpoch: Bool

  static func all(of replica: Replica) -> [ValidatorsDocument.Change] {
    let report = ChangeReport(
      members: replica.members, voters: replica.clearing.voters.validators, description: ChangeDescription(of: replica),
      quorum: replica.committee.quorum,
      keys: replica.keySchedule,
      height: replica.finalHeight,
      mayExtendEpoch: replica.committee.protocolRules.epochsHaveMinimumLength
        && replica.clearing.parameter(.epochSeconds) > 0)
    return replica.clearing.changes.map { report.document($0.id, $0.record) }
  }

  private func document(_ id: ChangeID, _ record: ChangeRecord) -> ValidatorsDocument.Change {
    let (kind, summary, values) = description.describe(record.change)
    let (state, reason) = standing(of: record)
    return ValidatorsDocument.Change(
      id: id, kind: kind, summary: summary, values: values, proposer: name(record.proposer),
      approvals: record.approvals.map(name),
      needed: quorum, state: state, waitsFor: reason, proposedAt: record.proposedAt, approvedAt: record.approvedAt,
      scheduledAt: record.scheduledAt, failures: record.failures)
  }

  private func name(_ key: PublicKey) -> String { description.name(key) }

  private func standing(of record: ChangeRecord) -> (state: String, reason: String) {
    if record.scheduledAt != nil {
      if keys.pending != nil { return ("ready", "\(boundary), when the new shares take effect") }
      return ("scheduled", "shares for the new set: \(phase)")
    }
    let upgrade: Upgrade? = if case .upgrade(let upgrade) = record.change { upgrade } else { nil }
    guard record.approvedAt == nil else {
      if let upgrade { return ("approved", "block \(upgrade.from)") }
      if case .market(.payment) = record.change { return ("approved", "fresh prices for all positions") }
      if case .parameter = record.change { return ("approved", "the next block") }
      if record.change.market != nil { return ("approved", "the next block") }
      guard keys.active != nil else { return ("approved", "the first group key") }
      if keys.replacement.strikes > 0 { return ("approved", "a successful resharing, or a new group key") }
      return ("approved", "\(boundary), when resharing for the new set starts")
    }
    let silent = voters.filter { !record.approvals.contains($0.key) }.map(\.name)
    let missing = max(1, quorum - (members.count - silent.count))
    let until = upgrade.map { ", before block \($0.lapse(proposedAt: record.proposedAt))" } ?? ""
    return (
      "open",
      "\(missing) more \(missing == 1 ? "approval" : "approvals") from \(silent.joined(separator: ", "))\(until)"
    )
  }

  /// The next one; an empty epoch length never gets here, for then there is no change.
  private var boundary: String {
    let isCertain = !mayExtendEpoch || keys.blocksToNextEpoch(after: height) != nil
    return "block \(keys.earliestNextEpoch(after: height) ?? 0)\(isCertain ? "" : " at the earliest")"
  }

  private var phase: String {
    guard let running = keys.running else { return "\(boundary), when resharing is retried" }
    let missing = running.awaited?.map(nameOfNew).joined(separator: ", ") ?? ""
    switch running.phase {
    case .keys: return "encryption keys from \(missing)"
    case .dealing: return "dealings from the current validators"
    case .complaints: return "acknowledgements from \(missing)"
    case .life: return "proofs from \(missing) that they hold their shares"
    case .done, .failed: return "the end of the key generation"
    }
  }

  private func nameOfNew(_ key: PublicKey) -> String {
    members.contains { $0.key == key } ? name(key) : "the new validator \(key.hex.prefix(8))"
  }
}
