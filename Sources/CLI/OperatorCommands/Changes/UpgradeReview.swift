// Objections to an upgrade: a height that leaves no time to approve it or never comes, and validators that cannot follow it.

import Governance
import Platform
import Primitives

struct UpgradeReview {
  /// Less than this is too short for operators to read a proposal and sign.
  static let approvalTimeMin: Instant = Duration64.minute
  static let waitMax: Instant = 365 * Duration64.day

  private let upgrade: Upgrade
  private let roster: Roster
  private let scheduled: Height?
  private let blockTime: Instant?

  /// - Parameters:
  ///   - scheduled: The activation block of an upgrade that is approved already.
  ///   - blockTime: The mean time between the latest blocks.
  init(_ upgrade: Upgrade, roster: Roster, scheduled: Height?, blockTime: Instant?) {
    self.scheduled = scheduled
    self.upgrade = upgrade
    self.roster = roster
    self.blockTime = blockTime
  }

  func objections(isProposal: Bool) -> Objections { (isProposal ? timeToApprove : Objections()) + distance + readiness }

  /// V12. The proposal is in the next block at the earliest, and an approval in the one after.
  private var timeToApprove: Objections {
    let proposal = roster.height + 1
    guard roster.quorum > 1, upgrade.from > proposal else { return Objections() }
    let blocks = upgrade.lapse(proposedAt: proposal) - proposal
    let advice = "the chain is at block \(roster.height), so give a later --from"
    guard blocks > 1 else { return .refusal("the proposal would lapse before anybody can approve it; \(advice)") }
    guard let time = time(for: blocks), time < Self.approvalTimeMin else { return Objections() }
    return .warning(
      "at the present pace the proposal lapses in \(HumanText.duration(time)) without a quorum; \(advice)")
  }

  private var distance: Objections {
    guard upgrade.from > roster.height, let time = time(for: upgrade.from - roster.height), time > Self.waitMax else {
      return Objections()
    }
    return .warning(
      "at the present pace block \(upgrade.from) is more than a year away; --from is a height, not a time")
  }

  /// UPGRADE-4. The node refuses this too, unless it is of an earlier release.
  private var readiness: Objections {
    let outdated = roster.seated.filter { $0.newestVersion ?? 0 < upgrade.version }
    guard roster.seated.count - outdated.count < roster.quorum else { return Objections() }
    let danger = """
      the nodes of \(outdated.map(\.name).joined(separator: ", ")) are not known to run version \(upgrade.version), so the \
      chain would stall at block \(upgrade.from), which traffic can bring forward; install the release first
      """
    let postpones = scheduled.map { $0 < upgrade.from } ?? false
    return postpones ? .warning(danger) : .refusal(danger)
  }

  private func time(for blocks: Height) -> Instant? {
    blockTime.map { Instant(clamping: blocks).multiplied(by: $0) ?? .max }
  }
}
