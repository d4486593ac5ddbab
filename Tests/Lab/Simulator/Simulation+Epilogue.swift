// How a run with faults ends: everything is healed for good, and whatever is still owed to anybody has to come. A healing in
// between asks only that new work gets done; what a fault has swallowed shows here.

import Consensus
import Governance
import Primitives
import Replica
import Threshold

extension Simulation {
  /// Something that an honest node has not delivered yet.
  private typealias Debt = (rule: String, detail: String)

  /// From the return of finality.
  private static let debtPatience = 5 * Duration64.minute
  /// REKEY-1: added for certificates and validator changes once a resharing has failed. It covers `rekeySeconds` and a dozen idle epochs.
  private static let replacementPatience: Instant = Duration64.hour
  private static let certificatesReturn: String = "certificates return after healing"
  private static let changesEnd: String = "CHANGE-5: every approved change ends after healing"

  private var isResharingFailing: Bool {
    honest.first?.process?.replica.keySchedule.lastFailure != nil
  }

  func runEpilogue() {
    guard options.faultPhase > 0, report.violations.isEmpty else { return }
    isEnding = true
    if case .faults = phase { heal() }
    advance(until: now + Self.livenessPatience + Duration64.second) { [self] in
      if case .healedForGood = phase { true } else { false }
    }
    finishMaintenance()
    let (ticket, height, deadline) = (load.nextTicket, checker.height, now + Self.debtPatience)
    let changes = changeChecker?.unfinished ?? []
    var extra: Instant = 0
    while report.violations.isEmpty,
      let debt = unanswered(upTo: ticket) ?? uncertified(above: height) ?? unfinished(changes)
    {
      if [Self.certificatesReturn, Self.changesEnd].contains(debt.rule), isResharingFailing {
        extra = Self.replacementPatience
      }
      guard now < deadline + extra else { return violate(debt.rule, debt.detail) }
      advance(until: now + 100 * Duration64.millisecond)
    }
  }

  /// ANSWER-2: a node that stayed up answers everything that it was asked, if only with a refusal or that it does not know.
  private func unanswered(upTo last: UInt64) -> Debt? {
    for host in honest {
      if let sent = host.submissions.lazy.filter({ $0.key <= last }).map(\.value.at).min() {
        return ("every transaction is answered", "node \(host.number), sent after \(sent / Duration64.millisecond) ms")
      }
      if host.reads.keys.contains(where: { $0 <= last }) { return ("every read is answered", "node \(host.number)") }
    }
    return nil
  }

  private func unfinished(_ changes: [ChangeID]) -> Debt? {
    changeChecker?.unfinished.first(where: changes.contains).map { (Self.changesEnd, "change \($0)") }
  }

  /// TSS-2, TSS-7: every honest validator gets the group's signature on a new block.
  private func uncertified(above height: Height) -> Debt? {
    guard options.epochBlocks > 0 else { return nil }
    let validators = honest.filter { $0.process?.replica.index != nil }
    guard let host = validators.first(where: { $0.certifiedHeight <= height }) else {
      note(.certificatesReturned)
      return nil
    }
    let lacking = validators.filter { $0.process?.replica.holdsShare != true }
    let threshold = Int(host.process?.replica.groupKeys?.threshold ?? 0)
    return (
      Self.certificatesReturn,
      "node \(host.number) has none above height \(host.certifiedHeight) of \(checker.height); "
        + "\(validators.count - lacking.count) honest validators hold shares, \(threshold) sign"
    )
  }
}
