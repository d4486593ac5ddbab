// One committee hands over to the next: rules RECONF-1 to RECONF-5 of docs/spec/protocol/consensus.md.
//
// RECONF-1  The last block of a committee is the one whose execution makes another one the committee. What the old one
//           orders above it is void: nobody executes it.
// RECONF-2  The new committee starts from that block as from a genesis, with empty lanes, in the view after the
//           block's, once the block is final, its state is certified and both are in the ledger. Views, heights and
//           history are counted on.
// RECONF-3  Votes, lanes and nonces are of one committee and say so; who hears another's drops them, and greets whoever
//           comes over later.
// RECONF-4  What this node's clients handed in and the old committee has not ordered goes into the new lanes.
// RECONF-5  The journal begins anew with the committee's number. A node that finds the journal of a later committee
//           than its ledger's is an observer until it has come there: what it may have said before is not remembered.

import Clearing
import Consensus
import Execution
import Gossip
import Primitives
import StateSync

extension Replica {
  var laneChain: Digest { Committee.laneChain(chain, committee.epoch) }

  /// RECONF-1: another committee orders what follows the last final block.
  var isCommitteeOver: Bool { blocks.finalTip.endsCommittee }

  /// RECONF-3: for this committee's eyes.
  func bound(_ message: PeerMessage) -> PeerMessage {
    committee.epoch == 0 ? message : .bound(committee.epoch, message)
  }

  /// RECONF-3: what a message says to this committee; nil for another one's.
  mutating func unbound(
    _ message: PeerMessage, from peer: ValidatorIndex, at now: Moment, into effects: inout [Effect]
  ) -> PeerMessage? {
    let (epoch, content): (Epoch, PeerMessage)
    switch message {
    case .bound(let number, let inner): (epoch, content) = (number, inner)
    case _ where message.isOfCommittee: (epoch, content) = (0, message)
    default: return message
    }
    let hearing: ValidatorPeers.Hearing = peers.hear(peer, in: epoch)
    guard hearing != .foreign else { return nil }
    // What was said to it before it came over is lost.
    if hearing == .arrived { meet(peer, at: now, into: &effects) }
    return content
  }

  /// A new session with a validator.
  mutating func connected(_ peer: ValidatorIndex, at now: Moment, into effects: inout [Effect]) {
    repair.resetSession(with: peer)
    peers.beginSession(with: peer)
    meet(peer, at: now, into: &effects)
  }

  mutating func meet(_ peer: ValidatorIndex, at now: Moment, into effects: inout [Effect]) {
    ordering.stepConsensus(.connected(peer), at: now)
    greet(peer, into: &effects)
  }

  /// RECONF-2: becomes a node of the committee that the state names, where the ledger has come to the last block of the
  /// former.
  mutating func succeedIfDue(at now: Moment, into effects: inout [Effect]) {
    guard isCommitteeOver, committed == finalHeight, !commits.isCommittingBlocks,
      let last = blocks[blocks.finalTip.hash],
      let executed = last.executed
    else { return }
    invariant(executor.undoableBlocks == 0, "nothing is executed above the last block of a committee")
    var left: [[UInt8]] = lanes.unordered(after: last.cut).filter {
      !KeyMessageEnvelope.isOne($0) && !BundleEntry.isOne($0, under: committee.protocolRules)
    }
    left += mempool.changeCommittee()
    let formerKeys: [PublicKey] = committee.keys
    committee = Committee(of: clearing)
    takeRole(after: last, stateRoot: executed.stateRoot, into: &effects)
    // Nothing but the last block of the former committee is left of what was under way.
    blocks = BlockTree(base: last.baseOfNextCommittee)
    proposals = ProposalQueue()
    bundles.changeCommittee()
    renumberPeers(formerKeys: formerKeys, at: now.monotonic)
    counters.committees &+= 1
    effects.append(.committee(index: index, members))
    start(at: now)
    if role.isValidator { left += follower.takeQueued { !mempool.isAwaited($0) || sealing.isDeferred($0) } }
    resubmit(left, at: now, into: &effects)
  }

  /// RECONF-2, RECONF-5: chooses the role in the new committee, and begins its journal, consensus and lanes after the
  /// block `last`.
  private mutating func takeRole(after last: Block, stateRoot: Digest, into effects: inout [Effect]) {
    // What it may have forgotten it may have said in views that the former committee has not come to.
    let mayForget: Bool = consensus.isAmnesiac || consensus.voteFloor > last.header.view
    let next: Role.Assignment = role.next(in: committee, key: identity.key, validatorMayForget: mayForget)
    // A replaying node keeps the journal that it found.
    if !role.isReplaying { journal.handOver(to: committee.epoch, isAmnesiac: next.isAmnesiac, into: &effects) }
    role = next.role
    // TUNE-5: the network is much the same as before.
    var timers: ConsensusSettings = settings.consensus
    timers.delayInitial = consensus.measuredDelay
    let former: Ordering = ordering
    defer { ordering.succeed(former) }
    ordering = Ordering(
      committee: committee, index: index, identity: identity, consensusSettings: timers, laneSettings: settings.lanes,
      recovered: Recovered(
        entries: next.remembered.consensus, amnesiac: next.isAmnesiac,
        head: RecoveredHead(proposal: last.proposal, certificate: nil), genesisRoot: stateRoot),
      recoveredLanes: next.remembered.lanes, recentRoots: consensus.recentRoots, bootId: consensus.bootNumber)
  }

  /// RECONF-3: resets everything that is kept by peer number.
  private mutating func renumberPeers(formerKeys: [PublicKey], at now: Instant) {
    peers.changeCommittee(from: formerKeys, to: clearing.validators, epoch: committee.epoch)
    certifier.succeed(index: index, validators: committee.n)
    reads.succeed(validators: committee.n)
    catchUp = CatchUp(validators: committee.n)
    laterPeers.changeCommittee(to: committee, isValidator: role.isValidator, height: finalHeight)
    sync = StateSynchronizer(chain: chain, committee: committee, scheme: scheme, settings: settings)
    checkpoints.changeCommittee()
    follower.changeCommittee(at: now)
    observerService.changeCommittee(validators: committee.n, isValidator: role.isValidator, at: now)
  }

  /// RECONF-4
  private mutating func resubmit(_ transactions: [[UInt8]], at now: Moment, into effects: inout [Effect]) {
    for bytes in transactions { mempool.release(TransactionCheck.hash(of: bytes)) }  // ANSWER-1
    guard role.isObserver else {
      mempool.strand(leftOver: transactions)
      return sealStranded(at: now, into: &effects)
    }
    for bytes in transactions {
      let hash = TransactionCheck.hash(of: bytes)
      if !follower.enqueue(hash, bytes, isOver: { _ in false }) { refuse(hash, into: &effects) }
    }
  }
}
