// Who has asked to pass over which leader (TUNE-10 of docs/spec/protocol/tuning.md).
//
// A minority that ends a view early cannot nullify it, but it can keep the view's block from becoming final. So a validator acts
// only on names that a quorum shares.

import Primitives

/// Holds the latest names of each validator, this one's too.
struct LeaderAgreement: Sendable {
  /// Names are repeated every second, so one late message does not end an agreement.
  private static let lifetime: Instant = 2_500 * Duration64.millisecond

  private var latest: [ValidatorIndex: (leaders: [ValidatorIndex], expiry: Instant)] = [:]

  /// Replaces what `validator` has said before.
  mutating func note(_ leaders: [ValidatorIndex], from validator: ValidatorIndex, at now: Instant) {
    latest[validator] = leaders.isEmpty ? nil : (leaders, now.saturatingAdding(Self.lifetime))
  }

  /// The number of validators that name `leader` now.
  func support(against leader: ValidatorIndex, at now: Instant) -> Int {
    latest.values.count { now < $0.expiry && $0.leaders.contains(leader) }
  }
}
