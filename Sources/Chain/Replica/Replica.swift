// One whole node without input or output: dissemination, agreement, execution, proofs and reads composed in one value.
//
// The host's duties:
//  1. call `step` with one input at a time, from one thread, and perform the effects in their order; or pass several
//     inputs to `accept` and then call `settle`;
//  2. make every `persist` durable before any later effect leaves the node (one sync may cover a whole turn), and step again
//     when the journal holds what `journalWanted` asks for;
//  3. answer `verify`, `commit` and `loadBlocks` with their inputs, in any order, each exactly once;
//  4. deliver messages only from authenticated peers: validators by their index, observers by numbers from the committee's
//     size on, one for each session; and step again at the latest when `wake` asks for it;
//  5. stop on `halt`, and start the node again on `confirmed`;
//  6. if it allows intermissions, end each soon and call `settle`.
// A run is its list of inputs: the same list gives the same effects.

public import Clearing
public import Consensus
public import Execution
import Gossip
public import Ledger
public import Primitives
public import Sodium
import StateSync
public import Tuning

/// Routes inputs and effects between parts that each own their state. The extensions hold the rules that span several parts.
public struct Replica {
  public let settings: ReplicaSettings
  let identity: NodeIdentity
  /// Who orders the next block. Another one takes over at the end of an epoch (RECONF-1).
  public internal(set) var committee: Committee
  var role: Role
  /// Whether this node may take its ledger for the true chain.
  public internal(set) var confirmation: LedgerConfirmation

  // A transaction's way from a client to the ledger.
  var mempool: Mempool = Mempool()
  @usableFromInline var ordering: Ordering
  var proposals: ProposalQueue = ProposalQueue()
  var intermission: Intermission = Intermission()
  var blocks: BlockTree
  @usableFromInline var executor: BlockExecutor
  /// Sealed orders in the final state.
  public internal(set) var sealing: SealingTracker
  var commits: CommitPipeline
  var journal: JournalProgress
  var reads: ReadIndex

  // Other nodes.
  var peers: ValidatorPeers
  var observerService: ObserverService
  var follower: Follower = Follower()
  var catchUp: CatchUp
  var laterPeers: LaterPeers
  var claims: FinalityClaims = FinalityClaims()
  var sync: StateSynchronizer
  var checkpoints: CheckpointSchedule = CheckpointSchedule()

  // A validator's duties besides voting.
  var certifier: Certifier
  var witness: SuccessionWitness = SuccessionWitness()
  var repair: ShareRepair
  var successorRepair: SuccessorRepair
  var seat: SeatCheck
  var keyring: CommitteeKeyring
  var docket: Docket = Docket()
  var declarations: VersionDeclarations = VersionDeclarations()
  var bundles: BundleSender = BundleSender()
  /// Decides which leaders are not worth waiting for.
  public internal(set) var tuner: Tuner

  /// The host sets this while a restart would not find the node's files. The others then do not count on it (SHARE-7).
  public var hasLostFiles: Bool = false

  /// Blocks and messages met so far, for status and metrics.
  public internal(set) var counters: Counters = Counters()

  /// - Parameters:
  ///   - chain: hash of the genesis.
  ///   - signer: of this node's identity: a validator's, or else an observer's.
  ///   - clearing, system: state after `recovery.head`, indices rebuilt; `tree`: the authenticated tree over it.
  ///   - bootId: fresh for every start of the node.
  public init(
    chain: Digest, signer: Signer, scheme: SignatureScheme, settings: ReplicaSettings, clearing: ClearingHouse,
    system: SystemState, tree: StateTree, recovery: Recovery,
    secrets: ReplicaSecrets, bootId: UInt64
  ) {
    let identity: NodeIdentity = NodeIdentity(chain: chain, signer: signer, scheme: scheme)
    let committee: Committee = Committee(of: clearing)
    let first: Role.Assignment = Role.first(in: committee, key: identity.key, recovery: recovery)
    let index: ValidatorIndex? = first.role.index
    self.settings = settings
    self.identity = identity
    self.committee = committee
    role = first.role
    confirmation = recovery.confirmation

    let base: Block = Block.base(chain: chain, root: tree.root, epoch: committee.epoch, recovery: recovery)
    let head: RecoveredHead? = recovery.head.map { head in
      let isOwn: Bool = head.proposal.header.epoch == committee.epoch
      return RecoveredHead(proposal: head.proposal, certificate: isOwn ? head.certificate : nil)
    }
    ordering = Ordering(
      committee: committee, index: index, identity: identity, consensusSettings: settings.consensus,
      laneSettings: settings.lanes,
      recovered: Recovered(
        entries: first.remembered.consensus, amnesiac: first.isAmnesiac, head: head, genesisRoot: tree.root,
        genesis: head == nil ? recovery.genesis : nil),
      recoveredLanes: first.remembered.lanes, recentRoots: recovery.recentRoots, bootId: bootId)
    blocks = BlockTree(base: base)
    executor = BlockExecutor(clearing: clearing, system: system, tree: tree)
    sealing = SealingTracker(executor, owner: identity.key, laneBytesMax: settings.lanes.bytesAhead)
    commits = CommitPipeline(committed: base.header.height)
    journal = JournalProgress(recovery, epoch: committee.epoch)
    reads = ReadIndex(validators: committee.n, bootId: bootId)

    peers = ValidatorPeers(
      members: clearing.validators, epoch: committee.epoch, answerBytesPerSecond: settings.answerBytesPerSecond)
    observerService = ObserverService(
      key: identity.key, validators: committee.n, isValidator: first.role.isValidator, settings: settings, seed: bootId)
    catchUp = CatchUp(validators: committee.n)
    laterPeers = LaterPeers(committee: committee, isValidator: first.role.isValidator)
    sync = StateSynchronizer(chain: chain, committee: committee, scheme: scheme, settings: settings)
    certifier = Certifier(secrets: secrets, index: index, validators: committee.n, bootId: bootId)
    repair = ShareRepair(
      chain: chain, index: index, validators: committee.n, keeper: secrets.kept, heartbeat: settings.consensus.heartbeat
    )
    successorRepair = SuccessorRepair(
      chain: chain, identity: identity.key, keeper: secrets.kept, heartbeat: settings.consensus.heartbeat)
    seat = SeatCheck(settings: settings.consensus)
    keyring = CommitteeKeyring(signer: signer, keeper: secrets.kept)
    tuner = Tuner(isLearning: settings.learnsSlowLeaders)
    if let (checkpoint, archive) = recovery.fetched { resumeFetch(of: checkpoint, in: archive) }
  }

  /// The one door: see the host's duties above.
  public mutating func step(_ input: Input, at now: Moment, into effects: inout [Effect]) {
    route(input, at: now, into: &effects)
    settle(at: now, into: &effects)
  }

  /// As `step`, but a validator leaves execution, finality, pacing and timers to the `settle` that must follow. That is safe because
  /// each of them may be delayed anyway, by missing data or a slow journal.
  public mutating func accept(_ input: Input, at now: Moment, into effects: inout [Effect]) {
    guard role.isValidator else {
      switch input {
      // An observer forwards the submissions of one turn together, and before it executes the blocks that are checked.
      case .submit, .verified: return route(input, at: now, into: &effects)
      default: return step(input, at: now, into: &effects)
      }
    }
    switch input {
    case .message(let peer, let bytes) where !isObserver(peer) && PeerMessage.isOfOrdering(bytes):
      queue(input, at: now, into: &effects)
    case .submit, .verified: queue(input, at: now, into: &effects)
    // An answer may tell of a vote, whose record must precede it.
    case .message, .checked, .read, .tick:
      drain(at: now, into: &effects)
      route(input, at: now, into: &effects)
    default:
      drain(at: now, into: &effects)
      step(input, at: now, into: &effects)
    }
  }

  /// Leaves the effects of consensus and lanes in their queues, so that a leader proposes with every batch of the turn. The bound
  /// keeps the penalty for false signatures prompt (OBS-8).
  private mutating func queue(_ input: Input, at now: Moment, into effects: inout [Effect]) {
    route(input, at: now, into: &effects)
    if ordering.consensusEffects.count + ordering.laneEffects.count >= 48 { drain(at: now, into: &effects) }
  }

  /// Emits the votes, checks and forwarded transactions that the accepted inputs call for. `settle` does so too.
  public mutating func endInputs(at now: Moment, into effects: inout [Effect]) {
    drain(at: now, into: &effects)
    if role.isObserver { sendOut(at: now.monotonic, into: &effects) }
  }

  /// Whether `settle` may have a block to execute.
  public var hasBlockToExecute: Bool { blocks.target != blocks.executedTip }

  /// The quick part of `settle`, whose effects a host can perform before it lets `settle` execute a block.
  public mutating func settleWithoutExecuting(at now: Moment, into effects: inout [Effect]) {
    advance(isExecuting: false, at: now, into: &effects)
    // OBS-3: observers execute a certified block while this node executes the next.
    passOn(at: now.monotonic, into: &effects)
  }

  /// For metrics; nil for an observer.
  public mutating func ownLaneProgress() -> LaneProgress? { role.index.map { blocks.progress(of: $0) } }

  private mutating func route(_ input: Input, at now: Moment, into effects: inout [Effect]) {
    watchClock(now, into: &effects)
    guard confirmation.isConfirmed || admitWhileUnconfirmed(input, at: now, into: &effects) else { return }
    switch input {
    case .start:
      certifier.noteStart(at: now.wall)
      if confirmation.isConfirmed {
        journal.finishHandOver(
          to: committee.epoch, isAmnesiac: consensus.isAmnesiac || role.mayHaveForgottenVotes, into: &effects)
      }
      expectValidators(at: now.monotonic, into: &effects)
      start(at: now)
      restoreCertificates(into: &effects)
      stopIfOutdated(into: &effects)
    case .connected(let peer) where isObserver(peer): admit(peer, at: now, into: &effects)
    case .disconnected(let peer) where isObserver(peer):
      sync.forget(peer)
      follower.disconnected(peer, at: now.monotonic)
      laterPeers.disconnected(peer)
      successorRepair.disconnected(peer)
      observerService.disconnected(peer, at: now.monotonic, into: &effects)
    case .overlay(let input):
      laterPeers.note(input)
      if case .connected(let peer, let key, _, _) = input, role.isValidator {
        observerService.recognise(peer, as: key, at: now.monotonic, into: &effects)
        successorRepair.recognise(peer, as: key)
      }
      observerService.stepOverlay(input, at: now.monotonic, into: &effects)
    case .message(let peer, let bytes) where isObserver(peer): hear(bytes, from: peer, at: now, into: &effects)
    case .loaded(let peer, let blocks) where isObserver(peer):
      observerService.loaded(
        blocks, for: peer, certificate: { certifier.certificate(at: $0) }, at: now.monotonic, into: &effects)
      serveObservers(at: now.monotonic, into: &effects)
    case .checked(let bytes, let input, let peer, let isMoreComing):
      let isTaken = takeIn(bytes, input, from: peer, isMoreComing: isMoreComing, at: now, into: &effects)
      // The lane waits for the last of those that came together, which this may be.
      if !isTaken, !isMoreComing, role.isValidator, lanes.hasOpenBatch { ordering.stepLanes(.tick, at: now) }
    case .connected(let peer):
      follower.connected(peer, at: now.monotonic)
      connected(peer, at: now, into: &effects)
      introduce(to: peer, into: &effects)
    case .disconnected(let peer):
      follower.disconnected(peer, at: now.monotonic)
      dismiss(peer, into: &effects)
    case .message(let peer, let bytes): receive(bytes, from: peer, at: now, into: &effects)
    case .tick: tick(at: now, into: &effects)
    case .submit(let bytes, let input, let ticket, let isMoreComing):
      submit(bytes, input, ticket: ticket, isMoreComing: isMoreComing, at: now, into: &effects)
    case .read(let ticket): read(ticket, into: &effects)
    case .proofWanted: wantCertificates(at: now.monotonic, into: &effects)
    case .verified(let batch, let inputs): mempool.finishCheck(of: batch, with: inputs)
    case .committed(let height): committed(height, at: now, into: &effects)
    case .seed(let seed): if !Mutant.has(.seedNotRenewed) { certifier.renew(seed) }
    case .stateKept(let part): kept(part, at: now.monotonic, into: &effects)
    case .stateLoaded(let peer, let query, let bytes):
      loaded(bytes, query, for: peer, at: now.monotonic, into: &effects)
      serveObservers(at: now.monotonic, into: &effects)
    case .loaded(let peer, let blocks): peers.loaded(blocks, for: peer, at: now.monotonic, into: &effects)
    }
  }

  /// Runs what follows from the inputs until nothing moves: effects of the cores, execution, finality, reads.
  private mutating func advance(isExecuting: Bool, at now: Moment, into effects: inout [Effect]) {
    // TSS-4: a turn may have no input, and must still notice a restored snapshot before it signs.
    watchClock(now, into: &effects)
    repeat {
      drain(at: now, into: &effects)
      if isExecuting { execute(at: now, into: &effects) }
      advanceFinal(at: now, into: &effects)
      attendToKeys(at: now, into: &effects)
      submitCertifiedSuccession(at: now)
      if sealing.isLocked || executor.sealing != nil { releaseBundle(at: now) }
      serveReads(at: now, into: &effects)
      tellWork(at: now)
    } while ordering.hasEffects
  }

  /// Completes the inputs given to `accept`, and ends with the next `wake`.
  public mutating func settle(at now: Moment, into effects: inout [Effect]) {
    advance(isExecuting: true, at: now, into: &effects)
    if role.isObserver {
      sendOut(at: now.monotonic, into: &effects)
      follow(at: now.monotonic, into: &effects)
    } else if isBehind {
      askForBlocks(at: now.monotonic, into: &effects)
    }
    askLaterPeers(at: now.monotonic, into: &effects)
    passOn(at: now.monotonic, into: &effects)
    commitProven(at: now, into: &effects)
    observerService.announce(
      committed: servedHeight, highestCertified: confirmation.isConfirmed ? certifier.highestCertified : 0,
      newest: certifier.newest, at: now.monotonic, into: &effects)
    effects.append(.wake(at: nextWake(after: now.monotonic)))
  }

  mutating func start(at now: Moment) {
    repair.begin(index: index, validators: committee.n)
    successorRepair.begin(in: committee.keys)
    seat = SeatCheck(settings: settings.consensus)
    claims = FinalityClaims()
    tuner.begin(as: index ?? 0, quorum: committee.quorum, faults: committee.f)
    ordering.holdBatches(forBlockInterval: settings.minimumBlockInterval)
    giveCoin(at: now)
    ordering.start(after: finalView > 0 ? blocks[blocks.finalTip.hash]?.cut : nil, at: now)
  }

  private mutating func tick(at now: Moment, into effects: inout [Effect]) {
    ordering.tick(at: now)
    follower.tick(at: now.monotonic)
    attendToLaterPeers(at: now.monotonic, into: &effects)
    syncState(at: now.monotonic, into: &effects)
    stopIfOutdated(into: &effects)
    if let nonce = reads.retry(at: now.monotonic) { ask(nonce, into: &effects) }
    attendToSuccessors(at: now.monotonic, into: &effects)
    guard role.isValidator else { return attendToNeighbours(at: now.monotonic, into: &effects) }
    tune(at: now, into: &effects)
    if peers.beginTipRound(at: now.monotonic) {
      effects.append(.broadcast(.tip(committed)))
      tellCertificate(into: &effects)
      askRoundTrips(at: now.monotonic, into: &effects)
      // Lanes give up what nobody sends; a proposal that waits still needs it.
      retryVerdicts(at: now)
      attendToObservers(at: now.monotonic, into: &effects)
    }
    attendToShares(at: now.monotonic, into: &effects)
    peers.serveAll(at: now.monotonic, into: &effects)
    askForBlocks(at: now.monotonic, into: &effects)
  }

  private func nextWake(after now: Instant) -> Instant {
    // Nobody waits for an observer's word.
    var wake = min(now + (role.isObserver ? CatchUp.tipInterval : 100 * Duration64.millisecond), ordering.nextWake)
    if let end = proposals.dueAt, end > now { wake = min(wake, end) }
    if commits.commitAfter > now { wake = min(wake, commits.commitAfter) }
    if let due = reads.dueAt(pause: readPause) { wake = min(wake, due) }
    if observerService.pausedUntil > now { wake = min(wake, observerService.pausedUntil) }
    if follower.isThrottled { wake = min(wake, now + Outbox.throttlePause) }
    return max(wake, now)
  }

  /// Before each step the host tells how large the journal is, so that the replica decides when to truncate it, and what
  /// `DurabilityGate` counts. A host that makes everything durable at once need not tell the latter.
  public mutating func noteJournal(bytes: Int, taken: UInt64? = nil, durable: UInt64 = .max) {
    journal.update(bytes: bytes, taken: taken, durable: durable)
  }
}
