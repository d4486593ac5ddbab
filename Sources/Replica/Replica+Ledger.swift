// From finality to the ledger: proven blocks are committed in order, one LMDB transaction for as many as are ready;
// then everything below them is forgotten and the journal is truncated.

import Clearing
import Consensus
import Execution
import Gossip
import Ledger
import Primitives
import StateSync
import Threshold
import Wire

extension Replica {
  /// Commits the final, executed blocks up to the highest one whose state Q validators have signed.
  mutating func commitProven(at now: Instant, into effects: inout [Effect]) {
    // Nothing is ordered any more before the last block of a committee is in the ledger.
    let finalHeight = finalHeight
    let isDue = now >= commitAfter || isCommitteeOver || finalHeight >= committed + Height(settings.uncommittedMax / 4)
    guard committing == committed, !isCommittingCertificates, isDue else { return }
    guard !finalChain.isEmpty else { return commitCertificates(at: now, into: &effects) }
    guard
      var last = finalChain.lastIndex(where: { hash in
        guard let block = blocks[hash] else { return false }
        return block.stateCertificate != nil && block.executed != nil && block.header.height <= finalHeight
      })
    else { return commitCertificates(at: now, into: &effects) }
    ownLastBlock()
    let checkpoint = checkpointPlace(through: last)
    last = checkpoint ?? last
    var stored: [StoredBlock] = []
    var changes: [RecordChange] = []
    var events: [StoredEvents] = []
    for hash in finalChain[...last] {
      guard let block = blocks[hash], let executed = block.executed, let certificate = block.certificate else { return }
      if let fault = divergence(at: block, executed) { return effects.append(.halt(fault)) }
      stored.append(store(block, executed, certificate))
      events.append(StoredEvents(height: block.header.height, bytes: executed.events))
      ballot?.note(certificate)
      ballot?.note(block.stateCertificate)
      if Mutant.has(.commitsLastBlockOnly) { changes.removeAll() }
      changes.append(contentsOf: executed.result.changes)
    }
    guard let top = blocks[finalChain[last]] else { return }
    committing = top.header.height
    checkpoints.beginCommit(through: committing, manifest: checkpoint == nil ? nil : top.manifest)
    commitBegan = now
    var meta = [LedgerMeta.history: top.history.wireBytes]
    if top.history.count.isMultiple(of: 2) {
      meta[LedgerMeta.earlierHistory] = blocks[top.header.parentHash]?.history.wireBytes
    }
    if let ballot { meta[LedgerMeta.ballot] = ballot.wireBytes }
    var commit: LedgerCommit = LedgerCommit(
      blocks: stored, changes: changes, certificates: certificates(through: committing), events: events, meta: meta)
    commit.allowsCompression = committee.protocolRules.storesBlocksCompactly
    effects.append(.commit(commit))
  }

  /// What made the last block of a committee final may be the certificate of a void one above it. That of its state proves
  /// as much, and needs nothing that the ledger does not hold.
  private mutating func ownLastBlock() {
    guard isCommitteeOver, let last = blocks[finalTip.hash], let proof = last.stateCertificate, proof.kind == .state,
      last.certificate?.block != last.hash
    else { return }
    blocks[finalTip.hash]?.certificate = proof
  }

  /// Certificates of blocks that are in the ledger already: with the next blocks, or alone where none come.
  private mutating func commitCertificates(at now: Instant, into effects: inout [Effect]) {
    guard certifier.pending.contains(where: { $0.height <= committed }), now >= certificatesAfter else { return }
    certificatesAfter = now.saturatingAdding(Self.certificatePause)
    commitBegan = now
    isCommittingCertificates = true
    effects.append(.commit(LedgerCommit(certificates: certificates(through: committed))))
  }

  private static let certificatePause: Instant = 50 * Duration64.millisecond

  private func store(_ block: Block, _ executed: ExecutedBlock, _ certificate: Certificate) -> StoredBlock {
    // STORE-1: a final block no longer needs the certificates with which its leader justified it.
    var proposal: Proposal = block.proposal
    (proposal.parentCertificate, proposal.nullifications) = (nil, [])
    let certificates: Certificates = Certificates(
      storing: certificate, state: block.stateCertificate, of: block.hash, under: committee.protocolRules)
    return StoredBlock(
      height: block.header.height, hash: block.hash, timestamp: block.header.timestamp, stateRoot: executed.stateRoot,
      proposal: proposal.wireBytes, batches: (block.batches ?? []).map { $0.batch.wireBytes },
      certificates: certificates.wireBytes,
      transactions: executed.result.outcomes.map { $0.hash }, receipts: executed.receipts,
      receiptsProof: executed.receiptsProof)
  }

  mutating func committed(_ height: Height, at now: Moment, into effects: inout [Effect]) {
    isCommittingCertificates = false
    if index != nil { passOn(through: height, at: now.monotonic, into: &effects) }
    committed = max(committed, height)
    committing = committed
    let took = max(0, now.monotonic.subtracting(commitBegan) ?? 0)
    let times = index == nil ? settings.observerCommitPause : settings.commitPause
    let longest = index == nil ? settings.observerCommitPauseMax : settings.commitPauseMax
    commitAfter = commitBegan.saturatingAdding(min(took.multiplied(by: times) ?? .max, longest))
    while let hash = finalChain.first, let block = blocks[hash], block.header.height <= height {
      finalChain.removeFirst()
      if index == nil {
        for outcome in block.executed?.result.outcomes ?? [] { outbox.uncommitted.remove(outcome.hash) }
      }
      blocks[block.header.parentHash] = nil
      // D1, for every block: the next one may go on with the own branch above what this one has passed by.
      let passed = lanes.abandonBranch(beside: block.cut)
      for bytes in passed {
        let transaction: Digest = TransactionCheck.hash(of: bytes)
        released.insert(transaction)  // ANSWER-1
        if tickets[transaction] != nil { stranded.append(bytes) }
      }
      if finalChain.isEmpty || block.header.height == height || !passed.isEmpty {
        stepLanes(.final(block.cut), at: now)
      }
    }
    sealStranded(at: now, into: &effects)
    makeCheckpoint(at: height, now: now.monotonic, into: &effects)
    prune()
    forgetUnordered()
    serveObservers(at: now.monotonic, into: &effects)
    truncateJournalIfDue(into: &effects)
    expectValidators(at: now.monotonic, into: &effects)
    succeedIfDue(at: now, into: &effects)
    stopIfOutdated(into: &effects)
  }

  /// Replaces the journal by what is still of use in it, when it is too large and at least half of it is not.
  private mutating func truncateJournalIfDue(into effects: inout [Effect]) {
    guard index != nil, journalBytes > max(settings.journalBytesMax, 2 * journalBytesLive) else { return }
    var records = consensus.liveJournal().map(JournalRecord.consensus)
    if committee.epoch > 0 { records.insert(.epoch(committee.epoch), at: 0) }
    // Agreement forgets what is well below the last certified state; the ledger may not have got there yet.
    for block in finalChain.compactMap({ blocks[$0] }) {
      records.append(.consensus(.proposal(block.proposal)))
      for certificate in [block.certificate, block.stateCertificate] {
        if let certificate { records.append(.consensus(.certificate(certificate))) }
      }
    }
    records += lanes.journalSnapshot().map(JournalRecord.lane)
    journalBytes = 0
    journalBytesLive = records.reduce(0) { $0 + $1.wireBytes.count }
    rewriteJournal(records, into: &effects)
  }

  /// Forgets abandoned blocks at or below the committed height.
  private mutating func prune() {
    guard blocks.count > finalChain.count + speculative.count + 64 else { return }
    let keep = finalTip.hash
    let floor = committed
    blocks = blocks.filter { $0.key == keep || $0.value.header.height >= floor }
  }

  /// Forgets the checked transactions of batches that are on no branch of a lane any more: a Byzantine owner makes as many of
  /// these as it likes.
  private mutating func forgetUnordered() {
    guard checked.count > checkedMax else { return }
    let ordered = Set(blocks.values.lazy.flatMap { $0.batches ?? [] }.map(\.hash))
    checked = checked.filter { ordered.contains($0.key) || lanes.holds($0.key) }
    checkedMax = max(Self.checkedLeast, 2 * checked.count)
  }

  static let checkedLeast = 256
}
