// One committee hands over to the next: rules E1 to E5 of docs/spec/protocol.md.
//
// E1  The last block of a committee is the one whose execution makes another one the committee. What the old one orders
//     above it is void: nobody executes it.
// E2  The new committee starts from that block as from a genesis, with empty lanes, in the view after the block's, once
//     the block is final, its state is certified and both are in the ledger. Views, heights and history are counted on.
// E3  Votes, lanes and nonces are of one committee and say so; who hears another's drops them, and greets whoever comes
//     over later.
// E4  What this node's clients handed in and the old committee has not ordered goes into the new lanes.
// E5  The journal begins anew with the committee's number. A node that finds the journal of a later committee than its
//     ledger's is an observer until it has come there: what it may have said before is not remembered.

import Clearing
import Consensus
import Execution
import Gossip
import Ledger
import Primitives
import Sodium
import StateSync
import Threshold
import Wire

extension Replica {

  var laneChain: Digest { Committee.laneChain(chain, committee.epoch) }

  static func unheard(_ validators: Int, _ epoch: Epoch) -> [Epoch?] {
    [Epoch?](repeating: epoch == 0 ? 0 : nil, count: validators)
  }

  /// E1: another committee orders what follows the last final block.
  var isCommitteeOver: Bool { finalTip.endsCommittee }

  /// E3: for this committee's eyes.
  func bound(_ message: PeerMessage) -> PeerMessage {
    committee.epoch == 0 ? message : .bound(committee.epoch, message)
  }

  /// E3: what a message says to this committee; nil for another one's.
  mutating func unbound(
    _ message: PeerMessage, from peer: ValidatorIndex, at now: Moment, into effects: inout [Effect]
  ) -> PeerMessage? {
    let (epoch, content): (Epoch, PeerMessage)
    switch message {
    case .bound(let number, let inner): (epoch, content) = (number, inner)
    case _ where message.isOfCommittee: (epoch, content) = (0, message)
    default: return message
    }
    guard heardIn.indices.contains(Int(peer)) else { return nil }
    // A session only goes from one committee to the next: nobody is greeted again and again.
    let before = heardIn[Int(peer)]
    if let before, epoch < before { return nil }
    heardIn[Int(peer)] = epoch
    guard epoch == committee.epoch else { return nil }
    // What was said to it before it came over is lost.
    if before != epoch { meet(peer, at: now, into: &effects) }
    return content
  }

  /// A new session: the other side may have restarted from a former committee.
  mutating func connected(_ peer: ValidatorIndex, at now: Moment, into effects: inout [Effect]) {
    if heardIn.indices.contains(Int(peer)) { heardIn[Int(peer)] = committee.epoch == 0 ? 0 : nil }
    meet(peer, at: now, into: &effects)
  }

  mutating func meet(_ peer: ValidatorIndex, at now: Moment, into effects: inout [Effect]) {
    stepConsensus(.connected(peer), at: now)
    greet(peer, into: &effects)
  }

  /// E2: becomes a node of the committee that the state names, where the ledger has come to the last block of the former.
  mutating func succeedIfDue(at now: Moment, into effects: inout [Effect]) {
    guard isCommitteeOver, committed == finalHeight, committing == committed, let last = blocks[finalTip.hash],
      let executed = last.executed
    else { return }
    var left = lanes.unordered(after: last.cut).filter { !KeyMessageEnvelope.isOne($0) } + stranded
    stranded = []
    // What it may have forgotten it may have said in views that the former committee has not come to.
    var mayForget = index == nil ? isForgetful : consensus.isAmnesiac || consensus.voteFloor > last.header.view
    let roots = consensus.recentRoots
    members = clearing.validators
    let keys = members.map(\.key)
    roundTrips.succeed(committee.keys, by: keys)
    committee = Committee(of: clearing)
    // E5
    var remembered = JournalEntries()
    let isEarlier = laterJournal.map { $0.lastEpoch > committee.epoch } ?? false
    if let journal = laterJournal, !isEarlier {
      if journal.lastEpoch == committee.epoch { remembered = JournalEntries(journal.journal, of: committee.epoch) }
      mayForget = journal.amnesiac
      laterJournal = nil
    } else if !isEarlier {
      journalBytes = 0
      journalBytesLive = 0
      rewriteJournal(
        [.epoch(committee.epoch)] + (mayForget ? [.consensus(.amnesiac(true))] : []), into: &effects)
    }
    let place = isEarlier ? nil : keys.firstIndex(of: signer.publicKey)
    index = place.map { ValidatorIndex(truncatingIfNeeded: $0) }
    isForgetful = index == nil && (mayForget || remembered.saysAmnesiac)
    // TUNE-5: the network is much the same as before.
    var timers: ConsensusSettings = settings.consensus
    timers.delayInitial = consensus.measuredDelay
    consensus = Consensus(
      committee: committee, index: index, signer: signer, scheme: scheme, settings: timers,
      recovered: Recovered(
        entries: remembered.consensus, amnesiac: mayForget,
        head: RecoveredHead(proposal: last.proposal, certificate: nil), genesisRoot: executed.stateRoot),
      bootId: consensus.bootNumber)
    lanes = Lanes(
      chain: laneChain, keys: keys, f: committee.f, index: index, signer: signer, scheme: scheme,
      settings: settings.lanes, recovered: remembered.lanes, suspended: consensus.isAmnesiac,
      rules: committee.protocolRules)
    isLaneSuspended = consensus.isAmnesiac
    recentRoots = roots
    certifier.succeed(index: index, validators: keys.count)
    ballot = index.map { OwnBallot(voter: $0, view: 0, epoch: committee.epoch) }
    heardIn = Self.unheard(keys.count, committee.epoch)
    requests = Requests.none(validators: keys.count, settings)
    reads.succeed(validators: keys.count)
    catchUp = CatchUp(validators: keys.count)
    credit = Credit(validators: keys.count)
    relayCredit = credit
    audience = Audience(after: keys.count, limit: settings.observersMax)
    sync = StateSynchronizer(chain: chain, committee: committee, scheme: scheme, settings: settings)
    checkpoints.changeCommittee()
    feed = Feed()
    overlay.step(.renumbered(isValidator: index != nil), at: now.monotonic, into: &overlayEffects)
    restart(from: last, executed)
    counters.committees &+= 1
    effects.append(.committee(index: index, members))
    start(at: now, into: &effects)
    if index != nil {
      let waiting = tickets
      left += outbox.takeAll { waiting[$0] == nil }
    }
    resubmit(left, at: now, into: &effects)
  }

  /// Nothing but the last block of the former committee is left of what was under way.
  private mutating func restart(from last: Block, _ executed: ExecutedBlock) {
    var base = executed
    base.endsCommittee = false
    base.changesMembers = false
    let block = Block(
      hash: last.hash, proposal: last.proposal, cut: LaneCut(), history: last.history, batches: nil, executed: base,
      certificate: last.certificate, stateCertificate: last.stateCertificate)
    blocks = [last.hash: block]
    finalTip = FinalTip(block)
    (target, finalChain, speculative, parentCut) = (last.hash, [], [], nil)
    (verdictsWaiting, proposalWanted, workTold, nullifiedInARow) = ([], nil, false, 0)
    pacer = BlockPacer()
    (consensusWake, lanesWake) = (nil, nil)
    (checked, verifying, submitted) = ([:], [], [:])
    (consensusEffects, laneEffects) = ([], [])
  }

  /// E4
  private mutating func resubmit(_ transactions: [[UInt8]], at now: Moment, into effects: inout [Effect]) {
    for bytes in transactions { released.insert(TransactionCheck.hash(of: bytes)) }  // ANSWER-1
    guard index == nil else {
      stranded = transactions[...]
      return sealStranded(at: now, into: &effects)
    }
    for bytes in transactions {
      let hash = TransactionCheck.hash(of: bytes)
      if !outbox.add(hash, bytes, at: now.monotonic) { refuse(hash, into: &effects) }
    }
  }
}
