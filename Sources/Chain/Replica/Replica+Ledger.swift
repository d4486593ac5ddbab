// From finality to the ledger: proven blocks are committed in order, one LMDB transaction for as many as are ready;
// then everything below them is forgotten and the journal is truncated.

import Clearing
import Consensus
public import Execution
import Gossip
import Ledger
import Primitives
import StateSync
import Threshold
import Wire

extension Replica {
  /// Commits the final, executed blocks up to the highest one whose state Q validators have signed.
  mutating func commitProven(at moment: Moment, into effects: inout [Effect]) {
    let now: Instant = moment.monotonic
    let finalHeight = finalHeight
    while commits.backlog.height < finalHeight {
      let block: Block? = uncommittedBlock(at: commits.backlog.height + 1)
      commits.backlog.add(block)
    }
    guard commits.mayBegin(commitPace, interval: settings.commitInterval, at: now) else { return }
    guard var last = lastProvenPlace else { return commitCertificates(at: now, into: &effects) }
    blocks.ownLastBlock()
    let checkpoint = checkpointPlace(through: last)
    if let checkpoint {
      last = checkpoint
    } else if prefersSignedEnd(at: now) {
      let signed = blocks.finalChain[...last].lastIndex { blocks[$0]?.isSignedAndVoted == true }
      if signed == nil, commits.awaitsSignature(at: now) { return }
      last = signed ?? last
    }
    var stored: [StoredBlock] = []
    var changes: [[RecordChange]] = []
    var events: [StoredEvents] = []
    var votes: SharedVotes = SharedVotes()
    for hash in blocks.finalChain[...last] {
      guard let block = blocks[hash], let unstored = unstored(block) else { return }
      let executed = unstored.executed
      if let fault = divergence(at: block, executed) { return effects.append(.halt(fault)) }
      confirmation.judge(block, stateRoot: executed.stateRoot, orderedBy: committee, scheme: scheme)
      if let conflict = confirmation.conflict { return effects.append(.halt(conflict)) }
      stored.append(unstored.stored)
      votes.add(block)
      events.append(StoredEvents(height: block.header.height, bytes: executed.events))
      role.noteCommitted(block.certificate)
      role.noteCommitted(block.stateCertificate)
      if Mutant.has(.commitsLastBlockOnly) { changes.removeAll() }
      changes.append(executed.result.changes)
    }
    if committee.protocolRules.sharesStoredVotes { votes.apply(to: &stored) }
    guard let top = blocks[blocks.finalChain[last]] else { return }
    commits.beginBlocks(
      through: top.header.height, interval: settings.commitInterval, slot: commitSlot(at: moment), at: now)
    checkpoints.beginCommit(through: commits.committing, manifest: checkpoint == nil ? nil : top.manifest)
    var meta = [LedgerMeta.history: top.history.wireBytes]
    if top.history.count.isMultiple(of: 2) {
      meta[LedgerMeta.earlierHistory] = blocks[top.header.parentHash]?.history.wireBytes
    }
    if let ballot = role.ballot { meta[LedgerMeta.ballot] = ballot.wireBytes }
    if !Mutant.has(.unconfirmedLedgerUnmarked) { meta[TrustNote.key] = confirmation.note?.bytes }
    var commit: LedgerCommit = LedgerCommit(
      blocks: stored, certificates: certificates(through: commits.committing), events: events,
      meta: meta)
    commit.changeLists = changes
    effects.append(.commit(commit))
  }

  /// STORE-3: how soon the next commit is needed.
  private var commitPace: CommitPipeline.Pace {
    // Nothing is ordered any more before the last block of a committee is in the ledger.
    if isCommitteeOver || finalHeight >= committed + Height(settings.uncommittedMax / 4) { return .urgent }
    return checkpoints.isWanted || commits.backlog.isLarge(for: settings) ? .prompt : .grouped
  }

  /// STORE-10: a commit that goes beyond the last signed block must also store what it overwrites, which is worth avoiding if the
  /// commit is large and nothing waits for it.
  private func prefersSignedEnd(at now: Instant) -> Bool {
    guard commits.backlog.hasManyChanges, !commits.backlog.fillsALane(under: settings), !commits.isAwaited(at: now)
    else { return false }
    return commitPace != .urgent && !checkpoints.isWanted && !isBehind && certifier.highestCertified > 0
  }

  /// STORE-3: validators take turns by the wall clock, so that a quorum is never busy with its commits at once.
  private func commitSlot(at now: Moment) -> Instant {
    let interval: Instant = settings.commitInterval
    guard let index, interval > 0 else { return now.monotonic }
    let offset: Instant = interval / Instant(committee.n) * Instant(index)
    return now.monotonic - (now.wall % interval - offset + 2 * interval) % interval
  }

  /// The place in `finalChain` of the last block that can be committed.
  private var lastProvenPlace: Int? {
    blocks.finalChain.lastIndex { hash in
      guard let block = blocks[hash] else { return false }
      return block.stateCertificate != nil && block.executed != nil && block.header.height <= finalHeight
    }
  }

  private func uncommittedBlock(at height: Height) -> Block? {
    guard height > committed, height - committed <= Height(blocks.finalChain.count) else { return nil }
    return blocks[blocks.finalChain[blocks.finalChain.startIndex + Int(height - committed) - 1]]
  }

  /// STORE-3: a reader waits for the ledger. Returns how many commits, counted from this replica's start, have to finish until
  /// the ledger holds everything that can be committed now. The host steps the replica afterwards.
  public mutating func hurryCommit() -> UInt64 {
    let proven: Height = lastProvenPlace.flatMap { blocks[blocks.finalChain[$0]]?.header.height } ?? 0
    let stored: Height = commits.committing
    guard proven > stored || certifier.hasPending(through: stored) else { return commits.begun }
    commits.hurry()
    return commits.begun + 1
  }

  /// Certificates of blocks that are in the ledger already: with the next blocks, or alone where none come.
  private mutating func commitCertificates(at now: Instant, into effects: inout [Effect]) {
    guard certifier.hasPending(through: committed), commits.beginCertificates(at: now) else {
      return
    }
    effects.append(.commit(LedgerCommit(certificates: certificates(through: committed))))
  }

  /// Nil unless the block is final and executed.
  private func unstored(_ block: Block) -> UnstoredBlock? {
    guard let executed = block.executed, let certificate = block.certificate else { return nil }
    let certificates = Certificates(storing: certificate, state: block.stateCertificate, of: block.hash)
    return UnstoredBlock(
      hash: block.hash, proposal: block.proposal, batches: block.batches ?? [], certificates: certificates,
      executed: executed)
  }

  /// ANSWER-4: the blocks above the ledger that clients may have been told of, oldest first.
  public var unstoredBlocks: [UnstoredBlock] {
    blocks.finalChain.prefix(Int(finalHeight.subtracting(committed) ?? 0)).compactMap { blocks[$0].flatMap(unstored) }
  }

  /// ANSWER-4: whether this node has yet to execute a block that its journal showed to be final at the start.
  public var isRecoveringBlocks: Bool { finalView < journal.recoveredFinalView }

  mutating func committed(_ height: Height, at now: Moment, into effects: inout [Effect]) {
    commits.finish(
      through: height, pauseFactor: role.isObserver ? settings.observerCommitPause : settings.commitPause,
      pauseMax: role.isObserver ? settings.observerCommitPauseMax : settings.commitPauseMax, at: now.monotonic)
    while let block = blocks.removeCommitted(through: height) {
      if role.isObserver {
        for outcome in block.executed?.result.outcomes ?? [] { follower.noteCommitted(outcome.hash) }
      }
      // D1, for every block: the next one may go on with the own branch above what this one has passed by.
      let passed = ordering.abandonBranch(beside: block.cut)
      mempool.strand(passedBy: passed)
      if blocks.finalChain.isEmpty || block.header.height == height || !passed.isEmpty {
        ordering.stepLanes(.final(block.cut), at: now)
      }
    }
    sealStranded(at: now, into: &effects)
    makeCheckpoint(at: height, now: now.monotonic, into: &effects)
    blocks.prune(below: committed)
    mempool.forgetUnorderedBatches(attached: blocks.batchHashes, isInLane: { ordering.lanes.holds($0) })
    serveObservers(at: now.monotonic, into: &effects)
    truncateJournalIfDue(into: &effects)
    expectValidators(at: now.monotonic, into: &effects)
    succeedIfDue(at: now, into: &effects)
    stopIfOutdated(into: &effects)
    if confirmation.isComplete(committed: height) { effects.append(.confirmed) }
  }

  /// They are verified again, since the group's key may have been replaced after they were journaled.
  mutating func restoreCertificates(into effects: inout [Effect]) {
    for certificate in journal.takeRecoveredCertificates() {
      _ = take(certificate, inBlockAt: certificate.height, into: &effects)
    }
  }

  /// Replaces the journal by what is still of use in it, when it is too large and at least half of it is not.
  private mutating func truncateJournalIfDue(into effects: inout [Effect]) {
    guard role.isValidator, journal.needsTruncation(bytesMax: settings.journalBytesMax) else { return }
    var records = consensus.liveJournal().map(JournalRecord.consensus)
    if committee.epoch > 0 { records.insert(.epoch(committee.epoch), at: 0) }
    // Agreement forgets what is well below the last certified state; the ledger may not have got there yet.
    for block in blocks.finalChain.compactMap({ blocks[$0] }) {
      records.append(.consensus(.proposal(block.proposal)))
      for certificate in [block.certificate, block.stateCertificate] {
        if let certificate { records.append(.consensus(.certificate(certificate))) }
      }
    }
    records += lanes.journalSnapshot().map(JournalRecord.lane)
    records += certifier.pending.map(JournalRecord.groupCertificate)
    journal.truncate(to: records, into: &effects)
  }
}
