// What validators tell each other about their shares of the group key (docs/spec/cryptography/threshold.md).

public import Primitives
public import Threshold
public import Wire

/// SHARE-6: what a validator reports about itself.
public struct ShareStatus: Hashable, Sendable {
  /// The active sharing and the next one.
  static let heldMax: Int = 2

  /// `GroupKeys.hash` of each sharing of which it holds a verified share.
  public var held: [Digest]
  /// It is in sync and does not withhold its votes.
  public var isVoting: Bool

  public init(held: [Digest], isVoting: Bool) {
    self.held = held
    self.isVoting = isVoting
  }
}

public enum RepairMessage: Hashable, Sendable, WireCodable {
  /// Repair changes no replicated state, so upgraded nodes use it on a version 1 chain too.
  static let minimumVersion: ProtocolVersion = 2
  /// The same for the repair among successors (SHARE-9).
  static let minimumVersionOfSuccessors: ProtocolVersion = 6

  case status(ShareStatus)
  case request(RepairRequest)
  case answer(RepairAnswer)

  public func encode(to writer: inout WireWriter) {
    switch self {
    case .status(let status):
      writer.write(UInt8(1))
      writer.write(status.held)
      writer.write(status.isVoting)
    case .request(let request):
      writer.write(UInt8(2))
      writer.write(request)
    case .answer(let answer):
      writer.write(UInt8(3))
      writer.write(answer)
    }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    switch try reader.read(UInt8.self) {
    case 1:
      let held: [Digest] = try reader.readArray(limit: ShareStatus.heldMax)
      self = .status(ShareStatus(held: held, isVoting: try reader.readBool()))
    case 2: self = .request(try RepairRequest(from: &reader))
    case 3: self = .answer(try RepairAnswer(from: &reader))
    default: throw reader.invalid("share repair message kind")
    }
  }
}
