// Logs why a validator leaves the set. The state forgets the reason with the removal, so it is kept here from the decision on.

import Clearing
import Governance
import Logging
import Primitives

struct RemovalLog {
  private var decided: [PublicKey: Logger.Metadata] = [:]

  /// After each final block.
  mutating func update(from clearing: borrowing ClearingHouse, to log: Logger) {
    var pending: Set<PublicKey> = []
    for (_, record) in clearing.changes where record.approvedAt != nil {
      guard let key = record.change.leaver else { continue }
      pending.insert(key)
      guard decided[key] == nil, let validator = clearing.validators.first(where: { $0.key == key }) else { continue }
      let reason = Self.reason(for: record, clearing.health(of: key)?.faults ?? [])
      decided[key] = ["validator": "\(validator.name)", "reason": "\(reason)"]
      log.notice("a validator is to be removed", metadata: decided[key])
    }
    for (key, metadata) in decided where !pending.contains(key) {
      decided[key] = nil
      if !clearing.validators.contains(where: { $0.key == key }) {
        log.notice("a validator was removed", metadata: metadata)
      }
    }
  }

  private static func reason(for record: ChangeRecord, _ faults: HealthFaults) -> String {
    switch record.cause {
    case .proposal, .departure:
      return "a quorum approved its \(record.change.newcomer == nil ? "removal" : "replacement")"
    case .evidence: return "it is banned for conflicting signatures or outlying prices"
    case .health:
      let texts: [(fault: HealthFaults, text: String)] = [
        (.silent, "it was silent"), (.leader, "it missed its turns as leader"), (.late, "its votes were late"),
        (.absent, "it published no prices (check its feeder)"), (.far, "its prices were outliers"),
      ]
      let found = texts.filter { faults.contains($0.fault) }.map(\.text)
      return found.isEmpty ? "it failed its health checks" : found.joined(separator: "; ")
    }
  }
}
