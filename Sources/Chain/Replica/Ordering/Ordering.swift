// The two protocols that order transactions within one committee: lanes disseminate them, consensus agrees on cuts.

public import Consensus
import Execution
public import Gossip
import Ledger
import Primitives

/// Steps consensus and lanes, keeps them consistent with each other, and queues their effects for the replica.
@usableFromInline struct Ordering {
  @usableFromInline private(set) var consensus: Consensus
  @usableFromInline private(set) var lanes: Lanes
  /// Effects that have not been performed yet, oldest first.
  private(set) var consensusEffects: [Consensus.Effect] = []
  private(set) var laneEffects: [Lanes.Effect] = []
  /// In amnesia this node's lane waits until its votes are safe again.
  private(set) var isLaneSuspended: Bool
  private var consensusWake: Instant?
  private var lanesWake: Instant?
  /// Views before the present one that ended without a block (D7).
  private(set) var nullifiedInARow: Int = 0
  /// From the ledger, for agreement when it starts.
  private var recentRoots: [(height: Height, root: Digest)]
  /// What earlier committees counted, and the final blocks of all.
  private var formerFallback: FallbackStatus = FallbackStatus()
  /// When this node last began or ended a view in fallback.
  private var fallbackAt: Instant?

  init(
    committee: Committee, index: ValidatorIndex?, identity: NodeIdentity, consensusSettings: ConsensusSettings,
    laneSettings: LaneSettings, recovered: Recovered, recoveredLanes: [LaneJournalEntry],
    recentRoots: [(height: Height, root: Digest)], bootId: UInt64
  ) {
    consensus = Consensus(
      committee: committee, index: index, signer: identity.signer, scheme: identity.scheme, settings: consensusSettings,
      recovered: recovered, bootId: bootId)
    // Also when the journal itself says so: a restart in between must not make the node forget that it forgot.
    isLaneSuspended = consensus.isAmnesiac
    lanes = Lanes(
      chain: Committee.laneChain(identity.chain, committee.epoch), keys: committee.keys, f: committee.f, index: index,
      signer: identity.signer, scheme: identity.scheme, settings: laneSettings, recovered: recoveredLanes,
      suspended: isLaneSuspended, rules: committee.protocolRules)
    self.recentRoots = recentRoots
  }

  /// Carries over what outlasts a committee.
  mutating func succeed(_ former: borrowing Ordering) {
    (formerFallback, fallbackAt) = (former.fallback, former.fallbackAt)
  }

  var fallback: FallbackStatus { FallbackStatus(of: consensus, after: formerFallback) }

  mutating func noteFinal(_ header: Header, under rules: ProtocolRules) {
    formerFallback.noteFinal(isElected: header.isCandidate(under: rules))
  }

  func wasInFallback(since time: Instant) -> Bool { consensus.isInFallback || fallbackAt.map { $0 >= time } ?? false }

  /// `finalCut` is the cut of the ledger's last block, if it has one.
  mutating func start(after finalCut: LaneCut?, at now: Moment) {
    for (height, root) in recentRoots { stepConsensus(.finalRoot(height: height, stateRoot: root), at: now) }
    recentRoots = []
    // The ledger's cut first: what it holds is neither announced nor fetched again.
    if let finalCut { stepLanes(.final(finalCut), at: now) }
    stepLanes(.start, at: now)
    stepConsensus(.start, at: now)
  }

  mutating func stepConsensus(_ input: Consensus.Input, at now: Moment) {
    consensus.step(input, at: now, into: &consensusEffects)
    // Before the lane can seal anything: what agreement may have forgotten, the lane may have too (D1).
    if isLaneSuspended != consensus.isAmnesiac {
      isLaneSuspended = consensus.isAmnesiac
      stepLanes(isLaneSuspended ? .suspendOwnLane : .resumeOwnLane, at: now)
    }
  }

  mutating func stepLanes(_ input: Lanes.Input, at now: Moment) {
    invariant(isLaneSuspended == consensus.isAmnesiac, "the lane is suspended exactly while consensus is amnesiac")
    lanes.step(input, at: now.monotonic, into: &laneEffects)
  }

  /// Tells the lanes that consensus entered `view` with `certificate`.
  mutating func enter(_ view: View, with certificate: Certificate?, leader: ValidatorIndex, at now: Moment) {
    nullifiedInARow = certificate?.kind == .nullification ? nullifiedInARow + 1 : 0
    let isInFallback: Bool = consensus.isInFallback
    if isInFallback || lanes.isInFallback { fallbackAt = now.monotonic }
    lanes.isInFallback = isInFallback
    // BOUND-5: others may need the data of a block that this node voted for, until Q validators have executed it or another.
    let settled: View = consensus.lastStateFinalView
    lanes.unpin { $0.view < view && ($0.view <= settled || !consensus.hasBallot(for: $0.block)) }
    stepLanes(
      .enteredView(view, leader: leader, nullifiedInARow: nullifiedInARow, delay: consensus.currentDelay), at: now)
  }

  /// PACE-7: lets clients' transactions gather in the own lane.
  mutating func holdBatches(forBlockInterval interval: Instant) { lanes.interval = BlockInterval(interval) }

  // MARK: Effects and timers

  var hasEffects: Bool { !consensusEffects.isEmpty || !laneEffects.isEmpty }

  mutating func removeConsensusEffects(first count: Int) { consensusEffects.removeFirst(count) }

  mutating func removeLaneEffects(first count: Int) { laneEffects.removeFirst(count) }

  mutating func wakeConsensus(at time: Instant?) { consensusWake = time }

  mutating func wakeLanes(at time: Instant?) { lanesWake = time }

  /// When the first timer expires; `Instant.max` if none is set.
  var nextWake: Instant { min(consensusWake ?? .max, lanesWake ?? .max) }

  /// Fires the timers that have expired.
  mutating func tick(at now: Moment) {
    if let wake = consensusWake, wake <= now.monotonic {
      consensusWake = nil
      stepConsensus(.tick, at: now)
    }
    if let wake = lanesWake, wake <= now.monotonic {
      lanesWake = nil
      stepLanes(.tick, at: now)
    }
  }

  // MARK: Batches

  /// CONS-3: judges the data of a proposed block. Returns nil, and fetches the data, if some is missing.
  mutating func verdict(on block: Block, isCandidate: Bool, over parent: Block, at now: Instant) -> DataVerdict? {
    let (view, leader): (View, ValidatorIndex) = (block.header.view, block.header.leader)
    if view >= consensus.view || consensus.hasBallot(for: block.hash) {
      lanes.pin(
        ProposedCut(
          block: block.hash, view: view, proposer: leader, isCandidate: isCandidate, cut: block.cut, parent: parent.cut)
      )
    }
    switch lanes.verdict(block.cut, over: parent.cut, view: view, leader: leader) {
    case .available: return .available(omission: false)
    case .omission: return .available(omission: !isCandidate)
    case .invalid: return .invalid
    case .missing(let missing):
      lanes.fetch(missing, from: leader, isVoteWaiting: !isCandidate, at: now, into: &laneEffects)
      return nil
    }
  }

  /// ASYNC-4: the same for a candidate of the current view, whose omissions are no objection.
  mutating func verdict(on candidate: inout CandidateQueue.Entry, over parent: Block, at now: Instant) -> DataVerdict? {
    let header: Header = candidate.header
    guard header.historyRoot == parent.history.root else { return .invalid }
    let proposed: ProposedCut = ProposedCut(
      block: candidate.hash, view: header.view, proposer: header.leader, isCandidate: true, cut: candidate.cut,
      parent: parent.cut)
    lanes.pin(proposed)
    switch lanes.verdict(candidate.cut, over: parent.cut, view: header.view, leader: header.leader) {
    case .available, .omission: return .available(omission: false)
    case .invalid: return .invalid
    case .missing(let missing):
      candidate.awaitedBatch = missing.first?.point.hash
      lanes.fetch(missing, forCandidateOf: header.leader, at: now, into: &laneEffects)
      return nil
    }
  }

  /// D4: a proven tip is voted on without its data, which execution needs.
  mutating func fetchBatches(of block: Block, over parent: Block, at now: Instant) {
    lanes.fetch(
      lanes.missing(after: parent.cut, upTo: block.cut), from: block.header.leader, isVoteWaiting: false, at: now,
      into: &laneEffects)
  }

  /// Lets the own lane take a transaction that it has taken before.
  mutating func allowRepetition(of transaction: Digest) { lanes.allowRepetition(of: transaction) }

  /// D1: gives up the part of the own lane that a final cut has passed by, and returns its transactions.
  mutating func abandonBranch(beside cut: LaneCut) -> [[UInt8]] { lanes.abandonBranch(beside: cut) }
}
