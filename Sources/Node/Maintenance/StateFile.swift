// The state of a chain that stands still, as a file: made from a stopped node's ledger, checked by anybody, and put in the
// place of a ledger under a genesis that goes on from it (RESUME-1 to RESUME-4).

import Clearing
import Consensus
public import Execution
import Glibc
import Governance
import Ledger
import Node
import Platform
public import Primitives
import Replica
import Sodium
import Storage
import Wire

/// What a state file holds.
public struct StateReport: Codable, Sendable {
  public var chain: String
  public var height: Height
  public var block: String
  public var time: String
  public var stateRoot: String
  public var records: Int
  /// Validators of the quorum that voted for it, or 0 if the file has no such votes, and the number of its committee.
  public var votes: Int
  public var committee: UInt64
  /// As the state names it; null for a chain that had none.
  public var groupKey: String?
  /// Whether the group signed this very state.
  public var groupSigned: Bool
  /// What it was held against; null for a file that was not checked.
  public var checkedBy: String?
  /// The final blocks after it, in the ledger that it was exported from with a time (CLOCK-4) or checked against.
  public var droppedBlocks: UInt64?
  /// CLOCK-4: as in `EarlierState`; only in the export of one.
  public var droppedPayments: [Payment]?
  /// RESUME-8: only in an export.
  public var resumption: ResumptionReport?
  /// Why this may not be the last state that some node has acknowledged (RESUME-11), or not a true one (RESUME-2).
  public var warnings: [String] = []

  public struct Payment: Codable, Sendable {
    public let height: Height
    public let kind: String
    public let subject: String
    public let account: String
    /// In USD.
    public let amount: String

    init(_ payment: DroppedPayment) {
      (height, kind, subject) = (payment.height, payment.kind, payment.subject)
      (account, amount) = (payment.account.hex, Decimal.format(payment.amount, scale: Decimal.moneyScale))
    }
  }

  init(_ state: ExportedState, checkedBy: String?) {
    let point = state.resumePoint
    chain = point.chain.hex
    height = point.height
    block = point.block.hex
    time = ISO8601.format(point.timestamp)
    stateRoot = point.stateRoot.hex
    records = state.records.count
    votes = state.hasStateVotes ? state.votes.entries.count : 0
    committee = state.proposal.header.epoch
    groupKey = state.groupKey?.hex
    groupSigned = state.isSigned(by: point.groupKey, root: point.stateRoot)
    self.checkedBy = checkedBy
  }
}

public enum StateFile {
  public static let bytesMax = 16 << 30

  public static func isOne(_ bytes: [UInt8]) -> Bool { bytes.starts(with: ExportedState.magic) }

  /// By its first bytes.
  public static func isOne(path: String) -> Bool {
    // A look into a pipe would take its first bytes away.
    guard PathProblem.find(at: path, type: .regular) == nil, let file = fopen(path, "r") else { return false }
    defer { fclose(file) }
    var first = [UInt8](repeating: 0, count: ExportedState.magic.count)
    return fread(&first, 1, first.count, file) == first.count && isOne(first)
  }

  public static func load(_ path: String) throws -> ExportedState {
    try decode(FileAccess.read(path, limit: bytesMax, ifStartingWith: ExportedState.magic), path)
  }

  public static func decode(_ bytes: [UInt8], _ path: String) throws -> ExportedState {
    guard isOne(bytes) else {
      throw NodeError("\(path) is not an exported state; create one with `novation export-state`")
    }
    do throws(WireError) {
      return try WireReader.decode(ExportedState.self, from: bytes)
    } catch {
      throw NodeError("\(path) is damaged: \(error)")
    }
  }

  /// RESUME-1: writes the state after the last block that a stopped node knows to be final, from its ledger and its journal.
  ///
  /// CLOCK-4: with `time`, the state after the last block before it instead. That is computed from the genesis, or from `base`: a
  /// backup, or the state file that the chain resumed from. If that drops payments, the file is written only with
  /// `dropsPayments`.
  ///
  /// `isLedgerOnly`: no block of the journal is executed, because one of them may crash the engine.
  public static func export(
    configurationPath: String, to path: String, before time: Timestamp? = nil, base: String? = nil,
    dropsPayments: Bool = false, isLedgerOnly: Bool = false
  ) throws -> StateReport {
    let node = try NodeSetup(configurationPath: configurationPath)
    let (state, report) = try lastState(of: node, before: time, base: base, isLedgerOnly: isLedgerOnly)
    if dropsPayments || report.droppedPayments?.isEmpty != false {
      try FileAccess.write(state.wireBytes, to: path, mode: 0o600, isNew: true)
    }
    return report
  }

  /// What `export` writes, and its report.
  static func lastState(
    of node: NodeSetup, before time: Timestamp? = nil, base: String? = nil, isLedgerOnly: Bool = false
  ) throws -> (state: ExportedState, report: StateReport) {
    let store = try openLedger(of: node)
    defer { store.close() }
    if let fault = try LedgerCertificate.fault(in: store, genesis: node.genesis) { throw NodeError(fault) }
    let ledger = try StoppedLedger(store, of: node, extent: isLedgerOnly ? .nothing : .all)
    let earlier = try time.map { try earlierState(of: ledger.final, before: $0, base: base, genesis: node.genesis) }
    let state = try earlier?.state ?? ExportedState(of: ledger.final, chain: node.genesis.chain)
    let own = try ledger.final.block(at: state.height)
    let anchor = ExportedState.Anchor.ledger(block: own?.hash ?? .zero, stateRoot: own?.stateRoot ?? .zero)
    if let fault = state.fault(anchor: anchor, scheme: .ed25519) {
      throw NodeError("the state in this node's ledger is damaged: \(fault)")
    }
    var report = StateReport(state, checkedBy: "the ledger")
    report.droppedBlocks = earlier?.droppedBlocks
    report.droppedPayments = earlier?.droppedPayments.map(StateReport.Payment.init)
    report.resumption = ResumptionReport(
      state.records, later: ledger.withUndecided, undecided: ledger.undecided,
      underlyings: node.genesis.market.underlyings)
    report.warnings = ledger.omissions
    if earlier == nil { report.warnings += ledger.warnings }
    return (state, report)
  }

  /// RESUME-8: after a backup has replaced the ledger that is now at `kept`. Nil with four validators or more, whose peers supply
  /// the later blocks.
  public static func resumption(configurationPath: String, kept: String?) throws -> ResumptionReport? {
    let node = try NodeSetup(configurationPath: configurationPath)
    let store = try openLedger(of: node)
    defer { store.close() }
    var validators = 0
    try store.scan { table, _, _ in
      if table == GovernanceTable.members { validators += 1 }
      return validators < 4
    }
    return validators < 4 ? report(try store.allRecords(), of: node.genesis.chain, kept: kept, node) : nil
  }

  private static func report(
    _ records: [RecordChange], of chain: Digest, kept: String?, _ node: NodeSetup
  ) -> ResumptionReport {
    let former = kept.flatMap { try? LMDBStore(atRest: NodeHome.databasePath(ledger: $0), chain: chain) }
    defer { former?.close() }
    return ResumptionReport(records, later: former, underlyings: node.genesis.market.underlyings)
  }

  private static func earlierState(of store: LedgerView, before time: Timestamp, base: String?, genesis: Genesis) throws
    -> EarlierState
  {
    let progress = Progress("export-state")
    defer { progress.finish() }
    func replay(from first: any LedgerStore) throws -> EarlierState {
      try EarlierState(of: store, before: time, base: first, genesis: genesis, scheme: .ed25519) {
        progress.update(done: Int(clamping: $0), of: Int(clamping: $1), "blocks")
      }
    }
    if let base, !isOne(path: base) {
      let backup = try LMDBStore(atRest: NodeHome.databasePath(ledger: base), chain: genesis.chain)
      defer { backup.close() }
      return try replay(from: backup)
    }
    let first = InMemoryStore()
    if let base {
      try LedgerState.resume(load(base), into: first, genesis: genesis, scheme: .ed25519)
    } else if genesis.resume != nil {
      throw NodeError("this chain resumes another: give --from with the state that it resumed from, or with a backup")
    }
    return try replay(from: first)
  }

  /// Refuses an unconfirmed ledger, which can vouch for nothing.
  static func openLedger(of node: NodeSetup) throws -> LMDBStore {
    let store = try openLedger(node.configuration.node.home + "/ledger", chain: node.genesis.chain)
    try store.requireConfirmed()
    return store
  }

  static func openLedger(_ ledger: String, chain: Digest) throws -> LMDBStore {
    try FileAccess.asOwner(of: ledger) { () throws(StoreError) in
      try LMDBStore(atRest: NodeHome.databasePath(ledger: ledger), chain: chain)
    }
  }

  /// RESUME-3: makes the ledger of a stopped node begin with the state that its genesis goes on from. What was there is
  /// kept beside it; gives the height and root of the block that stands for the genesis, that path, and whether the
  /// node may have voted on the new chain already: then it has no journal, and votes when its peers prove that this is
  /// safe.
  ///
  /// RESUME-2: the genesis vouches for the state, since whoever writes a genesis also chooses the validators. A state that the
  /// node's ledger of the former chain contradicts is refused all the same, and one that it cannot confirm gets a warning.
  ///
  /// `isNew`: the operator knows that the new chain has made no block yet.
  public static func restore(configurationPath: String, from path: String, isNew: Bool = false) throws -> Restored {
    let node = try NodeSetup(configurationPath: configurationPath)
    return try restore(load(path), named: path, into: node, isNew: isNew)
  }

  public typealias Restored = (
    height: Height, stateRoot: Digest, kept: String?, mayHaveVoted: Bool, report: ResumptionReport, warnings: [String]
  )

  static func require(_ state: ExportedState, named path: String, isResumedAt point: ResumePoint) throws {
    guard state.resumePoint != point else { return }
    throw NodeError(
      "\(path) is damaged or another state: the genesis resumes block \(point.height) with root \(point.stateRoot.hex)")
  }

  static func restore(_ state: ExportedState, named path: String, into node: NodeSetup, isNew: Bool) throws -> Restored
  {
    let identity = try node.loadIdentityFile().file.publicKey
    var warnings: [String] = []
    if let point = node.genesis.resume {
      try require(state, named: path, isResumedAt: point)
      warnings = try checkAgainstFormerLedger(state, root: point.stateRoot, name: path, node)
    }
    return try FileAccess.asOwner(of: node.configuration.node.home) {
      let (height, root, kept, mayHaveVoted) = try resume(node, identity, state, isNew: isNew)
      return (height, root, kept, mayHaveVoted, report(state.records, of: state.chain, kept: kept, node), warnings)
    }
  }

  /// Returns the warnings. A ledger that does not open, is unconfirmed or is of another chain says nothing about the state.
  private static func checkAgainstFormerLedger(_ state: ExportedState, root: Digest, name: String, _ node: NodeSetup)
    throws -> [String]
  {
    let ledger = node.configuration.node.home + "/ledger"
    guard let former = try? openLedger(ledger, chain: state.chain) else { return [] }
    defer { former.close() }
    guard (try? former.requireConfirmed()) != nil else { return [] }
    if let contradiction = try? state.contradiction(in: former, root: root) {
      throw NodeError(
        """
        \(name) may be forged: this node's ledger \(contradiction). Compare the state with the other operators. If it is \
        the ledger that is wrong, move \(ledger) aside and add --new-chain
        """)
    }
    if let own = try? former.vouchingBlock(at: state.height), own.hash == state.block, own.stateRoot == root {
      return []
    }
    if let head = try? former.head(), let journal = try? StoppedLedger.journal(of: node),
      JournaledBlocks.confirms(state.block, root: root, in: journal, above: head.hash, chain: state.chain)
    {
      return []
    }
    let warning: String = """
      this node's former ledger and journal cannot confirm \(name), so only the genesis vouches for it. Before you start \
      the node, make sure that you or operators whom you trust have verified block \(state.block.hex) with state root \
      \(root.hex)
      """
    return [warning]
  }

  private static func resume(
    _ node: NodeSetup, _ identity: PublicKey, _ state: ExportedState, isNew: Bool
  ) throws -> (height: Height, stateRoot: Digest, kept: String?, mayHaveVoted: Bool) {
    let home = node.configuration.node.home
    let (ledger, fresh) = (home + "/ledger", home + "/ledger.resuming")
    let isFirst: Bool
    do {
      isFirst = try isFirstStart(of: node, identity) || isNew
    } catch let error as StoreError where error.isDamage && isNew {
      // A damaged ledger is a reason to resume, and it is kept like any other.
      isFirst = true
    }
    guard !FileAccess.exists(fresh) else {
      throw NodeError("\(fresh) is left over from an unfinished attempt; remove it")
    }
    try FileAccess.makeDirectory(home, mode: 0o700)
    try FileAccess.makeDirectory(fresh, mode: 0o700)
    // It has said nothing on the new chain, so there is nothing that this journal could have forgotten.
    if isFirst { try NodeHome.initialize(ledger: fresh, identity: identity) }
    let store = try LMDBStore(
      path: NodeHome.databasePath(ledger: fresh), chain: node.genesis.chain,
      maximumMapSize: Int(node.configuration.ledger.mapSize))
    let head: LedgerHead?
    do {
      defer { store.close() }
      try LedgerState.resume(state, into: store, genesis: node.genesis, scheme: .ed25519)
      head = try store.head()
    }
    let shares = home + "/" + SecretsFile.name
    let suffix = SetAside.suffix(".before-", for: ledger, shares)
    var kept: String?
    if FileAccess.exists(ledger) {
      try FileAccess.move(ledger, to: ledger + suffix)
      kept = ledger + suffix
    }
    // Shares of the former chain's key are of no use in this one.
    if FileAccess.exists(shares) { try FileAccess.move(shares, to: shares + suffix) }
    try FileAccess.move(fresh, to: ledger)
    return (head?.height ?? 0, head?.stateRoot ?? .zero, kept, !isFirst)
  }

  /// Whether this node cannot have voted on the new chain: there is the ledger of the former one, or a journal that nothing was
  /// ever written to. A disk that was lost is no proof. Refuses a node that has begun.
  static func isFirstStart(of node: NodeSetup, _ identity: PublicKey) throws -> Bool {
    let ledger = node.configuration.node.home + "/ledger"
    let database = NodeHome.databasePath(ledger: ledger)
    if FileAccess.exists(database + "/" + LMDBStore.fileName) {
      do {
        let store = try LMDBStore(path: database, chain: node.genesis.chain, opening: .existing)
        defer { store.close() }
        guard try store.head() == nil else {
          throw NodeError(
            "\(ledger) already holds a ledger of this chain: start the node, or restore a backup of it with --from")
        }
      } catch let error as StoreError where error.kind == .otherChain {
        return true
      }
    }
    let journal = NodeHome.journalPath(ledger: ledger)
    guard FileAccess.exists(journal) else { return false }
    let image = try FileAccess.read(journal, limit: 1 << 30)
    let contents = try Journal.examine(image: image, owner: NodeHome.journalOwner(identity))
    return contents.condition == .clean && contents.records.isEmpty
  }
}
