// RESUME-3: the certified state of a former chain, as a genesis names it.

public import Primitives
public import Wire

/// What a genesis says of the chain that it goes on from.
public struct ResumePoint: Hashable, Sendable, WireCodable {
  public var chain: Digest
  /// Of its last block.
  public var height: Height
  public var block: Digest
  public var timestamp: Timestamp
  public var stateRoot: Digest
  /// Zero for a chain that had none.
  public var groupKey: PublicKey
  /// Number of the new genesis's validators among all committees.
  public var committee: Epoch

  static let encodedBytes: Int = 4 * 32 + 3 * 8

  public init(
    chain: Digest, height: Height, block: Digest, timestamp: Timestamp, stateRoot: Digest, groupKey: PublicKey,
    committee: Epoch
  ) {
    self.chain = chain
    self.height = height
    self.block = block
    self.timestamp = timestamp
    self.stateRoot = stateRoot
    self.groupKey = groupKey
    self.committee = committee
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(chain)
    writer.write(height)
    writer.write(block)
    writer.write(timestamp)
    writer.write(stateRoot)
    writer.write(groupKey)
    writer.write(committee)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    chain = try reader.readBytes32()
    height = try reader.readOrdinal()
    block = try reader.readBytes32()
    timestamp = try reader.read()
    stateRoot = try reader.readBytes32()
    groupKey = try reader.readBytes32()
    committee = try reader.readOrdinal()
  }
}
