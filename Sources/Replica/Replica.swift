// One whole node without input or output: dissemination, agreement, execution, proofs and reads composed in one value.
//
// The host's duties:
//  1. call `step` with one input at a time, from one thread, and perform the effects in their order;
//  2. make every `persist` durable before any later effect leaves the node (one sync may cover a whole turn), and step again
//     when the journal holds what `journalWanted` asks for;
//  3. answer `verify`, `commit` and `loadBlocks` with their inputs, in any order, each exactly once;
//  4. deliver messages only from authenticated peers: validators by their index, observers by numbers from the committee's
//     size on, one for each session; and step again at the latest when `wake` asks for it;
//  5. stop on `halt`.
// A run is its list of inputs: the same list gives the same effects.

public import Clearing
public import Consensus
public import Execution
public import Gossip
public import Ledger
public import Primitives
public import Sodium
import StateSync
import Threshold
import Wire

public struct Replica {
  /// Most verdicts that may wait for data: one per open view is the honest need.
  static let verdictsWaitingMax = 64
  /// Clients that may wait for one transaction, and transactions waited for.
  static let waitersMax = 64
  static let waitingTransactionsMax = 65_536

  public let chain: Digest
  /// Who orders the next block. Another one takes over at the end of an epoch (E1).
  public internal(set) var committee: Committee
  /// This node's place in the committee; nil for an observer.
  public internal(set) var index: ValidatorIndex?
  /// Names and addresses of the committee, in its order.
  public internal(set) var members: [Validator]
  public let settings: ReplicaSettings
  let scheme: SignatureScheme
  let signer: Signer

  public internal(set) var consensus: Consensus
  public internal(set) var lanes: Lanes
  @usableFromInline var executor: BlockExecutor

  /// Blocks above the last committed one, and that one.
  var blocks: [Digest: Block] = [:]
  /// Executed blocks above `finalTip`, oldest first: speculation that a rollback may undo.
  var speculative: [Digest] = []
  /// Last block that is final and executed.
  var finalTip: FinalTip
  /// Final blocks above the last committed one, oldest first, executed or not yet.
  var finalChain: [Digest] = []
  /// The notarised or final block that execution follows.
  var target: Digest
  var committed: Height
  /// Highest height handed to `.commit`.
  var committing: Height
  var commitBegan: Instant = 0
  /// Before it no commit begins.
  var commitAfter: Instant = .min
  /// Before it certificates are not committed without a block.
  var certificatesAfter: Instant = .min
  var isCommittingCertificates = false
  var verdictsWaiting: [Digest] = []
  /// The proposal that agreement asked for and execution is not far enough to give (C15).
  var proposalWanted: (view: View, parent: Digest)?

  /// Transactions of held batches, checked and waiting for execution.
  var checked: [Digest: [TransactionInput]] = [:]
  var verifying: Set<Digest> = []
  /// How many batches may be checked before those are looked for that nothing will order.
  var checkedMax = Replica.checkedLeast
  /// Transactions of this node's clients, checked by the host when they came.
  var submitted: [Digest: TransactionInput] = [:]
  var tickets: [Digest: [UInt64]] = [:]
  /// Transactions of a branch that finality passed by (D1) or of a former committee (E4), until the lane has room for them.
  var stranded: ArraySlice<[UInt8]> = []
  var released: ReleasedTransactions = ReleasedTransactions()

  var reads: ReadIndex
  var roundTrips: RoundTrips
  var catchUp: CatchUp
  /// What validators may still cost that send what nobody signed (O8).
  var credit: Credit
  /// The same for what they pass on of others (O9).
  var relayCredit: Credit
  /// Observers that this node serves.
  var audience: Audience
  /// As an observer: who feeds it, and what it has for the validators.
  var feed = Feed()
  var overlay: Overlay
  /// O6, as the network was last told.
  var expected: [PublicKey] = []
  var passed = PassedTransactions()
  var outbox = Outbox()
  var forwarded: UInt64 = 0
  /// What it serves and fetches of whole states.
  var sync: StateSynchronizer
  var checkpoints: CheckpointSchedule = CheckpointSchedule()
  /// What validators have asked for of the ledger and of states.
  var requests: [Requests]
  /// What the ledger tells the next start about this node's votes; nil for an observer.
  var ballot: OwnBallot?
  /// From the ledger, for agreement when it starts.
  var recentRoots: [(height: Height, root: Digest)]
  /// E5: the journal as it was found, of a later committee than the ledger's. This node is an observer until then.
  var laterJournal: Recovery?
  /// E5: the journal as it was found does not name this committee.
  var isJournalOfFormer: Bool
  /// As an observer: it may have forgotten votes, should it become a validator.
  var isForgetful: Bool
  /// E3: the committee in which each validator was last heard; nil before it has spoken to this one.
  var heardIn: [Epoch?]
  /// Records given to the journal, the last of them that is a first or fallback vote, the last vote of any kind, and how many
  /// records are durable, all as `DurabilityGate` counts them.
  var journalTaken: UInt64 = 0
  var lastBallot: UInt64 = 0
  var lastVote: UInt64 = 0
  var journalDurable: UInt64 = .max
  /// How many records have to be durable before the next block can be final here; nil where none waits for the journal. The
  /// host begins a write, and steps again when it is done.
  public internal(set) var journalWanted: UInt64?
  /// The host has readers that wait until everything executed is final. Nothing is executed meanwhile that would keep them
  /// waiting for another write of the journal.
  public var hasReaders = false
  var journalBytes = 0
  /// What was written when the journal was truncated last.
  var journalBytesLive = 0
  var lastTipSent: Instant = 0
  var workTold = false
  var pacer: BlockPacer = BlockPacer()
  /// The cut of the block that would be built upon.
  var parentCut: (hash: Digest, cut: LaneCut)?
  /// Views before the present one that ended without a block (D7).
  var nullifiedInARow = 0
  /// In amnesia this node's lane waits until its votes are safe again.
  var isLaneSuspended: Bool
  var certifier: Certifier
  var repair: ShareRepair
  var docket = Docket()
  var consensusWake: Instant?
  var lanesWake: Instant?
  /// Blocks and messages met so far, for status and metrics.
  public internal(set) var counters = Counters()

  var consensusEffects: [Consensus.Effect] = []
  var laneEffects: [Lanes.Effect] = []
  var overlayEffects: [Overlay.Effect] = []

  public struct Counters: Sendable {
    public var transactions: UInt64 = 0
    public var actions: UInt64 = 0
    public var rollbacks: UInt64 = 0
    /// Vote lists on states that were not checked while catching up, for the group had signed them.
    public var voteListsSpared: UInt64 = 0
    public var caughtUpBlocks: UInt64 = 0
    /// Committees that took over while this node ran.
    public var committees: UInt64 = 0
    public var malformedMessages: UInt64 = 0
    /// Reports of misbehaviour that this node has sent (J8).
    public var evidenceReported: UInt64 = 0
    /// Own shares that were repaired, and answers to other validators' repair requests.
    public var sharesRepaired: UInt64 = 0
    public var repairsAnswered: UInt64 = 0
    /// Of observers: messages that they must not send or beyond their allowance, transactions taken and not taken, and
    /// how many were dismissed.
    public var observerMessagesRefused: UInt64 = 0
    public var observerTransactions: UInt64 = 0
    public var observerTransactionsRefused: UInt64 = 0
    public var observersDismissed: UInt64 = 0
  }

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
    self.chain = chain
    self.settings = settings
    self.scheme = scheme
    self.signer = signer
    members = clearing.validators
    let keys = members.map(\.key)
    let committee = Committee(of: clearing)
    // E5: in a committee before the journal's this node may have voted, and remembers nothing of it.
    laterJournal = recovery.lastEpoch > committee.epoch ? recovery : nil
    isJournalOfFormer = recovery.lastEpoch < committee.epoch
    let place = laterJournal == nil ? keys.firstIndex(of: signer.publicKey) : nil
    let index = place.map { ValidatorIndex(truncatingIfNeeded: $0) }
    self.committee = committee
    self.index = index
    executor = BlockExecutor(clearing: clearing, system: system, tree: tree)
    certifier = Certifier(secrets: secrets, index: index, validators: keys.count, bootId: bootId)
    repair = ShareRepair(
      chain: chain, index: index, validators: keys.count, keeper: secrets.kept, heartbeat: settings.consensus.heartbeat)

    let base = Self.baseBlock(chain: chain, root: tree.root, epoch: committee.epoch, recovery: recovery)
    blocks[base.hash] = base
    finalTip = FinalTip(base)
    target = base.hash
    committed = base.header.height
    committing = committed
    let records = JournalEntries(recovery.journal, of: committee.epoch)
    let mayForget = recovery.amnesiac || recovery.wasAmnesiac(before: committee.epoch)
    consensus = Consensus(
      committee: committee, index: index, signer: signer, scheme: scheme, settings: settings.consensus,
      recovered: Recovered(
        entries: records.consensus,
        amnesiac: mayForget
          || (index.map { recovery.isOlderThanLedger(records, of: $0, in: committee.epoch) } ?? false),
        head: recovery.head.map { head in
          let isOwn = head.proposal.header.epoch == committee.epoch
          return RecoveredHead(proposal: head.proposal, certificate: isOwn ? head.certificate : nil)
        },
        genesisRoot: base.executed?.stateRoot ?? .zero, genesis: recovery.head == nil ? recovery.genesis : nil),
      bootId: bootId)
    lanes = Lanes(
      chain: Committee.laneChain(chain, committee.epoch), keys: keys, f: committee.f, index: index, signer: signer,
      scheme: scheme, settings: settings.lanes, recovered: records.lanes, suspended: consensus.isAmnesiac,
      rules: committee.protocolRules)
    // Also when the journal itself says so: a restart in between must not make the node forget that it forgot.
    isLaneSuspended = consensus.isAmnesiac
    recentRoots = recovery.recentRoots
    isForgetful = index == nil && (mayForget || records.saysAmnesiac)
    heardIn = Self.unheard(keys.count, committee.epoch)
    ballot = index.map { recovery.lastBallot(of: $0, in: committee.epoch) }
    requests = Requests.none(validators: keys.count, settings)
    reads = ReadIndex(validators: keys.count, bootId: bootId)
    roundTrips = RoundTrips(validators: keys.count)
    catchUp = CatchUp(validators: keys.count)
    credit = Credit(validators: keys.count)
    relayCredit = credit
    audience = Audience(after: keys.count, limit: settings.observersMax)
    overlay = Self.overlay(signer, settings, isValidator: index != nil, seed: bootId)
    sync = StateSynchronizer(chain: chain, committee: committee, scheme: scheme, settings: settings)
    if let (checkpoint, archive) = recovery.fetched { resumeFetch(of: checkpoint, in: archive) }
  }

  private static func baseBlock(chain: Digest, root: Digest, epoch: Epoch, recovery: Recovery) -> Block {
    let executed = ExecutedBlock(stateRoot: root)
    if let head = recovery.head {
      // E2: the lanes of a committee begin anew.
      let isOwn = head.proposal.header.epoch == epoch
      return Block(
        hash: head.proposal.header.hash(chain: chain), proposal: head.proposal,
        cut: isOwn ? LaneCut(canonical: head.proposal.cut) ?? LaneCut() : LaneCut(), history: recovery.history,
        batches: nil, executed: executed,
        certificate: head.certificate, stateCertificate: head.stateCertificate)
    }
    return Block(
      hash: chain, proposal: recovery.genesis ?? Proposal.genesis(chain: chain), cut: LaneCut(),
      history: recovery.history, batches: nil,
      executed: executed, certificate: nil, stateCertificate: nil)
  }

  /// The one door: see the host's duties above.
  public mutating func step(_ input: Input, at now: Moment, into effects: inout [Effect]) {
    watchClock(now, into: &effects)
    switch input {
    case .start:
      // E5: it stopped between the last block of a committee and the new one's journal.
      if isJournalOfFormer {
        isJournalOfFormer = false
        rewriteJournal(
          [.epoch(committee.epoch)] + (consensus.isAmnesiac || isForgetful ? [.consensus(.amnesiac(true))] : []),
          into: &effects)
      }
      expectValidators(at: now.monotonic, into: &effects)
      start(at: now, into: &effects)
      stopIfOutdated(into: &effects)
    case .connected(let peer) where isObserver(peer): admit(peer, at: now, into: &effects)
    case .disconnected(let peer) where isObserver(peer):
      audience.leave(peer)
      sync.forget(peer)
      stepOverlay(.disconnected(peer), at: now.monotonic, into: &effects)
    case .overlay(let input): stepOverlay(input, at: now.monotonic, into: &effects)
    case .message(let peer, let bytes) where isObserver(peer): hear(bytes, from: peer, at: now, into: &effects)
    case .loaded(let peer, let blocks) where isObserver(peer):
      loaded(blocks, for: peer, at: now.monotonic, into: &effects)
      serveObservers(at: now.monotonic, into: &effects)
    case .checked(let bytes, let input, let peer): takeIn(bytes, input, from: peer, at: now, into: &effects)
    case .connected(let peer):
      repair.roster.reset(peer)
      connected(peer, at: now, into: &effects)
      introduce(to: peer, into: &effects)
    case .disconnected(let peer): dismiss(peer, into: &effects)
    case .message(let peer, let bytes): receive(bytes, from: peer, at: now, into: &effects)
    case .tick: tick(at: now, into: &effects)
    case .submit(let bytes, let input, let ticket, let isMoreComing):
      submit(bytes, input, ticket: ticket, isMoreComing: isMoreComing, at: now, into: &effects)
    case .read(let ticket): read(ticket, into: &effects)
    case .verified(let batch, let inputs):
      // Not one of a former committee's.
      if verifying.remove(batch) != nil { checked[batch] = inputs }
    case .committed(let height): committed(height, at: now, into: &effects)
    case .seed(let seed): if !Mutant.has(.seedNotRenewed) { certifier.renew(seed) }
    case .stateKept(let part): kept(part, at: now.monotonic, into: &effects)
    case .stateLoaded(let peer, let query, let bytes):
      loaded(bytes, query, for: peer, at: now.monotonic, into: &effects)
      serveObservers(at: now.monotonic, into: &effects)
    case .loaded(let peer, let blocks):
      loaded(blocks, forValidator: peer, at: now.monotonic, into: &effects)
    }
    settle(at: now, into: &effects)
  }

  /// Runs what follows from the input until nothing moves: effects of the cores, execution, finality, reads.
  private mutating func settle(at now: Moment, into effects: inout [Effect]) {
    repeat {
      drain(at: now, into: &effects)
      execute(at: now, into: &effects)
      advanceFinal(at: now, into: &effects)
      attendToKeys(at: now, into: &effects)
      serveReads(at: now, into: &effects)
      tellWork(at: now)
    } while !consensusEffects.isEmpty || !laneEffects.isEmpty
    if index == nil {
      follow(at: now.monotonic, into: &effects)
    } else if isBehind {
      askForBlocks(at: now.monotonic, into: &effects)
    }
    if index == nil { passOn(at: now.monotonic, into: &effects) }
    commitProven(at: now.monotonic, into: &effects)
    announce(at: now.monotonic, into: &effects)
    effects.append(.wake(at: nextWake(after: now.monotonic)))
  }

  mutating func start(at now: Moment, into effects: inout [Effect]) {
    repair.begin(index: index, validators: committee.n)
    for (height, root) in recentRoots { stepConsensus(.finalRoot(height: height, stateRoot: root), at: now) }
    recentRoots = []
    // The ledger's cut first: what it holds is neither announced nor fetched again.
    if let base = blocks[finalTip.hash], finalTip.view > 0 { stepLanes(.final(base.cut), at: now) }
    stepLanes(.start, at: now)
    stepConsensus(.start, at: now)
  }

  private mutating func tick(at now: Moment, into effects: inout [Effect]) {
    if let wake = consensusWake, wake <= now.monotonic {
      consensusWake = nil
      stepConsensus(.tick, at: now)
    }
    if let wake = lanesWake, wake <= now.monotonic {
      lanesWake = nil
      stepLanes(.tick, at: now)
    }
    syncState(at: now.monotonic, into: &effects)
    stopIfOutdated(into: &effects)
    if let nonce = reads.retry(at: now.monotonic) { ask(nonce, into: &effects) }
    guard index != nil else {
      attendToNeighbours(at: now.monotonic, into: &effects)
      return sendOut(at: now.monotonic, into: &effects)
    }
    if now.monotonic - lastTipSent >= CatchUp.tipInterval {
      lastTipSent = now.monotonic
      effects.append(.broadcast(.tip(committed)))
      tellCertificate(into: &effects)
      askRoundTrips(at: now.monotonic, into: &effects)
      // Lanes give up what nobody sends; a proposal that waits still needs it.
      retryVerdicts(at: now)
      attendToObservers(at: now.monotonic, into: &effects)
    }
    attendToShares(at: now.monotonic, into: &effects)
    serveValidators(at: now.monotonic, into: &effects)
    askForBlocks(at: now.monotonic, into: &effects)
  }

  private func nextWake(after now: Instant) -> Instant {
    // Nobody waits for an observer's word.
    var wake = now + (index == nil ? CatchUp.tipInterval : 100 * Duration64.millisecond)
    if let consensusWake { wake = min(wake, consensusWake) }
    if let lanesWake { wake = min(wake, lanesWake) }
    if let end = pacer.gatherEnd, end > now { wake = min(wake, end) }
    if commitAfter > now { wake = min(wake, commitAfter) }
    if let due = reads.dueAt(pause: readPause) { wake = min(wake, due) }
    return max(wake, now)
  }

  private mutating func receive(
    _ bytes: [UInt8], from peer: ValidatorIndex, at now: Moment, into effects: inout [Effect]
  ) {
    guard credit.hears(peer, at: now.monotonic) else { return }
    let message: PeerMessage
    do {
      message = try PeerMessage(bytes, newestVersion: settings.newestVersion)
    } catch {
      counters.malformedMessages &+= 1
      effects.append(.report(peer, "malformed message: \(error)"))
      return
    }
    guard var message = unbound(message, from: peer, at: now, into: &effects) else { return }
    if !relayCredit.hears(peer, at: now.monotonic) {
      guard let own = message.own(of: peer) else { return }
      message = own
    }
    guard index != nil || message.isForObservers else { return }
    noteActivity(message, from: peer, at: now.monotonic)
    switch message {
    case .consensus(let message): stepConsensus(.message(from: peer, message), at: now)
    case .lane(let message): stepLanes(.message(from: peer, message), at: now)
    case .readProbe(let nonce): answerProbe(nonce, from: peer, into: &effects)
    case .readAnswer(let nonce, let view, let entry):
      takeAnswer(nonce, from: peer, view: view, entry: entry, at: now, into: &effects)
    case .echo(let echo): answer(echo, from: peer, at: now.monotonic, into: &effects)
    case .echoed(let sent): roundTrips.take(sent, from: peer, at: now.monotonic)
    case .tip(let height): catchUp.note(tip: height, of: Int(peer))
    case .getBlocks(let height):
      guard height <= committed else { return }
      requests[Int(peer)].ask(forBlocksFrom: height)
      serve(peer, at: now.monotonic, into: &effects)
    case .blocks(let blocks) where blocks.isEmpty: noteMissingBlocks(at: peer)
    case .blocks(let blocks): takeOwn(blocks, from: peer, at: now, into: &effects)
    case .ancestorBlocks(let blocks, let proof):
      takeOwn(blocks.ending(with: proof), from: peer, at: now, into: &effects)
    case .splitCheckpoint(let bytes): take(bytes, for: .newest, from: peer, at: now.monotonic, into: &effects)
    case .getState(let query):
      if query == .newest { wantCheckpoint(at: now.monotonic) }
      requests[Int(peer)].ask(for: query)
      serve(peer, at: now.monotonic, into: &effects)
    case .state(let query, let bytes): take(bytes, for: query, from: peer, at: now.monotonic, into: &effects)
    case .nonces(let batch): take(batch, from: peer)
    case .repair(let message): take(message, from: peer, at: now.monotonic, into: &effects)
    case .certificate(let certificate):
      // Whoever sends the blocks also sends what these lacked.
      guard certificate.height > certifier.highestCertified || peer == feed.peer,
        certifier.lacks(certificate.height, committed: committed)
      else { return }
      if !take(certificate, from: peer, at: now.monotonic, into: &effects) {
        chargeFalseRelay(to: peer, at: now.monotonic)
      }
    case .successions(let successions): take(successions, from: peer, at: now)
    case .share(let share): take(share, from: peer, into: &effects)
    case .overlay(let message): hear(message, fromValidator: peer, at: now.monotonic, into: &effects)
    case .transaction, .bound: break
    }
  }

  mutating func takeOwn(
    _ blocks: [FinalBlock], from peer: ValidatorIndex, at now: Moment, into effects: inout [Effect]
  ) {
    // E1: what the next committee ordered is for a node of that one. First of all, since the last vote list stays.
    let own = Array(blocks.prefix { $0.proposal.header.epoch == committee.epoch })
    // Nothing of it: not answered, so that the question is not asked again at once.
    if !own.isEmpty { take(sparingVoteLists(own), from: peer, at: now, into: &effects) }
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
    lanes.step(input, at: now.monotonic, into: &laneEffects)
  }

  /// Performs or passes on the effects of the cores, in order.
  private mutating func drain(at now: Moment, into effects: inout [Effect]) {
    while !consensusEffects.isEmpty || !laneEffects.isEmpty {
      // What these add waits for the next pass.
      let ofLanes = laneEffects.count
      for place in 0..<ofLanes { perform(laneEffects[place], at: now, into: &effects) }
      laneEffects.removeFirst(ofLanes)
      let ofConsensus = consensusEffects.count
      for place in 0..<ofConsensus { perform(consensusEffects[place], at: now, into: &effects) }
      consensusEffects.removeFirst(ofConsensus)
    }
  }

  private mutating func perform(_ effect: Consensus.Effect, at now: Moment, into effects: inout [Effect]) {
    switch effect {
    case .persist(let entry): persist(.consensus(entry), into: &effects)
    // What an observer's machine would say is for nobody (O1).
    case .send where index == nil: break
    case .broadcast where index == nil: break
    case .send(let peer, let message): effects.append(.send(to: peer, bound(.consensus(message))))
    case .broadcast(let message): effects.append(.broadcast(bound(.consensus(message))))
    case .wantProposal(let view, _, let parentHash): propose(in: view, over: parentHash, at: now)
    case .validate(let block, let proposal): validate(block, proposal, at: now)
    case .notarized(let block, let proposal):
      notarized(block, proposal)
      retryVerdicts(at: now)
    case .final(let block, let certificate):
      // C7: the two-delay path rests on first votes alone.
      orderFinal(block, certificate, restsOn: certificate.kind == .fastFinal ? lastBallot : lastVote)
      retryVerdicts(at: now)
    case .stateFinal(let height, let block, _, let certificate):
      blocks[block]?.stateCertificate = certificate
      effects.append(.proven(height, certificate))
    case .enteredView(let view, let certificate):
      nullifiedInARow = certificate?.kind == .nullification ? nullifiedInARow + 1 : 0
      stepLanes(
        .enteredView(
          view, leader: committee.leader(of: view), nullifiedInARow: nullifiedInARow, delay: consensus.currentDelay),
        at: now)
    case .stateVote(let vote, let isCounted): take(stateVote: vote, isCounted: isCounted, into: &effects)
    case .needProposal: break
    case .timer(let at): consensusWake = at
    case .report(let peer, let fault):
      if case .badSignature = fault { chargeFalseSignature(to: peer, at: now, into: &effects) }
      if case .badRelay = fault { chargeFalseRelay(to: peer, at: now.monotonic) }
      effects.append(.report(peer, "\(fault)"))
    case .diverged(let height, let ours, let theirs):
      effects.append(.halt("state at height \(height) is \(ours.hex) here, but \(theirs.hex) at a quorum"))
    case .evidence(let evidence):
      notice(evidence)
      effects.append(.report(evidence.culprit, "equivocation"))
    }
  }

  private mutating func perform(_ effect: Lanes.Effect, at now: Moment, into effects: inout [Effect]) {
    switch effect {
    case .persist(let entry): persist(.lane(entry), into: &effects)
    case .send where index == nil: break
    case .broadcast where index == nil: break
    case .send(let peer, let message): effects.append(.send(to: peer, bound(.lane(message))))
    case .broadcast(let message): effects.append(.broadcast(bound(.lane(message))))
    case .timer(let at): lanesWake = at
    case .held(let batch, let hash):
      verify(batch, hash: hash, into: &effects)
      retryVerdicts(at: now)
    case .refused(let transaction, _): refuse(transaction, into: &effects)
    case .report(let peer, let fault):
      if fault == .fork { noticeFork(of: peer) }
      if fault == .badSignature { chargeFalseSignature(to: peer, at: now, into: &effects) }
      if fault == .badRelay { chargeFalseRelay(to: peer, at: now.monotonic) }
      effects.append(.report(peer, "\(fault)"))
    case .standingLost: break
    }
  }

  /// An observer promises nothing, so it has nothing to remember.
  mutating func persist(_ record: JournalRecord, into effects: inout [Effect]) {
    guard index != nil else { return }
    journalTaken &+= 1
    if record.isBallot { lastBallot = journalTaken }
    if record.isVote { lastVote = journalTaken }
    effects.append(.persist(record))
  }

  mutating func rewriteJournal(_ records: [JournalRecord], into effects: inout [Effect]) {
    journalTaken &+= 1
    effects.append(.rewriteJournal(records))
  }

  /// Before each step the host tells how large the journal is, so that the replica decides when to truncate it, and what
  /// `DurabilityGate` counts. A host that makes everything durable at once need not tell the latter.
  public mutating func noteJournal(bytes: Int, taken: UInt64? = nil, durable: UInt64 = .max) {
    journalBytes = bytes
    if let taken { journalTaken = taken }
    journalDurable = durable
  }
}
