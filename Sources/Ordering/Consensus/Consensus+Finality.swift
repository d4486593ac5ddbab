// CONS-7, CONS-8: what is final, told to the host once a block and oldest first.

import Primitives
import Sodium

/// The chain below `top` is held down to the block `missing`, above `lastFinal`. It saves a lagging validator from walking down
/// that ever longer chain at every step.
struct FinalityGap: Sendable {
  let lastFinal: Digest
  let top: Digest
  let missing: (hash: Digest, view: View)
}

extension Consensus {
  /// Follows the highest known finality as far as blocks are held.
  mutating func advanceFinality(_ now: Moment, _ effects: inout [Effect]) {
    if let target = finalTarget { finalise(target, now, &effects) }
    guard let proof = stateTarget, let hash = proof.block else { return }
    guard proof.view > head.view else {
      stateTarget = nil
      return
    }
    guard hash == lastFinal.hash || held(hash)?.isFinal == true else { return }
    stateTarget = nil
    // CONS-17: no vote is cast in a settled view, and the group's signature may need the share that this one carries.
    decideStateVotes(now, &effects)
    // The ledger keeps the votes on every state that has them, also where several were certified in one step.
    for view in views.views(from: head.view + 1).prefix(while: { $0 < proof.view }) {
      guard let block = views[view]?.blocks.first(where: \.isFinal), let earlier = block.stateProof else { continue }
      settleState(earlier, block.hash, now, &effects)
    }
    settleState(proof, hash, now, &effects)
  }

  private mutating func finalise(_ target: Certificate, _ now: Moment, _ effects: inout [Effect]) {
    guard let hash = target.block, target.view > lastFinal.view else {
      finalTarget = nil
      return
    }
    var path: [Digest] = []
    var current = hash
    var currentView = target.view
    while current != lastFinal.hash {
      if let gap = finalityGap, gap.top == current, gap.lastFinal == lastFinal.hash,
        !holdsProposal(gap.missing.hash)
      {
        (current, currentView) = gap.missing
      }
      guard let block = held(current), let header = block.header?.header, block.$proposal != nil else {
        finalityGap = FinalityGap(lastFinal: lastFinal.hash, top: hash, missing: (current, currentView))
        return want(current, currentView)
      }
      // A final block that does not descend from the last one: more than f validators are Byzantine.
      guard header.height > lastFinal.height, header.parentView < header.view else {
        finalTarget = nil
        return haltVoting(&effects)
      }
      path.append(current)
      current = header.parentHash
      currentView = header.parentView
    }
    finalTarget = nil
    for hash in path.reversed() { emitFinal(hash, target, &effects) }
    progressAt = now.monotonic
    raiseAmnesicFloor(&effects)
    markDirty(from: head.view)
  }

  private mutating func emitFinal(_ hash: Digest, _ target: Certificate, _ effects: inout [Effect]) {
    guard let block = held(hash), let proposal = block.proposal else { return }
    invariant(proposal.header.parentHash == lastFinal.hash, "CONS-8: each final block is the child of the one before")
    invariant(target.provesFinality, "CONS-7, CONS-8: only a certificate of finality makes a block final")
    if !block.notarizedTold { effects.append(.notarized(block: hash, proposal)) }
    views.update(proposal.header.view, block: hash) { block in
      block.notarizedTold = true
      block.validateAsked = true
      block.isFinal = true
    }
    let finality = block.finality ?? target
    lastFinal = Anchor(hash: hash, header: proposal.header, proposal: proposal, root: block.root, finality: finality)
    if let root = block.root { note(root: root, at: proposal.header.height) }
    statistics.blocksFinal += 1
    if block.isCandidate { statistics.electedFinals += 1 }
    effects.append(.final(block: hash, finality))
  }

  /// CONS-8: Q signed the state after this block; everything below is the host's from now on.
  private mutating func settleState(
    _ proof: Certificate, _ hash: Digest, _ now: Moment, _ effects: inout [Effect]
  ) {
    guard let header = header(hash) else { return }
    invariant(proof.kind == .state, "CONS-8: only a state certificate settles a state")
    checkRoot(held(hash)?.root, against: proof, header.height, &effects)
    effects.append(.stateFinal(height: header.height, block: hash, stateRoot: proof.stateRoot, proof))
    note(root: proof.stateRoot, at: header.height)
    head = Anchor(hash: hash, header: header, proposal: proposal(hash), root: proof.stateRoot)
    floor = max(floor, header.view)
    progressAt = now.monotonic
    let keep = header.view.subtracting(ConsensusLimits.viewsRetained) ?? 0
    for old in views.prune(below: keep) { viewOf[old] = nil }
    fetches.removeAll { $0.view <= header.view }
    lastBlocks.removeAll { $0.view < header.view }
    // CONS-15: a vote may have waited for this root.
    if branchAwaited != nil { markDirty(view) }
  }

  /// The host executed a block.
  mutating func executed(_ hash: Digest, _ root: Digest, _ share: [UInt8], _ effects: inout [Effect]) {
    // CONS-15: a leader that lagged behind is asked again.
    wantProposalSent = nil
    if hash == lastFinal.hash { lastFinal.root = root }
    guard let view = viewOf[hash], let block = held(hash) else { return }
    views.update(view, block: hash) { block in
      block.root = root
      block.frostShare = share
    }
    if let height = block.header?.header.height {
      if block.isFinal { note(root: root, at: height) }
      if let proof = block.stateProof { checkRoot(root, against: proof, height, &effects) }
    }
    markDirty(awaitingRootFrom: view)
  }

  /// A validator whose root differs from Q others' stops voting and says so.
  private mutating func checkRoot(
    _ ours: Digest?, against proof: Certificate, _ height: Height, _ effects: inout [Effect]
  ) {
    guard let ours, ours != proof.stateRoot, !halted else { return }
    halted = true
    effects.append(.diverged(height: height, ours: ours, theirs: proof.stateRoot))
  }

  private mutating func haltVoting(_ effects: inout [Effect]) {
    guard !halted else { return }
    halted = true
    effects.append(.report(index ?? 0, .conflictingFinality))
  }

  mutating func note(root: Digest, at height: Height) {
    if let known = finalRoots.firstIndex(where: { $0.height == height }) {
      finalRoots[known].root = root
      return
    }
    finalRoots.append((height, root))
    guard finalRoots.count > 2 * Int(ConsensusLimits.executionLag),
      let lowest = finalRoots.indices.min(by: { finalRoots[$0].height < finalRoots[$1].height })
    else { return }
    finalRoots.remove(at: lowest)
  }

  /// The host has verified and holds final blocks up to this one.
  mutating func caughtUp(_ proposal: Proposal, _ certificate: Certificate, _ now: Moment, _ effects: inout [Effect]) {
    let header = proposal.header
    let hash = header.hash(chain: committee.chain)
    guard certificate.provesFinality, certificate.block == hash, header.view > lastFinal.view else { return }
    accept(certificate, completed: false, now, &effects)
    var proposal = proposal
    if let signed = held(hash)?.header {
      proposal.signature = signed.signature
    } else if index != nil {
      proposal = Self.provenProposal(proposal, committee, scheme)
    }
    store(proposal, hash, now)
    views.update(header.view, block: hash) { block in
      block.isFinal = true
      block.validateAsked = true
      block.notarizedTold = true
      block.verdict = .available(omission: false)
    }
    lastFinal = Anchor(hash: hash, header: header, proposal: proposal, root: held(hash)?.root, finality: certificate)
    if ($finalTarget?.value.view ?? 0) <= header.view { finalTarget = nil }
    raiseAmnesicFloor(&effects)
    markDirty(from: header.view)
  }

  /// Of a block that its certificate proves. Its name does not cover its leader's signature, so whoever gave it here may
  /// have put a false one under it. Others would hold that against this node (OBS-8, OBS-9): it is left out, and the
  /// proposal not passed on.
  static func provenProposal(_ proposal: Proposal, _ committee: Committee, _ scheme: SignatureScheme) -> Proposal {
    var proposal = proposal
    if !proposal.signedHeader.verify(committee: committee, scheme: scheme) { proposal.signature = .zero }
    return proposal
  }

  /// Asks the host to validate and to execute, parents first.
  mutating func tellHost(of view: View, _ effects: inout [Effect]) {
    guard let place = views.place(of: view) else { return }
    let blocks = views.states[place].blocks
    // Asked after every vote, and mostly all is told.
    guard blocks.indices.contains(where: { blocks[$0].isUntold }) else { return }
    for block in blocks {
      let notarized = block.$notarization != nil && !block.notarizedTold
      guard notarized || !block.validateAsked, let proposal = block.proposal else { continue }
      let parent = proposal.header.parentHash
      guard parent == head.hash || parent == lastFinal.hash || held(parent)?.validateAsked == true else { continue }
      if !block.validateAsked {
        effects.append(.validate(block: block.hash, proposal))
        markDirty(from: view)
      }
      if notarized { effects.append(.notarized(block: block.hash, proposal)) }
      views.update(view, block: block.hash) { block in
        block.validateAsked = true
        if notarized { block.notarizedTold = true }
      }
    }
  }
}
