// What a shard's committee signs at the end of a segment (SHARD-4).

import ClearingModel
public import Primitives
import Sodium
public import Wire

public struct ShardCheckpoint: Hashable, Sendable, WireCodable {
  public var chain: Digest
  /// From 1; checkpoint 0 is `ShardTerms.genesisCheckpoint`.
  public var number: UInt64
  /// The `hash` of the checkpoint before.
  public var predecessor: Digest
  /// Hash, height and time of the segment's last block.
  public var header: Digest
  public var height: Height
  public var time: Timestamp
  public var stateRoot: Digest
  /// `HomeRecord.messagesExecuted` under `stateRoot`.
  public var messagesExecuted: UInt64
  /// The identity keys that sign the next checkpoint, in committee order.
  public var committee: [PublicKey]
  /// The hash of the segment's blocks and changed records.
  public var segment: Digest
  /// The work of replaying the segment, in millionths of the amount that ends one.
  public var load: UInt32

  public init(
    chain: Digest, number: UInt64, predecessor: Digest, header: Digest, height: Height, time: Timestamp,
    stateRoot: Digest, messagesExecuted: UInt64, committee: [PublicKey], segment: Digest, load: UInt32 = 0
  ) {
    self.chain = chain
    self.number = number
    self.predecessor = predecessor
    self.header = header
    self.height = height
    self.time = time
    self.stateRoot = stateRoot
    self.messagesExecuted = messagesExecuted
    self.committee = committee
    self.segment = segment
    self.load = load
  }

  public var hash: Digest { Blake2b.hash(domain: "novation/shard-checkpoint/v1", wireBytes) }

  public var id: CheckpointID { CheckpointID(shard: chain, number: number, hash: hash) }

  /// How many keys of `committee` must sign the next checkpoint: as many as finalise a block.
  public var quorum: Int {
    committee.count < 4 ? committee.count : (committee.count + (committee.count - 1) / 3) / 2 + 1
  }

  package static func isCommittee(_ keys: [PublicKey]) -> Bool {
    (1...Limits.maxValidators).contains(keys.count) && Set(keys).count == keys.count
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(chain)
    writer.write(number)
    writer.write(predecessor)
    writer.write(header)
    writer.write(height)
    writer.write(time)
    writer.write(stateRoot)
    writer.write(messagesExecuted)
    writer.write(committee)
    writer.write(segment)
    writer.write(load)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    chain = try reader.readBytes32()
    number = try reader.readOrdinal()
    predecessor = try reader.readBytes32()
    header = try reader.readBytes32()
    height = try reader.readOrdinal()
    time = try reader.read()
    stateRoot = try reader.readBytes32()
    messagesExecuted = try reader.readOrdinal()
    committee = try reader.readArray(limit: Limits.maxValidators)
    segment = try reader.readBytes32()
    load = try reader.read()
  }
}

/// Names one checkpoint in an attestation, challenge or verdict.
public struct CheckpointID: Hashable, Sendable, WireCodable {
  public var shard: Digest
  public var number: UInt64
  public var hash: Digest

  public init(shard: Digest, number: UInt64, hash: Digest) {
    self.shard = shard
    self.number = number
    self.hash = hash
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(shard)
    writer.write(number)
    writer.write(hash)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    shard = try reader.readBytes32()
    number = try reader.readOrdinal()
    hash = try reader.readBytes32()
  }
}
