// What a devnet's directory records about its shards.

import Primitives
public import Shards

/// Chosen when the anchor is created. The shards follow at its first start, because their genesis names its group key.
public struct DevnetShardPlan: Codable, Equatable, Sendable {
  public var count: Int
  /// Of each shard.
  public var validators: Int
  private var segmentMilliseconds: Int64
  private var challengeMilliseconds: Int64
  private var tickMilliseconds: Int64
  private var haltMilliseconds: Int64
  private var verdictMilliseconds: Int64

  /// Short enough to watch, and long enough for a busy machine not to lose a bond.
  public static let standardPeriods: ShardPeriods = ShardPeriods(
    segment: 2 * Duration64.second, challenge: 15 * Duration64.second, tick: 2 * Duration64.second,
    halt: 2 * Duration64.minute, verdict: 2 * Duration64.minute)

  public init(count: Int, validators: Int, periods: ShardPeriods) {
    self.count = count
    self.validators = validators
    segmentMilliseconds = periods.segment / Duration64.millisecond
    challengeMilliseconds = periods.challenge / Duration64.millisecond
    tickMilliseconds = periods.tick / Duration64.millisecond
    haltMilliseconds = periods.halt / Duration64.millisecond
    verdictMilliseconds = periods.verdict / Duration64.millisecond
  }

  public var periods: ShardPeriods {
    func span(_ milliseconds: Int64) -> Timestamp { milliseconds.multiplied(by: Duration64.millisecond) ?? .max }
    return ShardPeriods(
      segment: span(segmentMilliseconds), challenge: span(challengeMilliseconds), tick: span(tickMilliseconds),
      halt: span(haltMilliseconds), verdict: span(verdictMilliseconds))
  }
}

/// A shard that has been created. Its directory, which has its name, is a devnet of its own.
public struct DevnetShardEntry: Codable, Sendable {
  public var name: String
  public var chainId: String
  /// Of its first node.
  public var socket: String
  /// The URL of the first attester's archive, for `--from`.
  public var archive: String
  /// The addresses of the archives, in the order of the shard's and the anchor's validators.
  public var signers: [String]
  public var attesters: [String]
}
