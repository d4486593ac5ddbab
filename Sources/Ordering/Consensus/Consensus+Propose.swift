// CONS-2, CONS-13: leading a view.

import Primitives
import Sodium

extension Consensus {
  /// CONS-2: the notarised block of the highest view such that every view between it and `view` is nullified.
  func parent(for view: View) -> Digest? {
    var candidate = view
    while candidate > head.view + 1 {
      candidate -= 1
      guard let place = views.place(of: candidate) else { return nil }
      for block in views.states[place].blocks.indices where views.states[place].blocks[block].$notarization != nil {
        if views.states[place].blocks[block].$header != nil { return views.states[place].blocks[block].hash }
      }
      // A caught-up block is final without a certificate of its own.
      if candidate == lastFinal.view { return lastFinal.hash }
      guard views.states[place].$nullification != nil else { return nil }
    }
    return view > head.view ? head.hash : nil
  }

  /// Nullifications of the views between, or nil if one is missing.
  func nullifications(from parentView: View, to view: View) -> [Certificate]? {
    var found: [Certificate] = []
    guard parentView < view else { return nil }
    var between = parentView + 1
    while between < view {
      guard let place = views.place(of: between), let certificate = views.states[place].nullification else {
        return nil
      }
      found.append(certificate)
      between += 1
    }
    return found
  }

  /// CONS-2, ASYNC-1: this node is the scheduled leader, and has neither proposed, voted nor chosen an election.
  private var mayLead: Bool {
    guard committee.leader(of: view) == index, mayVote(in: view), !prefersElection else { return false }
    guard let place = views.place(of: view) else { return true }
    return views.states[place].proposed == nil && !views.states[place].isCertified && !hasVoted(in: view)
  }

  mutating func proposeIfDue(_ now: Moment, _ effects: inout [Effect]) {
    if mayLead {
      // CONS-13: nothing to order is worth a heartbeat only.
      guard hasWork || now.monotonic >= enteredAt + settings.heartbeat else { return }
    } else {
      // ASYNC-4: a candidate is no older than its Calls.
      guard let earliest = callsForCandidate?.map(\.clock).max() else { return }
      guard earliest <= now.wall else { return waitForClock(earliest, now) }
    }
    guard let parent = parent(for: view), let header = header(parent) else {
      // CONS-2 needs certificates this node jumped over.
      noteGap(from: head.view + 1, through: view - 1, now)
      return
    }
    guard parent == head.hash || proposal(parent) != nil else { return want(parent, header.view) }
    // CONS-14: the timestamp must not lie ahead of the clock.
    guard now.wall > header.timestamp else { return waitForClock(header.timestamp + 1, now) }
    if let asked = wantProposalSent, asked == (view, parent) { return }
    wantProposalSent = (view, parent)
    effects.append(.wantProposal(view: view, parent: header, parentHash: parent))
  }

  /// CONS-2, ASYNC-4: at most one ordinary header and one candidate per view, each journaled first.
  mutating func propose(
    view: View, parent: Digest, cut: [UInt8], executedHeight: Height, executedRoot: Digest, historyRoot: Digest,
    frostPlan: [UInt8], _ now: Moment, _ effects: inout [Effect]
  ) {
    guard let index, view == self.view,
      cut.count <= ConsensusLimits.cutBytes, frostPlan.count <= ConsensusLimits.frostPlanBytes,
      let parentHeader = header(parent), isNotarized(parent),
      let between = nullifications(from: parentHeader.view, to: view)
    else { return }
    let calls: [Call]? = mayLead ? nil : callsForCandidate
    guard mayLead || calls?.allSatisfy({ $0.clock <= now.wall }) == true else {
      // The fallback began since the host was asked, and it may be asked for a candidate later.
      wantProposalSent = nil
      return
    }
    let height = parentHeader.height + 1
    // CONS-15: leaders stop while executed state lags order; asked again when more is executed.
    guard executedHeight < height, mayName(executedHeight, over: parent, at: height) else { return }
    let header = Header(
      epoch: committee.epoch, view: view, height: height, parentHash: parent, parentView: parentHeader.view,
      cutHash: Proposal.hash(ofCut: cut), executedHeight: executedHeight, executedRoot: executedRoot,
      timestamp: max(now.wall, parentHeader.timestamp + 1), validatorSetHash: committee.setHash,
      frostPlanHash: Proposal.hash(ofPlan: frostPlan),
      extensionSlot: Header.extensionSlot(under: committee.protocolRules, isCandidate: calls != nil),
      historyRoot: historyRoot, leader: index)
    invariant(committee.mayPropose(header), "CONS-12: only a view's leader proposes an ordinary header")
    invariant(
      calls == nil ? views[view]?.proposed == nil : ownCandidate == nil,
      "CONS-2, ASYNC-4: a node proposes one header and one candidate in a view at most")
    invariant(
      header.parentView + View(between.count) + 1 == view, "CONS-2: every view since the parent's is nullified")
    let hash = header.hash(chain: committee.chain)
    let proposal = Proposal(
      header: header, signature: signer.sign(header.signingBytes(of: hash, under: committee.protocolRules)), cut: cut,
      parentCertificate: certificate(of: parent),
      nullifications: Array(between.suffix(ConsensusLimits.nullifications)),
      frostPlan: frostPlan)
    statistics.proposalsMade += 1
    if let calls {
      let candidate: Candidate = Candidate(proposal: proposal, calls: calls)
      effects.append(.persist(.candidate(candidate)))
      effects.append(.broadcast(.candidate(candidate)))
      keep(candidate, hash, now)
      // If the fallback ends in this view, its scheduled leader still owes a header.
      wantProposalSent = nil
    } else {
      effects.append(.persist(.proposed(view, hash)))
      effects.append(.persist(.proposal(proposal)))
      effects.append(.broadcast(.proposal(proposal)))
      views.update(view) { $0.proposed = hash }
      store(proposal, hash, now)
    }
    views.update(view, block: hash) { block in
      block.verdict = .available(omission: false)
      block.validateAsked = true
    }
  }

  /// What proves that `block` may be built upon, as far as it is held.
  func certificate(of block: Digest) -> Certificate? {
    let state = held(block)
    return state?.finality ?? state?.notarization ?? highestFinal.flatMap { $0.block == block ? $0 : nil }
  }

  /// CONS-1: time to order starts when there is something to order.
  mutating func setWork(_ work: Bool, _ now: Moment) {
    hasWork = work
    workSince = work ? (workSince ?? now.monotonic) : nil
  }
}
