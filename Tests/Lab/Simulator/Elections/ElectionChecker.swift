// The rules of docs/spec/protocol/asynchrony.md, checked against what honest nodes send and what was sent to them. `Checker` has the rules
// for a validator's proposals and ballots, and for evidence.

import Consensus
import Primitives
import Replica
import Sodium
import Wire

final class ElectionChecker {
  /// One machine's part in one view. The sets hold the identities that sent it such a message, its own included.
  struct Participant {
    var haves: Set<ValidatorIndex> = []
    var readys: Set<ValidatorIndex> = []
    var missing: [ValidatorIndex: Set<ValidatorIndex>] = [:]
    var hasCalled: Bool = false
    /// The life of the machine in which it last sent a Call before it had voted.
    var calledIn: UInt32?
    var hasNullified: Bool = false
  }

  /// What is known of one view.
  struct Record {
    var candidates: [Digest: Header] = [:]
    var hasOrdinaryHeader: Bool = false
    /// Places in the committee that sent a first nullify to anybody.
    var nullifiers: Set<ValidatorIndex> = []
    var earliestHonestCall: Timestamp?
    /// In true time. No candidate is judged earlier.
    var firstCalledAt: Instant?
    /// The leader that honest nodes elected, by coin key.
    var leaders: [PublicKey: ValidatorIndex] = [:]
    var hasHonestCandidate: Bool = false
    var hasHonestVote: Bool = false
    /// By host number.
    var participants: [Int: Participant] = [:]

    var hasEquivocation: Bool { Set(candidates.values.map(\.leader)).count < candidates.count }
  }

  private static let recordsMax: Int = 4096
  private let chain: Digest
  private var records: [Checker.ViewKey: Record] = [:]
  private var clocks: ClockHistory = ClockHistory()

  init(chain: Digest) { self.chain = chain }

  /// Before the host's clock is set.
  func seesClockJump(of host: SimulatedHost, at now: Instant) { clocks.noteJump(of: host, at: now) }

  // MARK: What is on the links

  /// A message from any machine has been put on the link to `receiver`.
  func sees(_ bytes: [UInt8], _ message: PeerMessage, from sender: SimulatedHost, to receiver: Int) {
    // An adversary's bytes need not encode what its replica wanted to say.
    let sent: PeerMessage? = sender.isHonest ? message : try? WireReader.decode(PeerMessage.self, from: bytes)
    guard let (epoch, content) = sent?.consensusContent else { return }
    switch content {
    case .proposal(let proposal): note(proposal.header)
    case .candidate(let candidate): note(candidate.proposal.header)
    case .evidence(.headers(let header, _)): note(header.header)
    case .vote(let vote) where vote.kind == .first && vote.block == nil:
      records[Checker.ViewKey(epoch: epoch, view: vote.view), default: Record()].nullifiers.insert(vote.voter)
    case .election(let message):
      note(message.content, from: sender.identity, to: receiver, Checker.ViewKey(epoch: epoch, view: message.view))
    default: break
    }
  }

  private func note(_ header: Header) {
    let key: Checker.ViewKey = Checker.ViewKey(epoch: header.epoch, view: header.view)
    if header.isCandidate {
      records[key, default: Record()].candidates[header.hash(chain: chain)] = header
    } else {
      records[key, default: Record()].hasOrdinaryHeader = true
    }
  }

  private func note(
    _ content: ElectionMessage.Content, from sender: ValidatorIndex, to receiver: Int, _ key: Checker.ViewKey
  ) {
    update(receiver, key) { participant in
      switch content {
      case .have: participant.haves.insert(sender)
      case .ready: participant.readys.insert(sender)
      case .missing(let leader): participant.missing[leader, default: []].insert(sender)
      case .call, .share: break
      }
    }
  }

  private func update(_ host: Int, _ key: Checker.ViewKey, _ change: (inout Participant) -> Void) {
    change(&records[key, default: Record()].participants[host, default: Participant()])
  }

  // MARK: What honest nodes say

  func sees(_ message: PeerMessage, from host: SimulatedHost, _ simulation: Simulation) {
    guard let (epoch, content) = message.consensusContent, let committee = simulation.checker.committees[epoch],
      let place = committee.keys.firstIndex(of: host.signer.publicKey)
    else { return }
    func speaker(in view: View) -> Speaker {
      Speaker(host: host, place: ValidatorIndex(place), committee: committee, view: view, simulation: simulation)
    }
    switch content {
    case .election(let message): check(message.content, speaker(in: message.view))
    case .candidate(let candidate):
      let speaker: Speaker = speaker(in: candidate.proposal.header.view)
      // Its own Call may have been lost in a crash, and survive only here.
      for call in candidate.calls where call.caller == speaker.place { noteHonest(call, speaker.key) }
      check(candidate.proposal.header, speaker)
    case .proposal(let proposal) where proposal.header.isCandidate:
      check(proposal.header, speaker(in: proposal.header.view))
    case .vote(let vote) where vote.voter == place && (vote.kind == .first || vote.kind == .fallback):
      check(vote, speaker(in: vote.view))
    case .evidence(.headers(let a, let b)) where a.header.isCandidate || b.header.isCandidate:
      speaker(in: a.header.view).violates("ASYNC-4: a candidate is no evidence")
    default: break
    }
  }

  /// An honest validator that says something about a view.
  private struct Speaker {
    let host: SimulatedHost
    let place: ValidatorIndex
    let committee: Committee
    let view: View
    let simulation: Simulation

    var key: Checker.ViewKey { Checker.ViewKey(epoch: committee.epoch, view: view) }
    var sizes: Checker.Sizes { Checker.Sizes(n: committee.keys.count) }
    /// A message may wait for the disk while its sender moves on.
    var isStillInView: Bool { host.epoch == committee.epoch && host.process?.replica.consensus.view == view }

    func violates(_ rule: String, _ detail: String = "") {
      simulation.violate(rule, "node \(host.number) in view \(view) of committee \(committee.epoch)\(detail)")
    }
  }

  private func check(_ content: ElectionMessage.Content, _ speaker: Speaker) {
    let (host, key): (SimulatedHost, Checker.ViewKey) = (speaker.host, speaker.key)
    if !speaker.committee.protocolRules.electsLeaders { speaker.violates("version 1 has no elections") }
    let own: Participant = records[key]?.participants[host.number] ?? Participant()
    switch content {
    case .call(let call):
      checkReading(of: call, speaker)
      noteHonest(call, key)
      if records[key]?.firstCalledAt == nil { records[key]?.firstCalledAt = speaker.simulation.now }
      // A Call may overtake a nullify that was cast outside the fallback and waits for the disk.
      let hasVoted: Bool = host.process?.replica.consensus.highestVotedView ?? 0 >= speaker.view
      update(host.number, key) { ($0.hasCalled, $0.calledIn) = (true, hasVoted ? $0.calledIn : host.life) }
    case .have: return
    case .ready:
      let count: Int = own.haves.union([host.identity]).count
      if count < speaker.sizes.quorum { speaker.violates("ASYNC-5: Ready needs Q Haves", ", after \(count)") }
    case .share:
      if own.readys.count < speaker.sizes.quorum {
        speaker.violates("ASYNC-5: a coin share needs Q Readys", ", after \(own.readys.count)")
      }
    case .missing: speaker.simulation.note(.candidateMissed)
    }
    note(content, from: host.identity, to: host.number, key)
    checkLeader(speaker)
  }

  private func checkReading(of call: Call, _ speaker: Speaker) {
    let host: SimulatedHost = speaker.host
    guard speaker.isStillInView, let entry = host.process?.replica.consensus.viewEntryTime,
      records[speaker.key]?.participants[host.number]?.hasCalled != true
    else { return }
    let start = host.clock.time(of: entry) - Duration64.microsecond
    let (early, jumped) = (host.clock.wall(at: start) - call.clock, clocks.offsets(of: host, since: start).behind)
    guard early > jumped else { return }
    speaker.violates(
      "ASYNC-3: a Call is not dated before its view", ", by \(early) ns, of which jumps explain \(jumped)")
  }

  private func noteHonest(_ call: Call, _ key: Checker.ViewKey) {
    let earliest: Timestamp = min(call.clock, records[key]?.earliestHonestCall ?? .max)
    records[key, default: Record()].earliestHonestCall = earliest
  }

  private func check(_ candidate: Header, _ speaker: Speaker) {
    let key: Checker.ViewKey = speaker.key
    note(candidate)
    guard candidate.leader == speaker.place else { return }
    if records[key]?.hasHonestCandidate == false, records[key]?.hasOrdinaryHeader == true {
      speaker.simulation.note(.electionBesideHeader)
    }
    records[key]?.hasHonestCandidate = true
  }

  private func check(_ vote: Vote, _ speaker: Speaker) {
    guard let record: Record = records[speaker.key] else { return }
    if vote.kind == .first, vote.block == nil { return checkNullify(record, speaker) }
    guard let candidate: Header = vote.block.flatMap({ record.candidates[$0] }) else { return }
    if candidate.timestamp < record.earliestHonestCall ?? .max {
      speaker.violates("ASYNC-4: no candidate is dated before its view", ", proposer \(candidate.leader)")
    }
    // Later votes may follow a notarization, whatever the voter's clock says.
    if !record.hasHonestVote, speaker.isStillInView {
      let lead = candidate.timestamp - speaker.host.clock.wall(at: speaker.simulation.now)
      let jumped = clocks.offsets(of: speaker.host, since: record.firstCalledAt ?? 0).ahead
      if lead > jumped {
        speaker.violates(
          "ASYNC-4: no vote for a candidate that is ahead of the clock",
          ", by \(lead) ns, of which jumps explain \(jumped)")
      }
    }
    records[speaker.key]?.hasHonestVote = true
    checkLeader(speaker)
  }

  /// A validator that has called has no timer, so its first nullify needs another reason.
  private func checkNullify(_ record: Record, _ speaker: Speaker) {
    let host: SimulatedHost = speaker.host
    guard let own: Participant = record.participants[host.number], !own.hasNullified else { return }
    update(host.number, speaker.key) { $0.hasNullified = true }
    guard own.calledIn == host.life else { return }
    let missing: Int = own.missing.values.map(\.count).max() ?? 0
    let others: Int = record.nullifiers.subtracting([speaker.place]).count
    if missing >= speaker.sizes.quorum { return speaker.simulation.note(.electionNullified) }
    if others > speaker.sizes.f { return speaker.simulation.note(.waitingAbandoned) }
    // It may also have left the fallback, by learning of a final block or by losing its share.
    guard !record.hasOrdinaryHeader, !record.hasEquivocation, speaker.isStillInView,
      host.process?.replica.consensus.isInFallback == true
    else { return }
    speaker.violates(
      "ASYNC-2, ASYNC-6: a waiting validator nullifies only for a reason", ", \(missing) Missing, \(others) nullify")
  }

  private func checkLeader(_ speaker: Speaker) {
    guard speaker.isStillInView, let leader: ValidatorIndex = speaker.host.process?.replica.consensus.electedLeader,
      let coin: PublicKey = speaker.host.coin?.key
    else { return }
    if let known: ValidatorIndex = records[speaker.key]?.leaders[coin] {
      if known != leader { speaker.violates("ASYNC-5: one coin names one leader", ": \(leader) against \(known)") }
      return
    }
    let simulation: Simulation = speaker.simulation
    if records[speaker.key]?.leaders.isEmpty == false { simulation.note(.twoCoinsInView) }
    records[speaker.key]?.leaders[coin] = leader
    if simulation.machines(of: speaker.committee.keys[Int(leader)]).contains(where: { !simulation.hosts[$0].isHonest })
    {
      simulation.note(.faultyLeaderElected)
    }
  }

  /// Called with each new final block.
  func prune(below view: View) {
    guard records.count > Self.recordsMax, view.isMultiple(of: 64) else { return }
    records = records.filter { $0.key.view + 1024 > view }
  }
}
