// One validator's side of the election in one view (ASYNC-3 to ASYNC-6 of docs/spec/protocol/asynchrony.md), as a pure state machine.
//
// It counts messages and names a decision. Its owner checks signatures, judges candidates and casts the votes.

public import Primitives

public struct Election: Hashable, Sendable {
  public enum Output: Hashable, Sendable {
    /// To every other validator.
    case broadcast(ElectionMessage.Content)
    case send(to: ValidatorIndex, ElectionMessage.Content)
    /// Broadcast the candidates that are held of this proposer.
    case relayCandidates(of: ValidatorIndex)
    /// This validator sent an invalid coin share.
    case forgedShare(by: ValidatorIndex)
  }

  /// What this node knows of one validator, itself included.
  private struct Member: Hashable, Sendable {
    var call: Call?
    /// Its candidates that are held: at most `Election.candidatesPerProposer`.
    var candidates: Int = 0
    /// Its first candidate could be voted for.
    var isAcceptable: Bool = false
    /// It is owed a Have, and was sent one.
    var isJudged: Bool = false
    var wasAnswered: Bool = false
    /// It answered Have to this node.
    var hasOwnCandidate: Bool = false
    var isReady: Bool = false
    /// The leader in its latest Missing.
    var misses: ValidatorIndex?
  }

  /// The first may get a vote, and the second proves that its proposer is faulty.
  public static let candidatesPerProposer: Int = 2

  public let view: View
  private let own: ValidatorIndex
  private let faults: Int
  private let quorum: Int
  private var members: [Member]
  private var toss: CoinToss
  private var callers: Int = 0
  /// The coin key under which `leader` is or will be named.
  private var key: PublicKey?
  /// How many of the leader's candidates were relayed.
  private var relayed: Int = 0
  public private(set) var leader: ValidatorIndex?

  public init(view: View, own: ValidatorIndex, validators: Int, faults: Int, quorum: Int) {
    invariant(Int(own) < validators, "only a member of the committee takes part in an election")
    self.view = view
    self.own = own
    self.faults = faults
    self.quorum = quorum
    members = [Member](repeating: Member(), count: validators)
    toss = CoinToss(validators: validators)
  }

  // MARK: Queries

  /// ASYNC-3: f + 1 Calls are held, so an honest validator wants this election.
  public var hasJoined: Bool { callers > faults }

  /// The first Call that is held of a validator.
  public func call(of validator: ValidatorIndex) -> Call? {
    Int(validator) < members.count ? members[Int(validator)].call : nil
  }

  /// ASYNC-4: the f + 1 Calls with the lowest readings, by ascending caller. Nil before joining.
  public var earliestCalls: [Call]? {
    guard hasJoined else { return nil }
    let calls: [Call] = members.compactMap(\.call).sorted { ($0.clock, $0.caller) < ($1.clock, $1.caller) }
    return calls.prefix(faults + 1).sorted { $0.caller < $1.caller }
  }

  /// Whether a candidate of this proposer is held that was not acceptable so far.
  public func awaitsJudgement(of proposer: ValidatorIndex) -> Bool {
    Int(proposer) < members.count && members[Int(proposer)].candidates > 0 && !members[Int(proposer)].isAcceptable
  }

  /// ASYNC-6: the proposer whose first candidate gets this node's vote.
  public var winner: ValidatorIndex? { leader.flatMap { members[Int($0)].isAcceptable ? $0 : nil } }

  /// ASYNC-6: the leader has no candidate that all could vote for, so this node first-votes nullify.
  public var hasFailed: Bool {
    guard let leader else { return false }
    let needed: Int = Mutant.has(.nullifyOnFewMissing) ? faults + 1 : quorum
    return members[Int(leader)].candidates > 1 || members.count { $0.misses == leader } >= needed
  }

  // MARK: Inputs

  /// Takes another validator's message. The signature of a Call must have been verified.
  public mutating func take(_ content: ElectionMessage.Content, from sender: ValidatorIndex) {
    guard Int(sender) < members.count, sender != own else { return }
    switch content {
    case .call(let call): keep(call)
    case .have: members[Int(sender)].hasOwnCandidate = true
    case .ready: members[Int(sender)].isReady = true
    case .share(let key, let share): toss.keep(share, under: key, from: sender, isChecked: false)
    case .missing(let leader): members[Int(sender)].misses = leader
    }
  }

  /// Takes a verified Call, unless one of its caller is held.
  public mutating func keep(_ call: Call) {
    guard Int(call.caller) < members.count, members[Int(call.caller)].call == nil else { return }
    members[Int(call.caller)].call = call
    callers += 1
  }

  /// Another candidate of `proposer` is held.
  public mutating func noteCandidate(of proposer: ValidatorIndex) {
    guard Int(proposer) < members.count else { return }
    members[Int(proposer)].candidates = min(members[Int(proposer)].candidates + 1, Self.candidatesPerProposer)
  }

  /// ASYNC-4: the first candidate of `proposer` is acceptable.
  public mutating func accept(candidateOf proposer: ValidatorIndex) {
    guard awaitsJudgement(of: proposer) else { return }
    members[Int(proposer)].isAcceptable = true
    members[Int(proposer)].isJudged = true
  }

  /// ASYNC-4: the first candidate of `proposer` is invalid or far ahead of the clock. It gets a Have, so that the election does
  /// not wait for it, but no vote unless it is accepted later.
  public mutating func dismiss(candidateOf proposer: ValidatorIndex) {
    if awaitsJudgement(of: proposer) { members[Int(proposer)].isJudged = true }
  }

  // MARK: Rules

  /// Applies the rules to what has been taken. `coin` is that of the node's final state.
  public mutating func advance(coin: (any LeaderCoin)?, into outputs: inout [Output]) {
    defer { checkInvariants() }
    guard hasJoined else { return }
    answerCandidates(into: &outputs)
    if !members[Int(own)].isReady, members.count(where: \.hasOwnCandidate) >= quorum {
      members[Int(own)].isReady = true
      outputs.append(.broadcast(.ready))
    }
    if coin?.key != key { (key, leader, relayed, members[Int(own)].misses) = (coin?.key, nil, 0, nil) }
    guard let coin else { return }
    releaseShare(of: coin, into: &outputs)
    if leader == nil { learnLeader(from: coin, into: &outputs) }
    if let leader, members[Int(leader)].candidates > relayed {
      relayed = members[Int(leader)].candidates
      outputs.append(.relayCandidates(of: leader))
    }
  }

  /// ASYNC-8: everything that this node has said, for those who lost it.
  public func repeatMessages(into outputs: inout [Output]) {
    let me: Member = members[Int(own)]
    if let call = me.call { outputs.append(.broadcast(.call(call))) }
    if me.candidates > 0 { outputs.append(.relayCandidates(of: own)) }
    for place in members.indices where members[place].wasAnswered && place != Int(own) {
      outputs.append(.send(to: ValidatorIndex(place), .have))
    }
    if me.isReady { outputs.append(.broadcast(.ready)) }
    if let key, let share = toss.share(of: own, under: key) { outputs.append(.broadcast(.share(key: key, share))) }
    if let leader, leader != own, relayed > 0 { outputs.append(.relayCandidates(of: leader)) }
    if let missing = me.misses { outputs.append(.broadcast(.missing(leader: missing))) }
  }

  /// They hold whatever the other validators send.
  private func checkInvariants() {
    invariant(callers == members.count { $0.call != nil }, "ASYNC-3: each caller counts once")
    invariant(leader == nil || hasJoined, "ASYNC-3: a leader is learned only after f + 1 Calls")
    invariant(
      members.allSatisfy { $0.isJudged ? $0.candidates > 0 : !$0.wasAnswered && !$0.isAcceptable },
      "ASYNC-4: only a candidate that is held and judged gets a Have or a vote")
    invariant(
      !members[Int(own)].isReady || members.count(where: \.hasOwnCandidate) >= quorum,
      "ASYNC-5: Ready follows a quorum of Haves")
    invariant(
      members[Int(own)].misses == nil || members[Int(own)].misses == leader, "ASYNC-6: Missing names the elected leader"
    )
  }

  private mutating func answerCandidates(into outputs: inout [Output]) {
    for place in members.indices where members[place].isJudged && !members[place].wasAnswered {
      members[place].wasAnswered = true
      if place == Int(own) {
        members[place].hasOwnCandidate = true
      } else {
        outputs.append(.send(to: ValidatorIndex(place), .have))
      }
    }
  }

  /// ASYNC-5: by now Q - f correct candidates can no longer be withheld.
  private mutating func releaseShare(of coin: any LeaderCoin, into outputs: inout [Output]) {
    guard members.count(where: \.isReady) >= quorum || Mutant.has(.coinShareBeforeReady),
      toss.share(of: own, under: coin.key) == nil, let share = coin.share(for: view)
    else { return }
    toss.keep(share, under: coin.key, from: own, isChecked: true)
    outputs.append(.broadcast(.share(key: coin.key, share)))
  }

  private mutating func learnLeader(from coin: any LeaderCoin, into outputs: inout [Output]) {
    var forgers: [ValidatorIndex] = []
    leader = toss.leader(of: view, by: coin, threshold: faults + 1, forgers: &forgers)
    outputs += forgers.map { .forgedShare(by: $0) }
    guard let leader, !members[Int(leader)].isAcceptable else { return }
    members[Int(own)].misses = leader
    outputs.append(.broadcast(.missing(leader: leader)))
  }
}
