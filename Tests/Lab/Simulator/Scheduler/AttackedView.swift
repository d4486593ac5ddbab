// What the scheduler knows of one view, and whom it delays there.

import Consensus
import Primitives
import Replica
import Sodium

/// Views are ordered within a committee only (RECONF-2).
struct ViewPosition: Comparable {
  let epoch: Epoch
  let view: View

  static func < (a: Self, b: Self) -> Bool { (a.epoch, a.view) < (b.epoch, b.view) }
}

/// An ordinary proposal or a candidate, sent by its own proposer.
struct ProposedBlock {
  let position: ViewPosition
  let proposer: ValidatorIndex
  let isCandidate: Bool

  init?(_ message: ConsensusMessage, sentBy sender: SimulatedHost, _ simulation: Simulation) {
    guard let header: Header = message.proposedHeader,
      simulation.checker.identity(of: header.leader, in: header.epoch) == sender.identity
    else { return nil }
    position = ViewPosition(epoch: header.epoch, view: header.view)
    (proposer, isCandidate) = (header.leader, header.isCandidate)
  }
}

/// A known leader's block is held in any case. Beyond that, the scheduler silences the known leaders and withholds candidates as far
/// as a quorum remains: holding up a quorum stops any protocol for as long as it lasts, and shows nothing.
struct AttackedView {
  let position: ViewPosition
  private let committee: Committee
  private let scheduled: ValidatorIndex
  /// f, less the validators that are down.
  private let budget: Int
  /// Their candidates are withheld until the coin is known.
  private let victims: [ValidatorIndex]
  /// One for each coin key, the latest last.
  private var elected: [ValidatorIndex] = []
  /// Hosts of which nothing is delivered.
  private var silenced: [Int] = []
  private var proposers: Set<ValidatorIndex> = []
  /// Honest hosts whose first vote was nullify. More than n - Q keep the view from making an ordinary block final.
  private var nullifiers: Set<Int> = []
  private var shares: [PublicKey: [(validator: ValidatorIndex, share: [UInt8])]] = [:]
  private var revealed: Set<PublicKey> = []
  /// When a validator that is not silenced first voted or called.
  private var busySince: Instant?
  /// An honest validator other than the scheduled leader has entered the view. Before that, the leader's last vote may be what
  /// the others need to follow it.
  private var hasBegun: Bool = false
  private var hasYielded: Bool = false

  init(_ position: ViewPosition, committee: Committee, random: inout SeededRandom, _ simulation: Simulation) {
    self.position = position
    self.committee = committee
    let scheduled: ValidatorIndex = committee.leader(of: position.view)
    self.scheduled = scheduled
    var running: [ValidatorIndex] = committee.keys.indices.map { ValidatorIndex($0) }.filter { place in
      simulation.machines(of: committee.keys[Int(place)]).contains { simulation.hosts[$0].isUp }
    }
    budget = max(0, Checker.Sizes(n: committee.n).f - (committee.n - running.count))
    var victims: [ValidatorIndex] = running.filter { $0 == scheduled }
    running.removeAll { $0 == scheduled }
    while victims.count < budget { victims.append(running.remove(at: Int(random.below(UInt64(running.count))))) }
    self.victims = Array(victims.prefix(budget))
    silenceLeaders(simulation)
  }

  // MARK: Decisions

  func silences(_ host: Int) -> Bool { hasBegun && !hasYielded && silenced.contains(host) }

  func isOfKnownLeader(_ block: ProposedBlock) -> Bool {
    block.position == position && (!block.isCandidate || elected.contains(block.proposer))
  }

  /// No candidate is delivered before Q exist, so a coin that leaks early finds them all undelivered.
  func holds(_ block: ProposedBlock) -> Bool {
    if isOfKnownLeader(block) { return block.isCandidate || !hasYielded || nullifiers.count <= committee.n - quorum }
    guard elected.isEmpty, !hasYielded else { return false }
    return victims.contains(block.proposer) || proposers.count < quorum
  }

  /// Other faults can leave the rest without a quorum. Then only known leaders' blocks that could become final stay held.
  mutating func yieldIfStalled(since time: Instant) {
    if let busySince, busySince <= time { hasYielded = true }
  }

  private var quorum: Int { Checker.Sizes(n: committee.n).quorum }

  private mutating func silenceLeaders(_ simulation: Simulation) {
    let leaders: [ValidatorIndex] = elected.reversed() + (elected.contains(scheduled) ? [] : [scheduled])
    silenced = leaders.prefix(budget).flatMap { simulation.machines(of: committee.keys[Int($0)]) }
  }

  // MARK: Reading

  /// `host` is honest.
  mutating func noteEntry(of host: SimulatedHost) {
    if !silenced.contains(host.number) { hasBegun = true }
  }

  /// Takes a message of this committee. Returns true if a decision may have changed.
  mutating func read(_ message: ConsensusMessage, from sender: SimulatedHost, _ simulation: Simulation) -> Bool {
    switch message {
    case .vote(let vote) where vote.view == position.view:
      noteActivity(of: sender, at: simulation.now)
      if sender.isHonest, vote.kind == .first, vote.block == nil { nullifiers.insert(sender.number) }
    case .candidate(let candidate) where candidate.proposal.header.view == position.view:
      return proposers.insert(candidate.proposal.header.leader).inserted && proposers.count == quorum
    case .election(let election) where election.view == position.view:
      noteActivity(of: sender, at: simulation.now)
      if case .share(let key, let share) = election.content { return take(share, key: key, from: sender, simulation) }
    default: break
    }
    return false
  }

  private mutating func noteActivity(of sender: SimulatedHost, at now: Instant) {
    if busySince == nil, !silenced.contains(sender.number) { busySince = now }
  }

  /// The Byzantine validators hand over their shares unasked, so only honest ones are read off the wire.
  private mutating func take(
    _ share: [UInt8], key: PublicKey, from sender: SimulatedHost, _ simulation: Simulation
  ) -> Bool {
    guard sender.isHonest, !revealed.contains(key), let coin: any LeaderCoin = sender.coin, coin.key == key else {
      return false
    }
    if shares[key] == nil {
      for host in simulation.hosts where !host.isHonest && host.coin?.key == key {
        if let own: [UInt8] = host.coin?.share(for: position.view) { add(own, key: key, of: host) }
      }
    }
    add(share, key: key, of: sender)
    let threshold: Int = Checker.Sizes(n: committee.n).f + 1
    guard let known = shares[key], known.count >= threshold,
      let leader: ValidatorIndex = coin.leader(from: Array(known.prefix(threshold)), in: position.view)
    else { return false }
    revealed.insert(key)
    elected.append(leader)
    silenceLeaders(simulation)
    return true
  }

  private mutating func add(_ share: [UInt8], key: PublicKey, of host: SimulatedHost) {
    guard let place: Int = committee.keys.firstIndex(of: host.signer.publicKey),
      shares[key]?.contains(where: { Int($0.validator) == place }) != true
    else { return }
    shares[key, default: []].append((ValidatorIndex(place), share))
  }
}

extension SimulatedHost {
  /// Nil while it is down.
  var position: ViewPosition? {
    guard let view: View = process?.replica.consensus.view else { return nil }
    return ViewPosition(epoch: epoch, view: view)
  }
}

extension PeerMessage {
  /// The consensus message inside, with its committee.
  var consensusContent: (epoch: Epoch, message: ConsensusMessage)? {
    switch self {
    case .consensus(let message): (0, message)
    case .bound(let epoch, .consensus(let message)): (epoch, message)
    default: nil
    }
  }
}

extension ConsensusMessage {
  /// A view that an honest sender of this message has reached.
  var senderView: View? {
    switch self {
    case .vote(let vote): vote.kind == .first || vote.kind == .fallback ? vote.view : vote.view + 1
    case .certificate(let certificate): certificate.view + 1
    case .election(let election): election.view
    case .status(let status): status.view
    default: proposedHeader?.view
    }
  }

  var proposedHeader: Header? {
    switch self {
    case .proposal(let proposal): proposal.header
    case .candidate(let candidate): candidate.proposal.header
    default: nil
    }
  }
}
