// The periods of docs/spec/cryptography/committee-keys.md. Durations are nanoseconds of block time.

import Primitives

enum KeyTiming {
  /// A key is renewed at this age.
  static let lifetime: Int64 = Duration64.day
  /// The minimum time between two renewals that fewer than f + 1 lost shares caused.
  static let reportedRenewalInterval: Int64 = Duration64.hour
  /// A key that f + 1 members lack at this age was probably made without them.
  static let earlyLoss: Int64 = Duration64.minute
  /// After this many failures in a row, a ceremony no longer speeds up an idle network.
  static let hurriedAttempts: UInt8 = 3
  /// A node repeats what the final state lacks after both of these have passed.
  static let resendBlocks: UInt64 = 4
  static let resendInterval: Int64 = 250 * Duration64.millisecond

  /// A phase waits at least this many blocks for a missing member: 8 to 64.
  static func windowBlocks(failures: UInt8) -> UInt64 { 8 << UInt64(min(failures, 3)) }

  /// It also waits at least this long: 2.2 s at first for four members, and at most 16 times that.
  static func window(members: Int, failures: UInt8) -> Int64 {
    (2 * Duration64.second + Int64(members) * 50 * Duration64.millisecond) << Int64(min(failures, 4))
  }

  /// The pause before the next attempt: 1 s after the first failure, and at most 64 s.
  static func pause(failures: UInt8) -> Int64 { Duration64.second << Int64(min(max(failures, 1), 7) - 1) }
}
