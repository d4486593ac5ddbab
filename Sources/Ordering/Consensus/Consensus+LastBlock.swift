// ASYNC-10 (docs/spec/protocol/liveness.md): a committee's last block always becomes final and gets its state certificate, although nobody
// executes the void blocks above it (RECONF-1).

public import Primitives

/// An executed block after which another committee orders. Each branch may have one; at most one becomes final.
public struct LastBlock: Sendable {
  public let hash: Digest
  public let height: Height
  public let stateRoot: Digest
  /// The rules in force after it have `voidBlocksAreUnlimited`.
  public let allowsUnlimitedVoidBlocks: Bool
  let view: View
}

extension Vote {
  /// What a Finalize for a void block carries in place of a state root: zero but for the voter's number.
  ///
  /// No two voters use the same one, so a quorum of these votes proves the order and can never form a state certificate. That
  /// includes nodes of version 1, which would take a quorum of equal roots for one.
  public static func orderOnlyRoot(of voter: ValidatorIndex) -> Digest { Digest(words: (0, 0, 0, UInt64(voter) + 1)) }
}

extension Consensus {
  /// The last block that `hash` is or descends from, as far as the host has executed. Children of such a block are void.
  public func lastBlock(atOrBelow hash: Digest) -> LastBlock? {
    guard let lowest = lastBlocks.lazy.map(\.height).min() else { return nil }
    var current: Digest = hash
    while let header = header(current), header.height >= lowest {
      if let last = lastBlocks.first(where: { $0.hash == current }) { return last }
      // Final blocks form one chain, so the walk is no longer than the run of blocks that are not final.
      if isFinal(current) { return lastBlocks.first { $0.height < header.height && isFinal($0.hash) } }
      current = header.parentHash
    }
    return nil
  }

  /// Whether a hand-over decides if a child of `parent` is due (CONS-13); nil where the host's work decides.
  ///
  /// Void blocks are due until the last block is final, and so is a new committee's first block. Waiting for a heartbeat there
  /// would add a second for each leader.
  ///
  /// Every turn asks this. Inlined, it would make the compiler copy the whole state machine.
  @inline(never) public func isHandOverBlockDue(over parent: Digest) -> Bool? {
    if let last = lastBlock(atOrBelow: parent) { return last.allowsUnlimitedVoidBlocks ? !isFinal(last.hash) : nil }
    return lastFinal.epoch < committee.epoch ? true : nil
  }

  /// The host executed a block that ends the committee.
  mutating func noteLastBlock(
    _ proposal: Proposal, root: Digest, isFinal: Bool, rules: ProtocolRules, _ now: Moment
  ) {
    let header: Header = proposal.header
    let hash: Digest = header.hash(chain: committee.chain)
    guard header.view >= head.view else { return }
    if !lastBlocks.contains(where: { $0.hash == hash }) {
      lastBlocks.append(
        LastBlock(
          hash: hash, height: header.height, stateRoot: root, allowsUnlimitedVoidBlocks: rules.voidBlocksAreUnlimited,
          view: header.view))
      lastBlockResend.arm(at: now.monotonic, delay: repairDelay)
    }
    if isFinal, !self.isFinal(hash), header.view < lastFinal.view {
      // Catch-up went past it to a void block, so it was never made final here. Its Attest is still needed.
      if !holdsProposal(hash) { store(Self.provenProposal(proposal, committee, scheme), hash, now) }
      views.update(header.view, block: hash) { block in
        (block.isFinal, block.validateAsked, block.notarizedTold) = (true, true, true)
        block.root = root
      }
    }
    markDirty(from: header.view)
  }

  /// The root for this node's Finalize of a void block; nil if the block is not void or its order is already proven. A lone
  /// validator needs none, and its one vote would be a state certificate.
  func orderOnlyRoot(for block: BlockState) -> Digest? {
    guard !lastBlocks.isEmpty, committee.quorum > 1, let index, block.$finality == nil, !block.isFinal,
      let parent = block.$header?.value.header.parentHash, lastBlock(atOrBelow: parent) != nil,
      !Mutant.has(.voidBlockNotFinalized)
    else { return nil }
    return Vote.orderOnlyRoot(of: index)
  }

  /// Whether this node may attest the last block of `view` even at or below its vote floor: no later block can certify that state.
  /// A forgotten Finalize had the same root, and an Attest contradicts no vote.
  func mayAttestLastBlock(in view: View) -> Bool {
    index != nil && !halted && !amnesia.isActive && lastBlocks.contains { $0.view == view && isFinal($0.hash) }
  }

  /// Sends this node's state votes for last blocks again until one is certified. Void views count as progress, so
  /// CONS-11 would not.
  mutating func resendLastBlockVotes(_ now: Moment, _ effects: inout [Effect]) {
    guard let at = lastBlockResend.at, at <= now.monotonic else { return }
    let open: [LastBlock] = lastBlocks.filter { $0.view > head.view }
    if open.isEmpty { lastBlockResend = Resend() } else { lastBlockResend.fire(at: now.monotonic) }
    for last in open {
      for vote in own(in: last.view).all where vote.kind.carriesRoot { effects.append(.broadcast(.vote(vote))) }
    }
  }

  private func isFinal(_ hash: Digest) -> Bool {
    hash == head.hash || hash == lastFinal.hash || held(hash)?.isFinal == true
  }
}
