// The anchor's records of a shard, read through a node that the operator trusts.

import APIModel
import Client
import Interchain
import Ledger
import Platform
import Primitives
import Shards
import Synchronization
import Wire

/// A shard and its undecided checkpoints at one height of the anchor.
struct AnchorView: Sendable {
  let record: ShardRecord
  /// From the last accepted checkpoint to the one after the last signed.
  let checkpoints: [UInt64: CheckpointRecord]
  let acceptedID: CheckpointID
  /// The anchor's block time.
  let time: Timestamp
  let runningTime: Timestamp

  var accepted: UInt64 { acceptedID.number }

  /// The newest checkpoint that a quorum has signed, or that of the genesis.
  var signed: ShardCheckpoint? {
    record.signed.number == 0 ? record.terms.genesisCheckpoint : checkpoints[record.signed.number]?.checkpoint
  }

  /// Signed, posted and challenged checkpoints, ascending.
  var undecided: [(id: CheckpointID, record: CheckpointRecord)] {
    checkpoints.sorted { $0.key < $1.key }.compactMap { (_, record: CheckpointRecord) in
      guard let checkpoint = record.checkpoint, [.signed, .posted, .challenged].contains(record.phase) else {
        return nil
      }
      return (checkpoint.id, record)
    }
  }
}

final class AnchorReader: Sendable {
  /// Keeps an answer of the largest messages below a node's limit.
  private static let namesPerRequest: Int = 512

  private let node: @Sendable () -> NodeAPI
  private let timeout: Duration
  /// No answer is older than this height, so a process sees its own transactions.
  private let heightMin: Atomic<Height> = Atomic(0)
  /// The checkpoints of the last view, which the next one most likely has too.
  private let lastRange: Mutex<ClosedRange<UInt64>> = Mutex(0...1)

  init(timeout: Duration = .seconds(10), node: @escaping @Sendable () -> NodeAPI) {
    self.node = node
    self.timeout = timeout
  }

  var api: NodeAPI { node() }

  func saw(_ height: Height) { heightMin.max(height, ordering: .relaxed) }

  /// A resumed anchor may continue from a lower height.
  func forgetHeight() { heightMin.store(0, ordering: .relaxed) }

  func view(of shard: Digest) async throws -> AnchorView {
    while true {
      let asked: ClosedRange<UInt64> = lastRange.withLock { $0 }
      let answer: RecordValues = try await values(
        [.shard(shard), RecordName(RunningClock.table, SingletonKey())] + asked.map { .checkpoint(shard, number: $0) })
      guard let record: ShardRecord = try Self.decode(answer.values[0]) else {
        throw CommandFailure(.failed, "the anchor has no shard \(shard.hex)", hint: "see `novation shard status`")
      }
      let first: UInt64 = min(record.accepted.number, .max - 2 * ShardLimits.undecidedCheckpointsMax)
      let last: UInt64 = min(max(first, record.signed.number), first + ShardLimits.undecidedCheckpointsMax) + 1
      // One more than is needed saves the second request when a checkpoint is signed.
      lastRange.withLock { $0 = first...(last + 1) }
      guard asked.contains(first), asked.contains(last) else { continue }
      var checkpoints: [UInt64: CheckpointRecord] = [:]
      for (number, value) in zip(asked, answer.values.dropFirst(2)) where (first...last).contains(number) {
        checkpoints[number] = try Self.decode(value)
      }
      guard let accepted: ShardCheckpoint = first == 0 ? record.terms.genesisCheckpoint : checkpoints[first]?.checkpoint
      else { throw NodeAPI.failure(.malformed("it lacks the accepted checkpoint")) }
      let clock: RunningClock? = try Self.decode(answer.values[1])
      return AnchorView(
        record: record, checkpoints: checkpoints, acceptedID: accepted.id, time: answer.time,
        runningTime: clock?.runningTime(at: answer.time) ?? answer.time)
    }
  }

  /// Nil for an absent record. A long list is read at several heights.
  func read<Value: WireDecodable & Sendable>(_ names: [RecordName]) async throws -> [Value?] {
    var found: [Value?] = []
    for start in stride(from: 0, to: names.count, by: Self.namesPerRequest) {
      let part: [RecordName] = Array(names[start...].prefix(Self.namesPerRequest))
      found += try await values(part).values.map(Self.decode)
    }
    return found
  }

  func paid(to owners: [AccountID], by shard: Digest) async throws -> [Amount] {
    let totals: [TotalRecord?] = try await read(owners.map { .shardPaid(shard, owner: $0) })
    return totals.map { $0?.amount ?? 0 }
  }

  func certified(_ names: [RecordName]) async throws -> CertifiedRecords {
    try await api.certifiedRecords(names, atLeast: heightMin.load(ordering: .relaxed), timeout: timeout)
  }

  func protocolVersion() async throws -> ProtocolVersion { try await api.progress(timeout: timeout).protocolVersion }

  func status() async throws -> NodeAPI.NodeCondition { try await api.condition(timeout: timeout) }

  /// In force now. Zero before the first key exists.
  func groupKey() async throws -> PublicKey {
    let path: RequestPath = RequestPath("status").with("consistency", "local")
    let status: StatusDocument = try await api.read(StatusDocument.self, at: path, timeout: timeout)
    return status.groupKey.flatMap { PublicKey(hex: $0) } ?? .zero
  }

  func validators() async throws -> [ValidatorsDocument.Validator] {
    try await api.read(ValidatorsDocument.self, at: RequestPath("validators"), timeout: timeout).validators
  }

  func bonds(of shard: Digest) async throws -> [ShardDocument.Bond] {
    try await api.read(ShardDocument.self, at: RequestPath("shards", shard.hex), timeout: timeout).bonds
  }

  private func values(_ names: [RecordName]) async throws -> RecordValues {
    let answer: RecordValues = try await api.records(
      names, atLeast: heightMin.load(ordering: .relaxed), timeout: timeout)
    saw(answer.height)
    return answer
  }

  private static func decode<Value: WireDecodable>(_ bytes: [UInt8]?) throws -> Value? {
    guard let bytes else { return nil }
    do {
      return try WireReader.decode(Value.self, from: bytes)
    } catch {
      throw CommandFailure(
        .failed, "a record of the anchor does not decode: \(error)", hint: "run the same release as the node")
    }
  }
}
