// Bounds the work that the messages of one ceremony cause in one block.

public import Primitives

/// A key generation message in the lane of whoever said it or passed it on.
public struct LaneKeyMessage: Sendable {
  public var lane: ValidatorIndex
  public var message: KeyGenerationMessage

  public init(lane: ValidatorIndex, message: KeyGenerationMessage) {
    self.lane = lane
    self.message = message
  }
}

/// Every proof costs every node time, so a sender of two false ones is ignored for the rest of the block. Lanes are counted
/// apart, because anybody can put another's name on a false message.
public struct KeyMessageBudget {
  private struct Speaker: Hashable {
    let lane: ValidatorIndex
    let sender: Participant

    init(_ said: LaneKeyMessage) {
      lane = said.lane
      sender = said.message.sender
    }
  }

  private static let faults: [KeyGenerationRefusal?] = [
    .badSignature, .badProof, .invalidPoint, .noSuchDealing, .falseComplaint, .notTheDealersShare, .wrongSize,
  ]

  private let messagesMax: Int
  private var heard: [Speaker: (messages: Int, faults: Int)] = [:]

  /// A sender may complain about every participant, and send each other kind of message once.
  public init(participants: Int) { messagesMax = participants + 4 }

  public func allows(_ said: LaneKeyMessage) -> Bool {
    heard[Speaker(said)].map { $0.messages < messagesMax && $0.faults < 2 } ?? true
  }

  /// `refusal` is what applying the message returned.
  public mutating func charge(_ said: LaneKeyMessage, refusal: KeyGenerationRefusal?) {
    let known: (messages: Int, faults: Int) = heard[Speaker(said)] ?? (0, 0)
    heard[Speaker(said)] = (known.messages + 1, known.faults + (Self.faults.contains(refusal) ? 1 : 0))
  }
}

extension KeyGenerationRefusal? {
  /// Whether the message has to be replayed after a restart. A false complaint is held against its sender.
  public var changesState: Bool { self == nil || self == .falseComplaint }
}
