// The rules, restated from outside: what nodes say to each other, to their clients and to their ledgers. Nothing here
// asks a replica whether it is right.

import Clearing
import Consensus
import Execution
import Gossip
import Ledger
package import Primitives
import Replica
import Sodium
import Wire

/// Where a block was seen; put into words only when a rule is broken.
struct Witness: CustomStringConvertible {
  let node: Int
  let height: Height

  var description: String { "node \(node) at height \(height)" }
}

package struct Checker {
  package struct FinalEntry {
    let hash: Digest
    let root: Digest
    package let epoch: Epoch
    package let view: View
    let isCandidate: Bool
    let timestamp: Timestamp
    package let transactions: [Digest]
    let statuses: [TransactionStatus]
  }

  /// What one key has voted in one view, by what was seen leaving its machine.
  struct Ballots {
    @Boxed var first: Vote?
    var fallbacks: [Vote] = []
    @Boxed var finalize: Vote?
    @Boxed var attest: Vote?

    /// Whether this one is only sent again.
    func holds(_ vote: Vote) -> Bool {
      switch vote.kind {
      case .first: $first != nil
      case .fallback: fallbacks.contains { $0.block == vote.block }
      case .finalize: $finalize != nil
      case .attest: $attest != nil
      }
    }
  }

  /// `voter` by identity, not by place: who is another's successor there has made other promises.
  struct Slot: WordHashable {
    let voter: ValidatorIndex
    let epoch: Epoch
    let number: UInt64

    var wordHash: UInt64 { WordHash.hash(number, epoch << 16 | UInt64(voter)) }
  }

  package struct ViewKey: WordHashable {
    let epoch: Epoch
    let view: View

    package init(epoch: Epoch, view: View) { (self.epoch, self.view) = (epoch, view) }

    package var wordHash: UInt64 { WordHash.hash(view, epoch) }
  }

  /// A place in a lane after a certain batch.
  struct Link: WordHashable {
    let slot: Slot
    let previous: Digest

    var wordHash: UInt64 { slot.wordHash ^ previous.words.0 }
  }

  /// Identities by number, and every committee that was told of.
  let people: [PublicKey]
  private(set) var committees: [Epoch: Committee] = [:]
  /// Identities by committee and place.
  private var seats: [[ValidatorIndex?]] = []
  let scheme: SignatureScheme
  let chain: Digest
  /// By height; genesis is missing.
  package var finals: [FinalEntry] = []
  private(set) var ballots: [Slot: Ballots] = [:]
  private var proposals: [Slot: Digest] = [:]
  private var ownCandidates: [Slot: Digest] = [:]
  /// The views of all candidates that anybody has sent or journaled, and the views in which an honest validator proposed one.
  private var candidates: [Digest: View] = [:]
  private var elections: Set<ViewKey> = []
  private var batches: [Link: Digest] = [:]
  /// Last sequence that the owner of a lane may have forgotten.
  private var lanesForgotten: [ValidatorIndex: UInt64] = [:]
  /// What certificates on the wire have said of each view.
  package var facts: [ViewKey: ViewFacts] = [:]
  /// Headers whose leader's signature was looked at.
  var headers: Set<Digest> = []
  private(set) var prunedBelow: View = 0
  private var executed: Set<Digest> = []
  /// How often each transaction of a client was handed in and not refused.
  private var unrefused: [Digest: Int] = [:]
  /// Highest place that a client was told of.
  var lastTold = Place(height: 0, index: 0)
  /// Roots that a quorum has signed.
  private var proven: [Height: Digest] = [:]

  /// n, f, p, Q and QF again, from the specification's formulas.
  struct Sizes {
    let f: Int
    let p: Int
    let quorum: Int
    let fastQuorum: Int

    init(n: Int) {
      f = n < 4 ? 0 : (n - 1) / 3
      p = n < 4 ? 0 : max(1, (n - 3 * f + 1) / 2)
      quorum = n < 4 ? n : (n + f) / 2 + 1
      fastQuorum = n < 4 ? n : max(quorum, n - p)
    }
  }

  init(committee: Committee, people: [PublicKey], scheme: SignatureScheme, chain: Digest) {
    self.people = people
    self.scheme = scheme
    self.chain = chain
    seat(committee)
  }

  // MARK: Committees

  /// RECONF-1, RECONF-2: one committee a number, each the next of one that was there.
  mutating func learns(_ committee: Committee, from host: SimulatedHost, _ simulation: Simulation) {
    if let known = committees[committee.epoch] {
      if known.keys != committee.keys {
        simulation.violate("one committee per epoch", "node \(host.number), committee \(committee.epoch)")
      }
      return
    }
    if committees[committee.epoch &- 1] == nil {
      simulation.violate("committees follow each other", "node \(host.number), committee \(committee.epoch)")
    }
    let fewest: Int = min(4, committees[0]?.keys.count ?? 4)
    if committee.keys.count < fewest || Set(committee.keys).count != committee.keys.count {
      simulation.violate("V3: never fewer than four", "committee \(committee.epoch)")
    }
    seat(committee)
  }

  private mutating func seat(_ committee: Committee) {
    committees[committee.epoch] = committee
    seats.append(committee.keys.map { people.firstIndex(of: $0).map { ValidatorIndex($0) } })
  }

  /// The identity behind a place in a committee.
  func identity(of voter: ValidatorIndex, in epoch: Epoch) -> ValidatorIndex? {
    epoch < seats.count && Int(voter) < seats[Int(epoch)].count ? seats[Int(epoch)][Int(voter)] : nil
  }

  /// What an epoch's committee certifies above its last block is void (RECONF-1).
  func isVoid(_ view: View, of epoch: Epoch) -> Bool {
    guard let last = finals.last, last.epoch > epoch else { return false }
    return view > finals.last { $0.epoch == epoch }?.view ?? 0
  }

  package var height: Height { Height(finals.count) }

  package func entry(at height: Height) -> FinalEntry? {
    height > 0 && height <= Height(finals.count) ? finals[Int(height) - 1] : nil
  }

  // MARK: Messages

  mutating func sees(_ message: PeerMessage, from host: SimulatedHost, _ simulation: Simulation) {
    sees(message, of: 0, from: host, simulation)
  }

  private mutating func sees(
    _ message: PeerMessage, of epoch: Epoch, from host: SimulatedHost, _ simulation: Simulation
  ) {
    switch message {
    case .bound(let epoch, let inner): sees(inner, of: epoch, from: host, simulation)
    case .consensus(.vote(let vote)):
      if identity(of: vote.voter, in: vote.epoch) == host.identity { sees(vote, from: host, simulation) }
    case .consensus(.certificate(let certificate)):
      requireWritten(votesIn: certificate, by: host, simulation)
      sees(certificate, from: host, simulation)
    case .consensus(.evidence(let evidence)): sees(evidence, from: host, simulation)
    case .consensus(.proposal(let proposal)): sees(proposal, from: host, simulation)
    case .consensus(.candidate(let candidate)): sees(candidate.proposal, from: host, simulation)
    case .lane(.batch(let batch)):
      if identity(of: batch.lane, in: epoch) == host.identity { sees(batch, of: epoch, from: host, simulation) }
    default: break
    }
  }

  /// What a Byzantine validator sends is not judged, but honest ones may vote for a candidate in it.
  mutating func reads(byzantine bytes: [UInt8]) {
    let message: PeerMessage? = try? WireReader.decode(PeerMessage.self, from: bytes)
    if let header: Header = message?.consensusContent?.message.proposedHeader { learns(header) }
  }

  mutating func learns(_ header: Header) {
    if isCandidate(header) { candidates[header.hash(chain: chain)] = header.view }
  }

  /// A faulty leader of version 1 can forge the mark.
  private func isCandidate(_ header: Header) -> Bool {
    header.isCandidate(under: committees[header.epoch]?.protocolRules ?? .newest)
  }

  func isCandidate(_ block: Digest?) -> Bool { block.map { candidates[$0] != nil } ?? false }

  /// CONS-3, CONS-9, CONS-10 and ASYNC-6 as far as they show on the wire, across restarts.
  private mutating func sees(_ vote: Vote, from host: SimulatedHost, _ simulation: Simulation) {
    host.noteVote(in: vote.view, of: vote.epoch)
    requireWritten(vote, by: host, simulation)
    guard vote.view >= prunedBelow else { return }
    if vote.view <= host.forgotten {
      if host.admitsLoss, (vote.epoch, vote.view) <= host.latestForgotten, !attestsLastBlock(vote, host) {
        simulation.violate(
          "amnesia: no vote where one may be forgotten", "validator \(vote.voter) in view \(vote.view)")
      }
      return
    }
    let slot = Slot(voter: host.identity, epoch: vote.epoch, number: vote.view)
    var known = ballots[slot] ?? Ballots()
    if !known.holds(vote) { simulation.report.votes += 1 }
    var who: String { "validator \(host.identity) in view \(vote.view)" }
    switch vote.kind {
    case .first:
      if let first = known.first, first.block != vote.block {
        simulation.violate("CONS-10: one first vote per view", who)
      }
      if isCandidate(vote.block) { simulation.violate("ASYNC-6: no first vote for a candidate", who) }
      if vote.block != nil, known.fallbacks.contains(where: { isCandidate($0.block) }) {
        simulation.violate(Self.votesExcludeEachOther, who)
      }
      if known.finalize != nil, known.first == nil { simulation.violate("CONS-10: no first vote after Finalize", who) }
      known.first = vote
    case .fallback:
      if isCandidate(vote.block) {
        if known.first?.block != nil { simulation.violate(Self.votesExcludeEachOther, who) }
      } else {
        checkThreshold(of: vote, who, simulation)
        if known.first == nil { simulation.violate("CONS-9: fallback only after the first vote", who) }
        if known.first?.block == vote.block {
          simulation.violate("CONS-9: a fallback differs from the first vote", who)
        }
      }
      if let finalize = known.finalize, !known.holds(vote) {
        simulation.violate("CONS-10: no fallback after Finalize", "\(who) of \(finalize.stateRoot)")
      }
      if !known.holds(vote) { known.fallbacks.append(vote) }
    case .finalize:
      if isCandidate(vote.block) {
        if known.first != nil || known.fallbacks.map(\.block) != [vote.block] {
          simulation.violate("ASYNC-6: Finalize only after a vote for the candidate and nothing else", who)
        }
      } else if known.first?.block != vote.block || !known.fallbacks.isEmpty {
        simulation.violate("CONS-5: Finalize only after a first notarize and nothing else", who)
      }
      if let other = known.finalize, other.stateRoot != vote.stateRoot {
        simulation.violate("one root in Finalize", who)
      }
      known.finalize = vote
    case .attest:
      if let other = known.attest, other.stateRoot != vote.stateRoot || other.block != vote.block {
        simulation.violate("one root in Attest", who)
      }
      known.attest = vote
    }
    ballots[slot] = known
  }

  private static let votesExcludeEachOther: String = "ASYNC-6: no vote for a candidate beside a first vote for a block"

  /// ASYNC-10: the one vote that is allowed below the vote floor.
  private func attestsLastBlock(_ vote: Vote, _ host: SimulatedHost) -> Bool {
    guard vote.kind == .attest, let block = vote.block else { return false }
    return host.epoch > vote.epoch || host.process?.replica.consensus.lastBlock(atOrBelow: block)?.hash == block
  }

  /// Durable before sending: nothing leaves a node, and nothing is shown as final there, before its own votes in it are on its
  /// disk. What was said to a committee that is over decides nothing any more.
  private func requireWritten(_ vote: Vote, by host: SimulatedHost, _ simulation: Simulation) {
    // CONS-17: an Attest need not be journaled, but the finality that it shows may rest on the first vote.
    if vote.kind == .attest, committees[vote.epoch]?.protocolRules.attestsFinalBlocks == true {
      if vote.epoch == host.epoch, vote.view > host.forgotten,
        host.unsyncedFirstVotes.contains(where: { $0.view == vote.view })
      {
        simulation.violate(
          "durable before sending", "node \(host.number): Attest before the first vote of view \(vote.view)")
      }
      return
    }
    guard vote.epoch == host.epoch, vote.view > host.forgotten, !host.written.contains(WrittenVote(vote)) else {
      return
    }
    simulation.violate("durable before sending", "node \(host.number): \(vote.kind) of view \(vote.view)")
  }

  func requireWritten(votesIn certificate: Certificate, by host: SimulatedHost, _ simulation: Simulation) {
    for entry in certificate.entries where identity(of: entry.voter, in: certificate.epoch) == host.identity {
      requireWritten(certificate.vote(entry), by: host, simulation)
    }
  }

  /// CONS-2, ASYNC-8.
  private mutating func sees(_ proposal: Proposal, from host: SimulatedHost, _ simulation: Simulation) {
    sees(proposal.signedHeader, from: host, simulation)
    guard identity(of: proposal.header.leader, in: proposal.header.epoch) == host.identity else { return }
    let view = proposal.header.view
    host.noteVote(in: view, of: proposal.header.epoch)
    if view <= host.forgotten { return }
    let hash = proposal.header.hash(chain: chain)
    let slot = Slot(voter: host.identity, epoch: proposal.header.epoch, number: view)
    if isCandidate(proposal.header) { return sees(candidate: hash, in: slot, simulation) }
    if let known = proposals[slot], known != hash {
      simulation.violate("CONS-2: one proposal per view", "leader \(host.identity) in view \(view)")
    }
    proposals[slot] = hash
  }

  private mutating func sees(candidate hash: Digest, in slot: Slot, _ simulation: Simulation) {
    candidates[hash] = slot.number
    if let known = ownCandidates.updateValue(hash, forKey: slot), known != hash {
      simulation.violate("ASYNC-8: one candidate per view", "validator \(slot.voter) in view \(slot.number)")
    }
    if elections.insert(ViewKey(epoch: slot.epoch, view: slot.number)).inserted {
      simulation.noteElection(at: ViewPosition(epoch: slot.epoch, view: slot.number))
    }
  }

  /// D1: no batch has two successors. So a lane that never forgot anything has one batch a place, and one that did forks
  /// where it forgot and nowhere else.
  private mutating func sees(
    _ batch: LaneBatch, of epoch: Epoch, from host: SimulatedHost, _ simulation: Simulation
  ) {
    let hash = batch.contentHash
    let slot = Slot(voter: host.identity, epoch: epoch, number: batch.sequence)
    let link = Link(slot: slot, previous: batch.previousHash)
    if let known = batches[link], known != hash, batch.sequence > lanesForgotten[host.identity] ?? 0 {
      simulation.violate("D1: no batch has two successors", "lane \(host.identity), sequence \(batch.sequence)")
    }
    batches[link] = hash
  }

  // MARK: Finality

  /// Agreement, ancestry, equal roots; each node tells its blocks in order and once a life.
  mutating func sees(_ block: FinalizedBlock, from host: SimulatedHost, _ simulation: Simulation) {
    let height = block.header.height
    let who = Witness(node: host.number, height: height)
    if height != host.toldHeight + 1 || block.header.parentHash != host.toldHash {
      simulation.violate("final blocks form a chain", "\(who) after \(host.toldHeight)")
    }
    host.toldHeight = height
    host.toldHash = block.hash
    checkOrder(block.certificate, of: block, who, simulation)
    if let known = entry(at: height) {
      if known.hash != block.hash { simulation.violate("agreement", "\(who): \(block.hash) against \(known.hash)") }
      if known.root != block.executed.stateRoot {
        simulation.violate("equal state roots", "\(who): \(block.executed.stateRoot) against \(known.root)")
      }
      return
    }
    guard height == self.height + 1 else {
      return simulation.violate("no gaps in the chain", "\(who), known up to \(self.height)")
    }
    let parent = entry(at: height - 1)
    if block.header.parentHash != parent?.hash ?? chain { simulation.violate("ancestry", who) }
    if let parent, block.header.timestamp <= parent.timestamp || block.header.view <= parent.view {
      simulation.violate("CONS-14: time and views grow along the chain", who)
    }
    if let committee = committees[block.header.epoch], block.header.leader != committee.leader(of: block.header.view),
      !isCandidate(block.header)
    {
      simulation.violate("CONS-12: an ordinary block is the scheduled leader's", who)
    }
    let stated = block.header.executedHeight
    if let executed = entry(at: stated), executed.root != block.header.executedRoot {
      simulation.violate("CONS-15: headers state true roots", "\(who): \(block.header.executedRoot) at \(stated)")
    }
    let outcomes = block.executed.result.outcomes
    for outcome in outcomes where outcome.status == .executed {
      if !executed.insert(outcome.hash).inserted { simulation.violate("D8: executed at most once", who) }
      if unrefused[outcome.hash] == 0 { simulation.violate("rejected transactions are not executed", who) }
    }
    finals.append(
      FinalEntry(
        hash: block.hash, root: block.executed.stateRoot, epoch: block.header.epoch, view: block.header.view,
        isCandidate: isCandidate(block.header), timestamp: block.header.timestamp,
        transactions: outcomes.map(\.hash), statuses: outcomes.map(\.status)))
    if let parent, block.header.epoch < parent.epoch || block.header.epoch > parent.epoch + 1 {
      simulation.violate("RECONF-1: committees order blocks in sequence", who)
    }
    checkFacts(of: block.header.epoch, after: parent?.view ?? 0, upTo: block.header.view, who, simulation)
    if let root = proven[height], root != block.executed.stateRoot {
      simulation.violate("equal state roots", "\(who): a quorum signed \(root)")
    }
    forget(below: block.header.view)
  }

  /// This validator's disk lost what it had sent: it may send another batch at a place it used before, which costs its
  /// lane the good standing and nothing else.
  mutating func losesMemory(_ validator: ValidatorIndex) {
    let sent = batches.keys.lazy.map(\.slot).filter { $0.voter == validator }.map(\.number).max() ?? 0
    lanesForgotten[validator] = max(sent, lanesForgotten[validator] ?? 0)
  }

  private mutating func forget(below view: View) {
    guard view > prunedBelow + 4096 else { return }
    prunedBelow = view - 1024
    let limit = prunedBelow
    ballots = ballots.filter { $0.key.number >= limit }
    proposals = proposals.filter { $0.key.number >= limit }
    ownCandidates = ownCandidates.filter { $0.key.number >= limit }
    candidates = candidates.filter { $0.value >= limit }
    elections = elections.filter { $0.view >= limit }
    facts = facts.filter { $0.key.view >= limit }
  }

  // MARK: Certificates

  /// That a quorum of distinct keys has signed the certificate's statement.
  func fault(in certificate: Certificate) -> String? {
    guard let committee = committees[certificate.epoch] else { return "an unknown committee" }
    let sizes = Sizes(n: committee.keys.count)
    let needed = certificate.kind == .fastFinal ? sizes.fastQuorum : sizes.quorum
    var last = -1
    var (statement, said): ([UInt8], (VoteKind, Digest)?) = ([], nil)
    for entry in certificate.entries {
      let isCounted =
        switch certificate.kind {
        case .notarization, .nullification: entry.kind == .first || entry.kind == .fallback
        case .fastFinal: entry.kind == .first
        case .final: entry.kind == .finalize
        case .state: entry.kind == .finalize || entry.kind == .attest
        }
      guard isCounted else { return "a vote that does not count" }
      guard Int(entry.voter) < committee.keys.count, Int(entry.voter) > last else { return "voters" }
      last = Int(entry.voter)
      // Mostly all say the same.
      if said?.0 != entry.kind || said?.1 != entry.stateRoot {
        statement = certificate.vote(entry).signingBytes(committee: committee)
        said = (entry.kind, entry.stateRoot)
      }
      guard scheme.verify(entry.signature, statement, by: committee.keys[Int(entry.voter)]) else {
        return "an invalid signature"
      }
    }
    return certificate.entries.count >= needed ? nil : "\(certificate.entries.count) voters of \(needed)"
  }

  /// The block's own certificate, or that of a descendant.
  private func checkOrder(
    _ certificate: Certificate, of block: FinalizedBlock, _ who: Witness, _ simulation: Simulation
  ) {
    let isOwn = certificate.block == block.hash
    if !isOwn, certificate.view <= block.header.view { simulation.violate("certificates prove finality", who) }
    if certificate.kind == .notarization || certificate.kind == .nullification {
      simulation.violate("certificates prove finality", "\(who): \(certificate.kind)")
    }
    if let fault = fault(in: certificate) { simulation.violate("certificates are valid", "\(who): \(fault)") }
  }

  mutating func sees(proof certificate: Certificate, of height: Height, _ who: Witness, _ simulation: Simulation) {
    if let root = proven[height] {
      if root != certificate.stateRoot { simulation.violate("one certified root per height", who) }
      return
    }
    if let fault = fault(in: certificate) { simulation.violate("certificates are valid", "\(who): \(fault)") }
    if let known = entry(at: height), known.root != certificate.stateRoot || known.hash != certificate.block {
      simulation.violate("equal state roots", "\(who): \(certificate.stateRoot) certified, \(known.root) executed")
    }
    proven[height] = certificate.stateRoot
  }

  // MARK: Clients

  mutating func sees(submitted transaction: Digest) { unrefused[transaction, default: 0] += 1 }

  /// A client takes a refusal to mean that it may order the same again under another nonce.
  mutating func sees(refused transaction: Digest, by host: SimulatedHost, _ simulation: Simulation) {
    unrefused[transaction, default: 0] -= 1
    if unrefused[transaction] == 0, executed.contains(transaction) {
      simulation.violate("rejected transactions are not executed", "node \(host.number), afterwards")
    }
  }

  /// A receipt names the transaction's place in the chain, and that place is after everything that anybody had been told
  /// of when the transaction was sent.
  mutating func sees(
    _ receipt: Receipt, for submission: Submission, from host: SimulatedHost, _ simulation: Simulation
  ) {
    var who: String { "node \(host.number), height \(receipt.height), index \(receipt.index)" }
    guard let entry = entry(at: receipt.height), Int(receipt.index) < entry.transactions.count else {
      return simulation.violate("receipts name final blocks", who)
    }
    if receipt.stateRoot != entry.root || entry.transactions[Int(receipt.index)] != submission.hash
      || entry.statuses[Int(receipt.index)] != receipt.outcome.status
    {
      simulation.violate("receipts match the chain", who)
    }
    let place = Place(height: receipt.height, index: receipt.index)
    if receipt.outcome.status == .executed, place <= submission.after {
      simulation.violate("writes are linearizable", "\(who) after \(submission.after)")
    }
    lastTold = max(lastTold, place)
  }
}
