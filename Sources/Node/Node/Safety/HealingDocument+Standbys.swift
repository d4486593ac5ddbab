// Whether any standby is ready, by the chain's word and the node's check together (GUARD-3).

public import APIModel
public import Governance
import Primitives

extension HealingDocument {
  /// Each record comes with what the check says of its node.
  public init(_ judged: [(record: StandbyRecord, verdict: SafetyVerdict)]) {
    let standbys = judged.map { record, verdict in
      var verdict = verdict
      if let obstacle = record.obstacleToHealing { verdict.obstacles.insert(SafetyConcern(.standing, obstacle), at: 0) }
      return Standby(
        name: record.validator.name, publicKey: record.validator.key.hex, state: record.stateName, verdict: verdict)
    }
    let ready = standbys.count(where: \.ready)
    // The standby that is nearest to being ready.
    let remedy =
      standbys.min { $0.obstacles.count < $1.obstacles.count }?.obstacles.first?.reason
      ?? "see `novation validator nominate --help`"
    let warning = "no standby is ready to replace a validator that fails: \(remedy)"
    self.init(readyStandbys: ready, warning: ready > 0 ? nil : warning, standbys: standbys)
  }
}

extension StandbyRecord {
  /// nominated | standby | resting | ready
  public var stateName: String {
    if approvedAt == nil { return "nominated" }
    if restEpochs > 0 { return "resting" }
    return readySince == nil ? "standby" : "ready"
  }

  fileprivate var obstacleToHealing: String? {
    if approvedAt == nil { return "\(validator.name) still needs the nominations of a quorum" }
    if restEpochs > 0 { return "\(validator.name) is in its cooldown" }
    return readySince == nil ? "\(validator.name) has not declared itself ready with `novation validator rejoin`" : nil
  }
}
