// Whether a block may be voted for: what is objective (all honest nodes agree sooner or later) apart from what is not.

import Primitives

/// Whether a vote for a block is possible now.
enum Readiness: Equatable {
  case ready
  /// Something is missing that may still come.
  case waiting
  /// Late, or it leaves somebody out: no first vote, but no obstacle to a fallback (CONS-9).
  case objectionable
  /// Objectively wrong.
  case invalid
}

extension Consensus {
  /// What stands between `block` and a vote for it.
  mutating func readiness(of block: BlockState, _ now: Moment) -> Readiness {
    guard let signed = block.header else { return .waiting }
    let header = signed.header
    guard let parent = self.header(header.parentHash) else {
      want(header.parentHash, header.parentView)
      return .waiting
    }
    guard isObjectivelyValid(header, parent: parent) else { return .invalid }
    guard block.$proposal != nil else { return .waiting }
    if block.verdict == .invalid { return .invalid }
    // CONS-15: a root beyond the lag is wrong unless the block is void, which only the execution of its branch tells.
    guard mayName(header.executedHeight, over: header.parentHash, at: header.height) else {
      let isKnown: Bool =
        header.parentHash == head.hash || held(header.parentHash)?.root != nil
        || lastBlock(atOrBelow: header.parentHash) != nil
      return isKnown ? .invalid : awaitBranch(of: header)
    }
    // CONS-15: a vote for a root that others can refute could leave a view without any quorum, so an unknown one is
    // waited for like data: by own execution or by the certificate of that state.
    if let root = root(at: header.executedHeight, below: header.parentHash) {
      guard root == header.executedRoot || Mutant.has(.executedRootUnchecked) else { return .invalid }
    } else if header.executedHeight > rootsKnownFrom {
      return awaitBranch(of: header)
    }
    // CONS-3: the parent is notarised, and every view between is nullified.
    let isLinked = Mutant.has(.viewsBetweenUnchecked) || nullifications(from: header.parentView, to: header.view) != nil
    guard isNotarized(header.parentHash), isLinked else {
      noteGap(from: header.parentView, through: header.view - 1, now)
      return .waiting
    }
    guard case .available(let omission)? = block.verdict else { return .waiting }
    // ASYNC-10: a void block orders nothing, so it omits nothing.
    let omits: Bool = omission && lastBlock(atOrBelow: header.parentHash) == nil
    return omits || isLate(block, now) ? .objectionable : .ready
  }

  /// CONS-15: a header names a state at most 16 heights below its own. ASYNC-10: a void block may name the last
  /// block's.
  func mayName(_ executedHeight: Height, over parent: Digest, at height: Height) -> Bool {
    if executedHeight + ConsensusLimits.executionLag >= height { return true }
    guard let last = lastBlock(atOrBelow: parent) else { return false }
    return last.allowsUnlimitedVoidBlocks && last.height == executedHeight
  }

  /// ASYNC-10: the host follows the highest notarised block, but a proposal may build on another one. A parent that
  /// CONS-3 allows descends from every final block (Lemma 3), so it can always be executed.
  private mutating func awaitBranch(of header: Header) -> Readiness {
    if branchAwaited == nil, header.view == view, isNotarized(header.parentHash),
      nullifications(from: header.parentView, to: header.view) != nil,
      held(header.parentHash)?.root == nil, lastBlock(atOrBelow: header.parentHash) == nil
    {
      branchAwaited = header.parentHash
    }
    return .waiting
  }

  private func isObjectivelyValid(_ header: Header, parent: Header) -> Bool {
    guard header.epoch == committee.epoch, header.validatorSetHash == committee.setHash,
      committee.mayPropose(header), header.parentView < header.view,
      header.parentView == parent.view, header.height == parent.height + 1
    else { return false }
    // VER-4. Version 1 does not look at the slot.
    if committee.protocolRules.marksHeaders, !Mutant.has(.headerVersionUnchecked) {
      guard
        header.extensionSlot == Header.extensionSlot(under: committee.protocolRules)
          || header.isCandidate(under: committee.protocolRules)
      else { return false }
    }
    // CONS-14: time never runs backwards.
    guard header.timestamp > parent.timestamp || Mutant.has(.timestampUnchecked) else { return false }
    return header.executedHeight < header.height
  }

  /// The root after `height` on the chain that ends in `hash`, computed here or certified; nil if neither.
  private func root(at height: Height, below hash: Digest) -> Digest? {
    if let last = lastBlock(atOrBelow: hash), last.height == height { return last.stateRoot }
    var current = hash
    for _ in 0...ConsensusLimits.executionLag {
      if current == head.hash || current == lastFinal.hash { break }
      guard let block = held(current), let header = block.header?.header else { return nil }
      if header.height == height, let root = block.root ?? block.stateProof?.stateRoot { return root }
      if header.height <= height || block.isFinal { break }
      current = header.parentHash
    }
    return finalRoots.last { $0.height == height }?.root
  }
}
