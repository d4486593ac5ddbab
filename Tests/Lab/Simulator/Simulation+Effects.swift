// What a replica asks for, in its order, and what waits for the disk.

import Clearing
import Consensus
import Execution
import Ledger
import Primitives
import Replica
import StateSync
import Wire

extension Simulation {
  /// How long an unhurried message waits for another to share its write (as in the node's host).
  private static let unhurriedWait = 2 * Duration64.millisecond

  func perform(_ effects: [Effect], _ host: SimulatedHost) {
    // The checker hears of blocks before the receipts that name them.
    for case .finalized(let block) in effects { finalized(block, host) }
    if let sealed {
      sealed.sees(effects, of: host, self)
      guard host.isUp else { return }
    }
    retiredDisks?.sees(effects, of: host, self)
    var released: [Effect] = []
    swap(&released, &ready)
    host.gate.take(effects, into: &released)
    for case .persist(.consensus(.vote(let vote))) in effects where vote.kind == .first {
      host.unsyncedFirstVotes.append((vote.view, host.gate.taken))
    }
    let isLiar = host.adversary?.liesAboutSync == true
    for effect in isLiar ? effects : released where host.isUp { release(effect, host) }
    while !released.isEmpty { released.removeLast() }
    swap(&released, &ready)
    if host.isUp { write(host) }
  }

  /// One write of the journal at a time, while inputs go on.
  func write(_ host: SimulatedHost) {
    host.gate.hurry(through: host.process?.replica.journalWanted)
    guard host.journal.isIdle, let write = host.gate.beginWrite() else { return waitForCompany(host) }
    host.journal.begin(write)
    host.writing = write.replacement.map { [.consensus(.amnesiac(false))] + $0 + write.records } ?? write.records
    host.syncNumber += 1
    var latency = options.disk.syncMin + diskRandom.exponential(options.disk.syncMean, isExact: options.drawsExactTimes)
    if write.replacement != nil {
      note(.journalRewritten)
      latency *= 4
    }
    schedule(.synced, for: host, number: host.syncNumber, after: latency)
  }

  private func waitForCompany(_ host: SimulatedHost) {
    guard host.gate.isPatient, !host.isHurryScheduled else { return }
    host.isHurryScheduled = true
    schedule(.unhurried, for: host, after: Self.unhurriedWait)
  }

  func hurry(_ host: SimulatedHost) {
    host.isHurryScheduled = false
    host.gate.hurry()
    write(host)
  }

  func synced(_ host: SimulatedHost) {
    if host.failsNextSync {
      host.failsNextSync = false
      return fail(host)
    }
    host.journal.complete()
    host.noteWritten(host.writing)
    // CONS-16: most certificates are never sent.
    for case .consensus(.certificate(let certificate)) in host.writing where host.adversary == nil {
      checker.sees(certificate, from: host, self)
    }
    for case .consensus(.candidate(let candidate)) in host.writing { checker.learns(candidate.proposal.header) }
    report.largestJournal = max(report.largestJournal, host.journal.size)
    var ready: [Effect] = []
    host.gate.complete(into: &ready)
    host.unsyncedFirstVotes.removeAll { [durable = host.gate.durable] in $0.records <= durable }
    if host.adversary?.liesAboutSync != true { for effect in ready where host.isUp { release(effect, host) } }
    guard host.isUp else { return }
    if let wanted = host.process?.replica.journalWanted, wanted <= host.gate.durable { return step(host, .tick) }
    write(host)
  }

  /// The disk failed: the node stops, and somebody starts it again.
  private func fail(_ host: SimulatedHost) {
    note(.diskFailed)
    crash(host)
    schedule(.restart(host.number), after: faultRandom.between(100, 5_000) * Duration64.millisecond)
  }

  private func makeCheckpoint(_ manifest: StateManifest?, _ host: SimulatedHost) {
    let archive = InMemoryArchive()
    do throws(StoreError) {
      host.shelf.add(try Checkpoint(of: host.store, manifest: manifest, into: archive) {}, in: archive)
    } catch {
      violate("a ledger's state matches its latest block", "node \(host.number): \(error)")
    }
  }

  func committed(_ host: SimulatedHost) {
    guard let commit = host.commit else { return }
    host.commit = nil
    if host.failsNextCommit {
      host.failsNextCommit = false
      return fail(host)
    }
    do throws(StoreError) {
      try host.store.commit(commit)
    } catch {
      return violate("blocks are committed in order", "node \(host.number): \(error)")
    }
    let height = commit.blocks.last?.height ?? 0
    if let safe = host.safeFrom, height >= safe { (host.isRecovering, host.safeFrom) = (false, nil) }
    stateSync?.prune(host, last: height, self)
    step(host, .committed(height))
    rollout?.interrupt(commit, at: host, self)
  }

  /// Lets an effect out.
  func release(_ effect: Effect, _ host: SimulatedHost) {
    switch effect {
    case .persist, .rewriteJournal, .finalized: break
    case .publish(let observers, let bytes):
      for observer in observers { send(bytes, from: host, toNumbered: observer) }
    case .dismiss(let observer, _): if !dismissVisitor(observer, host) { dismiss(observer, host) }
    // The replica itself does not listen.
    case .rest: break
    // Observers follow validators here; `OverlayTests` has the overlay.
    case .dial, .expect, .liftLimits: break
    case .check(let bytes, let observer):
      let input = TransactionCheck.run(bytes, chain: chain, scheme: options.signatures, rules: host.rules)
      schedule(.checked(bytes, input, from: observer), for: host, after: 5 * options.checkTime)
    case .send(let peer, let message): send(message, from: host, to: Int(peer))
    case .broadcast(let message): broadcast(message, from: host)
    case .verify(let batch, let transactions, let rules): verify(batch, transactions, rules, host)
    case .commit(let commit):
      host.commit = commit
      if host.isHonest { checker.requireFetchable(commit, of: host, self) }
      if host.isHonest { sealed?.sees(commit, of: host, self) }
      if host.isHonest { changeChecker?.sees(commit, self) }
      if host.isHonest, let fault = oracle?.judge(commit) { violate("clearing matches the reference model", fault) }
      let latency =
        options.disk.commitMin + diskRandom.exponential(options.disk.commitMean, isExact: options.drawsExactTimes)
      schedule(.committed, for: host, after: latency)
      rollout?.interrupt(commit, at: host, self)
    case .loadBlocks(let peer, let height):
      let blocks = host.failsReads ? [] : FinalBlock.answer(from: height, store: host.store)
      schedule(.loaded(for: peer, blocks), for: host, after: options.disk.syncMin)
    case .makeCheckpoint(let manifest): makeCheckpoint(manifest, host)
    case .loadState(let peer, let query):
      let bytes = host.failsReads ? nil : host.shelf.answer(query, store: host.store)
      schedule(.stateLoaded(for: peer, query, bytes), for: host, after: options.disk.syncMin)
    case .keepState(let part, let bytes): stateSync?.keep(part, bytes, at: host, self)
    case .adoptState(let checkpoint): stateSync?.adopt(checkpoint, at: host, self)
    case .confirmed: crash(host, for: 10 * Duration64.millisecond)
    case .receipt(let ticket, let receipt, let isFast): acknowledged(ticket, receipt, isFast: isFast, host)
    case .refused(let ticket, _):
      note(.submissionRefused)
      if let refused = host.submissions.removeValue(forKey: ticket) {
        checker.sees(refused: refused.hash, by: host, self)
      }
      host.reads[ticket] = nil
    case .undecided(let ticket): host.submissions[ticket] = nil
    case .readReady(let ticket): readReady(ticket, host)
    case .proven(let height, let certificate): if host.isHonest { checkProof(height, certificate, host) }
    case .certified(let certificate): if host.isHonest { checkCertificate(certificate, host) }
    case .keepSecrets(let secrets):
      host.secrets = secrets
      changeChecker?.sees(secrets: secrets, of: host)
    case .committee: succeed(host)
    case .needSeed:
      note(.noncesDiscarded)
      schedule(.seed(freshSeed()), for: host, after: Duration64.microsecond)
    case .wake(let at): wake(host, at: at)
    case .report: if host.isHonest { noteFault(effect, at: host) }
    case .halt(let reason):
      if rollout?.upgradeAfterHalt(host, self) == true || retiredDisks?.expectsHalt(of: host, self) == true { return }
      if host.isHonest { violate("honest nodes do not halt", "node \(host.number) stopped: \(reason)") }
    }
  }

  private func noteFault(_ effect: Effect, at host: SimulatedHost) {
    // OBS-8, OBS-9: whoever signs or passes on what is forged is not heard any more.
    if options.joiners == 0, case .report(let peer, let reason) = effect, hostsOf.indices.contains(Int(peer)),
      let other = hostsOf[Int(peer)].first, hosts[other].isHonest,
      reason.hasPrefix("badSignature") || reason.hasPrefix("badRelay")
    {
      violate("honest nodes are not accused of forgery", "node \(host.number) of node \(other): \(reason)")
    }
    if case .report(_, let reason) = effect, reason.hasSuffix("equivocation") { note(.equivocationReported) }
    if case .report(_, let reason) = effect, reason.hasSuffix("fork") { note(.forkedLane) }
    if case .report(_, let reason) = effect, reason == "a wrong signature share" { note(.signerCaughtWrong) }
    if case .report(let peer, let reason) = effect, reason.hasPrefix("offered") || reason.hasPrefix("sent a chunk") {
      note(.stateLieReported)
      if machines(numbered: Int(peer), at: host).allSatisfy({ hosts[$0].isHonest }) {
        violate("honest nodes are not accused of forgery", "node \(host.number) of peer \(peer): \(reason)")
      }
    }
    if case .report(_, "conflictingFinality") = effect {
      violate("no conflicting finality", "reported by an honest node")
    }
  }

  func wake(_ host: SimulatedHost, at local: Instant) {
    // Later by more than the conversion of clocks is off.
    if let wake = host.wake, wake.at > now, wake.local + Duration64.microsecond < local { return }
    let at = max(now, host.clock.time(of: local))
    if let wake = host.wake, wake.at <= at, wake.at > now { return }
    host.wake = (at, local)
    host.wakeNumber += 1
    schedule(.wake, for: host, number: host.wakeNumber, after: at - now)
  }

  /// The verdicts of `TransactionCheck` on a batch, computed once for all nodes.
  func checked(_ batch: Digest, _ transactions: [[UInt8]], _ rules: ProtocolRules) -> [TransactionInput] {
    if let known = verified[batch] { return known }
    let inputs: [TransactionInput] = transactions.map {
      TransactionCheck.run($0, chain: chain, scheme: options.signatures, rules: rules)
    }
    if verified.count >= 4096 { verified.removeAll(keepingCapacity: true) }
    verified[batch] = inputs
    return inputs
  }

  private func verify(_ batch: Digest, _ transactions: [[UInt8]], _ rules: ProtocolRules, _ host: SimulatedHost) {
    let inputs: [TransactionInput] = checked(batch, transactions, rules)
    let delay = options.checkTime * Instant(transactions.count + 1)
    schedule(.verified(batch: batch, inputs), for: host, after: delay)
  }
}
