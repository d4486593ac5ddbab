// Lets a listener account for the time that its clients' reads cost, and refuse them before they hold up consensus.

import Replica

public protocol ReadAllowance: Sendable {
  /// Runs `work` on the replica's loop and charges its time, or throws without running it.
  func spend<R>(_ work: () throws -> R) throws -> R
  /// Charges `nanoseconds` of work on another thread.
  func charge(scanning nanoseconds: Int64)
  /// Charges a stream for `nanoseconds` of reading history, and waits until it may go on.
  func rest(afterScanning nanoseconds: Int64) async throws
}

public enum ReadBudget {
  /// Of the request that the current task serves; nil where reads are not limited.
  @TaskLocal public static var current: (any ReadAllowance)?

  static func metered<R>(
    _ body: @escaping @Sendable (inout Replica) throws -> R
  ) -> @Sendable (inout Replica) throws -> R {
    guard let allowance: any ReadAllowance = current else { return body }
    return { replica in try allowance.spend { try body(&replica) } }
  }
}
