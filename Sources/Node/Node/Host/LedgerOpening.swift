// From what lies on disk to a state that a replica can go on from.

import Clearing
import Consensus
import Execution
import Governance
import Ledger
import Logging
import Platform
import Primitives
import Replica
import Sodium
import Storage
import Wire

/// An opened ledger with the state that its records describe.
struct LedgerOpening {
  let store: LMDBStore
  let journal: Journal
  let state: LedgerState
  let cover: CoverGauge
  var recovery: Recovery

  /// Opens the ledger of a node, creating block 0 in an empty one. Refuses one of another chain, and a damaged one unless
  /// it may be fetched from peers.
  ///
  /// `check` sees the state before the journal is opened. What it throws keeps the node from starting with the files as they are.
  ///
  /// A missing journal is noted even if the node is configured as an observer, because its ledger may be too old to show that
  /// its key has voted. That costs a later validator nothing (RECONF-7).
  static func open(
    ledger: String, genesis: Genesis, identity: PublicKey, settings: NodeConfiguration.Ledger,
    newestVersion: ProtocolVersion, mayVote: Bool, trust: TrustSources, log: Logger, check: (LedgerState) throws -> Void
  ) throws -> LedgerOpening {
    let (store, loaded) = try UnreadableFileWait(log: log).repeating { isLasting in
      do {
        return try openState(ledger, genesis, settings, newestVersion, trust)
      } catch let error as StoreError
        where error.isRot && settings.onDamage == .resync && genesis.isFetchable
        && (isLasting || !error.isUnreadable)
      {
        // Only what rotted: an inconsistent ledger is no accident of this disk, and every node might have it.
        try quarantine(ledger, for: error, log: log)
        return try openState(ledger, genesis, settings, newestVersion, trust)
      }
    }
    let state = loaded.state
    try AccountHistoryFile(ledger: ledger).unpark()
    if state.clearing.nextProtocolVersion > newestVersion, let upgrade = state.clearing.upgrade(beyond: newestVersion) {
      throw StoreError(.otherFormat, upgrade.haltReason(on: newestVersion))
    }
    let path = NodeHome.journalPath(ledger: ledger)
    try check(state)
    let journal = try UnreadableFileWait(log: log).repeating { _ in
      try Journal(path: path, owner: NodeHome.journalOwner(identity))
    }
    let found = journal.recovered()
    let records = try found.records.map { bytes -> JournalRecord in
      guard let record = try? WireReader.decode(JournalRecord.self, from: bytes) else {
        throw StoreError(
          .otherFormat, "The journal in \(ledger) holds a record that this version does not know.",
          advice: "Start the version that wrote it.")
      }
      return record
    }
    journal.discardRecovered()
    guard isOfThisChain(records, identity, state) else {
      throw StoreError(
        .otherChain, "The journal in \(ledger) holds this node's votes on another chain.",
        advice: "Restore that chain's genesis file, or create a new home with `novation init`.")
    }
    var recovery = state.recovery(journal: records, amnesiac: isAmnesia(found.condition))
    recovery.confirmation = try LedgerConfirmation(
      of: store, clearing: state.clearing, recovery: recovery, key: identity, sources: trust.sources(for: state),
      now: Clock.wall, scheme: .ed25519)
    if trust.isInvitationPending(recovery.confirmation) { TrustMemory.forget(ledger: ledger) }
    try recovery.confirmation.record(in: store)
    let hope = NodeWarnings.returnToVoting(validators: state.clearing.validators.count)
    if recovery.amnesiac {
      // From now on the journal itself says that votes were forgotten, until agreement says otherwise.
      // JOIN-4: a false chain could name a committee that the true one never reaches, and this node would never vote again.
      let committee = recovery.confirmation.isConfirmed ? state.clearing.committeeNumber : 0
      let epoch = committee > 0 ? [JournalRecord.epoch(committee).wireBytes] : []
      try journal.rewrite(keeping: epoch + [JournalRecord.consensus(.amnesiac(true)).wireBytes])
      log.log(
        level: mayVote ? .warning : .debug, "this validator's journal is missing or damaged: \(hope)",
        metadata: ["journal": "\(NodeHome.journalPath(ledger: ledger))", "found": "\(found.condition)"])
    } else {
      // What the last process wrote and did not get to sync is here, and a loss of power could still take it away.
      try journal.rewrite(keeping: found.records)
    }
    if !recovery.amnesiac, let index = state.index(of: identity),
      recovery.isJournalOlderThanLedger(of: index, in: state.clearing.committeeNumber)
    {
      log.warning(
        "this validator's journal is older than the ledger: \(hope)",
        metadata: ["journal": "\(NodeHome.journalPath(ledger: ledger))"])
    }
    return LedgerOpening(store: store, journal: journal, state: state, cover: loaded.cover, recovery: recovery)
  }

  private static func quarantine(_ ledger: String, for damage: StoreError, log: Logger) throws {
    do {
      let path = try Quarantine.isolate(ledger: ledger, at: Clock.wall)
      log.error(
        "the ledger is damaged; quarantining it and syncing from peers",
        metadata: ["damage": "\(damage.message)", "aside": "\(path)"])
    } catch  where damage.isUnreadable {
      // The node goes on waiting, because the disk may yet recover.
      throw StoreError(damage.kind, damage.message, advice: "\(error).")
    }
  }

  /// Of the last own vote in the committee that the state names; an owner of a key is the same on every chain.
  private static func isOfThisChain(
    _ records: [JournalRecord], _ identity: PublicKey, _ state: LedgerState
  ) -> Bool {
    let committee = Committee(of: state.clearing)
    let index = state.index(of: identity)
    for case .consensus(.vote(let vote)) in records.reversed() where vote.epoch == committee.epoch {
      return vote.voter == index && vote.verify(committee: committee, scheme: .ed25519)
    }
    return true
  }

  private static func openState(
    _ ledger: String, _ genesis: Genesis, _ settings: NodeConfiguration.Ledger, _ newestVersion: ProtocolVersion,
    _ trust: TrustSources
  ) throws -> (LMDBStore, LoadedLedger) {
    let store = try LMDBStore(
      path: NodeHome.databasePath(ledger: ledger), chain: genesis.chain, maximumMapSize: Int(settings.mapSize),
      isToBePruned: settings.history == .pruned)
    do {
      // V14: first of all, for what a later version wrote may not even decode.
      if let bytes = try store.record(table: GovernanceTable.versions, key: SingletonKey().wireBytes),
        let record = try? WireReader.decode(VersionRecord.self, from: bytes), record.version > newestVersion
      {
        let upgrade = Upgrade(version: record.version, from: record.since)
        throw StoreError(.otherFormat, upgrade.haltReason(on: newestVersion))
      }
      let loaded = try LoadedLedger(of: store, genesis: genesis, canFetchState: trust.canFetchState)
      guard !loaded.state.clearing.validators.isEmpty else {
        throw StoreError(
          .otherFormat, "The ledger in \(ledger) has no validator records.", advice: "Start the version that wrote it.")
      }
      return (store, loaded)
    } catch {
      store.close()
      throw error
    }
  }

  private static func isAmnesia(_ condition: JournalCondition) -> Bool {
    switch condition {
    case .clean, .tornTailCut: false
    case .damaged, .missing: true
    }
  }
}
