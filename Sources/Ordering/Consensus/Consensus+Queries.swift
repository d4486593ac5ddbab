// What the host may ask between steps.

public import Primitives

extension Consensus {
  /// Q validators have signed the state of this view's block, or of a later one's: no vote of the view matters any more.
  public func isStateSettled(in view: View) -> Bool { view <= head.view }

  /// This node's Finalize or Attest of the view, as far as it is remembered.
  public func hasVotedOnState(in view: View) -> Bool {
    guard let index, let place = views.place(of: view) else { return false }
    return views.states[place].voters[Int(index)].hasStateVote
  }

  /// Whether this node has cast a first or fallback vote for a block that it holds.
  public func hasBallot(for block: Digest) -> Bool { viewOf[block].map { own(in: $0).hasBallot(for: block) } ?? false }

  /// No vote of this node has helped, or can help, to make a block of a later view final by itself. Votes to nullify cannot, and
  /// neither can a vote in a view that is nullified.
  public var highestDecisiveView: View {
    var candidate = highestBlockVoteView
    while candidate > lastFinal.view, let place = views.place(of: candidate), views.states[place].$nullification != nil
    {
      candidate -= 1
    }
    return candidate
  }

  public var isAmnesiac: Bool { amnesia.isActive }
  /// No vote at or below this view but those already cast (CONS-10).
  public var voteFloor: View { floor }
  public var lastFinalView: View { lastFinal.view }
  public var lastFinalHash: Digest { lastFinal.hash }
  /// The certificate of the highest view that is known to have a final block.
  public var highestFinalCertificate: Certificate? { highestFinal }
  public var lastStateFinalHeight: Height { head.height }
  public var lastStateFinalView: View { head.view }
  /// D of the timers, in nanoseconds.
  public var currentDelay: Instant { delay.current(nonFinalViews: nonFinalViews) }
  /// The same for what is asked for and sent again, which need not wait for the slowest network that there may be.
  var repairDelay: Instant { delay.current(nonFinalViews: min(nonFinalViews, DelayEstimate.patience)) }
  /// When the current view was entered, and when this node proposes even without work (CONS-13, ASYNC-4).
  public var viewEntryTime: Instant { enteredAt }
  public var heartbeatTime: Instant {
    // Inlined, it would make the compiler copy the whole state machine.
    @inline(never) get { callsForCandidate == nil ? enteredAt + settings.heartbeat : enteredAt }
  }
  public var leader: ValidatorIndex { committee.leader(of: view) }

  /// The block with this header hash, while it is held.
  public func proposal(_ hash: Digest) -> Proposal? {
    if hash == head.hash { return head.proposal }
    return place(of: hash).flatMap { views.states[$0.state].blocks[$0.block].proposal }
  }

  /// The block a leader of the current view would build on; nil while a nullification between is missing (CONS-2).
  public var parentCandidate: Digest? { parent(for: view) }

  /// CONS-14: no block can be proposed in the current view before the clocks have passed this time.
  public var parentTime: Timestamp { (parent(for: view).flatMap { header($0) } ?? lastFinal.header).timestamp }

  /// A certificate of a view >= `view` - 1: proof that `view` was entered. The highest one held.
  public func entryCertificate(of view: View) -> Certificate? {
    guard let entry, entry.view + 1 >= view else { return nil }
    return entry
  }

  func held(_ hash: Digest) -> BlockState? { place(of: hash).map { views.states[$0.state].blocks[$0.block] } }

  /// Whether the block's signed header is held. Unlike `held`, it copies nothing.
  func holdsHeader(_ hash: Digest) -> Bool {
    place(of: hash).map { views.states[$0.state].blocks[$0.block].$header != nil } ?? false
  }

  /// The same for its proposal.
  func holdsProposal(_ hash: Digest) -> Bool {
    place(of: hash).map { views.states[$0.state].blocks[$0.block].$proposal != nil } ?? false
  }

  /// Where a block is held, to read a part of it there.
  private func place(of hash: Digest) -> (state: Int, block: Int)? {
    guard let view = viewOf[hash], let state = views.place(of: view) else { return nil }
    return views.states[state].place(of: hash).map { (state, $0) }
  }

  /// The header of any block held.
  func header(_ hash: Digest) -> Header? {
    if hash == head.hash { return head.header }
    if hash == lastFinal.hash { return lastFinal.header }
    return place(of: hash).flatMap { views.states[$0.state].blocks[$0.block].$header?.value.header }
  }

  /// ASYNC-4: whether this is a candidate whose header is held.
  func isCandidate(_ hash: Digest?) -> Bool {
    hash.flatMap { place(of: $0) }.map { views.states[$0.state].blocks[$0.block].isCandidate } ?? false
  }

  /// Notarised or final.
  public func isNotarized(_ hash: Digest) -> Bool {
    hash == head.hash || hash == lastFinal.hash
      || place(of: hash).map { views.states[$0.state].blocks[$0.block].$notarization != nil } ?? false
  }

  /// Highest view that is known to have a final block.
  var highestFinalView: View { max(lastFinal.view, $highestFinal?.value.view ?? 0) }

  /// Consecutive views without a final block, the one in flight left out.
  var nonFinalViews: UInt64 {
    let reached = view.subtracting(2) ?? 0
    return reached > highestFinalView ? reached - highestFinalView : 0
  }

  /// Roots of the last final blocks, for the committee that succeeds this one (CONS-15).
  public var recentRoots: [(height: Height, root: Digest)] { finalRoots }

  /// The number of this start of the node.
  public var bootNumber: UInt64 { bootId }
}
