// The body of a `.delivery` request: what anybody may bring from the anchor to a shard (SHARD-2, SHARD-3).

public import Clearing
public import Interchain
public import Threshold
public import Wire

public enum ShardDelivery: Hashable, Sendable, WireCodable {
  /// `RecordName.totals`, the price bulletin and history, and any consecutive messages. With the anchor's committee, it also
  /// refreshes the shard's pin.
  case records(CertifiedRecords)
  /// LINK-11: the anchor has replaced its group key.
  case succession(KeySuccession)
  /// LINK-12: the same, by a committee that the shard has missed.
  case catchUp(KeySuccession, CommitteeProof)
  /// LINK-14: the anchor's old key has named its successor.
  case follow(CertifiedSuccession)

  public var request: PortRequest { PortRequest(.delivery, body: wireBytes) }

  public func encode(to writer: inout WireWriter) {
    switch self {
    case .records(let records):
      writer.write(UInt8(0))
      writer.write(records)
    case .succession(let succession):
      writer.write(UInt8(1))
      writer.write(succession)
    case .catchUp(let succession, let proof):
      writer.write(UInt8(2))
      writer.write(succession)
      writer.write(proof)
    case .follow(let succession):
      writer.write(UInt8(3))
      writer.write(succession)
    }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    switch try reader.read(UInt8.self) {
    case 0: self = .records(try CertifiedRecords(from: &reader))
    case 1: self = .succession(try KeySuccession(from: &reader))
    case 2: self = .catchUp(try KeySuccession(from: &reader), try CommitteeProof(from: &reader))
    case 3: self = .follow(try CertifiedSuccession(from: &reader))
    default: throw reader.invalid("delivery")
    }
  }
}
