// What upgrades and state sync share: their periodic turn, planned restarts, lost disks, and the end of such a run.

import Ledger
package import Primitives
import StateSync

extension Simulation {
  private static let maintenancePause: Instant = 250 * Duration64.millisecond
  private static let maintenancePatience: Instant = 5 * Duration64.minute

  private var isMaintained: Bool { rollout != nil || stateSync != nil || sealed != nil }

  /// The network has just been healed, and finality is timed.
  var isProbingLiveness: Bool { if case .liveness = phase { true } else { false } }

  func maintain() {
    guard isMaintained || keyLoss != nil || systems != nil || clockError != nil else { return }
    schedule(.maintain, after: Self.maintenancePause)
    rollout?.tick(self)
    stateSync?.tick(self)
    keyLoss?.tick(self)
    sealed?.tick(self)
    systems?.tick(self)
    clockError?.tick(self)
  }

  /// Crashes a machine if it is up, and then starts it again after `span`.
  package func crash(_ host: SimulatedHost, for span: Instant) {
    guard host.isUp else { return }
    crash(host)
    schedule(.restart(host.number), after: span)
  }

  /// A machine starts again with nothing but its identity key. Returns false if too many are without memory already.
  func loseDisk(of host: SimulatedHost) -> Bool {
    let bearable: Int = options.joiners > 0 ? min(1, options.f) : options.f
    guard host.isUp, !host.isUnsure, hosts.count(where: \.isUnsure) < bearable else { return false }
    crash(host, for: faultRandom.between(10, 3_000) * Duration64.millisecond)
    host.loseMemory()
    checker.losesMemory(host.identity)
    host.journal.lose()
    (host.store, host.shelf, host.fetched) = (InMemoryStore(), CheckpointShelf(), FetchedState())
    host.secrets = nil
    note(.diskLost)
    return true
  }

  /// On a network that is healed for good: the upgrade completes, and every ledger has all that was acknowledged.
  func finishMaintenance() {
    guard isMaintained else { return }
    require("an upgrade completes after healing") { rollout?.unfinishedWork(self) }
    require("sealed orders are opened after healing") { sealed?.unfinishedWork(self) }
    let audit: LedgerAudit = LedgerAudit(acknowledged: checker.lastTold.height)
    require("nothing acknowledged is lost") { audit.laggard(self) }
    if report.violations.isEmpty, let fault = audit.difference(self) { violate("nothing acknowledged is lost", fault) }
  }

  /// Runs until nothing is `missing` any more, or reports the rule as broken.
  func require(_ rule: String, missing: () -> String?) {
    let deadline: Instant = now + Self.maintenancePatience
    while report.violations.isEmpty, let detail = missing() {
      guard now < deadline else { return violate(rule, detail) }
      advance(until: now + 100 * Duration64.millisecond)
    }
  }
}
