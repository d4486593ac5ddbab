// Execution follows the chain that agreement builds: notarised blocks are executed at once so that Finalize votes can
// carry the state root (CONS-5), and undone when another block takes their place.

public import Clearing
public import Consensus
import Execution
import Gossip
public import Ledger
public import Primitives
import StateSync

extension Replica {
  /// View of the last block that is final and executed here.
  public var finalView: View { blocks.finalTip.view }
  public var finalHeight: Height { blocks.finalTip.height }
  /// State root after the last final, executed block.
  public var finalRoot: Digest { blocks[blocks.finalTip.hash]?.executed?.stateRoot ?? .zero }
  public var finalBlock: (hash: Digest, header: Header) {
    (blocks.finalTip.hash, blocks[blocks.finalTip.hash]?.header ?? Proposal.genesis(chain: chain).header)
  }
  /// The last executed block, which may still be undone.
  public var executedTip: (height: Height, root: Digest) {
    (finalHeight + Height(executor.undoableBlocks), tree.root)
  }
  public var committedHeight: Height { committed }
  /// Blocks held in memory above the ledger, with abandoned ones.
  public var heldBlocks: Int { blocks.count }
  /// Batches whose transactions are checked and not ordered yet.
  public var checkedBatches: Int { mempool.checkedBatches }

  /// The account's view of the present state. Brings its risk arrays up to date, which no outcome sees.
  public mutating func account(_ id: AccountID, withLimits: Bool = false) -> AccountView? {
    executor.account(id, withLimits: withLimits)
  }

  /// Likewise, with all that its P&L and Greeks need.
  public mutating func valuation(of id: AccountID) -> AccountValuation? { executor.valuation(of: id) }

  /// Likewise, by the account's number.
  public mutating func accountSummary(_ number: Int) -> AccountSummary? { executor.accountSummary(number) }

  /// The account's way to the sum of all that is owed; makes the tree over them where there is none yet.
  public mutating func solvencyPath(of id: AccountID) -> SumPath? { executor.solvencyPath(of: id) }

  /// One step of a walk over the accounts in liquidation. See `ClearingHouse.liquidation(from:)`.
  public mutating func liquidation(from number: Int) -> (found: LiquidationView?, next: Int)? {
    executor.liquidation(from: number)
  }

  /// Whether leveraged positions have no backstop provider.
  public mutating func lacksBackstop() -> Bool { executor.lacksBackstop() }

  mutating func notarized(_ hash: Digest, _ proposal: Proposal) {
    guard insert(hash, proposal) else { return }
    blocks.noteNotarized(hash)
    // ASYNC-6: it left the candidate queue with its view, and a late vote needs a verdict.
    if proposal.header.isCandidate(under: committee.protocolRules) { awaitVerdict(on: hash) }
  }

  /// The committee or an address of it is another one; the host's sessions follow.
  mutating func tellMembers(into effects: inout [Effect]) {
    peers.update(clearing.validators)
    intermission.forgetValidators()
    effects.append(.committee(index: index, members))
  }

  /// `records`: how many the journal has to hold before this may be shown to anybody.
  mutating func orderFinal(_ hash: Digest, _ certificate: Certificate, restsOn records: UInt64) {
    if !blocks.contains(hash), let proposal = consensus.proposal(hash) { _ = insert(hash, proposal) }
    blocks.orderFinal(hash, certificate, restsOn: records, committed: committed)
  }

  /// Executes towards `target` as far as data and signatures are there, after undoing what is not on its chain.
  mutating func execute(at now: Moment, into effects: inout [Effect]) {
    let goal: Digest = branchAwaited ?? blocks.target
    if goal == blocks.executedTip || intermission.isRunning { return }
    if reads.hasParkedReaders, blocks.speculative.isEmpty || journal.wanted != nil { return }
    guard let path = blocks.path(to: goal) else { return }
    let shared = zip(blocks.speculative, path).prefix { $0 == $1 }.count
    if shared < blocks.speculative.count { undo(downTo: shared) }
    for hash in path.dropFirst(shared) {
      // ASYNC-10: it pauses only for final blocks that are about to be released. Without execution there is no Finalize.
      let isFull: Bool =
        blocks.speculative.count >= settings.uncommittedMax
        && blocks.speculative.first.flatMap { blocks[$0]?.certificate } != nil
      guard !isFull, executeOne(hash, at: now, into: &effects), !intermission.isRunning else { return }
    }
  }

  /// ASYNC-10: a block beside `target` without whose execution this node cannot vote or propose in the current view.
  private var branchAwaited: Digest? {
    let own: Digest? = proposals.wanted.flatMap { $0.view == consensus.view ? $0.parent : nil }
    guard let hash = consensus.branchAwaited ?? own, hash != blocks.target, !blocks.isAncestor(hash, of: blocks.target),
      blocks.isAncestor(blocks.finalChain.last ?? blocks.finalTip.hash, of: hash)
    else { return nil }
    return hash
  }

  private mutating func executeOne(_ hash: Digest, at now: Moment, into effects: inout [Effect]) -> Bool {
    guard var block = blocks[hash], let parent = blocks[block.header.parentHash] else { return false }
    let header = block.header
    // RECONF-1: what a committee orders above its last block is void.
    if parent.executed?.endsCommittee == true { return false }
    // V14
    if executor.nextProtocolVersion > settings.newestVersion { return false }
    guard let batches = block.batches ?? lanes.batches(after: parent.cut, upTo: block.cut, view: header.view) else {
      ordering.fetchBatches(of: block, over: parent, at: now.monotonic)
      return false
    }
    var ordered: OrderedBlock = OrderedBlock(
      header: header, cut: block.cut, parentView: parent.header.view, parentCut: parent.cut,
      followsCandidate: parent.header.isCandidate(under: committee.protocolRules))
    for held in batches {
      verify(held.batch, hash: held.hash, into: &effects)
      guard let transactions = mempool.checkedTransactions(of: held.hash) else { return false }
      ordered.append(held, checked: transactions, validators: committee.n)
    }
    block.batches = batches
    block.executed = executor.apply(ordered, orderedBy: committee)
    counters.executed.add(ordered)
    notePathOfNextKey(at: header.height)
    // Executed again after a rollback to the same state: the share was made, and its nonces are spent.
    if block.share?.root != tree.root { block.share = (tree.root, share(for: block, root: tree.root)) }
    if mayCut(block) { block.manifest = StateManifest(of: tree, recordsPerChunk: settings.recordsPerChunk) }
    blocks.noteExecuted(block)
    // Before anything says that this node has the state. It stands among what can be undone.
    if let fault = executor.fault(at: header.height, sumsEvery: settings.sumsEvery) {
      effects.append(.halt(fault))
      return false
    }
    ordering.stepConsensus(
      .executed(block: hash, stateRoot: tree.root, frostShare: block.share?.bytes ?? []), at: now)
    tellIfLast(block, isFinal: false, at: now)
    sendLateShare(of: block, into: &effects)
    certify(hash, into: &effects)
    intermission.noteExecuted(view: header.view, leavingWork: executor.hasLeftWork)
    if proposals.wanted != nil { answerProposal(at: now) }
    return true
  }

  /// ASYNC-10. Nothing is executed above a last block, so the engine's rules are those in force after it.
  private mutating func tellIfLast(_ block: Block, isFinal: Bool, at now: Moment) {
    guard block.$executed?.value.endsCommittee == true, let root = block.executed?.stateRoot else { return }
    ordering.stepConsensus(
      .lastBlock(block.proposal, stateRoot: root, isFinal: isFinal, rulesAfter: clearing.rules), at: now)
  }

  public var hasSpeculation: Bool { !blocks.speculative.isEmpty }

  /// Undoes executed blocks above `finalTip` until `count` of them are left.
  private mutating func undo(downTo count: Int) {
    invariant(
      executor.undoableBlocks == blocks.speculative.count, "the executor can undo exactly the speculative blocks")
    while blocks.speculative.count > count {
      executor.rollBack()
      blocks.noteRollback()
      counters.rollbacks &+= 1
    }
  }

  /// Brings the state back to the last final block. Execution resumes with the next step.
  public mutating func discardSpeculation() { undo(downTo: 0) }

  /// Makes executed blocks final in order: receipts, pruning, undo logs released.
  ///
  /// Not before this node's own votes for them are durable. After a loss of power it would vote again, and with f others that
  /// are wrong or forget, the network could decide on another block than the one that clients had been shown.
  mutating func advanceFinal(at now: Moment, into effects: inout [Effect]) {
    journal.stopWaiting()
    while let hash = blocks.speculative.first, let block = blocks[hash], let certificate = block.certificate,
      let executed = block.executed
    {
      guard journal.isDurable(orWaitFor: block.restsOn) else { return }
      blocks.release(block)
      executor.release()
      ordering.noteFinal(block.header, under: committee.protocolRules)
      if let report = executed.barrier { sealing.noteFinal(report) }
      if executed.changesMembers, !executed.endsCommittee { tellMembers(into: &effects) }
      takePart(after: block.header, now, into: &effects)
      holdCommitteeKeys(after: block.header, at: now, into: &effects)
      reportLate(at: block.header.height, now)
      declareVersion(at: block.header.height, now)
      rejoin(at: block.header.height, now, into: &effects)
      prosecute(at: block.header.height, now)
      ordering.stepConsensus(.finalRoot(height: block.header.height, stateRoot: executed.stateRoot), at: now)
      tellIfLast(block, isFinal: true, at: now)
      ordering.stepLanes(.ordered(block.cut), at: now)
      for held in block.batches ?? [] { mempool.forgetBatch(held.hash) }
      var traffic: BlockTraffic = BlockTraffic(
        of: block, own: role.index, under: committee.protocolRules, mempool: &mempool)
      sealing.deferProbes(in: &traffic)
      noteFinality(of: executed, at: now)
      deliver(
        executed, height: block.header.height, isFast: certificate.kind == .fastFinal, into: &effects)
      // SEAL-8, ANSWER-2: only batches that this node has forgotten can have filled its share.
      for lost in executed.barrier?.dropped ?? [] where lost.lane == index && !sealing.isDeferred(lost.transaction) {
        effects += mempool.drop(lost.transaction).map { .undecided(ticket: $0) }
      }
      effects.append(
        .finalized(
          FinalizedBlock(
            hash: hash, header: block.header, executed: executed, certificate: certificate, traffic: traffic,
            batches: block.batches?.map(\.batch.transactions) ?? [])))
    }
  }

  private mutating func deliver(
    _ executed: ExecutedBlock, height: Height, isFast: Bool, into effects: inout [Effect]
  ) {
    let outcomes: [TransactionOutcome] = executed.result.outcomes
    for index in outcomes.indices {
      // Only an outcome that a client of this node waits for is copied.
      let hash: Digest = outcomes[index].hash
      counters.transactions &+= 1
      if role.isObserver { follower.noteFinal(hash) }
      guard let waiting = mempool.takeTickets(of: hash) else { continue }
      // ANSWER-1: an observer has no lane that remembers it.
      if role.isObserver { mempool.release(hash) }
      let receipt = Receipt(
        transaction: hash, height: height,
        index: UInt32(truncatingIfNeeded: Mutant.has(.receiptOfNeighbour) ? index ^ 1 : index),
        stateRoot: executed.stateRoot, outcome: outcomes[index])
      for ticket in waiting { effects.append(.receipt(ticket: ticket, receipt, isFast: isFast)) }
    }
  }
}
