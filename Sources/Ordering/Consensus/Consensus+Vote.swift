// CONS-3: the first vote. CONS-5, CONS-8: Finalize and Attest. CONS-10: what is never cast.

import Primitives

extension Consensus {
  /// No vote without a place in the committee, at or below the floor, or while one could contradict a forgotten one.
  func mayVote(in view: View) -> Bool {
    index != nil && !halted && (!amnesia.isActive || Mutant.has(.amnesiacVotes)) && view > floor
  }

  /// This node's own votes of a view.
  func own(in view: View) -> VoterRecord {
    guard let index, let place = views.place(of: view) else { return VoterRecord() }
    return views.states[place].voters[Int(index)]
  }

  func hasVoted(in view: View) -> Bool {
    guard let index, let place = views.place(of: view) else { return false }
    return !views.states[place].voters[Int(index)].isEmpty
  }

  /// Whether the current view still needs this node's first vote. A vote for a candidate does not replace it (ASYNC-6).
  var owesFirstVote: Bool {
    guard let index, let place = views.place(of: view) else { return true }
    return views.states[place].voters[Int(index)].$first == nil && !views.states[place].voters[Int(index)].hasStateVote
  }

  mutating func castFirst(in view: View, _ now: Moment, _ effects: inout [Effect]) {
    guard mayVote(in: view), view == self.view ? owesFirstVote : !hasVoted(in: view), let state = views[view] else {
      return
    }
    if view == self.view && !state.isCertified {
      castOnTime(state, now, &effects)
    } else if view < self.view, view > highestFinalView {
      // CONS-3: late, for a notarised block: without this, early Byzantine votes starve finality.
      for block in state.blocks where block.$notarization != nil {
        guard block.$proposal != nil, case .available? = block.verdict else { continue }
        guard readiness(of: block, now) != .invalid else { continue }
        return cast(block.isCandidate ? .fallback : .first, in: view, for: block.hash, now, &effects)
      }
    }
  }

  /// CONS-3: the first valid header of the current view; nullify for an invalid one or when time is up.
  private mutating func castOnTime(_ state: ViewState, _ now: Moment, _ effects: inout [Effect]) {
    // ASYNC-6: after a vote for a candidate, the first vote can only be nullify.
    for block in state.blocks where block.$header != nil && !block.isCandidate && !hasVoted(in: state.view) {
      switch readiness(of: block, now) {
      case .ready:
        guard let timestamp = block.header?.header.timestamp else { continue }
        // CONS-14: one ahead of the clock waits.
        guard timestamp <= now.wall else {
          waitForClock(timestamp, now)
          continue
        }
        return cast(.first, in: state.view, for: block.hash, now, &effects)
      case .waiting: continue
      case .objectionable, .invalid: return cast(.first, in: state.view, for: nil, now, &effects)
      }
    }
    if now.monotonic >= proposalDeadline { cast(.first, in: state.view, for: nil, now, &effects) }
  }

  /// CONS-5: Finalize after a first notarize and nothing else. CONS-8: Attest for a block known to be final otherwise.
  /// CONS-17 prefers the Attest, and with `mayWait` gives the fast path a moment to allow it.
  mutating func castState(in view: View, mayWait: Bool = true, _ now: Moment, _ effects: inout [Effect]) {
    guard mayVote(in: view) || mayAttestLastBlock(in: view), !hasVotedOnState(in: view), let state = views[view] else {
      return
    }
    let prefersAttest: Bool = committee.protocolRules.attestsFinalBlocks
    for block in state.blocks where block.$notarization != nil || block.isFinal {
      // ASYNC-10: a void block is never executed. Its Finalize counts for the order alone and has no share.
      guard let root = block.root ?? orderOnlyRoot(for: block) else { continue }
      let own = own(in: view)
      guard !own.hasStateVote else { return }
      let mayFinalize: Bool = own.hasVotedOnly(for: block.hash) && block.$notarization != nil && mayVote(in: view)
      if prefersAttest ? block.isFinal || block.$finality != nil : block.isFinal && !mayFinalize {
        cast(.attest, in: view, for: block.hash, root: root, share: block.frostShare, now, &effects)
      } else if mayFinalize, prefersAttest, mayWait, block.root != nil, !block.isCandidate,
        expectsFastFinality(of: block.hash, in: state)
      {
        stateVotes.postpone(view, at: now.monotonic)
      } else if mayFinalize {
        cast(.finalize, in: view, for: block.hash, root: root, share: block.frostShare, now, &effects)
      }
    }
  }

  /// CONS-17: an Attest contradicts no vote, so a node may forget it.
  func isJournaled(_ kind: VoteKind) -> Bool { kind != .attest || !committee.protocolRules.attestsFinalBlocks }

  /// Signs, journals, counts and sends one vote. The data behind a notarize vote is journaled first.
  mutating func cast(
    _ kind: VoteKind, in view: View, for block: Digest?, root: Digest = .zero, share: [UInt8] = [],
    _ now: Moment, _ effects: inout [Effect]
  ) {
    guard let index, mayVote(in: view) || kind == .attest && mayAttestLastBlock(in: view) else { return }
    let own = own(in: view)
    // CONS-10: the callers have checked; a vote that gets here against the rule is a bug of ours, and is not cast.
    let allowed =
      switch kind {
      case .first: block == nil ? own.$first == nil && !own.hasStateVote : own.isEmpty
      case .fallback where isCandidate(block):
        (own.$first?.value.block == nil || Mutant.has(.candidateVoteAfterBlockVote)) && !own.hasStateVote
          && !own.hasBallot(for: block)
      case .fallback:
        own.$first != nil && (own.$finalize == nil || Mutant.has(.fallbackAfterFinalize)) && own.$attest == nil
          && own.ballot(for: block) == nil
      case .finalize: own.hasVotedOnly(for: block) && !own.hasStateVote
      case .attest: own.$finalize == nil && own.$attest == nil
      }
    // More than f faulty validators can certify a block under another view than its own, and so hide that it is a candidate.
    invariant(allowed || block.map { viewOf[$0] != view } == true, "CONS-10: a vote contradicts no earlier one")
    guard allowed else { return }
    invariant(kind != .first || view <= self.view, "CONS-3: a first vote is cast in a view that was entered")
    invariant(
      kind.carriesRoot || block.map { views[view]?.block($0)?.$proposal != nil } ?? true,
      "CONS-3, CONS-9: a node holds the block that it votes for")
    invariant(
      kind != .finalize || block.flatMap { views[view]?.block($0)?.$notarization } != nil,
      "CONS-5: only a notarised block gets a Finalize")
    if own.isEmpty, !kind.carriesRoot { decideStateVotes(now, &effects) }
    let vote = Vote(
      kind: kind, epoch: committee.epoch, view: view, block: block, stateRoot: root, frostShare: share, voter: index
    ).signed(by: signer, committee: committee)
    if !kind.carriesRoot, let block, let proposal = proposal(block), views[view]?.proposed != block {
      effects.append(.persist(.proposal(proposal)))
    }
    if isJournaled(kind) {
      effects.append(.persist(.vote(vote)))
      sendHeldAttests(&effects)
      effects.append(.broadcast(.vote(vote)))
    } else {
      stateVotes.hold(vote, at: now.monotonic)
    }
    if kind.carriesRoot {
      relay.noteState(of: view, at: index)
      effects.append(.stateVote(vote, isCounted: true))
    }
    if kind == .first || own.isEmpty, view == self.view { resend.arm(at: now.monotonic, delay: repairDelay) }
    record(vote)
  }

  /// Enters a vote into its view's tally.
  mutating func record(_ vote: Vote) {
    guard Int(vote.voter) < committee.n else { return }
    views.update(vote.view) { state in
      let voter = Int(vote.voter)
      switch vote.kind {
      case .first: state.voters[voter].first = vote
      case .fallback: state.voters[voter].fallbacks.append(vote)
      case .finalize: state.voters[voter].finalize = vote
      case .attest: state.voters[voter].attest = vote
      }
    }
    if vote.voter == index { raiseVotedViews(to: vote) }
    markDirty(vote.view)
  }

  mutating func raiseVotedViews(to own: Vote) {
    highestVotedView = max(highestVotedView, own.view)
    if own.block != nil { highestBlockVoteView = max(highestBlockVoteView, own.view) }
  }
}
