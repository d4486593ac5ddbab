// What the relaying of links and the deliveries to a shard have in common.

import Platform

/// What a relayer's own transactions have carried. Some of it may have come by another relayer first.
public struct RelayTally: Codable, Equatable, Sendable {
  public var transactions: Int = 0
  public var packets: Int = 0
  public var answers: Int = 0
  /// From an anchor to its shard.
  public var messages: Int = 0
  /// Replacements of a group key.
  public var successions: Int = 0

  mutating func add(_ other: RelayTally) {
    transactions += other.transactions
    packets += other.packets
    answers += other.answers
    messages += other.messages
    successions += other.successions
  }
}

struct RelayPass: Sendable {
  var tally: RelayTally = RelayTally()
  /// The source already had more than this pass could carry.
  var hasBacklog: Bool = false
  /// Each link or shard by its name in the log, with what the relayer can do for it.
  var subjects: [String: RelayStanding] = [:]
}

/// Carries records one way. It remembers only what saves requests, so a new one can replace it at any moment.
protocol Courier: Sendable {
  var source: RelayNode { get }
  var target: RelayNode { get }

  /// Reads both networks, and submits at most one transaction for each link or shard. If it `waits`, it begins when
  /// the source has news since the last pass (`SourceWatch`).
  mutating func pass(waits: Bool) async throws(CommandFailure) -> RelayPass
}
