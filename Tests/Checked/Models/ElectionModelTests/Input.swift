// What can happen to one honest validator, in its own numbering: it is 0, its honest peers are 1 and 2, and 3 is Byzantine.

/// The first or second candidate of a proposer.
struct Block: Hashable, CustomStringConvertible {
  static let all = (0..<8).map { Block(proposer: $0 / 2, version: $0 % 2) }

  let proposer: Int
  var version = 0

  var number: Int { 2 * proposer + version }
  var bit: UInt8 { 1 << number }
  var description: String { "\(proposer)\(version == 0 ? "a" : "b")" }

  /// Its name at a validator for which this one's numbering starts at `peer`.
  func renamed(from peer: Int) -> Block {
    Block(proposer: proposer == Scenario.byzantine ? proposer : (proposer + peer) % 3, version: version)
  }
}

enum Message: Int, CaseIterable {
  case call, have, ready, share, missing
}

enum Input: Hashable {
  case call, propose, timer, restart, nextKey, getShare, futureCall
  /// The leader's candidate is notarised.
  case notarization
  case header(Int)
  case voteForHeader(Int)
  case candidate(Block)
  /// The candidate turns out to be valid and available.
  case accept(Block)
  /// It is invalid or far ahead of the clock, so far.
  case dismiss(Block)
  /// Up to this many other validators deliver the message, one by one, until the rules react.
  case messages(Message, senders: Int)

  /// Its bit in a set of inputs.
  var bit: UInt64 {
    switch self {
    case .call: 1 << 0
    case .propose: 1 << 1
    case .timer: 1 << 2
    case .restart: 1 << 3
    case .nextKey: 1 << 4
    case .getShare: 1 << 5
    case .futureCall: 1 << 6
    case .notarization: 1 << 7
    case .header(let number): 1 << (8 + number)
    case .voteForHeader(let number): 1 << (11 + number)
    case .candidate(let block): 1 << (16 + block.number)
    case .accept(let block): 1 << (24 + block.number)
    case .dismiss(let block): 1 << (32 + block.number)
    case .messages(let message, let senders): 1 << (40 + 4 * message.rawValue + senders)
    }
  }
}

extension Scenario {
  /// Every input but the notarization. Candidates of a Byzantine validator that is never elected change nothing.
  var inputs: [Input] {
    var inputs: [Input] = [.call, .propose, .timer, .nextKey, .getShare]
    if hasRestarts { inputs.append(.restart) }
    if hasWrongClocks { inputs.append(.futureCall) }
    for number in 0..<headers { inputs += [.header(number + 1), .voteForHeader(number + 1)] }
    for block in Block.all {
      let isHonest = block.proposer != Self.byzantine
      guard isHonest ? block.version == 0 || flaw == .candidateNotJournaled : leaders.contains(block.proposer) else {
        continue
      }
      if block.proposer != 0 { inputs.append(.candidate(block)) }
      if judgesLater(block.proposer) {
        inputs += hasWrongClocks ? [.accept(block), .dismiss(block)] : [.accept(block)]
      }
    }
    return inputs + Message.allCases.flatMap { message in (1...3).map { .messages(message, senders: $0) } }
  }
}
