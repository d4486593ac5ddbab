// Carries one replica: feeds it its inputs on one event loop and performs its effects. One turn takes all inputs that are
// waiting; messages and answers leave when the journal records they depend on are durable (`DurabilityGate`), which
// another thread sees to while the loop goes on.

public import Clearing
import Consensus
import CoreMetrics
import Execution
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
public import Threshold
public import Transport
import Wire

/// What became of a submitted transaction.
public enum SubmitOutcome: Sendable {
  case final(Receipt)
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
  private let journal: JournalWriter
  private let workers: NIOThreadPool
  private let writer: NIOThreadPool
  private let log: Logger
  private let secrets: SecretsFile
  private let states: StateKeeper
  private let metrics: NodeMetrics
  /// Commits on `writer` only.
  private let ledgerWriter: LedgerWriter
  /// An observer's journal is made anew when it is missing, so it must never vote.
  private let mayVote: Bool
  private var network: PeerNetwork?
  public private(set) var replica: Replica
  /// The committee by whose order peers are numbered here: the replica's, as soon as its effects are performed.
  private(set) var numbering: Epoch

  private var inbox: [Input] = []
  private var isTurnScheduled = false
  private var effects: [Effect] = []
  private var wake: (at: Instant, task: Scheduled<Void>)?
  private var nextTicket: UInt64 = 0
  private var submissions: [UInt64: Submission] = [:]
  private var reads: [UInt64: EventLoopPromise<Void>] = [:]
  /// Reads of final state that wait, and when that has lasted too long: then what is not final is undone and executed again.
  /// That costs the loop as much as the blocks did, so readers must not be able to cause it often.
  private var parked: [() -> Void] = []
  private var overdueReads: Scheduled<Void>?
  private static let parkedMax = 250 * Duration64.millisecond
  private let certificates: RecentCertificates
  public private(set) var finality = LatencyWindow()
  public private(set) var reliability = ReliabilityWindow()
  private let hub = StreamHub()
  public private(set) var recent = RecentEvents()
  public private(set) var progress = SyncProgress()
  /// Of chunks, while this node fetches a state.
  public private(set) var stateProgress = SyncProgress()
  private var finalizedAt: Instant = 0
  /// How far this machine's clock was ahead of the newest block's time when that became final here.
  private(set) var clockLead: Int64?
  private var faultLines = LogLimit()
  private var knownUpgrade: Upgrade?
  private var stress: (at: Instant, loss: Amount)?
  /// When the durable write that is under way began; nil for none.
  private var writeBegan: Instant?
  private var commitsBegan: [Instant] = []
  /// Called once when the replica must not go on: the text says why.
  public var onHalt: (@Sendable (String) -> Void)?
  /// CKPT-5: called once when everything is there for another start of the node.
  public var onRestart: (@Sendable () -> Void)?
  private var isHalted = false
  /// DUP-3: before this the replica is not stepped, so nothing is signed.
  public private(set) var isStarted = false
  private var gate = DurabilityGate()
  public private(set) var journalBytes: Int
  private var isHurryScheduled = false
  /// How long an unhurried message waits for another to share its write.
  private static let unhurriedWait = 2 * Duration64.millisecond

  private struct Submission {
    let answer: EventLoopPromise<SubmitOutcome>
    let since: Instant
  }

  private let committeeVersion: Atomic<ProtocolVersion>
  /// Those of the present committee, for checking transactions on any thread. The replica checks again what was checked under
  /// others.
  public var rules: ProtocolRules { ProtocolRules(version: committeeVersion.load(ordering: .relaxed)) }

  init(
    replica: Replica, store: LMDBStore, journal: JournalWriter, loop: any EventLoop, workers: NIOThreadPool,
    writer: NIOThreadPool, secrets: SecretsFile, states: StateKeeper, metrics: NodeMetrics, retention: RetentionPolicy,
    mayVote: Bool, log: Logger
  ) {
    self.replica = replica
    self.mayVote = mayVote
    numbering = replica.committee.epoch
    committeeVersion = Atomic(replica.committee.protocolRules.version)
    self.store = store
    self.journal = journal
    self.loop = loop
    self.workers = workers
    self.writer = writer
    self.secrets = secrets
    self.states = states
    self.metrics = metrics
    ledgerWriter = LedgerWriter(store: store, policy: retention)
    self.log = log
    certificates = RecentCertificates(height: ((try? store.latestCertificate()) ?? nil)?.height ?? 0)
    journalBytes = journal.sizeAtStart
  }

  /// Starts the network, which starts the replica when this node may speak for its key; on the loop. The future fails if
  /// the address cannot be bound.
  public func start(network: PeerNetwork) -> EventLoopFuture<Void> {
    self.network = network
    return network.start(reportingTo: self)
  }

  /// Validators that are connected and speak.
  public var connectedPeers: Int { network?.heardCount ?? 0 }
  /// On the loop. An observer needs somebody to follow.
  public func isInQuorum(_ replica: Replica) -> Bool {
    guard isStarted else { return false }
    guard replica.index != nil else { return connectedPeers > 0 || replica.followsObserver }
    return connectedPeers + 1 >= replica.committee.quorum
  }
  /// LIQ-12, at most a second old: it goes through all positions, and anybody may ask. On the loop.
  public func stressLoss(_ replica: Replica) -> Amount {
    let now = Clock.monotonic
    if let stress, now - stress.at < Duration64.second { return stress.loss }
    let loss = replica.clearing.stressLoss()
    stress = (now, loss)
    return loss
  }
  /// Nanoseconds since a block became final here, or since this node began to work.
  public var sinceLastBlock: Int64 { isStarted ? Clock.monotonic - finalizedAt : 0 }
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
  public var traffic: [PeerTraffic] { network?.traffic ?? [] }
  public var observerTraffic: PeerTraffic { network?.observerTraffic ?? PeerTraffic() }
  public var streams: Int { hub.count }
  /// Highest height with a certificate.
  public var provenHeight: Height { certificates.height }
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

  public func peerConnected(_ peer: ValidatorIndex) { feed(.connected(peer)) }
  public func peerDisconnected(_ peer: ValidatorIndex) { feed(.disconnected(peer)) }
  public func observerConnected(_ peer: ValidatorIndex, _ contact: Contact, isDialled: Bool) {
    feed(.overlay(.connected(peer, contact.key, contact.address, isDialled: isDialled)))
  }
  public func unreachable(_ key: AgreementPublicKey) { feed(.overlay(.unreachable(key))) }
  public func peerMessage(_ message: [UInt8], from peer: ValidatorIndex) { feed(.message(from: peer, message)) }

  /// Queues an input for the next turn; on the loop.
  func feed(_ input: Input) {
    guard isStarted else { return }
    inbox.append(input)
    guard !isTurnScheduled else { return }
    isTurnScheduled = true
    loop.execute { [self] in turn() }
  }

  private func turn() {
    isTurnScheduled = false
    guard !isHalted else { return inbox.removeAll() }
    let now = Clock.now
    replica.noteJournal(bytes: journalBytes, taken: gate.taken, durable: gate.durable)
    var inputs: [Input] = []
    swap(&inputs, &inbox)
    let committee = replica.committee.epoch
    let lastSubmission = inputs.lastIndex { if case .submit = $0 { true } else { false } }
    for (place, input) in inputs.enumerated() {
      // The numbers are those of the former committee.
      if replica.committee.epoch != committee, input.namesPeer { continue }
      replica.hasReaders = !parked.isEmpty
      if case .submit(let bytes, let checked, let ticket, _) = input, place != lastSubmission {
        replica.step(.submit(bytes: bytes, checked, ticket: ticket, isMoreComing: true), at: now, into: &effects)
      } else {
        replica.step(input, at: now, into: &effects)
      }
      serveParked()
    }
    perform()
    effects.removeAll(keepingCapacity: true)
    network?.flush()
    hub.follow(replica)
    metrics.turn.recordNanoseconds(Clock.monotonic - now.monotonic)
  }

  /// Lets out what needs no durable record, and starts the write that the rest waits for.
  private func perform() {
    var ready: [Effect] = []
    gate.take(effects, into: &ready)
    for effect in ready where !isHalted { perform(effect) }
    write()
  }

  /// One write at a time, on its own thread, so that a slow disk does not stop the loop.
  private func write() {
    gate.hurry(through: replica.journalWanted)
    guard let write = gate.beginWrite() else { return waitForCompany() }
    let began = Clock.monotonic
    writeBegan = began
    journal.perform(write, on: loop).whenComplete { [self] result in
      writeBegan = nil
      metrics.journalWrite.recordNanoseconds(Clock.monotonic - began)
      switch result {
      case .success(let size): written(size)
      case .failure(let error): halt("\(error)")
      }
    }
  }

  private func written(_ size: Int) {
    journalBytes = size
    guard !isHalted else { return }
    var ready: [Effect] = []
    gate.complete(into: &ready)
    for effect in ready where !isHalted { perform(effect) }
    if let wanted = replica.journalWanted, wanted <= gate.durable { feed(.tick) }
    write()
    network?.flush()
  }

  /// On a quiet network no other message brings the write that unhurried ones wait for.
  private func waitForCompany() {
    guard gate.isPatient, !isHurryScheduled else { return }
    isHurryScheduled = true
    loop.scheduleTask(in: .nanoseconds(Self.unhurriedWait)) { [self] in
      isHurryScheduled = false
      guard !isHalted else { return }
      gate.hurry()
      write()
    }
  }

  private func perform(_ effect: Effect) {
    switch effect {
    case .persist, .rewriteJournal: break
    case .send(let peer, let message):
      network?.send(message.wireBytes, to: Int(peer), minimumVersion: message.minimumVersion)
    case .broadcast(let message): network?.broadcast(message.wireBytes, minimumVersion: message.minimumVersion)
    case .publish(let observers, let message): for peer in observers { network?.send(message, to: Int(peer)) }
    case .dismiss(let peer, let reason): network?.dismiss(Int(peer), reason)
    case .rest(let peer, let until): network?.rest(Int(peer), until: until)
    case .dial(let contact): network?.dial(contact)
    case .expect(let nodes): network?.expect(nodes)
    case .check(let bytes, let peer): check(bytes, from: peer)
    case .verify(let batch, let transactions, let rules): verify(batch, transactions, rules)
    case .commit(let commit): self.commit(commit)
    case .loadBlocks(let peer, let height): load(from: height, for: peer)
    case .makeCheckpoint(let manifest): states.cut(manifest, at: replica.committedHeight, before: writer)
    case .loadState(let peer, let query):
      let numbering = numbering
      states.answer(query).whenSuccess { [self] bytes in
        if numbering == self.numbering { feed(.stateLoaded(for: peer, query, bytes)) }
      }
    case .keepState(let part, let bytes): keep(part, bytes)
    case .adoptState(let checkpoint): adopt(checkpoint)
    case .receipt(let ticket, let receipt, _):
      reliability.finalize(ticket, height: receipt.height, at: Clock.monotonic)
      answer(ticket, .final(receipt))
    case .refused(let ticket, let refusal):
      reliability.refuse(ticket)
      if let read = reads.removeValue(forKey: ticket) { read.fail(ReadFailure.overloaded) }
      answer(ticket, .refused(refusal))
    case .undecided(let ticket): answer(ticket, .unknown)
    case .readReady(let ticket): reads.removeValue(forKey: ticket)?.succeed()
    case .finalized(let block): finalized(block)
    case .proven: break
    case .certified(let certificate): certified(certificate)
    case .committee(let index, let members): succeed(index, members)
    case .keepSecrets(let contents): keep(contents)
    case .needSeed: feed(.seed(.random(32)))
    case .wake(let at): schedule(at)
    case .report(let peer, let reason):
      metrics.peerFaults.increment()
      guard let unsaid = faultLines.next(at: Clock.monotonic) else { break }
      log.warning(
        "peer violated the protocol", metadata: ["validator": "\(peer)", "reason": "\(reason)", "unsaid": "\(unsaid)"])
    case .halt(let reason): halt(reason)
    }
  }

  private func succeed(_ index: ValidatorIndex?, _ members: [Validator]) {
    log.notice(
      "the validator set has changed",
      metadata: [
        "committee": "\(replica.committee.epoch)", "protocol": "\(replica.committee.protocolRules.version)",
        "validators": "\(members.count)",
        "role": "\(index.map { "validator \($0)" } ?? "observer")", "height": "\(replica.finalHeight)",
      ])
    guard mayVote || index == nil else {
      return halt(
        "node.role is \"observer\", but this node's key has joined the validator set: set it to \"validator\" and restart"
      )
    }
    let isNewCommittee: Bool = numbering != replica.committee.epoch
    if isNewCommittee {
      numbering = replica.committee.epoch
      committeeVersion.store(replica.committee.protocolRules.version, ordering: .relaxed)
      // What came while this turn's effects were performed is of the former numbers as well.
      inbox.removeAll(where: \.namesPeer)
      recent.succeed()
    }
    network?.reconfigure(members, index: index.map(Int.init), isNewCommittee: isNewCommittee)
  }

  private func schedule(_ at: Instant) {
    if let wake, wake.at <= at, wake.at > Clock.monotonic { return }
    wake?.task.cancel()
    let delay = max(0, at - Clock.monotonic)
    wake = (
      at,
      loop.scheduleTask(in: .nanoseconds(delay)) { [self] in
        wake = nil
        feed(.tick)
      }
    )
  }

  private func halt(_ reason: String) {
    guard !isHalted else { return }
    isHalted = true
    log.critical("stopped to protect the ledger", metadata: ["reason": "\(reason)"])
    onHalt?(reason)
  }

  /// After this nothing is stepped any more and the journal is closed; on the loop.
  public func stop() {
    isHalted = true
    wake?.task.cancel()
    for ticket in submissions.keys.sorted() { answer(ticket, .unknown) }
    for promise in reads.values { promise.fail(ReadFailure.noQuorum) }
    reads.removeAll()
    replica.discardSpeculation()
    serveParked()
  }

  // MARK: Work that leaves the loop

  private func verify(_ batch: Digest, _ transactions: [[UInt8]], _ rules: ProtocolRules) {
    let chain = replica.chain
    workers.runIfActive(eventLoop: loop) {
      return transactions.map { TransactionCheck.run($0, chain: chain, scheme: .ed25519, rules: rules) }
    }.whenSuccess { [self] inputs in feed(.verified(batch: batch, inputs)) }
  }

  /// What an observer handed in: whether it is worth a place in the lane.
  private func check(_ bytes: [UInt8], from peer: ValidatorIndex) {
    let chain = replica.chain
    let (store, numbering, rules) = (self.store, self.numbering, self.rules)
    workers.runIfActive(eventLoop: loop) { () -> TransactionInput? in
      let input = TransactionCheck.run(bytes, chain: chain, scheme: .ed25519, rules: rules)
      guard input.signatureValid, let transaction = input.transaction else { return input }
      // A stranger may send again what anybody can read on the chain.
      let isKnown = (try? store.place(of: input.hash)).flatMap { $0 } != nil
      return isKnown || transaction.expiry <= Clock.wall ? nil : input
    }.whenSuccess { [self] input in
      // Another committee gives the number to somebody else.
      if numbering == self.numbering { feed(.checked(bytes, input, from: peer)) }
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
    states.adopt(checkpoint).whenComplete { [self] result in
      guard !isHalted else { return }
      if case .failure(let error) = result {
        guard (error as? StoreError)?.kind == .damaged else { return halt("\(error)") }
        log.warning("the downloaded state was damaged on disk; restarting state sync", metadata: ["reason": "\(error)"])
      }
      onRestart?()
    }
  }

  private func commit(_ commit: LedgerCommit) {
    let ledgerWriter: LedgerWriter = ledgerWriter
    let began = Clock.monotonic
    commitsBegan.append(began)
    if replica.stateProgress == nil { states.discardFetched() }
    let holds: LedgerWriter.Holds? = commit.blocks.last.map {
      states.holds(last: $0.height, kept: ledgerWriter.policy.blocks, ageStart: ledgerWriter.ageStart)
    }
    writer.runIfActive(eventLoop: loop) {
      try ledgerWriter.commit(commit, holds: holds ?? LedgerWriter.Holds())
    }.whenComplete { [self] result in
      commitsBegan.removeFirst()
      metrics.commit.recordNanoseconds(Clock.monotonic - began)
      metrics.committedBlocks.increment(by: commit.blocks.count)
      switch result {
      case .success: feed(.committed(commit.blocks.last?.height ?? 0))
      case .failure(let error): halt("\(error)")
      }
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

  private func answer(_ ticket: UInt64, _ outcome: SubmitOutcome) {
    guard let submission = submissions.removeValue(forKey: ticket) else { return }
    if case .final = outcome {
      let taken = Clock.monotonic - submission.since
      finality.add(taken)
      metrics.finality.recordNanoseconds(taken)
    }
    submission.answer.succeed(outcome)
  }

  private func finalized(_ block: FinalizedBlock) {
    finalizedAt = Clock.monotonic
    progress.note(block.header.height, at: finalizedAt)
    clockLead = Clock.wall.subtracting(block.header.timestamp)
    metrics.finalized(block, at: Clock.wall)
    recent.add(block)
    tellUpgrade()
    hub.finalized(StreamBlock(block.hash, block.header, block.executed))
  }

  /// Once for each upgrade that is decided.
  private func tellUpgrade() {
    let upgrade = replica.clearing.upgrade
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

  /// On the loop, so that nothing that follows from a secret leaves before it is durable; a few times an epoch.
  private func keep(_ contents: SecretBytes) {
    do { try secrets.save(contents) } catch { halt("\(error)") }
  }

  private func certified(_ certificate: GroupCertificate) {
    certificates.add(certificate)
    reliability.certify(through: certificates.height, at: Clock.monotonic)
    hub.tell(.certificate(certificate))
  }

  /// Hands a checked transaction to the replica and waits for finality at most `timeout` nanoseconds.
  public func submit(_ bytes: [UInt8], _ input: TransactionInput, timeout: Int64) async -> SubmitOutcome {
    (try? await loop.waitUnlessCancelled { [self] in begin(bytes, input, timeout: timeout) }) ?? .unknown
  }

  /// The same without waiting: the outcome if the replica has one at once, or nil when the transaction is on its way.
  public func hand(_ bytes: [UInt8], _ input: TransactionInput, timeout: Int64) async -> SubmitOutcome? {
    let outcome = loop.flatSubmit { [self] () -> EventLoopFuture<SubmitOutcome?> in
      // The first answer counts, and the turn that takes the transaction comes before what is queued now.
      let known = loop.makePromise(of: SubmitOutcome?.self)
      begin(bytes, input, timeout: timeout).whenSuccess { known.succeed($0) }
      loop.execute { known.succeed(nil) }
      return known.futureResult
    }
    do { return try await outcome.get() } catch { return .unknown }
  }

  /// On the loop.
  private func begin(
    _ bytes: [UInt8], _ input: TransactionInput, timeout: Int64
  ) -> EventLoopFuture<SubmitOutcome> {
    guard isStarted, !isHalted else {
      // ANSWER-1: the journal may hold it from before.
      return loop.makeSucceededFuture(replica.mayExecute(input.hash) ? .unknown : .refused(.noLane))
    }
    let promise = loop.makePromise(of: SubmitOutcome.self)
    nextTicket += 1
    let ticket = nextTicket
    let now = Clock.monotonic
    submissions[ticket] = Submission(answer: promise, since: now)
    reliability.accept(ticket, isOwn: false, at: now)
    let deadline = loop.scheduleTask(in: .nanoseconds(timeout)) { [self] in answer(ticket, .unknown) }
    promise.futureResult.whenComplete { _ in deadline.cancel() }
    feed(.submit(bytes: bytes, input, ticket: ticket))
    return promise.futureResult
  }

  /// A transaction of this validator itself, for which nobody waits; on the loop.
  func submitOwn(_ bytes: [UInt8], _ input: TransactionInput) {
    guard isStarted else { return }
    nextTicket += 1
    reliability.accept(nextTicket, isOwn: true, at: Clock.monotonic)
    feed(.submit(bytes: bytes, input, ticket: nextTicket))
  }

  /// Runs `body` on the state that a linearizable read may see.
  public func readLinearizable<R: Sendable>(
    timeout: Int64, _ body: @escaping @Sendable (inout Replica) throws -> R
  ) async throws -> R {
    try await loop.waitUnlessCancelled { [self] in
      guard isStarted else { return loop.makeFailedFuture(ReadFailure.noQuorum) }
      let promise = loop.makePromise(of: Void.self)
      nextTicket += 1
      let ticket = nextTicket
      reads[ticket] = promise
      let deadline = loop.scheduleTask(in: .nanoseconds(timeout)) { [self] in
        reads.removeValue(forKey: ticket)?.fail(ReadFailure.noQuorum)
      }
      promise.futureResult.whenComplete { _ in deadline.cancel() }
      feed(.read(ticket: ticket))
      return promise.futureResult.flatMap { [self] in readFinal(body) }
    }
  }

  /// Runs `body` on this node's own final state.
  public func readLocal<R: Sendable>(_ body: @escaping @Sendable (inout Replica) throws -> R) async throws -> R {
    try await onLoop { [self] in readFinal(body) }
  }

  /// Runs `body` on what is executed, final or not: it may be undone. What a replica says of itself, its height and how far
  /// behind it is, is that of the last final block here as well.
  public func readSpeculative<R: Sendable>(_ body: @escaping @Sendable (inout Replica) throws -> R) async throws -> R {
    try await onLoop { [self] in loop.makeCompletedFuture { try body(&replica) } }
  }

  /// What `body` comes to on the loop. The caller crosses there once and back; a future's `get` would cross twice.
  private func onLoop<R: Sendable>(_ body: @escaping @Sendable () -> EventLoopFuture<R>) async throws -> R {
    try await withUnsafeThrowingContinuation { caller in
      loop.execute { body().whenComplete { caller.resume(with: $0) } }
    }
  }

  /// Whether this node gets anywhere: for the service manager. The answer comes through the loop, so a stuck loop gives
  /// none.
  public func vitality() async throws -> Vitality {
    try await loop.submit { [self] in
      let oldest = [writeBegan, commitsBegan.first].compactMap { $0 }.min()
      return Vitality(
        height: replica.finalHeight, view: replica.consensus.view, peers: connectedPeers,
        others: replica.committee.n - (replica.index == nil ? 0 : 1),
        isBehind: replica.isBehind, isAmnesiac: replica.consensus.isAmnesiac, isWaiting: !isStarted,
        isHalted: isHalted,
        oldestWrite: oldest.map { Clock.monotonic - $0 } ?? 0)
    }.get()
  }

  /// On the loop: as soon as everything executed is final, which takes one message delay, so that nothing is read that may be
  /// undone.
  private func readFinal<R: Sendable>(
    _ body: @escaping @Sendable (inout Replica) throws -> R
  ) -> EventLoopFuture<R> {
    guard replica.hasSpeculation else { return loop.makeCompletedFuture { try body(&replica) } }
    let promise = loop.makePromise(of: R.self)
    if parked.isEmpty {
      overdueReads = loop.scheduleTask(in: .nanoseconds(Self.parkedMax)) { [self] in
        replica.discardSpeculation()
        serveParked()
        feed(.tick)
      }
    }
    parked.append { [self] in promise.completeWith(Result { try body(&replica) }) }
    return promise.futureResult
  }

  /// The reads that waited, where nothing is left that may be undone.
  private func serveParked() {
    guard !parked.isEmpty, !replica.hasSpeculation else { return }
    overdueReads?.cancel()
    let ready = parked
    parked = []
    for read in ready { read() }
    // Whatever was not executed for their sake.
    feed(.tick)
  }

  /// A certificate that has just been made.
  public func recentCertificate(at height: Height) async -> GroupCertificate? {
    (try? await loop.submit { [self] in certificates[height] }.get()) ?? nil
  }

  /// Waits until `height` or a later one has a certificate; false after `timeout` nanoseconds.
  public func waitProven(_ height: Height, timeout: Int64) async -> Bool {
    let promise = loop.makePromise(of: Void.self)
    loop.execute { [self] in
      guard height > certificates.height else { return promise.succeed(()) }
      let number = certificates.wait(for: height, promise)
      loop.scheduleTask(in: .nanoseconds(timeout)) { [self] in certificates.giveUp(number) }
    }
    do {
      try await loop.waitUnlessCancelled { promise.futureResult }
      return true
    } catch {
      return false
    }
  }

  /// Calls `deliver` on the loop with everything that becomes final, until it returns false: after the blocks from `from`
  /// on, or after the books as `books` finds them now. Nothing is ever called unless the stream is accepted.
  /// `speculates`: also with what is executed and not final.
  public func subscribe(
    limit: Int, from: Height?, speculates: Bool, books: (@Sendable (Replica) -> [BookView])?,
    deliver: @escaping @Sendable (StreamItem) -> Bool
  ) async -> StreamStart {
    let accept: @Sendable (inout Replica) -> StreamStart = { [self] replica in
      hub.subscribe(
        limit: limit, from: from, speculates: speculates, height: replica.finalHeight,
        books: { books?(replica) ?? [] }, deliver: deliver)
    }
    return (try? await books == nil ? readSpeculative(accept) : readLocal(accept)) ?? .full
  }

  /// Counts a stream that reads the ledger before it subscribes; nil if too many are open.
  public func beginReading(limit: Int) async -> StreamSlot? {
    try? await loop.submit { [self] () -> StreamSlot? in hub.beginReading(limit: limit).map(slot(of:)) }.get()
  }

  /// The slot of a subscriber or reader; releasing it ends the deliveries.
  public func slot(of stream: UInt64) -> StreamSlot {
    StreamSlot { [self] in loop.execute { [self] in hub.release(stream) } }
  }
}

extension Input {
  /// Whether it says a peer's number, which another committee gives to somebody else.
  fileprivate var namesPeer: Bool {
    switch self {
    case .connected, .disconnected, .message, .loaded, .checked, .stateLoaded, .overlay(.connected): true
    case .start, .tick, .submit, .read, .verified, .committed, .seed, .stateKept, .overlay: false
    }
  }
}
