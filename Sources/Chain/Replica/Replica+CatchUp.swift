// A node that was away fetches final blocks from its peers by height, checks that one certificate proves them all, and
// executes them. Whatever a peer sends, only a chain that ends in a valid certificate is taken.

import Consensus
import Execution
import Gossip
public import Primitives
import StateSync
import Threshold

extension Replica {
  /// How far behind a node asks for blocks as fast as it executes them.
  private static let far: Height = 16

  /// Everything known to be final is executed, and still more than f validators are far ahead.
  private var isFarBehind: Bool {
    guard catchUp.highest > finalHeight + Self.far else { return false }
    let top = blocks.orderedHeight ?? committed
    return top <= finalHeight && catchUp.honest(f: committee.f) > finalHeight + Self.far
  }

  /// What is not asked for again. RECONF-2: the last block of a committee is not done with before its state is
  /// certified, and whoever has gone over says no more about it than its ledger does.
  var takenHeight: Height { isCommitteeOver ? committed : finalHeight }

  mutating func askForBlocks(at now: Instant, into effects: inout [Effect]) {
    // What the journal keeps from being final is here already.
    if journal.wanted != nil { return }
    guard let peer = catchUp.peerToAsk(above: takenHeight, isFar: isFarBehind, at: now) else { return }
    effects.append(.send(to: ValidatorIndex(truncatingIfNeeded: peer), .getBlocks(from: takenHeight + 1)))
  }

  /// Takes consecutive final blocks above the last executed one.
  mutating func take(_ sent: [FinalBlock], from peer: ValidatorIndex, at now: Moment, into effects: inout [Effect]) {
    guard confirmation.takesBlocks else { return }
    catchUp.answered(by: Int(peer))
    // A block that became final through a descendant carries that one's certificate: what comes after the last block with
    // a certificate of its own is for the next answer.
    let isFollower = role.isObserver
    // A closure that used `self` would copy the whole replica.
    let proven = sent.lastIndex { [chain] in $0.ownProof(chain: chain, forObserver: isFollower) != nil }
    let fresh = sent.prefix(proven.map { $0 + 1 } ?? sent.count).drop { [takenHeight] in
      $0.proposal.header.height <= takenHeight
    }
    guard let last = fresh.last else { return }
    // What a former feed still had on its way may begin above what has come since: no fault, and of no use. Of the present
    // one an answer was lost, which it believes to be on its way.
    if role.isObserver, let first = fresh.first, first.proposal.header.height > orderedHeight + 1 {
      if isObserver(peer) || follower.source == peer {
        effects.append(.send(to: peer, .getBlocks(from: orderedHeight + 1)))
      }
      return
    }
    if let fault = faultInChain(Array(fresh)) {
      noteUnfitting(Array(fresh), from: peer)
      return refuse("blocks: \(fault)", of: peer, at: now.monotonic, into: &effects)
    }
    let lastHash = last.proposal.header.hash(chain: chain)
    // OBS-2: Q validators say that this block is final, and with it all that its hash stands for.
    let ownProof = last.ownProof(chain: chain, forObserver: isFollower)
    let claimed = ownProof ?? last.descendantProof?.certificate(above: lastHash, chain: chain)  // BOUND-3
    guard let finality = claimed, finality.provesFinality,
      finality.verify(committee: committee, scheme: scheme) || Mutant.has(.blocksUnproven)
    else {
      // Where there is none the answer may be honest: a ledger can end with a block that is final through the next one.
      if claimed != nil, !isObserver(peer) { peers.chargeFalseRelay(to: peer, at: now.monotonic) }
      return refuse("blocks end without a valid certificate of finality", of: peer, at: now.monotonic, into: &effects)
    }
    sync.noteBlocks(from: peer)
    catchUp.tookAnswer()
    var proof = finality
    for block in fresh {
      let hash = block.proposal.header.hash(chain: chain)
      _ = insert(hash, block.proposal)
      let batches = block.batches.map { HeldBatch($0, chain: laneChain) }
      if blocks.attach(batches, to: hash) {
        for held in batches { verify(held.batch, hash: held.hash, into: &effects) }
      }
      if let state = block.stateCertificate, state.kind == .state, state.block == hash {
        if state == finality || state.verify(committee: committee, scheme: scheme) {
          blocks.attach(stateCertificate: state, to: hash)
          if hash == lastHash { proof = state }
        } else {
          blameForForgery(peer, at: now.monotonic, into: &effects)
        }
      }
      if let certificate = block.groupCertificate, certificate.headerHash == hash {
        observerService.noteCertificate(at: certificate.height, heldBy: peer)
        if !take(certificate, inBlockAt: block.proposal.header.height, into: &effects) {
          blameForForgery(peer, at: now.monotonic, into: &effects)
        }
      }
      counters.caughtUpBlocks &+= 1
      // A vote of this node that others have in a certificate was durable before it left.
      orderFinal(hash, finality, restsOn: 0)
    }
    if role.isValidator { noteForSigning(notarized: lastHash, at: now.monotonic) }
    // An observer hears of certified states nowhere else; what lies below one is the ledger's.
    ordering.stepConsensus(.caughtUp(last.proposal, role.isObserver ? proof : finality), at: now)
  }

  /// A certificate beside blocks that are proven without it: an honest node would have left it out (OBS-9, OVERLAY-6).
  private mutating func blameForForgery(_ peer: ValidatorIndex, at now: Instant, into effects: inout [Effect]) {
    if isObserver(peer) {
      observerService.stepOverlay(.forged(peer), at: now, into: &effects)
    } else {
      peers.chargeFalseRelay(to: peer, at: now)
    }
  }

  mutating func refuse(
    _ fault: String, of peer: ValidatorIndex, at now: Instant, into effects: inout [Effect]
  ) {
    follower.leave(peer)
    if isObserver(peer) { observerService.stepOverlay(.unproven(peer), at: now, into: &effects) }
    effects.append(.report(peer, fault))
    if laterPeers.isSource(peer) { dismissSource(peer, "sent something that it cannot prove", into: &effects) }
  }

  /// Why these blocks do not extend a block that is known to be final with intact hash chains; nil when they do.
  private func faultInChain(_ sent: [FinalBlock]) -> String? {
    guard let base = sent.first.flatMap({ blocks[$0.proposal.header.parentHash] }),
      base.hash == blocks.finalTip.hash || base.certificate != nil
    else { return "not a chain" }
    var parent = (hash: base.hash, height: base.header.height, cut: base.cut)
    for block in sent {
      let header = block.proposal.header
      let hash = header.hash(chain: chain)
      guard header.height == parent.height + 1, header.parentHash == parent.hash else { return "not a chain" }
      guard block.proposal.matchesFinalHeader, let cut = LaneCut(canonical: block.proposal.cut) else {
        return "wrong cut"
      }
      guard
        cut.isExtended(from: parent.cut, by: block.batches, chain: laneChain, view: header.view, lanes: committee.n)
      else {
        return "batches do not lead from cut to cut"
      }
      parent = (hash, header.height, cut)
    }
    return nil
  }
}

extension Replica {
  /// The height that validators have reached, as far as those say so that are honest by their number; an observer that
  /// hears fewer believes those.
  var validatorHeight: Height {
    // Mostly nobody is ahead, and the tips need not be sorted.
    guard catchUp.highest > finalHeight else { return finalHeight }
    let faults: Int = role.isObserver ? min(committee.f, max(0, catchUp.told - 1)) : committee.f
    return max(finalHeight, catchUp.honest(f: faults))
  }

  /// The height that the network has reached. Where no validator has room for this node, it knows that by its neighbours
  /// alone (OVERLAY-2).
  public var networkHeight: Height {
    guard role.isObserver else { return validatorHeight }
    return max(validatorHeight, catchUp.isTold ? certifier.highestCertified : observerService.overlay.provenHeight)
  }

  /// Whether an honest validator has blocks that this node has not executed for a while, or this node is unconfirmed.
  public var isBehind: Bool {
    guard role.isValidator else {
      guard confirmation.isConfirmed else { return true }
      return !(catchUp.isTold || observerService.overlay.hasSource) || networkHeight > finalHeight + 8
    }
    return catchUp.highest > finalHeight + 8 && catchUp.honest(f: committee.f) > finalHeight + 8
  }
}

extension FinalBlock {
  /// The certificate of a block that names it. That of its state proves that it is final as well (CONS-8): the last
  /// block of a ledger always has one, while its own finality may have come with a descendant, and where the network
  /// stands still that one does not come. It is all that an observer needs.
  func ownProof(chain: Digest, forObserver: Bool) -> Certificate? {
    let hash = proposal.header.hash(chain: chain)
    let state = stateCertificate.flatMap { $0.kind == .state && $0.block == hash ? $0 : nil }
    if forObserver, let state { return state }
    return certificate.block == hash ? certificate : state
  }
}
