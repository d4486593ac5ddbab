// What a node keeps about each member of the current committee.

import Consensus
import Execution
import Governance
import Primitives
import StateSync

/// Sessions, allowances and requests, by validator index. Only round-trip times outlast a committee.
struct ValidatorPeers {
  /// What a committee-bound message says about its sender (RECONF-3).
  enum Hearing {
    /// The message belongs to another committee.
    case foreign
    /// The sender's first message in this committee during this session.
    case arrived
    case present
  }

  /// Names and addresses of the committee, in its order.
  private(set) var members: [Validator]
  private(set) var connected: [Bool]
  private(set) var roundTrips: RoundTrips
  private(set) var links: LinkLog
  private(set) var reach: PeerReach
  private let epoch: Epoch
  private let answerBytesPerSecond: Int64
  /// RECONF-3: the committee in which each validator was last heard; nil before it has spoken to this one.
  private var heardIn: [Epoch?]
  /// What validators may still cost that send what nobody signed (OBS-8).
  private var credit: Credit
  /// The same for what they pass on of others (OBS-9).
  private var relayCredit: Credit
  /// What validators have asked for of the ledger and of states.
  private var requests: [Requests]
  private var lastTipSent: Instant = 0

  init(members: [Validator], epoch: Epoch, answerBytesPerSecond: Int64) {
    self.members = members
    self.epoch = epoch
    self.answerBytesPerSecond = answerBytesPerSecond
    connected = Array(repeating: false, count: members.count)
    roundTrips = RoundTrips(validators: members.count)
    links = LinkLog(validators: members.count)
    reach = PeerReach(validators: members.count)
    heardIn = Array(repeating: epoch == 0 ? 0 : nil, count: members.count)
    credit = Credit(validators: members.count)
    relayCredit = credit
    requests = Requests.none(validators: members.count, bytesPerSecond: answerBytesPerSecond)
  }

  /// Another committee takes over from the one with `formerKeys`.
  mutating func changeCommittee(from formerKeys: [PublicKey], to members: [Validator], epoch: Epoch) {
    invariant(epoch > self.epoch, "committee numbers rise")
    var next: ValidatorPeers = ValidatorPeers(
      members: members, epoch: epoch, answerBytesPerSecond: answerBytesPerSecond)
    next.roundTrips = roundTrips
    next.roundTrips.succeed(formerKeys, by: members.map(\.key))
    next.links = links
    next.links.succeed(formerKeys, by: members.map(\.key))
    next.lastTipSent = lastTipSent
    self = next
  }

  /// Names or addresses have changed.
  mutating func update(_ members: [Validator]) { self.members = members }

  /// Whether it is time for the periodic announcements. True once for each interval.
  mutating func beginTipRound(at now: Instant) -> Bool {
    guard now - lastTipSent >= CatchUp.tipInterval else { return false }
    lastTipSent = now
    return true
  }

  // MARK: Sessions

  var isAnyConnected: Bool { connected.contains(true) }

  /// Ascending.
  var connectedValidators: [ValidatorIndex] {
    connected.indices.filter { connected[$0] }.map { ValidatorIndex(truncatingIfNeeded: $0) }
  }

  /// A new session: the other side may have restarted from a former committee.
  mutating func beginSession(with peer: ValidatorIndex) {
    if isMember(peer) { heardIn[Int(peer)] = epoch == 0 ? 0 : nil }
  }

  mutating func noteConnected(_ peer: ValidatorIndex) { if isMember(peer) { connected[Int(peer)] = true } }

  /// False if no member has this index.
  mutating func endSession(with peer: ValidatorIndex) -> Bool {
    guard isMember(peer) else { return false }
    connected[Int(peer)] = false
    reach.forget(Int(peer))
    return true
  }

  /// RECONF-3: notes a message that `peer` sent as a member of committee `theirs`.
  mutating func hear(_ peer: ValidatorIndex, in theirs: Epoch) -> Hearing {
    guard isMember(peer) else { return .foreign }
    // A session only goes from one committee to the next: nobody is greeted again and again.
    let before: Epoch? = heardIn[Int(peer)]
    if let before, theirs < before { return .foreign }
    heardIn[Int(peer)] = theirs
    guard theirs == epoch else { return .foreign }
    return before == theirs ? .present : .arrived
  }

  private func isMember(_ peer: ValidatorIndex) -> Bool { connected.indices.contains(Int(peer)) }

  // MARK: False signatures

  /// OBS-8: false while the peer is banned.
  func hears(_ peer: ValidatorIndex, at now: Instant) -> Bool { credit.hears(peer, at: now) }

  /// OBS-9: false while only the peer's own statements are read.
  func hearsRelays(of peer: ValidatorIndex, at now: Instant) -> Bool { relayCredit.hears(peer, at: now) }

  mutating func chargeFalseSignature(to peer: ValidatorIndex, at now: Moment, into effects: inout [Effect]) {
    if let until = credit.charge(peer, at: now.monotonic) { effects.append(.rest(peer, until: until)) }
  }

  /// OBS-9: an honest validator passes on nothing that it has not verified.
  mutating func chargeFalseRelay(to peer: ValidatorIndex, at now: Instant) { _ = relayCredit.charge(peer, at: now) }

  // MARK: Round trips (H4)

  /// The echo to broadcast, if one is due.
  mutating func nextEcho(at now: Instant) -> Echo? {
    guard let echo = roundTrips.ask(at: now) else { return nil }
    links.asked(at: now, connected: connected)
    return echo
  }

  /// Whether the peer's echo may be answered.
  mutating func hear(_ echo: Echo, from peer: ValidatorIndex, at now: Instant) -> Bool {
    guard roundTrips.hear(echo, from: peer, at: now) else { return false }
    reach.take(echo, from: Int(peer), at: now)
    return true
  }

  mutating func noteEchoed(_ sent: Instant, by peer: ValidatorIndex, at now: Instant) {
    roundTrips.take(sent, from: peer, at: now)
    links.answered(sent, by: peer, at: now)
  }

  mutating func take(_ report: LinkReport, from peer: ValidatorIndex, at now: Instant) {
    links.take(report, from: peer, at: now)
    reach.take(report, from: Int(peer), at: now)
  }

  // MARK: Requests (OBS-10)

  /// `peer` has passed `hears`.
  mutating func asked(by peer: ValidatorIndex, from height: Height, at now: Instant, into effects: inout [Effect]) {
    requests[Int(peer)].ask(forBlocksFrom: height)
    serve(peer, at: now, into: &effects)
  }

  /// `peer` has passed `hears`.
  mutating func asked(by peer: ValidatorIndex, for query: StateQuery, at now: Instant, into effects: inout [Effect]) {
    requests[Int(peer)].ask(for: query)
    serve(peer, at: now, into: &effects)
  }

  /// Sends the blocks that the host has read for `peer`.
  mutating func loaded(_ blocks: [FinalBlock], for peer: ValidatorIndex, at now: Instant, into effects: inout [Effect])
  {
    if isMember(peer) {
      requests[Int(peer)].loadedBlocks(bytes: blocks.bytesRead)
      serve(peer, at: now, into: &effects)
    }
    effects.append(.send(to: peer, .answer(blocks)))
  }

  /// The host has read `bytes` of a state for `peer`.
  mutating func loadedState(bytes: Int, for peer: ValidatorIndex, at now: Instant, into effects: inout [Effect]) {
    guard isMember(peer) else { return }
    requests[Int(peer)].loadedState(bytes: bytes)
    serve(peer, at: now, into: &effects)
  }

  /// Resumes the requests of those who had used up their allowance.
  mutating func serveAll(at now: Instant, into effects: inout [Effect]) {
    for place in requests.indices { serve(ValidatorIndex(truncatingIfNeeded: place), at: now, into: &effects) }
  }

  private mutating func serve(_ validator: ValidatorIndex, at now: Instant, into effects: inout [Effect]) {
    while let load = requests[Int(validator)].next(at: now) {
      switch load {
      case .blocks(let height): effects.append(.loadBlocks(for: validator, from: height))
      case .state(let query): effects.append(.loadState(for: validator, query))
      }
    }
  }
}
