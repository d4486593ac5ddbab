// A trader who floods the chain with blocks, and votes that outlive their reason. Each returns what went wrong.

import Clearing
import Governance
import Primitives
import Simulator
import Sodium
import Threshold

func floodBeforeUpgradeTime() -> String? {
  Simulation(.floodedUpgrade(seed: 1, isQuorumLate: false)).run().violations.first?.description
}

func floodBeforeQuorumIsReady() -> String? {
  Simulation(.floodedUpgrade(seed: 1, isQuorumLate: true)).run().violations.first?.description
}

/// A thousand blocks in a second, in which no validator has answered yet.
func floodDuringKeyGeneration() -> String? {
  let members = KeyCommittee(keys: ScriptedMarket().house.validators.map(\.key), threshold: 3)
  var schedule = KeySchedule(chain: .zero, committee: members, settings: KeyScheduleSettings(), scheme: .standIn)
  for height in 1...1_000 as ClosedRange<Height> {
    var terms = KeyScheduleTerms(time: Timestamp(height) * Duration64.millisecond, minimumEpoch: 30 * Duration64.second)
    terms.minimumPhase = 2 * Duration64.second
    schedule.endBlock(height, terms: terms)
  }
  return schedule.failuresInARow == 0 ? nil : "TSS-14: a key generation failed within a second"
}

func approvalAfterAWeek() -> String? {
  lateApproval(rule: "VOTE-1") { market, _ in market.halt(for: 7 * Duration64.day) }
}

func approvalAfterWithdrawal() -> String? {
  lateApproval(rule: "VOTE-2") { market, approver in market.submit(approver, [.withdrawChange(1)]) }
}

/// Two validators approve a change, and a third after `interlude`.
private func lateApproval(rule: String, interlude: (ScriptedMarket, _ approver: PublicKey) -> Void) -> String? {
  let market = ScriptedMarket()
  let voters = market.house.validators.map(\.key)
  market.submit(voters[0], [.proposeChange(.data(voters[3], OperatorData(country: "FI")))])
  market.submit(voters[1], [.approveChange(1)])
  interlude(market, voters[1])
  market.submit(voters[2], [.approveChange(1)])
  return market.house.changes.contains { $0.record.approvedAt != nil } ? "\(rule): a stale approval made a quorum" : nil
}
