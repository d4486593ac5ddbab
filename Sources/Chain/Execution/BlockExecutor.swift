// Applies blocks to the replicated state, and takes them back until they are final.

import Books
public import Clearing
import CommitteeKey
public import Consensus
import Gossip
import Governance
public import Ledger
public import Primitives
import SealQueue
import Threshold
import Wire

/// Owns the replicated state: the clearing house, the system records and the authenticated tree over both.
///
/// Applied blocks form a queue. `rollBack` removes the newest, and `release` makes the oldest permanent.
public struct BlockExecutor: Sendable {
  public private(set) var clearing: ClearingHouse
  public private(set) var system: SystemState
  public private(set) var tree: StateTree
  /// Blocks that are applied and can still be rolled back, oldest first.
  private var undoable: [OrderedBlock] = []
  public var undoableBlocks: Int { undoable.count }
  /// The version that the next block follows. It is stored because every step of a replica asks, and asking the clearing
  /// house from another module makes the compiler copy all of it.
  public private(set) var nextProtocolVersion: ProtocolVersion
  /// Nil while no envelope is queued or locked. It is stored for the same reason.
  public private(set) var sealing: SealingStatus?
  /// Whether the block that was applied last has left work to later ones (PACE-10). It is stored for the same reason.
  public private(set) var hasLeftWork: Bool = false

  /// Takes the state after a final block, with its indices rebuilt.
  public init(clearing: ClearingHouse, system: SystemState, tree: StateTree) {
    self.clearing = clearing
    self.clearing.canChangeValidators = system.keys.settings.isOn
    self.system = system
    self.tree = tree
    nextProtocolVersion = clearing.nextProtocolVersion
    sealing = SealingStatus(of: clearing, system)
  }

  /// Applies the child of the last applied block. `committee` ordered it.
  public mutating func apply(_ block: OrderedBlock, orderedBy committee: Committee) -> ExecutedBlock {
    let (height, timestamp): (Height, Timestamp) = (block.header.height, block.header.timestamp)
    let steps = advanceKeys(by: block, under: committee.protocolRules)
    var input: BlockInput = BlockInput(
      height: height, timestamp: timestamp, transactions: block.transactions, membership: steps,
      conduct: conduct(of: block, in: committee), leader: committee.keys[Int(committee.proposer(of: block.header))],
      detectsOutages: true)
    input.isPortInUse = system.tables.interchain.isInUse
    for purpose: KeyPurpose in KeyPurpose.allCases {
      system.advanceCommitteeKeys(
        for: purpose, block, orderedBy: committee, isOn: isOn(purpose),
        lockedKey: purpose == .sealing ? sealing?.batch?.lock.key : nil)
    }
    let passage: SealBarrier.Passage? = passBarrier(block, orderedBy: committee, into: &input)
    var result: BlockResult = BlockResult()
    let firstProposal = nextChangeNumber()
    clearing.apply(input, into: &result) { step, house throws(Rejection) in try system.perform(step, &house) }
    if committee.protocolRules.sparesSilentHolders {
      let hasProposal = nextChangeNumber() != firstProposal
      system.noteSilence(at: height, hasProposal: hasProposal, members: committee.keys, conduct: input.conduct)
    }
    let receipts: [[UInt8]] = result.outcomes.map { $0.wireBytes }
    system.keepRecentRoots(above: block.header.executedHeight, parentRoot: tree.root, under: clearing.rules)
    let events: [UInt8] = system.seal(
      height: height, timestamp: timestamp, receipts: receipts, events: result.events,
      underlyings: clearing.terms.underlyings, into: &result.changes)
    tree.update(result.changes)
    undoable.append(block)
    hasLeftWork = hasDeferredWork()
    nextProtocolVersion = clearing.nextProtocolVersion
    let wasSealing: Bool = sealing != nil
    refreshSealing()
    return ExecutedBlock(
      endsCommittee: clearing.committeeNumber > committee.epoch, changesMembers: steps.contains(.adopt),
      stateRoot: tree.root, result: result, receipts: receipts, events: events,
      receiptsProof: receiptsProof(needsPath: !receipts.isEmpty || !committee.protocolRules.omitsSpentData),
      sealing: input.sealing, barrier: wasSealing || sealing != nil ? BarrierReport(passage, status: sealing) : nil)
  }

  /// First of a block: shows it to the key schedule, and returns what the engine has to do about the committee.
  private mutating func advanceKeys(by block: OrderedBlock, under rules: ProtocolRules) -> [MembershipStep] {
    let height = block.header.height
    let endorsements = system.keys.proposedSuccession.map {
      SuccessionVote.endorsements(of: $0.generation, in: block.batches)
    }
    let chain = system.keys.chain
    let certified = system.keys.uncertifiedSuccession.flatMap {
      SuccessionEntry.first(certifying: $0, in: block.batches, chain: chain)
    }
    let next = rules.changesValidatorsPromptly ? clearing.validatorsAfterNextChange : clearing.nextValidators
    var terms = KeyScheduleTerms(time: block.header.timestamp, rules: rules, clearing: clearing)
    if rules.changesValidatorsPromptly {
      terms.handover = handoverTerms(under: rules)
      terms.handover?.retiresGroupKeys = rules.retiresGroupKeys
      terms.handover?.isFreshKeyWanted = next != nil && clearing.isNextChangeForNewGroupKey
    }
    let steps = system.advance(
      height: height, messages: block.keyMessages, endorsements: endorsements ?? [], certified: certified,
      refusals: block.seatRefusals, next: next?.map(\.key), terms: terms)
    guard rules.retiresGroupKeys, next == nil, steps.isEmpty, isFreshKeyOverdue(at: height) else { return steps }
    return [.requestFreshKey]
  }

  /// REKEY-4: whether past validators hold shares of the group key, because they left under earlier rules, and this block is one
  /// that does something about it. That is each committee's first block, and then the first of each epoch after a resharing that
  /// succeeded, so attempts that keep failing cannot displace every routine resharing. Mutating, so that the executor is not copied.
  @inline(never) private mutating func isFreshKeyOverdue(at height: Height) -> Bool {
    guard system.keys.active != nil, system.keys.successors == nil, !Mutant.has(.exposedKeyKept) else { return false }
    let mayTryAgain = system.keys.opensEpoch(height) && system.keys.failuresInARow == 0
    guard mayTryAgain || clearing.isCommitteeInstalled(at: height - 1) else { return false }
    return clearing.hasValidatorLeft(after: system.groupKeySince)
  }

  /// REKEY-5: the path of the `NextKeyRecord` in the present state; nil unless that record waits for its certificate.
  public mutating func pathOfNextKey() -> StateProof? {
    guard let oldKey = system.keys.uncertifiedSuccession?.oldKey else { return nil }
    return tree.proof(table: NextKeyRecord.table, key: oldKey.bytes)
  }

  /// CHANGE-4. Mutating, so that the executor is not copied.
  private mutating func handoverTerms(under rules: ProtocolRules) -> HandoverTerms {
    guard system.keys.handover != nil else { return HandoverTerms() }
    var terms = HandoverTerms(
      areCommitteeKeysReady: system.haveSuccessorsCommitteeKeys, isBatchLocked: sealing?.batch != nil,
      sparesSilentHolders: rules.sparesSilentHolders)
    // CHANGE-11: a change that a rule has decided has no voters, who could have seen that a member is down.
    let running = clearing.changes.first { $0.record.scheduledAt != nil && $0.record.change.isOfCommittee }
    if let record = running?.record, record.cause == .proposal {
      terms.silentSinceProposal = system.members(silentSince: record.proposedAt)
    }
    return terms
  }

  /// To make a status copies the system state, so a block without envelopes does not try.
  @inline(never) private mutating func refreshSealing() {
    sealing = nil
    if !clearing.market.seals.isEmpty { sealing = SealingStatus(of: clearing, system) }
  }

  /// The number that the next proposal gets. Mutating, so that the executor is not copied.
  @inline(never) private mutating func nextChangeNumber() -> ChangeID { clearing.statistics.nextChange }

  /// Mutating, so that the executor is not copied.
  @inline(never) private mutating func hasDeferredWork() -> Bool { clearing.hasDeferredWork }

  /// STORE-8: only a receipt needs the path of the block's record. Mutating, so that the executor is not copied.
  private mutating func receiptsProof(needsPath: Bool) -> [UInt8] {
    let key = SystemKey().wireBytes
    let path = needsPath ? tree.proof(table: BlockRecord.table, key: key) : StateProof(siblings: [], end: .record)
    let recordPath = path.wireBytes
    guard let roots = system.tables.recentRoots[SystemKey()] else { return recordPath }
    return recordPath + roots.wireBytes + tree.proof(table: RecentRootsRecord.table, key: key).wireBytes
  }

  /// Whether the rules and parameters ask for a key of this purpose. Inlined into `apply`, it would copy the executor.
  @inline(never) private func isOn(_ purpose: KeyPurpose) -> Bool {
    switch purpose {
    case .sealing: clearing.isSealingOn
    case .coin: clearing.rules.electsLeaders && clearing.parameter(.fallback) == 1
    }
  }

  /// PACE-3: whether the final state runs a ceremony, or lacks a key, for which an idle network should make blocks.
  public var committeeKeysNeedBlocks: Bool {
    let schedules: CommitteeKeySchedules = system.finalCommitteeKeys
    return KeyPurpose.allCases.contains { schedules[$0].needsBlocks(isNeeded: isOn($0) && system.keys.active != nil) }
  }

  /// SEAL-6, SEAL-8: completes the engine's input. Returns nil unless the state is locked.
  private mutating func passBarrier(
    _ block: OrderedBlock, orderedBy committee: Committee, into input: inout BlockInput
  ) -> SealBarrier.Passage? {
    if let key = system.sealingKeys.active?.publicKey {
      input.sealing.key = key
      // A fresh group key ends the committee even if its members stay.
      let hasFreshKey = committee.protocolRules.retiresGroupKeys && system.groupKeySince == input.height
      let isLast = hasFreshKey && input.membership.contains(.adopt)
      input.sealing.mayClose = BarrierRule.mayClose(
        blocksToHandOver: isLast ? 0 : blocksToHandOver(after: input.height, from: committee), faults: committee.f)
    }
    guard sealing?.batch != nil, let batch = LockedBatch(of: clearing, system) else { return nil }
    let passage: SealBarrier.Passage = system.passBarrier(block, orderedBy: committee, batch: batch)
    input.sealing.verdict = passage.verdict
    input.transactions = passage.transactions
    return passage
  }

  /// The fewest blocks after `height` that `committee` orders before other members or another version take over; nil if neither
  /// is scheduled. The key schedule has seen the block at `height`, and the engine has not.
  private func blocksToHandOver(after height: Height, from committee: Committee) -> UInt64? {
    guard system.keys.holders.keys == committee.keys else { return 0 }
    var last: Height? = clearing.upgrade?.from
    if let handover = system.keys.handover {
      // CHANGE-4: it waits for a batch that is locked, so it needs no notice before it is due.
      if handover.dueSince != nil { return 0 }
    } else if let successors = system.keys.successors?.keys, successors != committee.keys {
      last = [last, system.keys.earliestNextEpoch(after: height)].compactMap { $0 }.min()
    }
    return last.map { $0.subtracting(height) ?? 0 }
  }

  /// Takes back the newest applied block.
  public mutating func rollBack() {
    invariant(undoableBlocks > 0, "a rollback needs an applied block that is not final")
    var changes: [RecordChange] = []
    clearing.rollbackBlock(into: &changes)
    system.rollbackBlock(into: &changes)
    if !Mutant.has(.rollbackKeepsTree) { tree.update(changes) }
    undoable.removeLast()
    nextProtocolVersion = clearing.nextProtocolVersion
    refreshSealing()
  }

  /// Takes back every block that is not final, and returns them, oldest first.
  public mutating func rollBackAll() -> [OrderedBlock] {
    let blocks = undoable
    for _ in blocks { rollBack() }
    return blocks
  }

  /// The oldest applied block is final: frees its undo log.
  public mutating func release() {
    invariant(undoableBlocks > 0, "only an applied block can be released")
    clearing.releaseBlock()
    system.releaseBlock()
    undoable.removeFirst()
  }

  /// Why the node must stop instead of voting for the state after the block at `height`; nil if that state is sound.
  /// Balances and positions are added up at every multiple of `sumsEvery`.
  public mutating func fault(at height: Height, sumsEvery: Height) -> String? {
    if height.isMultiple(of: max(1, sumsEvery)), let broken = clearing.checkSums().first {
      return "invariant INV-\(broken.invariant) is violated at height \(height): \(broken.detail)"
    }
    if height.isMultiple(of: max(1, sumsEvery)), let fault = escrowFault ?? system.tables.interchain.books.inconsistency
    {
      return "at height \(height), \(fault)"
    }
    return prematureRecords(at: height)
  }

  private var escrowFault: String? {
    guard system.tables.interchain.isInUse else { return nil }
    let held: Amount = clearing.market.portfolios.tables.accounts[AccountKey(.escrow)]?.cash ?? 0
    let owed: Int128 = system.tables.interchain.escrowed
    return Int128(held) == owed
      ? nil : "the escrow account holds \(held), but swaps, links and shards account for \(owed)"
  }

  /// VER-7: why the executed state must not be voted for or stored; nil if every table that holds records is active. A node
  /// of the older version would not have these records, so this stops the node that is wrong instead of splitting the network.
  private mutating func prematureRecords(at height: Height) -> String? {
    // The newest version has every table.
    guard clearing.protocolVersion < newestProtocolVersion else { return nil }
    var finder = FindPrematureTable(under: clearing.rules)
    clearing.visitTables(&finder)
    system.visitTables(&finder)
    return finder.found.map {
      "block \(height) wrote table \($0.rawValue), which version \(clearing.protocolVersion) of the protocol does not have"
    }
  }

  /// H1: from the headers of a block and its parent and from their cuts, which are the same everywhere.
  private func conduct(of block: OrderedBlock, in committee: Committee) -> BlockConduct? {
    let keys = system.keys.settings
    // V8
    guard keys.isOn else { return nil }
    // H11: an election shows the state of the network, not that of a validator.
    guard !block.header.isCandidate(under: committee.protocolRules) else { return nil }
    let endsEpoch: Bool = system.keys.blocksToNextEpoch(after: block.header.height) == 1
    let view = block.header.view
    if block.followsCandidate {
      let everybody: [ValidatorIndex] = committee.keys.indices.map { ValidatorIndex(truncatingIfNeeded: $0) }
      return BlockConduct(leader: committee.leader(of: view), skipped: [], spoke: everybody, endsEpoch: endsEpoch)
    }
    let first = max(block.parentView.saturatingAdding(1), view.subtracting(BlockConduct.viewsMax) ?? 0)
    var skipped: [ValidatorIndex] = []
    if first < view { skipped = (first..<view).map { committee.leader(of: $0) } }
    let spoke = block.cut.tips.filter { $0.sequence > block.parentCut.sequence(of: $0.lane) }.map(\.lane)
    return BlockConduct(leader: committee.leader(of: view), skipped: skipped, spoke: spoke, endsEpoch: endsEpoch)
  }

  // MARK: Queries that refresh a cache of the clearing house

  public mutating func account(_ id: AccountID, withLimits: Bool = false) -> AccountView? {
    clearing.account(id, withLimits: withLimits)
  }

  public mutating func valuation(of id: AccountID) -> AccountValuation? { AccountValuation(of: id, in: &clearing) }

  public mutating func accountSummary(_ number: Int) -> AccountSummary? {
    AccountSummary(number: number, in: &clearing)
  }

  public mutating func solvencyPath(of id: AccountID) -> SumPath? { clearing.solvencyPath(of: id) }

  public mutating func liquidation(from number: Int) -> (found: LiquidationView?, next: Int)? {
    clearing.liquidation(from: number)
  }

  public mutating func lacksBackstop() -> Bool { clearing.lacksBackstop() }
}
