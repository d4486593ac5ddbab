// Starting, stepping and crashing machines.

import Clearing
import Consensus
import Execution
import Ledger
import Primitives
import Replica
import Sodium
import StateSync
import Storage
import Threshold
import Wire

extension Simulation {
  /// Starts a machine's process with what it found in its journal.
  func boot(_ host: SimulatedHost, journal: [JournalRecord], amnesiac: Bool) {
    let state: LedgerState
    do throws(StoreError) {
      state = try openLedger(of: host)
    } catch {
      return violate("the ledger opens after a crash", "node \(host.number): \(error)")
    }
    host.life += 1
    host.gate = DurabilityGate()
    host.unsyncedFirstVotes = []
    host.isHurryScheduled = false
    host.wake = nil
    host.wakeNumber += 1
    host.toldHeight = state.head?.proposal.header.height ?? 0
    host.toldHash = state.head?.proposal.header.hash(chain: chain) ?? chain
    if clockError != nil {
      let blockTime = state.head?.proposal.header.timestamp ?? genesis.market.time
      host.clockError = 0
      host.clockGuard = ClockGuard(system: host.clock.wall(at: now), sinceBoot: now, blockTime: blockTime)
    }
    var mixer = SeededRandom(seed: UInt64(host.number) << 32 | UInt64(host.life))
    let kept = keptSecrets(of: host, activeKeys: state.system.finalKeys.active)
    var (settings, recovery) = (settings, state.recovery(journal: journal, amnesiac: amnesiac))
    settings.newestVersion = host.newestVersion
    settings.mayVote = host.mayVote
    options.tuning?.apply(to: &settings, of: host.number)
    settings.wrapCoin = { [slot = host.coinSlot, coinMemory] in slot.take($0, memory: coinMemory) }
    stateSync?.prepare(host, &settings, &recovery)
    do throws(StoreError) {
      recovery.confirmation = try LedgerConfirmation(
        of: host.store, clearing: state.clearing, recovery: recovery, key: host.signer.publicKey,
        sources: LedgerConfirmation.Sources(invitation: host.invitation), now: host.clock.wall(at: now),
        scheme: options.signatures)
      try recovery.confirmation.record(in: host.store)
    } catch {
      return violate("the ledger opens after a crash", "node \(host.number): \(error)")
    }
    let replica = Replica(
      chain: chain, signer: host.signer, scheme: options.signatures, settings: settings, clearing: state.clearing,
      system: state.system,
      tree: state.tree, recovery: recovery,
      secrets: ReplicaSecrets(seed: freshSeed(), kept: kept), bootId: mixer.next())
    host.process = Process(replica)
    retiredDisks?.sees(replica, startingOn: host, self)
    host.wasAmnesiac = replica.consensus.isAmnesiac
    if host.wasAmnesiac { note(.amnesiaBegun) }
    if replica.stateProgress?.kept ?? 0 > 0 { note(.fetchResumed) }
    learnCommittee(of: host)
    step(host, .start)
    for peer in hosts where peer.identity != host.identity && peer.isUp { connectSoon(host.number, peer.number) }
  }

  /// The state is that of the records at every start. Only the first ledger is made from the genesis; the others begin as
  /// copies of it.
  private func openLedger(of host: SimulatedHost) throws(StoreError) -> LedgerState {
    guard try host.store.head() == nil else {
      return try LedgerState(of: host.store, genesis: genesis, scheme: options.signatures, memory: memory)
    }
    if let founding {
      host.store = founding.store.copy()
      return founding.state
    }
    let state = try LedgerState(of: host.store, genesis: genesis, scheme: options.signatures)
    founding = (host.store.copy(), state)
    return state
  }

  /// 32 bytes that no start gets twice.
  func freshSeed() -> SecretBytes {
    var seed: [UInt8] = []
    for _ in 0..<4 { withUnsafeBytes(of: seedRandom.next()) { seed += $0 } }
    return SecretBytes(copying: seed)
  }

  func step(_ host: SimulatedHost, _ input: Input) {
    guard host.isUp else { return }
    if !host.journal.isIdle { note(.stepDuringSync) }
    var produced: [Effect] = []
    swap(&produced, &effects)
    host.process?.replica.noteJournal(
      bytes: host.journal.size, taken: host.gate.taken, durable: host.gate.durable)
    let moment: Moment = host.moment(at: now)
    if options.faultPhase > 0, !host.number.isMultiple(of: 2) {
      stepInTurns(host, input, at: moment, into: &produced)
    } else {
      host.process?.replica.step(input, at: moment, into: &produced)
    }
    if produced.count == 1, case .wake(let at) = produced[0] {
      // Mostly nothing follows from an input.
      wake(host, at: at)
      write(host)
    } else {
      perform(produced, host)
    }
    while !produced.isEmpty { produced.removeLast() }
    swap(&produced, &effects)
  }

  /// As a busy node does it: inputs accumulate for a moment, and the replica settles once for all of them.
  private func stepInTurns(_ host: SimulatedHost, _ input: Input, at moment: Moment, into produced: inout [Effect]) {
    host.process?.replica.accept(input, at: moment, into: &produced)
    guard case .tick = input else { return produced.append(.wake(at: moment.monotonic + 500 * Duration64.microsecond)) }
    host.process?.replica.settleWithoutExecuting(at: moment, into: &produced)
    host.process?.replica.settle(at: moment, into: &produced)
  }

  /// Memory is lost; the disk keeps what it had, and something of what it was writing.
  package func crash(_ host: SimulatedHost) {
    guard let process = host.process else { return }
    host.pastViews = max(host.pastViews, process.replica.consensus.statistics.viewsEntered)
    note(process.replica.counters)
    host.process = nil
    host.safeFrom = nil
    host.life += 1
    host.submissions.removeAll()
    host.reads.removeAll()
    if let commit = host.commit {
      note(.crashDuringCommit)
      host.commit = nil
      if diskRandom.below(2) == 0 { try? host.store.commit(commit) }
    }
    for peer in hosts where peer.number != host.number { disconnect(host.number, peer.number) }
  }

  func note(_ counters: Replica.Counters) {
    note(.speculationRolledBack, times: counters.rollbacks)
    note(.voteListsSpared, times: counters.voteListsSpared)
    note(.catchUpUsed, times: counters.caughtUpBlocks)
    note(.malformedReported, times: counters.malformedMessages)
  }

  /// Starts a crashed machine from its disk.
  package func restart(_ host: SimulatedHost) {
    guard !host.isUp else { return }
    report.restarts += 1
    if !host.journal.isIdle { note(.crashDuringSync) }
    let isRotten = host.rotsAtRestart
    host.rotsAtRestart = false
    var crashed = host.journal.crash(&diskRandom, marks: &report.marks)
    if isRotten, var image = crashed?.image {
      rot(&image)
      crashed?.image = image
    }
    if host.adversary?.forgetsVotes == true {
      host.journal.renew(keeping: [])
      return boot(host, journal: [], amnesiac: false)
    }
    guard let (image, durable, inFlight) = crashed else {
      note(.lostJournal)
      return bootAmnesiac(host)
    }
    // What was synced does not change but by rot, so it is read again, checked and decoded only now and then.
    let isFullLook = isRotten || report.restarts % Self.restartsPerFullLook == 0
    let found: JournalContents
    do throws(StoreError) {
      found = try Journal.examine(image: image.bytes, owner: host.journal.owner, after: isFullLook ? nil : durable)
    } catch {
      return violate("the journal opens after a crash", "node \(host.number): \(error)")
    }
    switch found.condition {
    case .clean: break
    case .tornTailCut: note(.tornTailCut)
    case .missing: return
    case .damaged(let why):
      guard isRotten else { return violate("a crash does not damage the journal", "node \(host.number): \(why)") }
      note(.rottenJournal)
      return bootAmnesiac(host)
    }
    // Rot in what was never synced is a tear.
    if isFullLook || found.records.count > durable.records.count {
      check(found.records, of: host, durable: durable.records, inFlight: inFlight, isRotten: isRotten)
    }
    if found.records.count > durable.records.count { note(.tornGroupWhole) }
    var decoded = isFullLook ? [] : host.journal.file?.decoded ?? []
    decoded += decode(found.records[decoded.count...], of: host)
    host.journal.reopen(found, decoded: decoded)
    host.noteWritten(decoded)
    boot(host, journal: decoded, amnesiac: false)
  }

  private static let restartsPerFullLook: UInt64 = 8

  /// What was synced is there; of what was not, all or nothing.
  private func check(
    _ found: [[UInt8]], of host: SimulatedHost, durable: [[UInt8]], inFlight: [[UInt8]], isRotten: Bool
  ) {
    guard found.starts(with: durable),
      found.count == durable.count || found[durable.count...].elementsEqual(inFlight)
    else {
      return violate(
        "the journal keeps what was synced",
        "node \(host.number): \(found.count) records of \(durable.count) synced and \(inFlight.count) under way"
          + (isRotten ? ", after rot" : ""))
    }
  }

  private func decode(_ records: ArraySlice<[UInt8]>, of host: SimulatedHost) -> [JournalRecord] {
    var decoded: [JournalRecord] = []
    for bytes in records {
      guard let record = try? WireReader.decode(JournalRecord.self, from: bytes) else {
        violate("journal records decode", "node \(host.number)")
        return []
      }
      decoded.append(record)
    }
    return decoded
  }

  private func rot(_ image: inout JournalImage) {
    let place = Int(diskRandom.below(UInt64(image.end)))
    image.bytes[place] ^= 1 << UInt8(diskRandom.below(8))
  }

  /// As opening a missing or damaged journal does.
  private func bootAmnesiac(_ host: SimulatedHost) {
    host.journal.renew(keeping: [JournalRecord.consensus(.amnesiac(true)).wireBytes])
    host.loseMemory()
    host.admitsLoss = true
    host.isAmnesiacOnDisk = true
    boot(host, journal: [], amnesiac: true)
  }
}
