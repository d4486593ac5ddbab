// The longest replay that the bounds allow, beside a running anchor.

import BlockSimulator
import Clearing
import Client
import DevTools
import Execution
import InterchainServices
import Platform
import Primitives
import Segments
import Shards
import Sodium

public struct LargestReplay: Codable, Sendable {
  /// How long executing a full segment of one load would take, from a sample of its blocks.
  public struct Estimate: Codable, Sendable {
    public var load: String
    public var seconds: Double
  }

  /// Costliest first. The first is the load of the measured segment.
  public var estimates: [Estimate]
  public var stateRecords: Int
  public var stateBytes: Int
  public var blocks: UInt64
  public var segmentBytes: Int
  /// From starting the child process until its verdict.
  public var seconds: Double
  /// Of one trader's consecutive transactions on the anchor during the replay.
  public var anchorTransactions: Int
  public var anchorLongestGapMilliseconds: Double

  /// Long enough that only work, bytes or blocks end the segment.
  private static let period: Timestamp = Duration64.day
  private static let sampleBytes: Int = 256 << 10

  /// `percent` scales the state, and the share of its bounds that the segment fills.
  static func measure(
    percent: Int, anchor: Devnet, in directory: String, progress: @escaping @Sendable (String) -> Void
  )
    async throws -> LargestReplay
  {
    defer { AttesterTrial.remove(directory: directory) }
    var (result, trial): (LargestReplay, AttesterTrial) = try prepare(
      percent: percent, in: directory, progress: progress)
    progress("replaying: loading the state")
    let began: Instant = Clock.monotonic
    let pulse: Task<(count: Int, longestGap: Instant), any Error> = Task { try await sendUntilCancelled(to: anchor) }
    defer { pulse.cancel() }
    try await trial.replay(period: period) { done, total in
      if total > 0 { progress("replaying: block \(done) of \(total)") }
    }
    result.seconds = Double(Clock.monotonic - began) / Double(Duration64.second)
    pulse.cancel()
    let (count, gap): (Int, Instant) = try await pulse.value
    (result.anchorTransactions, result.anchorLongestGapMilliseconds) = (count, Double(gap / 1_000) / 1_000)
    return result
  }

  /// The shard's memory is released before the replay begins.
  private static func prepare(percent: Int, in directory: String, progress: (String) -> Void) throws
    -> (LargestReplay, AttesterTrial)
  {
    var shard: LoadedShard = try LoadedShard(.largest(percent: percent), period: period, progress: progress)
    progress("filling the state to its bounds")
    // The rest is for what the segment adds.
    try shard.restart(
      scheme: .ed25519, records: SegmentLimits.stateRecordsMax / 100 * percent * 96 / 100,
      bytes: SegmentLimits.stateBytesMax / 100 * percent * 92 / 100)
    var loads: [(load: ShardLoad, seconds: Double)] = []
    for load in ShardLoad.hostile {
      progress("sampling the load \"\(load.name)\"")
      loads.append((load, try estimate(load, on: shard, sampleSeconds: Double(percent) / 100)))
    }
    loads.sort { $0.seconds > $1.seconds }
    let (accepted, records): (ShardCheckpoint, ShardRecords) = (shard.builder.checkpoint, shard.builder.records)
    let sealed: SealedSegment = try fill(&shard, with: loads[0].load, percent: percent, progress: progress)
    let trial: AttesterTrial = try AttesterTrial(
      directory: directory, genesis: shard.genesis, accepted: accepted, records: records, next: sealed)
    try trial.store()
    let result: LargestReplay = LargestReplay(
      estimates: loads.map { Estimate(load: $0.load.name, seconds: $0.seconds) }, stateRecords: records.count,
      stateBytes: records.snapshot.count, blocks: sealed.checkpoint.height - accepted.height,
      segmentBytes: sealed.bytes.count, seconds: 0, anchorTransactions: 0, anchorLongestGapMilliseconds: 0)
    return (result, trial)
  }

  private static func estimate(_ load: ShardLoad, on original: LoadedShard, sampleSeconds: Double) throws -> Double {
    var shard: LoadedShard = original
    // The first block pays for copying the state, and for new prices.
    try shard.append(shard.block(of: load, bytes: sampleBytes))
    let first: Int = shard.builder.fullness
    var (spent, used): (Double, Int) = (0, 0)
    while used == 0 || spent < sampleSeconds && first + used < 500_000 {
      try Task.checkCancellation()
      let block: SegmentBlock = shard.block(of: load, bytes: sampleBytes)
      spent += try ShardBench.processorSeconds { try shard.append(block) }
      used = shard.builder.fullness - first
    }
    return spent * 1_000_000 / Double(used)
  }

  /// Comes close to the bound with small blocks, and then passes it with the largest.
  private static func fill(_ shard: inout LoadedShard, with load: ShardLoad, percent: Int, progress: (String) -> Void)
    throws -> SealedSegment
  {
    var step: Int = 0
    while true {
      try Task.checkCancellation()
      let before: Int = shard.builder.fullness
      progress("making a segment of \"\(load.name)\": \(before / (100 * percent)) %")
      let isLast: Bool = before + 2 * step >= 10_000 * percent
      if isLast, percent < 100 { shard.now += period }
      let block: SegmentBlock = shard.block(
        of: load, bytes: isLast ? LoadedShard.blockBytesMax * percent / 100 : sampleBytes)
      if let sealed = try shard.append(block) { return sealed }
      step = shard.builder.fullness - before
    }
  }

  /// Each transaction waits for the previous one to be final.
  private static func sendUntilCancelled(to anchor: Devnet) async throws -> (count: Int, longestGap: Instant) {
    guard let chain = Digest(hex: anchor.document.chainId) else { throw DevnetError("the devnet has no chain id") }
    let file: LoadedKeyFile = try LoadedKeyFile(path: anchor.layout.keys.path(of: DevnetLayout.custodian))
    let key: SigningKey = try file.file.open { () throws(KeyError) in
      throw KeyError("the custodian's key is encrypted", hint: "bench needs a test network's unencrypted key")
    }
    let api: NodeAPI = NodeAPI(socket: anchor.layout.socket(0))
    let terms: NetworkTerms = NetworkTerms(chain: chain, underlyings: [])
    var (count, longest, last): (Int, Instant, Instant) = (0, 0, Clock.monotonic)
    while !Task.isCancelled {
      let signed: SignedTransaction = terms.sign([.cancel(.all)], key: key, lifetime: Duration64.minute)
      let done: NodeAPI.Submission = await api.submit(signed.bytes, hash: signed.hash, wait: .final, timeoutSeconds: 30)
      longest = max(longest, Clock.monotonic - last)
      if done.failure == nil { (count, last) = (count + 1, Clock.monotonic) }
      try? await Task.sleep(for: .milliseconds(10))
    }
    return (count, longest)
  }
}
