// What following a busy shard costs an anchor's validator, against executing it.

import BlockSimulator
import Clearing
import Consensus
import Execution
import InterchainServices
import Platform
import Primitives
import Segments
import Shards
import Sodium
import Wire

/// Of one segment in the steady state, in which old nonces are deleted as fast as new ones are stored.
public struct FollowingCost: Codable, Sendable {
  public var load: String
  public var ordersPerSecond: Int
  /// The segment's span of block time.
  public var seconds: Double
  public var segmentBytes: Int
  public var stateRecords: Int
  /// The segment's work, in millionths of the bound.
  public var work: UInt32
  /// Processor time of verifying and executing the blocks, with a state root after each.
  public var executeSeconds: Double
  /// Processor time of reading, hashing and storing the segment, applying its changes and writing a snapshot.
  public var followSeconds: Double

  var share: Double { followSeconds / executeSeconds }

  private static let blocksPerSecond: Int = 100

  /// `rate` is in transactions a second, each of which places `orders` orders.
  static func measure(orders: Int, rate: Int, in directory: String, progress: (String) -> Void) throws -> FollowingCost
  {
    let load: ShardLoad = .trading(orders: orders)
    var shard: LoadedShard = try LoadedShard(.ordinary, period: ShardPeriods().segment) { _ in }
    let start: Timestamp = shard.now
    let perBlock: Int = max(1, rate / blocksPerSecond)
    func nextSegment() throws -> SealedSegment {
      while true {
        try Task.checkCancellation()
        progress("\(load.name): \((shard.now - start) / Duration64.second) s of trading")
        let next: Timestamp = shard.now + Duration64.second * Int64(perBlock) / Int64(rate)
        let block: SegmentBlock = shard.block(of: load, transactions: perBlock)
        shard.now = next
        if let sealed = try shard.append(block) { return sealed }
      }
    }
    while shard.now - start < Limits.nonceLifetime + Limits.nonceAhead { _ = try nextSegment() }
    try shard.restart(scheme: .ed25519)
    let (accepted, records): (ShardCheckpoint, ShardRecords) = (shard.builder.checkpoint, shard.builder.records)
    // Only accepted orders get a number.
    let firstOrder: OrderID = shard.builder.clearing.statistics.nextOrder
    let sealed: SealedSegment = try nextSegment()
    let placed: UInt64 = shard.builder.clearing.statistics.nextOrder - firstOrder
    let seconds: Double = Double(sealed.checkpoint.time - accepted.time) / Double(Duration64.second)

    progress("\(load.name): executing the segment")
    let segment: Segment = try WireReader.decode(Segment.self, from: sealed.bytes)
    var executor: ShardExecutor = try ShardExecutor(
      genesis: shard.genesis, records: records, after: accepted, tip: segment.parent, scheme: .ed25519)
    let executing: Double = try ShardBench.processorSeconds {
      for block in segment.blocks { _ = try executor.apply(block) }
    }

    progress("\(load.name): following the segment")
    defer { AttesterTrial.remove(directory: directory) }
    let trial: AttesterTrial = try AttesterTrial(
      directory: directory, genesis: shard.genesis, accepted: accepted, records: records, next: sealed)
    let following: Double = try ShardBench.processorSeconds {
      try trial.store()
      try trial.follow(from: accepted, records: records)
    }
    return FollowingCost(
      load: load.name, ordersPerSecond: Int((Double(placed) / seconds).rounded()), seconds: seconds,
      segmentBytes: sealed.bytes.count, stateRecords: shard.builder.records.count, work: sealed.checkpoint.load,
      executeSeconds: executing,
      followSeconds: following)
  }
}
