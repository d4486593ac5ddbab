// Carries one replica: feeds it its inputs on one event loop and performs its effects. One turn takes all inputs that are
// waiting; messages and answers leave when the journal records they depend on are durable (`DurabilityGate`), which
// another thread sees to while the loop goes on.

public import APIModel
public import Clearing
import Consensus
public import Execution
public import Gossip
import Governance
import Ledger
import Logging
public import NIOCore
import NIOPosix
import Platform
public import Primitives
public import Replica
public import Sodium
import StateSync
public import Storage
import Synchronization
import Threshold
public import Transport
import Wire

/// What became of a submitted transaction.
public enum SubmitOutcome: Sendable {
  case final(Receipt)
  /// Only for a client that waits until its envelope is queued.
  case queued(PendingEnvelope)
  case refused(Refusal)
  /// Not final within the time the client gave, or the node has stopped waiting for it; it may still become final.
  case unknown
}

public enum ReadFailure: Error, Sendable {
  /// No quorum answered in time: the node may be cut off, so it cannot promise that its state is current.
  case noQuorum
  case overloaded
}

/// Confined to `loop` except for the `async` methods, which hop there.
public final class ReplicaHost: PeerNetworkDelegate, @unchecked Sendable {
  public let loop: any EventLoop
  public let store: LMDBStore
  private let journal: JournalDriver
  private let committer: LedgerCommitter
  private let checker: BatchChecker
  private let forwarded: ForwardedChecker
  private let judge: BackgroundJudge
  private var privateBatches: BatchAgenda = BatchAgenda()
  private let workers: NIOThreadPool
  private let log: Logger
  private let secrets: SecretsWriter
  private let states: StateKeeper
  public var duties: DutyBoard { states.duties }
  public var scrubber: Scrubber { states.scrubber }
  private let metrics: NodeMetrics
  private var network: PeerNetwork?
  public private(set) var replica: Replica
  /// The committee by whose order peers are numbered here: the replica's, as soon as its effects are performed.
  private(set) var numbering: Epoch

  /// JOIN-4: it never changes, because a node starts again once it is confirmed. Any thread may ask.
  public let isConfirmed: Bool

  private var inbox: [Input] = []
  private var isTurnScheduled = false
  private var turnOpeners: [() -> Void] = []
  private var effects: [Effect] = []
  /// Kept for its memory.
  private var ready: [Effect] = []
  private let wake: LoopTimer
  private let intermission: IntermissionTimer
  /// How many records the journal has to hold before an intermission ends.
  private var recordsAtLastCall: UInt64 = 0
  /// The replica has to settle in the next turn even if no input comes.
  private var isSettleDue: Bool = false
  /// From this size on, checking transactions takes longer than an extra write to each peer.
  private static let longCheckBytes: Int = 8 << 10

  private var nextTicket: UInt64 = 0
  /// The newest ticket that the replica has been given.
  private var takenTicket: UInt64 = 0
  private let submissions: Submissions
  private let reads: WaitingClients<(ReadFailure?) -> Void>
  private let parked: ParkedReads
  let certificates: RecentCertificates
  let finalityWaiters: HeightWaiters
  let hub: StreamHub = StreamHub()
  public let clock: NodeClock
  public let underlyings: KnownUnderlyings
  public let probes: ProbeDriver
  public let forecaster: Forecaster
  public let health: HealthWatch
  public let market: MarketWatch = MarketWatch()
  public var finality: LatencyWindow { submissions.finality }
  public var reliability: ReliabilityWindow { submissions.reliability }
  public private(set) var recent = RecentEvents()
  /// Of the latest blocks that ended the wait for an envelope.
  public let restingSides: RestingSides = RestingSides()
  public private(set) var progress = SyncProgress()
  /// Of chunks, while this node fetches a state.
  public private(set) var stateProgress = SyncProgress()
  private let lastFinality: Atomic<Instant> = Atomic(0)
  private var finalizedAt: Instant {
    get { lastFinality.load(ordering: .relaxed) }
    set { lastFinality.store(newValue, ordering: .relaxed) }
  }
  /// How far this machine's clock was ahead of the newest block's time when that became final here.
  private(set) var clockLead: Int64?
  private var faultLines = LogLimit()
  private(set) var seats: SeatBoard = SeatBoard()
  private var declineLines: LogLimit = LogLimit(interval: Duration64.minute)
  private var knownUpgrade: Upgrade?
  private var removals: RemovalLog = RemovalLog()
  public private(set) var changeLog: ChangeLog = ChangeLog()
  /// Whoever opens the ledger sets it before the start.
  var cover: CoverGauge = CoverGauge()
  /// Called once when the replica must not go on: the text says why.
  public var onHalt: (@Sendable (String) -> Void)?
  /// CKPT-5, JOIN-3: called once when everything is there for another start of the node.
  public var onRestart: (@Sendable () -> Void)?
  /// Called on the loop with each final block, before the streams hear of it.
  public var onFinalized: (@Sendable (FinalizedBlock) -> Void)?
  /// Called on the loop when clients have been answered, and before long work that their responses must not wait for.
  public var afterAnswers: () -> Void = {}
  private var isHalted = false
  /// DUP-3: before this the replica is not stepped, so nothing is signed.
  public private(set) var isStarted = false
  public var journalBytes: Int { journal.bytes }

  private let committeeVersion: Atomic<ProtocolVersion>
  /// Those of the present committee, for checking transactions on any thread. The replica checks again what was checked under
  /// others.
  public var rules: ProtocolRules { ProtocolRules(version: committeeVersion.load(ordering: .relaxed)) }

  init(
    replica: Replica, store: LMDBStore, journal: JournalWriter, loop: any EventLoop, workers: NIOThreadPool,
    writer: NIOThreadPool, secrets: SecretsWriter, states: StateKeeper, metrics: NodeMetrics,
    retention: RetentionPolicy, layout: ThreadLayout, verifiers: NIOThreadPool,
    probes: ProbeDriver, judge: BackgroundJudge, health: HealthWatch, log: Logger
  ) {
    self.probes = probes
    self.health = health
    forecaster = Forecaster(validators: replica.committee.n, loop: loop)
    self.replica = replica
    isConfirmed = replica.confirmation.isConfirmed
    underlyings = KnownUnderlyings(replica.clearing.terms.underlyings)
    numbering = replica.committee.epoch
    committeeVersion = Atomic(replica.committee.protocolRules.version)
    self.store = store
    self.journal = JournalDriver(journal, loop: loop, duration: metrics.journalWrite)
    self.loop = loop
    self.workers = workers
    self.secrets = secrets
    self.states = states
    self.metrics = metrics
    committer = LedgerCommitter(
      store: store, retention: retention, market: replica.clearing.genesis, states: states, thread: writer, loop: loop,
      metrics: metrics)
    checker = BatchChecker(chain: replica.chain, layout: layout, workers: verifiers, loop: loop)
    forwarded = ForwardedChecker(chain: replica.chain, store: store, workers: workers)
    self.judge = judge
    wake = LoopTimer(loop: loop)
    intermission = IntermissionTimer(loop: loop)
    submissions = Submissions(loop: loop, metrics: metrics)
    reads = WaitingClients(loop: loop) { $0(.noQuorum) }
    parked = ParkedReads(loop: loop)
    self.log = log
    clock = NodeClock(blockTime: (try? store.head())?.timestamp ?? 0, log: log)
    certificates = RecentCertificates(height: ((try? store.latestCertificate()) ?? nil)?.height ?? 0, loop: loop)
    finalityWaiters = HeightWaiters(loop: loop)
    connectParts()
  }

  private func connectParts() {
    wake.action = { [weak self] in self?.feed(.tick) }
    replica.allowIntermissions()
    intermission.awaitsSlowerValidator = { [weak self] in self?.withReplica { $0.awaitsSlowerValidator } ?? false }
    intermission.onLastCall = { [weak self] in self?.sealOpenBatch() }
    intermission.hasUnsentMessages = { [weak self] in self?.hasUnsentMessages ?? false }
    intermission.onEnd = { [weak self] in self?.endIntermission() }
    journal.onDurable = { [weak self] in self?.written(releasing: $0) }
    journal.onFailure = { [weak self] in self?.halt("\($0)") }
    committer.onCommitted = { [weak self] in self?.feed(.committed($0)) }
    committer.onFailure = { [weak self] in self?.halt("\($0)") }
    secrets.onDurable = { [weak self] in self?.secretsKept(releasing: $0) }
    secrets.onFailure = { [weak self] in self?.halt("\($0)") }
    checker.onVerified = { [weak self] in self?.feed($0) }
    probes.onResult = metrics.probed
    certificates.ask = { [weak self] in self?.noteProofWanted() }
    parked.onDue = { [weak self] in self?.serveParkedByRewinding() ?? 0 }
  }

  /// Starts the network, which starts the replica when this node may speak for its key; on the loop. The future fails as
  /// that of `PeerNetwork.start` does.
  public func start(network: PeerNetwork) -> EventLoopFuture<Void> {
    self.network = network
    probes.start(on: self)
    forecaster.start(on: self)
    health.start(on: self)
    return network.start(reportingTo: self)
  }

  /// Validators that are connected and speak.
  public var connectedPeers: Int { network?.heardCount ?? 0 }
  /// On the loop. An observer needs somebody to follow.
  public func isInQuorum(_ replica: Replica) -> Bool {
    guard isStarted else { return false }
    guard replica.index != nil else { return connectedPeers > 0 || replica.followsObserver || replica.isHandingOver }
    return connectedPeers + 1 >= replica.committee.quorum
  }
  /// LIQ-12, on the loop.
  public func stressLoss(_ replica: Replica) -> Amount { cover.loss(of: replica.clearing, at: Clock.monotonic) }
  /// Nanoseconds since a block became final here, or since this node began to work.
  public var sinceLastBlock: Int64 { isStarted ? Clock.monotonic - finalizedAt : 0 }
  /// ANSWER-4: whether the last block came so long ago that the ledger may never get it. Any thread may ask.
  public var haveBlocksStopped: Bool { Clock.monotonic - finalizedAt >= 2 * Duration64.second }
  /// The newest version of the protocol that this node runs.
  public var newestVersion: ProtocolVersion { network?.configuration.newestVersion ?? newestProtocolVersion }
  /// That a validator's node runs, as it says itself; nil where it is not connected. `own`: this node's place, from whoever
  /// holds the replica already.
  public func newestVersion(of validator: Int, own: ValidatorIndex?) -> ProtocolVersion? {
    own.map(Int.init) == validator ? newestVersion : network?.newestVersion(of: validator)
  }
  public func isConnected(_ peer: Int) -> Bool { network?.isConnected(peer) ?? false }
  /// The number of a connected node that is no validator.
  public func observer(_ key: AgreementPublicKey) -> ValidatorIndex? { network?.observer(key) }
  /// Nil until the start, like `listener`.
  var identityKey: PublicKey? { network?.configuration.identity.publicKey }
  /// The address of `network.listen`, and whether a peer is connected through it.
  var listener: (host: String, port: Int, isReached: Bool)? {
    network.map { ($0.configuration.listenHost, $0.configuration.listenPort, $0.hasInboundSession) }
  }
  var unreachedPeers: [UnreachedPeer] { network?.unreachedPeers ?? [] }
  public var traffic: [PeerTraffic] { network?.traffic ?? [] }
  public var observerTraffic: PeerTraffic { network?.observerTraffic ?? PeerTraffic() }
  public var streams: Int { hub.count }
  /// Highest height with a certificate.
  public var provenHeight: Height { certificates.height }
  /// SCRUB-5, on the loop: a warning for each stuck hold on pruning, in a ledger that begins at `first`.
  public func stuckHolds(first: Height) -> [String] {
    committer.pruning.warnings(first: first, at: Clock.monotonic) + duties.warnings
  }
  /// Nanoseconds since a newer certificate came, or since the start.
  var sinceLastCertificate: Int64 { Clock.monotonic - certificates.grewAt }

  /// To each validator of a committee, as the kernel measures it; nil where there is no session.
  public func roundTrips() async -> (numbering: Epoch, times: [Int64?]) {
    let measured = loop.flatSubmit { [self] () -> EventLoopFuture<(numbering: Epoch, times: [Int64?])> in
      let present = self.numbering
      let times = network?.roundTrips() ?? loop.makeSucceededFuture([])
      return times.map { (numbering: present, times: $0) }
    }
    return (try? await measured.get()) ?? (numbering: 0, times: [])
  }

  // MARK: Turns

  public func mayWork() {
    isStarted = true
    finalizedAt = Clock.monotonic
    feed(.start)
    // Their addresses are the network's affair.
    let named = network?.configuration.named.keys.sorted() ?? []
    let unknown = NodeAddress(high: 0, low: 0, port: 0)
    if !named.isEmpty { feed(.overlay(.named(named.map { Contact(key: $0, address: unknown) }))) }
  }

  public func mustStop(_ reason: String) { halt(reason) }

  public func peerConnected(_ peer: ValidatorIndex) {
    seats.forget(peer)
    if let report = seats.own, Int(peer) < network?.validatorCount ?? 0 {
      network?.send(report.wireBytes, to: Int(peer), minimumVersion: PeerSeatReport.minimumVersion)
    }
    feed(.connected(peer))
  }
  public func peerDisconnected(_ peer: ValidatorIndex) { feed(.disconnected(peer)) }
  public func observerConnected(_ peer: ValidatorIndex, _ contact: Contact, isDialled: Bool) {
    feed(.overlay(.connected(peer, contact.key, contact.address, isDialled: isDialled)))
  }
  public func unreachable(_ key: AgreementPublicKey) { feed(.overlay(.unreachable(key))) }
  public func peerMessage(_ message: [UInt8], from peer: ValidatorIndex) {
    guard !scrubber.fetcher.take(message, from: peer), !seats.take(message, from: peer, at: Clock.monotonic) else {
      return
    }
    feed(.message(from: peer, message))
  }

  /// GUARD-4, on the loop. A report promises nothing, so it passes the replica and the journal by.
  func announce(_ report: PeerSeatReport?) {
    seats.own = report
    guard let report, isStarted, !isHalted else { return }
    network?.broadcast(report.wireBytes, minimumVersion: PeerSeatReport.minimumVersion)
    scheduleTurn()
  }

  /// GUARD-5: a standby declines a seat by taking no part in the resharing. Only a node without a seat sends such messages itself.
  private func withholds(_ message: PeerMessage) -> Bool {
    guard case .transaction(let bytes) = message, KeyMessageEnvelope.isOne(bytes),
      let obstacle = SeatSurvey(replica, self).obstacleToHealing
    else { return false }
    if declineLines.allows(at: Clock.monotonic) {
      log.warning("this standby declines a seat, because the market would stop: \(obstacle.reason)")
    }
    return true
  }

  /// SCRUB-3, on the loop. A question promises nothing, so it passes the replica and the journal by.
  func ask(_ validator: ValidatorIndex, for query: StateQuery) {
    guard isStarted, !isHalted else { return }
    network?.send(PeerMessage.getState(query).wireBytes, to: Int(validator))
    scheduleTurn()
  }

  /// Queues an input for the next turn; on the loop.
  func feed(_ input: Input) {
    guard isStarted, secrets.admits(input) else { return }
    inbox.append(input)
    scheduleTurn()
  }

  /// Runs `work` at the start of the next turn, when all sockets that were readable have been read. What it submits joins that
  /// turn. On the loop.
  public func beforeNextTurn(_ work: @escaping () -> Void) {
    turnOpeners.append(work)
    scheduleTurn()
  }

  private func scheduleTurn() {
    guard !isTurnScheduled else { return }
    isTurnScheduled = true
    loop.execute { [self] in turn() }
  }

  /// Takes all waiting inputs, settles once, and writes once to each peer and the journal: twice if it executes a block.
  private func turn() {
    let began: Instant = Clock.monotonic
    forecaster.meter.turnBegan = began
    while !turnOpeners.isEmpty {
      let openers: [() -> Void] = turnOpeners
      turnOpeners = []
      for work in openers { work() }
    }
    isTurnScheduled = false
    if isHalted { inbox.removeAll() }
    guard !isHalted, !secrets.isOverdue else { return transmit() }
    guard isSettleDue || !inbox.isEmpty || checker.hasQueued else { return transmit() }
    isSettleDue = false
    acceptInputs(at: clock.now)
    performEffects()
    if !inbox.isEmpty, !isHalted, !secrets.isOverdue {
      // What observers handed in was checked meanwhile, and must not wait for a block's execution.
      acceptInputs(at: clock.now)
      performEffects()
    }
    if checker.hasQueued { checkBatches() }
    if replica.hasBlockToExecute, !isHalted {
      // Receipts, reads, votes and proposals must not wait for the block.
      noteHostState()
      replica.settleWithoutExecuting(at: clock.now, into: &effects)
      performEffects()
      serveParked()
      transmit()
    }
    guard !isHalted else { return transmit() }
    noteHostState()
    let (settling, executed): (Moment, UInt64) = (clock.now, replica.counters.executed.blocks)
    replica.settle(at: settling, into: &effects)
    if replica.counters.executed.blocks != executed {
      forecaster.meter.executed(from: settling.monotonic, to: Clock.monotonic)
    }
    performEffects()
    // Execution may have paused for the readers' sake.
    if serveParked() { isSettleDue = true }
    if isSettleDue || checker.hasQueued { scheduleTurn() }
    transmit()
    hub.follow(&replica)
    if let jobs = privateBatches.follow(replica.pendingBatches, load: { replica.batchCase(of: $0) }) {
      judge.prepare(jobs)
    }
    probes.note(view: replica.consensus.view)
    let took = Clock.monotonic - began
    metrics.turn.recordNanoseconds(took)
    parked.noteTurn(took: took)
    if intermission.noteTurn(took: took, isAskedFor: withReplica { $0.isInIntermission }) {
      replica.isInIntermission = true
    }
  }

  private func sealOpenBatch() {
    let isSealed: Bool = replica.sealOpenBatch(at: clock.now)
    recordsAtLastCall = journal.taken + (isSealed ? 1 : 0)
    if isSealed { settleSoon() }
  }

  /// Later records do not count, or a steady load would never let an intermission end.
  private var hasUnsentMessages: Bool { journal.durable < recordsAtLastCall && (isSettleDue || journal.holdsEffects) }

  private func endIntermission() {
    replica.isInIntermission = false
    settleSoon()
  }

  private func settleSoon() {
    isSettleDue = true
    scheduleTurn()
  }

  private func noteHostState() {
    replica.noteJournal(bytes: journal.bytes, taken: journal.taken, durable: journal.durable)
    replica.hasReaders = !parked.isEmpty
  }

  private func acceptInputs(at now: Moment) {
    noteHostState()
    takenTicket = nextTicket
    let committee: Epoch = replica.committee.epoch
    let lastSubmission: Int? = inbox.lastIndex { if case .submit = $0 { true } else { false } }
    for place in inbox.indices {
      let input: Input = inbox[place]
      // The numbers are those of the former committee.
      if replica.committee.epoch != committee, input.namesPeer { continue }
      if case .submit(let bytes, let checked, let ticket, true) = input, place == lastSubmission {
        replica.accept(.submit(bytes: bytes, checked, ticket: ticket), at: now, into: &effects)
      } else {
        replica.accept(input, at: now, into: &effects)
      }
    }
    inbox.removeAll(keepingCapacity: true)
    replica.endInputs(at: now, into: &effects)
  }

  private func checkBatches() {
    if checker.queuedBytes >= Self.longCheckBytes { transmit() }
    let results: [Input] = checker.checkQueued()
    let now: Moment = clock.now
    for result in results { replica.accept(result, at: now, into: &effects) }
    performEffects()
  }

  /// Performs the effects that need no durable record. Messages wait in their sessions for `transmit`.
  private func performEffects() {
    guard !effects.isEmpty else { return }
    let now: Instant = Clock.monotonic
    for case .persist(.lane(.batch(let batch))) in effects where batch.lane == replica.index {
      submissions.sealed(batch.sequence, lastTicket: takenTicket, at: now)
      probes.sealed(batch.sequence)
    }
    if submissions.isTracking, let progress = replica.ownLaneProgress() {
      submissions.advance(to: progress, isHolding: replica.sealing.heldTransactions > 0, at: now)
    }
    forecaster.meter.produced(effects)
    journal.take(effects, into: &ready)
    effects.removeAll(keepingCapacity: true)
    for effect in ready where !isHalted { perform(effect, at: now) }
    ready.removeAll(keepingCapacity: true)
    checkForwarded()
  }

  /// The journal goes first: its write takes longest, and runs on another thread meanwhile.
  private func transmit() {
    journal.write(through: replica.journalWanted)
    network?.flush()
    submissions.sendReceipts()
    afterAnswers()
  }

  /// The released messages leave with the next turn, so that they share a write with whatever it adds.
  private func written(releasing released: [Effect]) {
    let now: Instant = Clock.monotonic
    for effect in released where !isHalted { perform(effect, at: now) }
    if let wanted = replica.journalWanted, wanted <= journal.durable { isSettleDue = true }
    scheduleTurn()
  }

  private func perform(_ effect: Effect, at now: Instant) {
    guard !secrets.postpones(effect) else { return }
    switch effect {
    case .persist, .rewriteJournal: break
    case .send(let peer, let message):
      if withholds(message) { break }
      forecaster.meter.sent(message, at: now)
      network?.send(message.wireBytes, to: Int(peer), minimumVersion: message.minimumVersion)
    case .broadcast(let message):
      forecaster.meter.sent(message, at: now)
      if let sequence = message.batchSequence { submissions.sent(sequence, at: now) }
      network?.broadcast(message.wireBytes, minimumVersion: message.minimumVersion)
    case .publish(let observers, let message): for peer in observers { network?.send(message, to: Int(peer)) }
    case .dismiss(let peer, let reason): network?.dismiss(Int(peer), reason)
    case .rest(let peer, let until): network?.rest(Int(peer), until: until)
    case .dial(let contact): network?.dial(contact)
    case .expect(let nodes): network?.expect(nodes)
    case .liftLimits(let peer): network?.liftLimits(of: Int(peer))
    case .check(let bytes, let peer): forwarded.add(bytes, from: peer, isGateway: network?.isGateway(Int(peer)) == true)
    case .verify(let batch, let transactions, let rules): checker.add(batch, transactions, rules: rules)
    case .commit(let commit):
      if states.hasFetched { discardUnneededState() }
      committer.commit(commit, certified: provenHeight)
    case .loadBlocks(let peer, let height): load(from: height, for: peer)
    case .makeCheckpoint(let manifest): states.cut(manifest, at: replica.committedHeight, before: committer.thread)
    case .loadState(let peer, let query):
      let numbering = numbering
      states.answer(query).whenSuccess { [self] bytes in
        if numbering == self.numbering { feed(.stateLoaded(for: peer, query, bytes)) }
      }
    case .keepState(let part, let bytes): keep(part, bytes)
    case .adoptState(let checkpoint): adopt(checkpoint)
    case .confirmed:
      log.notice("the invitation has confirmed the ledger; restarting to take part in the network")
      onRestart?()
    case .receipt(let ticket, let receipt, _): submissions.finalize(ticket, with: receipt, at: now)
    case .refused(let ticket, let refusal):
      reads.remove(ticket)?(.overloaded)
      submissions.refuse(ticket, refusal)
      probes.refused(ticket)
    case .undecided(let ticket): submissions.giveUp(ticket)
    case .readReady(let ticket): if let read = reads.remove(ticket) { whenFinal { read(nil) } }
    case .finalized(let block): finalized(block)
    case .proven: break
    case .certified(let certificate): certified(certificate)
    case .committee(let index, let members): succeed(index, members)
    case .keepSecrets(let contents): keep(contents)
    case .needSeed: feed(.seed(.random(32)))
    case .wake(let at): wake.fire(by: at)
    case .report(let peer, let reason):
      metrics.peerFaults.increment()
      guard let unsaid = faultLines.next(at: Clock.monotonic) else { break }
      log.warning(
        "peer violated the protocol", metadata: ["validator": "\(peer)", "reason": "\(reason)", "unsaid": "\(unsaid)"])
    case .halt(let reason): halt(reason)
    }
  }

  /// The compiler copies the replica for this. Inlined, the copy would add tens of kilobytes to the stack frame of every effect.
  @inline(never) private func discardUnneededState() {
    if replica.stateProgress == nil { states.discardFetched() }
  }

  private func succeed(_ index: ValidatorIndex?, _ members: [Validator]) {
    log.notice(
      "the validator set has changed",
      metadata: [
        "committee": "\(replica.committee.epoch)", "protocol": "\(replica.committee.protocolRules.version)",
        "validators": "\(members.count)",
        "role": "\(index.map { "validator \($0)" } ?? "observer")", "height": "\(replica.finalHeight)",
      ])
    guard replica.settings.mayVote || index == nil else {
      return halt(
        "node.role is \"observer\", but this node's key has joined the validator set: set it to \"validator\" and restart"
      )
    }
    let isNewCommittee: Bool = numbering != replica.committee.epoch
    if isNewCommittee {
      checkForwarded()
      numbering = replica.committee.epoch
      committeeVersion.store(replica.committee.protocolRules.version, ordering: .relaxed)
      // What came while this turn's effects were performed is of the former numbers as well.
      inbox.removeAll(where: \.namesPeer)
      recent.succeed()
      probes.changedCommittee()
      forecaster.changedCommittee(validators: replica.committee.n)
    }
    network?.reconfigure(members, index: index.map(Int.init), isNewCommittee: isNewCommittee)
  }

  private func halt(_ reason: String) {
    guard !isHalted else { return }
    isHalted = true
    journal.stop()
    log.critical("stopped to protect the ledger", metadata: ["reason": "\(reason)"])
    onHalt?(reason)
  }

  /// After this nothing is stepped any more and the journal is closed; on the loop.
  public func stop() {
    isHalted = true
    journal.stop()
    wake.cancel()
    intermission.cancel()
    submissions.giveUpAll()
    reads.expireAll()
    finalityWaiters.giveUpAll()
    certificates.waiters.giveUpAll()
    committer.stop()
    probes.stop()
    forecaster.stop()
    health.stop()
    judge.prepare([])
    replica.discardSpeculation()
    serveParked()
  }

  // MARK: Work that leaves the loop

  /// What observers handed in: whether it is worth a place in the lane.
  private func checkForwarded() {
    forwarded.check(under: rules, at: clock.wall, on: loop)?.whenSuccess { [self, numbering] inputs in
      if withReplica({ $0.index == nil }) {
        for case .checked(let bytes, let input?, _, _) in inputs { checker.remember(input, bytes: bytes.count) }
      }
      // Another committee gives the numbers to somebody else.
      if numbering == self.numbering { for input in inputs { feed(input) } }
    }
  }

  private func keep(_ part: StateQuery, _ bytes: [UInt8]) {
    states.keep(part, bytes).whenComplete { [self] result in
      if case .failure(let error) = result { return halt("\(error)") }
      if part.chunk == Checkpoint.place {
        stateProgress = SyncProgress()
        log.notice("starting state sync instead of replaying old blocks")
      }
      feed(.stateKept(part))
      if let progress = replica.stateProgress { stateProgress.note(Height(progress.kept), at: Clock.monotonic) }
    }
  }

  private func adopt(_ checkpoint: Checkpoint) {
    log.notice(
      "state sync downloaded the state; building a ledger from it", metadata: ["height": "\(checkpoint.height)"])
    states.adopt(checkpoint, note: replica.confirmation.note).whenComplete { [self] result in
      guard !isHalted else { return }
      if case .failure(let error) = result {
        guard (error as? StoreError)?.isRot == true else { return halt("\(error)") }
        log.warning("the downloaded state was damaged on disk; restarting state sync", metadata: ["reason": "\(error)"])
      }
      onRestart?()
    }
  }

  private func load(from height: Height, for peer: ValidatorIndex) {
    states.noteBlockRequest(from: height)
    let (store, numbering) = (self.store, self.numbering)
    workers.runIfActive(eventLoop: loop) { FinalBlock.answer(from: height, store: store) }.whenSuccess {
      [self] blocks in
      if numbering == self.numbering { feed(.loaded(for: peer, blocks)) }
    }
  }

  // MARK: Answers

  private func finalized(_ block: FinalizedBlock) {
    finalizedAt = Clock.monotonic
    progress.note(block.header.height, at: finalizedAt)
    clock.noteFinalBlock(at: block.header.timestamp)
    let wall = clock.wall
    clockLead = wall.subtracting(block.header.timestamp)
    metrics.finalized(block, at: wall)
    recent.add(block)
    if submissions.envelopes.hasAnswers { restingSides.note(block.executed.result.events, at: block.header.height) }
    submissions.envelopes.finalized(block)
    probes.finalized(block.traffic)
    for event in block.executed.result.events {
      switch event.kind {
      case .privateBook(let event): metrics.books.finalized(event)
      case .marketChange(let change): tell(change)
      case .validatorChange(let outcome):
        withReplica { changeLog.note(outcome, at: block.header.timestamp, in: $0.clearing, to: log) }
      case .measure(let measure):
        log.notice("\(MeasureDocument(measure, height: block.header.height, underlyings: underlyings.all).summary)")
      default: break
      }
    }
    follow(&replica, at: block.header.height)
    onFinalized?(block)
    hub.finalized(StreamBlock(block.hash, block.header, block.executed))
    finalityWaiters.release(through: block.header.height)
  }

  /// The compiler copies the house if it reads it from `self.replica`, but not from a parameter. So this is never inlined.
  @inline(never) private func follow(_ replica: inout Replica, at height: Height) {
    follow(replica.clearing, at: height)
  }

  /// One call for all who look at the house after a block.
  private func follow(_ clearing: borrowing ClearingHouse, at height: Height) {
    tellUpgrade(clearing.upgrade)
    removals.update(from: clearing, to: log)
    changeLog.noteBeginning(in: clearing, at: height, to: log)
    cover.follow(clearing, at: finalizedAt)
  }

  private func tell(_ event: MarketChangeEvent) {
    underlyings.note(event)
    let text: Logger.Message =
      switch event.state {
      case .announced: "a change of the market is announced"
      case .inForce: "a change of the market is in force"
      case .refused: "an approved change of the market no longer fitted, and was dropped"
      }
    log.notice(
      text,
      metadata: [
        "change": "\(event.id)", "from": "\(ISO8601.format(event.from))",
        "summary": "\(event.change.summary(underlyings: underlyings.all))",
      ])
  }

  /// Once for each upgrade that is decided.
  private func tellUpgrade(_ upgrade: Upgrade?) {
    guard upgrade != knownUpgrade else { return }
    knownUpgrade = upgrade
    guard let upgrade else { return }
    let metadata: Logger.Metadata = ["version": "\(upgrade.version)", "from block": "\(upgrade.from)"]
    if upgrade.version > newestVersion {
      log.warning("\(NodeWarnings.outdated(upgrade, newest: newestVersion))", metadata: metadata)
    } else {
      log.notice("the validators have scheduled a protocol upgrade", metadata: metadata)
    }
  }

  /// Nothing that follows from a secret leaves or is stored before the secret is durable.
  private func keep(_ contents: SecretBytes) {
    secrets.save(contents)
    journal.isSuspended = secrets.isOverdue
  }

  private func secretsKept(releasing released: [Effect]) {
    journal.isSuspended = false
    let now: Instant = Clock.monotonic
    for effect in released where !isHalted { perform(effect, at: now) }
    checkForwarded()
    settleSoon()
    // A tick may have been dropped, and only a tick sets the timer again.
    feed(.tick)
  }

  private func certified(_ certificate: GroupCertificate) {
    certificates.add(certificate)
    submissions.certify(through: certificates.height, at: Clock.monotonic)
    hub.tell(.certificate(certificate))
  }

  // MARK: Clients on the loop
  //
  // Each callback runs exactly once, on the loop, and possibly before the call returns. It may call the host again.

  /// Hands a checked transaction to the replica, and reports its outcome within `timeout` nanoseconds and a few milliseconds.
  /// `arrivedAt` is when the request was read, before its check. `untilQueued`: an envelope's admission is its outcome.
  public func submit(
    _ bytes: [UInt8], _ input: TransactionInput, timeout: Int64, arrivedAt: Instant? = nil, untilQueued: Bool = false,
    then answer: @escaping (SubmitOutcome) -> Void
  ) {
    guard isStarted, !isHalted else {
      // ANSWER-1: the journal may hold it from before.
      return answer(withReplica { $0.mayExecute(input.hash) } ? .unknown : .refused(.noLane))
    }
    if withReplica({ $0.index == nil }) { checker.remember(input, bytes: bytes.count) }
    nextTicket += 1
    if input.transaction?.envelope == nil {
      submissions.add(nextTicket, arrivedAt: arrivedAt, timeout: timeout, answer: answer)
    } else {
      submissions.envelopes.add(
        nextTicket, untilQueued: untilQueued ? input.hash : nil, timeout: timeout, answer: answer)
    }
    feed(.submit(bytes: bytes, input, ticket: nextTicket, isMoreComing: true))
  }

  /// As `submit`, but reports after the turn that takes the transaction: nil if it is on its way.
  public func hand(
    _ bytes: [UInt8], _ input: TransactionInput, timeout: Int64, arrivedAt: Instant? = nil,
    then answer: @escaping (SubmitOutcome?) -> Void
  ) {
    var pending: ((SubmitOutcome?) -> Void)? = answer
    let answerOnce: (SubmitOutcome?) -> Void = { outcome in
      let answer: ((SubmitOutcome?) -> Void)? = pending
      pending = nil
      answer?(outcome)
    }
    submit(bytes, input, timeout: timeout, arrivedAt: arrivedAt, then: answerOnce)
    // The turn is queued or under way already, so this comes after it.
    loop.assumeIsolatedUnsafeUnchecked().execute { answerOnce(nil) }
  }

  /// A transaction of this validator itself, for which nobody waits; on the loop.
  func submitOwn(_ bytes: [UInt8], _ input: TransactionInput) {
    guard isStarted else { return }
    nextTicket += 1
    submissions.addOwn(nextTicket)
    feed(.submit(bytes: bytes, input, ticket: nextTicket, isMoreComing: true))
  }

  /// DSR-1: queues a probe behind the clients' transactions, and returns its ticket; on the loop.
  func submitProbe(_ bytes: [UInt8], _ input: TransactionInput) -> UInt64 {
    nextTicket += 1
    feed(.submit(bytes: bytes, input, ticket: nextTicket, isMoreComing: true))
    return nextTicket
  }

  /// Lends the replica without copying it. Its state may be speculative unless `isStateFinal`. `body` must not submit or wait.
  public func withReplica<R>(_ body: (inout Replica) throws -> R) rethrows -> R { try body(&replica) }

  /// Whether everything executed is final, so that nothing read now can be undone.
  public var isStateFinal: Bool { !replica.hasSpeculation }

  /// Calls `read` on final state. If execution is ahead, it waits for the next rewind at most, and never for a peer.
  public func whenFinal(then read: @escaping () -> Void) {
    if isStateFinal { read() } else { parked.park(read) }
  }

  /// Calls `read` with nil when the state is final and holds every write that was acknowledged before this call.
  public func whenLinearizable(timeout: Int64, then read: @escaping (ReadFailure?) -> Void) {
    guard isStarted else { return read(.noQuorum) }
    nextTicket += 1
    reads.add(read, ticket: nextTicket, deadline: Clock.monotonic.saturatingAdding(timeout))
    feed(.read(ticket: nextTicket))
  }

  /// STORE-3: calls `read` when the ledger holds every block and certificate that can be committed now, or after a second.
  public func whenLedgerFlushed(then read: @escaping () -> Void) {
    guard isStarted, !isHalted else { return read() }
    let commits: UInt64 = replica.hurryCommit()
    guard !committer.hasFinished(commits) else { return read() }
    committer.wait(for: commits, then: read)
    feed(.tick)
  }

  /// TSS-13: asks the leaders to sign the next blocks; on the loop.
  private func noteProofWanted() {
    if isStarted, !isHalted { feed(.proofWanted) }
  }

  /// `whenLedgerFlushed` from any thread.
  public func flushLedger() async {
    let flushed: EventLoopFuture<Void> = loop.flatSubmit { [self] in
      let promise: EventLoopPromise<Void> = loop.makePromise()
      whenLedgerFlushed { promise.succeed() }
      return promise.futureResult
    }
    try? await flushed.get()
  }

  /// ANSWER-4: before a stop, waits for about a second at most until the journal holds all that it has been given.
  public func flushJournal() async {
    guard let wanted = try? await loop.submit({ [self] in journal.taken }).get() else { return }
    for _ in 0..<500 {
      let isDone = loop.submit { [self] in
        journal.write(through: wanted)
        return isHalted || journal.durable >= wanted
      }
      if (try? await isDone.get()) ?? true { return }
      try? await loop.scheduleTask(in: .milliseconds(2)) {}.futureResult.get()
    }
  }

  /// Serves the parked reads if the state is final, and returns whether there were any.
  @discardableResult
  private func serveParked() -> Bool {
    guard !parked.isEmpty, isStateFinal else { return false }
    parked.serve()
    return true
  }

  /// Returns the processor time of the rewind and the replay.
  private func serveParkedByRewinding() -> Instant {
    let began = Clock.threadTime
    let rewound = replica.rewind()
    let readsBegan = Clock.threadTime
    parked.serve()
    afterAnswers()
    let readTime = Clock.threadTime - readsBegan
    if !replica.replay(rewound) {
      halt("executing the blocks above height \(replica.finalHeight) again gave another state root")
    }
    // Execution may have paused for the readers' sake.
    if replica.hasReaders, !isHalted { settleSoon() }
    return Clock.threadTime - began - readTime
  }

  // MARK: Clients on any thread

  /// Whether this node gets anywhere: for the service manager. The answer comes through the loop, so a stuck loop gives
  /// none.
  public func vitality() async throws -> Vitality {
    try await loop.submit { [self] in
      let oldest = [journal.writeBegan, committer.oldestBegan].compactMap { $0 }.min()
      return Vitality(
        height: replica.finalHeight, view: replica.consensus.view, peers: connectedPeers,
        others: replica.committee.n - (replica.index == nil ? 0 : 1),
        isBehind: replica.isBehind, isAmnesiac: replica.consensus.isAmnesiac,
        isInFallback: replica.fallback.active, isWaiting: !isStarted, isHalted: isHalted,
        hasChainEnded: health.hasChainEnded,
        stall: DiskWatch.stall, oldestWrite: oldest.map { Clock.monotonic - $0 } ?? 0)
    }.get()
  }

}
