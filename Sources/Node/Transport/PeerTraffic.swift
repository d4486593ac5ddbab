// Messages and bytes exchanged with one validator, by kind.

public import Primitives

/// What a message between nodes is, from its first two bytes (`PeerMessage`'s encoding), so that counting needs no
/// decoding.
public enum MessageKind: Int, CaseIterable, Sendable {
  case proposal, vote, certificate, evidence, status, getProposal, getCertificates, recoveryQuery, recoveryAnswer
  case batch, solicit, ack, proof, getBatches, batches, laneEvidence, getTip, laneTip
  case readProbe, readAnswer, tip, getBlocks, blocks, nonces, groupCertificate, share
  case transaction, echo, echoed, overlay
  case repair, candidate, election
  case other

  private static let consensus: [MessageKind] = [
    .other, .proposal, .vote, .certificate, .evidence, .status, .getProposal, .getCertificates, .recoveryQuery,
    .recoveryAnswer, .candidate, .election,
  ]
  private static let lane: [MessageKind] = [
    .batch, .solicit, .ack, .proof, .getBatches, .batches, .laneEvidence, .getTip, .laneTip,
  ]
  private static let node: [MessageKind] = [
    .readProbe, .readAnswer, .tip, .getBlocks, .blocks, .nonces, .groupCertificate, .share,
    .transaction, .other, .echo, .other, .other, .overlay, .echoed,
  ]

  /// Of `PeerMessage.bound`, and the bytes of it before the message that it holds: its own and a committee's number.
  private static let bound: UInt8 = 12
  private static let boundBytes = 9

  init(of message: [UInt8]) {
    func pick(_ kinds: [MessageKind], _ place: Int) -> MessageKind {
      kinds.indices.contains(place) ? kinds[place] : .other
    }
    let start = message.first == Self.bound ? Self.boundBytes : 0
    let first = start < message.count ? message[start] : nil
    let second = start + 1 < message.count ? Int(message[start + 1]) : .max
    self =
      switch first {
      case 1: pick(Self.consensus, second)
      case 2: pick(Self.lane, second)
      case 20: .repair
      case 28, 32: .echo
      case let first?: pick(Self.node, Int(first) - 3)
      case nil: .other
      }
  }

  public var name: String { String(describing: self) }
}

public struct PeerTraffic: Sendable {
  public struct Count: Sendable {
    public var messages: UInt64 = 0
    public var bytes: UInt64 = 0

    fileprivate mutating func add(_ message: [UInt8]) {
      messages &+= 1
      bytes &+= UInt64(message.count)
    }
  }

  /// By the raw value of the kind.
  public private(set) var sent = Array(repeating: Count(), count: MessageKind.allCases.count)
  public private(set) var received = Array(repeating: Count(), count: MessageKind.allCases.count)

  /// When the last message came.
  public private(set) var heardAt: Instant?

  mutating func send(_ message: [UInt8]) { sent[MessageKind(of: message).rawValue].add(message) }

  mutating func receive(_ message: [UInt8], at now: Instant) {
    received[MessageKind(of: message).rawValue].add(message)
    heardAt = now
  }

  public init() {}
}
