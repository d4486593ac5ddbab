// How the messages of committee keys travel in lanes (docs/spec/cryptography/committee-keys.md).

public import CommitteeKey
import Primitives
public import Threshold
import Wire

/// A lane entry with the tag of key generation messages, so no engine and no client sees it. Its prefix keeps it from decoding
/// as one of the group key's messages, whose places in a batch and a block it therefore never takes.
public enum CommitteeKeyEntry: Hashable, Sendable {
  case message(KeyPurpose, KeyGenerationMessage)
  case lostShare(LostShareReport)

  /// The tag and 35 bytes. The last, where the group key's messages have their kind, is zero.
  private static let prefix: [UInt8] =
    [KeyMessageEnvelope.tag] + Array("novation/committee-key/v1".utf8) + [UInt8](repeating: 0, count: 10)

  /// Nil if the lane entry is anything else.
  public init?(entry: [UInt8]) {
    guard KeyMessageEnvelope.isOne(entry), entry.starts(with: Self.prefix) else { return nil }
    var reader: WireReader = WireReader(Array(entry.dropFirst(Self.prefix.count)))
    do {
      switch try reader.read(UInt8.self) {
      case 1: self = .message(try KeyPurpose(from: &reader), try KeyGenerationMessage(from: &reader))
      case 2: self = .lostShare(try LostShareReport(from: &reader))
      default: return nil
      }
      try reader.finish()
    } catch {
      return nil
    }
  }

  /// The lane entry.
  public var entry: [UInt8] {
    switch self {
    case .message(let purpose, let message): Self.prefix + [1] + purpose.wireBytes + message.wireBytes
    case .lostShare(let report): Self.prefix + [2] + report.wireBytes
    }
  }
}

extension CommitteeKeyBlock {
  /// Adds a purpose's entries in chain order. `owners` has the identity of each lane's owner.
  mutating func add(
    _ entries: [(lane: ValidatorIndex, entry: CommitteeKeyEntry)], of purpose: KeyPurpose, owners: [PublicKey]
  ) {
    for (lane, entry) in entries where owners.indices.contains(Int(lane)) {
      switch entry {
      case .message(purpose, let message): messages.append(LaneKeyMessage(lane: lane, message: message))
      case .lostShare(let report): reports.append((owners[Int(lane)], report))
      case .message: continue
      }
    }
  }
}
