// SHARD-13 of docs/spec/networks/shards.md: what a shard has believed of its anchor during a segment.
//
// A replay cannot tell a forged delivery from a true one if a key that the shard still trusted has signed it. So around a succession,
// an attester compares the claims of the executed deliveries with the anchor's own history.

import Clearing
public import Consensus
import Interchain
public import Primitives
import Shards
public import Threshold
public import Wire

public enum AnchorClaim: Hashable, Sendable, WireCodable {
  /// The anchor has had this block, and this state after it.
  case block(height: Height, header: Digest, stateRoot: Digest)
  /// The anchor's group key of this generation.
  case key(generation: UInt32, PublicKey)

  init(_ delivery: ShardDelivery) {
    switch delivery {
    case .records(let records):
      self = .block(height: records.height, header: records.certificate.headerHash, stateRoot: records.stateRoot)
    case .succession(let succession), .catchUp(let succession, _): self.init(succession)
    case .follow(let succession): self = .key(generation: succession.next.generation, succession.next.newKey)
    }
  }

  /// The true claim about one of the anchor's successions.
  public init(_ succession: KeySuccession) { self = .key(generation: succession.generation, succession.newKey) }

  /// The true claim about one of the anchor's blocks.
  public init(_ header: Header, chain: Digest, stateRoot: Digest) {
    self = .block(height: header.height, header: header.hash(chain: chain), stateRoot: stateRoot)
  }

  public func encode(to writer: inout WireWriter) {
    switch self {
    case .block(let height, let header, let stateRoot):
      writer.write(UInt8(0))
      writer.write(height)
      writer.write(header)
      writer.write(stateRoot)
    case .key(let generation, let key):
      writer.write(UInt8(1))
      writer.write(generation)
      writer.write(key)
    }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    switch try reader.read(UInt8.self) {
    case 0:
      self = .block(
        height: try reader.readOrdinal(), header: try reader.readBytes32(), stateRoot: try reader.readBytes32())
    case 1: self = .key(generation: try reader.read(), try reader.readBytes32())
    default: throw reader.invalid("claim about the anchor")
    }
  }
}
