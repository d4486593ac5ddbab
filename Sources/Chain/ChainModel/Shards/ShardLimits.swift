// Every bound of the shard protocol. docs/spec/networks/shards.md says what happens at each.

public import Primitives

public enum ShardLimits {
  /// SHARD-1: shards that are bonding, open or closed with checkpoints still to decide.
  public static let activeShardsMax: Int = 8
  /// Shards in the directory. Above this the oldest inactive one is found by its chain id only.
  public static let listedShardsMax: Int = 64
  /// Registrations of one anchor validator that wait for approval; a further one replaces its oldest.
  public static let proposalsPerValidatorMax: Int = 8
  public static let nameBytesMax: Int = 32
  /// Running time in which a quorum of an admitted shard's committee must post bonds.
  public static let bondingPeriod: Timestamp = Duration64.day

  /// SHARD-3: with this many messages queued, deposits and forced actions are refused.
  public static let userMessagesMax: UInt64 = 16_384
  /// Below this many queued messages, sending one costs nothing.
  public static let freeMessagesMax: UInt64 = 1_024
  /// With this many queued, the shard closes. The places above `userMessagesMax` are for ticks and market updates.
  public static let messagesMax: UInt64 = 32_768
  public static let updatesPerMessageMax: Int = 128
  /// Messages that a shard executes in one block.
  public static let messagesPerBlockMax: Int = 60

  /// SHARD-5: checkpoints after the last accepted one.
  public static let undecidedCheckpointsMax: UInt64 = 32
  /// SHARD-10: with this many posted and undecided, the halt clock pauses. It is below the limit because a busy shard
  /// needs time to refill each place that becomes free.
  public static let congestedCheckpointsMin: UInt64 = 28
  /// SHARD-7: accepted checkpoints that the anchor keeps. A claim may use the root of any of them.
  public static let acceptedCheckpointsKept: UInt64 = 16
  /// SHARD-7: a watcher is expected to replay this many full segments in a challenge period.
  package static let replaysPerChallengePeriod: Int64 = 5
  /// A greater `ShardCheckpoint.load` counts as this, so that one checkpoint cannot hold up its successors for long.
  package static let loadMax: UInt32 = 2_000_000
  /// How far another network's time may be ahead of the block's.
  public static let clockSkew: Timestamp = Duration64.second
  /// SHARD-10: deadlines are rounded up to this fraction of their period, which bounds the number of notices.
  static let noticeSteps: Int64 = 32
}
