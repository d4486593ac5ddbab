// One honest validator in one view: the product's `Election`, and a model of the code around it in `Consensus/Elections`.

import Consensus
import Primitives
import Sodium

/// Names a fixed leader, and accepts every share.
private struct FixedCoin: LeaderCoin {
  let key: PublicKey
  let hasShare: Bool
  let leader: ValidatorIndex

  func share(for view: View) -> [UInt8]? { hasShare ? [] : nil }
  func isValid(_ share: [UInt8], from validator: ValidatorIndex, in view: View) -> Bool { true }
  func leader(from shares: [(validator: ValidatorIndex, share: [UInt8])], in view: View) -> ValidatorIndex? { leader }
}

struct Validator: Hashable {
  static let rules = VoteRules(n: 4)
  private static let blank = Election(view: 1, own: 0, validators: rules.n, faults: rules.f, quorum: rules.quorum)
  /// Every honest clock reads 0.
  private static let calls = (0..<3).map { call(by: $0, clock: 0) }
  private static let futureCall = call(by: 3, clock: .max)

  /// The votes and the ordinary headers. The rest of it is what `election` repeats.
  private(set) var outbox = Outbox()
  private(set) var key = 0
  private(set) var hasShare: Bool
  private var election = Validator.blank
  /// Sets of `Block`: all that are held, and the first of each proposer.
  private var held: UInt8 = 0
  private var heldFirst: UInt8 = 0
  /// The own candidate that peers can get and accept.
  private var journaled: UInt8 = 0
  private var hasLostCandidate = false

  init(in scenario: Scenario) { hasShare = !scenario.hasMissingShares }

  private static func call(by caller: ValidatorIndex, clock: Timestamp) -> Call {
    Call(by: caller, clock: clock, in: 1, committee: .zero, signer: .standIn(.zero))
  }

  /// Nil if the input does not apply, or has no effect yet.
  func after(_ input: Input, in scenario: Scenario) -> Validator? {
    guard !outbox.hasLeft else { return nil }
    var next = self
    switch input {
    case .restart: next.restart(in: scenario)
    case .nextKey:
      guard key + 1 < scenario.leaders.count else { return nil }
      (next.key, next.hasShare) = (key + 1, !scenario.hasMissingShares)
    case .getShare: next.hasShare = true
    case .header(let number): next.outbox.headers |= 1 << number
    case .voteForHeader(let number):
      guard outbox.headers & 1 << number != 0, outbox.first < 0, outbox.candidateVotes == 0 else { return nil }
      next.outbox.first = Choice(number)
    case .timer:
      guard outbox.first < 0, outbox.candidateVotes == 0 || scenario.flaw != .noTimerAfterCandidateVote else {
        return nil
      }
      next.outbox.first = 0
    case .notarization: next.leave(in: scenario)
    default:
      guard takesPart(in: scenario), next.takeInElection(input, in: scenario) else { return nil }
    }
    next.settle(in: scenario)
    return next == self ? nil : next
  }

  /// ASYNC-2, for a validator that prefers an election.
  func waits(in scenario: Scenario) -> Bool { hasShare && (outbox.headers == 0 || scenario.flaw == .noReleaseOnHeader) }

  /// ASYNC-3
  private func takesPart(in scenario: Scenario) -> Bool {
    !outbox.hasLeft && (outbox.first < 0 || outbox.first == 0 && scenario.flaw != .noPartAfterNullify)
  }

  private mutating func takeInElection(_ input: Input, in scenario: Scenario) -> Bool {
    switch input {
    case .call:
      guard waits(in: scenario) else { return false }
      election.keep(Self.calls[0])
    case .futureCall:
      guard !election.hasJoined else { return false }
      election.keep(Self.futureCall)
    case .propose:
      let block = Block(proposer: 0, version: hasLostCandidate ? 1 : 0)
      guard held & block.bit == 0, election.hasJoined else { return false }
      guard isTimely || scenario.flaw == .futureCallsAreUsed else { return false }
      if isTimely { journaled = block.bit }
      keep(block, in: scenario)
    case .candidate(let block):
      // The Calls that come with it are separate inputs.
      guard election.hasJoined, held & block.bit == 0 else { return false }
      guard scenario.flaw != .secondCandidateDropped || held & Self.blocks(of: block.proposer) == 0 else {
        return false
      }
      keep(block, in: scenario)
    case .accept(let block):
      guard heldFirst & block.bit != 0 else { return false }
      election.accept(candidateOf: ValidatorIndex(block.proposer))
    case .dismiss(let block):
      guard heldFirst & block.bit != 0 else { return false }
      election.dismiss(candidateOf: ValidatorIndex(block.proposer))
    case .messages(let message, let senders): return deliver(message, from: senders, in: scenario)
    default: return false
    }
    return true
  }

  /// ASYNC-4: f + 1 Calls are held whose readings the clock has reached.
  private var isTimely: Bool { election.earliestCalls?.allSatisfy { $0.clock <= 0 } ?? false }

  private static func blocks(of proposer: Int) -> UInt8 { 0b11 << (2 * proposer) }

  private mutating func keep(_ block: Block, in scenario: Scenario) {
    if held & Self.blocks(of: block.proposer) == 0 { heldFirst |= block.bit }
    held |= block.bit
    election.noteCandidate(of: ValidatorIndex(block.proposer))
    if !scenario.judgesLater(block.proposer) { election.accept(candidateOf: ValidatorIndex(block.proposer)) }
  }

  /// False if the rules do not react. Such messages are delivered later instead, when they make a difference.
  private mutating func deliver(_ message: Message, from senders: Int, in scenario: Scenario) -> Bool {
    let isLowered =
      switch (scenario.flaw, message) {
      case (.readyOnFewHaves, .have), (.shareOnFewReadys, .ready), (.nullifyOnFewMissing, .missing): true
      default: false
      }
    let before = (outbox, election.hasJoined, isTimely, election.leader)
    let coin = coin(in: scenario)
    for sender in 1...min(senders + (isLowered ? 1 : 0), 3) {
      let content: ElectionMessage.Content =
        switch message {
        case .call: .call(Self.calls[min(sender, 2)])
        case .have: .have
        case .ready: .ready
        case .share: .share(key: coin.key, [])
        case .missing: .missing(leader: coin.leader)
        }
      election.take(content, from: ValidatorIndex(sender))
      settle(in: scenario)
      if before != (outbox, election.hasJoined, isTimely, election.leader) { return true }
    }
    return false
  }

  /// ASYNC-8: only the votes, the blocks that they name and the own candidate survive.
  private mutating func restart(in scenario: Scenario) {
    let ownCandidate = held & Self.blocks(of: 0)
    (election, held, heldFirst, key, hasShare) = (Self.blank, 0, 0, 0, !scenario.hasMissingShares)
    outbox.headers = outbox.first > 0 ? 1 << outbox.first : 0
    guard ownCandidate != 0 else { return }
    if scenario.flaw == .candidateNotJournaled {
      (journaled, hasLostCandidate) = (0, true)
    } else {
      for call in Self.calls[1...] { election.keep(call) }
      keep(Block(proposer: 0), in: scenario)
    }
  }

  /// CONS-3 and CONS-5: the late vote, and Finalize after a single ballot.
  private mutating func leave(in scenario: Scenario) {
    let block = Block(proposer: scenario.leaders[key])
    if outbox.first < 0, outbox.candidateVotes == 0, scenario.flaw != .noLateVote { outbox.candidateVotes = block.bit }
    outbox.hasFinalized = outbox.first < 0 && outbox.candidateVotes == block.bit
    outbox.hasLeft = true
  }

  private func coin(in scenario: Scenario) -> FixedCoin {
    FixedCoin(
      key: PublicKey(words: (UInt64(key), 0, 0, 0)), hasShare: hasShare, leader: ValidatorIndex(scenario.leaders[key]))
  }

  /// Applies the rules, casts the votes of ASYNC-6 and notes what is resent from now on.
  private mutating func settle(in scenario: Scenario) {
    var outputs: [Election.Output] = []
    let coin = coin(in: scenario)
    if takesPart(in: scenario) {
      election.advance(coin: coin, into: &outputs)
      if election.hasFailed { outbox.first = 0 }
      if let winner = election.winner { outbox.candidateVotes |= heldFirst & Self.blocks(of: Int(winner)) }
    }
    if !takesPart(in: scenario) { (election, held, heldFirst, journaled) = (Self.blank, 0, 0, 0) }
    (outbox.messages, outbox.haves, outbox.relayed, outbox.vouched) = (0, 0, 0, journaled | outbox.candidateVotes)
    outputs.removeAll(keepingCapacity: true)
    election.repeatMessages(into: &outputs)
    for output in outputs { note(output, under: coin, flaw: scenario.flaw) }
  }

  private mutating func note(_ output: Election.Output, under coin: FixedCoin, flaw: Flaw?) {
    var message: Message?
    switch output {
    case .broadcast(.call): message = .call
    case .broadcast(.ready): message = .ready
    case .broadcast(.share(key: coin.key, _)) where flaw != .noShareAfterCoin || election.leader == nil:
      message = .share
    case .broadcast(.missing(leader: coin.leader)) where flaw != .noMissing: message = .missing
    case .send(let peer, .have) where peer != Scenario.byzantine: outbox.haves |= 1 << peer
    case .relayCandidates(let proposer) where proposer == 0 || flaw != .noRelay:
      outbox.relayed |= held & Self.blocks(of: Int(proposer))
    default: break
    }
    if let message { outbox.messages |= 1 << message.rawValue }
  }
}
