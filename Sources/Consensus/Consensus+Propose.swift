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

  mutating func proposeIfDue(_ now: Moment, _ effects: inout [Effect]) {
    guard let index, mayVote(in: view), committee.leader(of: view) == index else { return }
    let state = views[view]
    guard state?.proposed == nil, !(state?.isCertified ?? false), state?.voters[Int(index)].$first == nil else {
      return
    }
    // CONS-13: nothing to order is worth a heartbeat only.
    guard hasWork || now.monotonic >= enteredAt + settings.heartbeat else { return }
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

  /// CONS-2: once per view; the header's hash is journaled first.
  mutating func propose(
    view: View, parent: Digest, cut: [UInt8], executedHeight: Height, executedRoot: Digest, historyRoot: Digest,
    frostPlan: [UInt8], _ now: Moment, _ effects: inout [Effect]
  ) {
    guard let index, view == self.view, mayVote(in: view), committee.leader(of: view) == index,
      cut.count <= ConsensusLimits.cutBytes, frostPlan.count <= ConsensusLimits.frostPlanBytes,
      let parentHeader = header(parent), isNotarized(parent),
      let between = nullifications(from: parentHeader.view, to: view)
    else { return }
    let state = views[view]
    guard state?.proposed == nil, !(state?.isCertified ?? false), state?.voters[Int(index)].$first == nil else {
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
      extensionSlot: Header.extensionSlot(under: committee.protocolRules), historyRoot: historyRoot, leader: index)
    let hash = header.hash(chain: committee.chain)
    let proposal = Proposal(
      header: header, signature: signer.sign(Header.signingBytes(of: hash, under: committee.protocolRules)), cut: cut,
      parentCertificate: certificate(of: parent),
      nullifications: Array(between.suffix(ConsensusLimits.nullifications)),
      frostPlan: frostPlan)
    effects.append(.persist(.proposed(view, hash)))
    effects.append(.persist(.proposal(proposal)))
    effects.append(.broadcast(.proposal(proposal)))
    statistics.proposalsMade += 1
    views.update(view) { $0.proposed = hash }
    store(proposal, hash, now)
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
