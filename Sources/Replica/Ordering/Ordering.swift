// The two protocols that order transactions within one committee: lanes disseminate them, consensus agrees on cuts.

public import Consensus
import Execution
public import Gossip
import Primitives
import Tuning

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
    stepLanes(
      .enteredView(view, leader: leader, nullifiedInARow: nullifiedInARow, delay: consensus.currentDelay), at: now)
  }

  /// TUNE-3: timers that are already set follow from the next step on.
  mutating func apply(_ profile: Profile) {
    consensus.proposalTimeout =
      switch profile.timeout {
      case .scaled(percent: 100): .measured
      case .scaled(let percent): .scaled(percent: percent)
      case .fixed(let time): .fixed(time)
      }
    lanes.sealing = SealingPolicy(delay: profile.batchDelay, bytes: profile.batchBytes, holds: profile.holdsBatches)
  }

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
  mutating func verdict(on block: Block, over parent: Block, at now: Instant) -> DataVerdict? {
    switch lanes.verdict(block.cut, over: parent.cut, view: block.header.view, leader: block.header.leader) {
    case .available: return .available(omission: false)
    case .omission: return .available(omission: true)
    case .invalid: return .invalid
    case .missing(let missing):
      lanes.fetch(missing, from: block.header.leader, at: now, into: &laneEffects)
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
