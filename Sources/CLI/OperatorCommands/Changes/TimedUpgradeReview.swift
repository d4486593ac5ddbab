// Objections to the time of an upgrade: one that leaves too little to approve it, and one that looks mistyped.

import Governance
import Platform
import Primitives

struct TimedUpgradeReview {
  private let upgrade: TimedUpgrade
  private let roster: Roster
  private let now: Timestamp?

  /// - Parameter now: The time of the latest block.
  init(_ upgrade: TimedUpgrade, roster: Roster, now: Timestamp?) {
    self.upgrade = upgrade
    self.roster = roster
    self.now = now
  }

  func objections(isProposal: Bool) -> Objections {
    guard let now, upgrade.time > now else { return Objections() }
    if upgrade.time - now > UpgradeReview.waitMax {
      return .warning("\(ISO8601.format(upgrade.time)) is more than a year away")
    }
    // V12
    let timeToApprove = upgrade.lapse(proposedAt: now) - now
    guard isProposal, roster.quorum > 1, timeToApprove < UpgradeReview.approvalTimeMin else { return Objections() }
    return .warning("the proposal lapses in \(HumanText.duration(timeToApprove)) without a quorum; give a later --at")
  }
}
