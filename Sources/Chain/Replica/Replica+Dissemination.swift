// From a client's transaction to a proposal that voters can check: submission, verification, cuts and verdicts.

import Clearing
import CommitteeKey
import Consensus
import Execution
import Gossip
import Ledger
public import Primitives
import SealQueue
import Threshold
import Tuning
import Wire

extension Replica {
  mutating func submit(
    _ bytes: [UInt8], _ input: TransactionInput, ticket: UInt64, isMoreComing: Bool, at now: Moment,
    into effects: inout [Effect]
  ) {
    if BundleEntry.isOne(bytes, under: committee.protocolRules) {
      // SEAL-7: it would use up this lane's attempt.
      effects.append(.refused(ticket: ticket, .noLane))
    } else if isNew(input.hash, ticket: ticket, into: &effects) {
      let isRepeated: Bool = lanes.hasTaken(hash: input.hash)
      let hasRoom: Bool = mempool.hasRoom
      if isRepeated || follower.isUncommitted(input.hash),
        let answer = uncommittedReceipt(of: input.hash, for: ticket)
      {
        effects.append(answer)
      } else if hasRoom, sealing.isDeferred(input.hash) {
        mempool.wait(for: input.hash, ticket: ticket)
      } else if role.isObserver {
        return forward(bytes, input.hash, ticket: ticket, at: now, into: &effects)
      } else if hasRoom, isRepeated, lanes.isPending(bytes) {
        // ANSWER-1: it came from an observer, or before a restart.
        mempool.wait(for: input.hash, ticket: ticket)
      } else if hasRoom, laneAccepts(transactionBytes: bytes.count) {
        // One that is in the ledger is ordered once more, and its receipt says that the nonce was used (D8).
        if isRepeated { ordering.allowRepetition(of: input.hash) }
        mempool.wait(for: input.hash, ticket: ticket)
        mempool.keepCheck(input)
        addToLane(clientTransaction: bytes, hash: input.hash, isMoreComing: isMoreComing, at: now)
        return timeFinality(of: bytes, hash: input.hash, at: now)
      } else {
        tuner.finality?.noteRefusal(at: now.monotonic)
        effects.append(decline(input.hash, ticket: ticket, .backPressure))
      }
    }
    // The lane waits for the last of those that came together, which this may be.
    if !isMoreComing, role.isValidator { ordering.stepLanes(.tick, at: now) }
  }

  /// PACE-7: a client's transaction may wait for the block interval. An observation may not, or it would miss its round's block.
  mutating func addToLane(clientTransaction bytes: [UInt8], hash: Digest, isMoreComing: Bool, at now: Moment) {
    let mayWait = lanes.interval != nil && Transaction.soleActionTag(of: bytes) != .observe
    ordering.stepLanes(.submit(transaction: bytes, hash: hash, isMoreComing: isMoreComing, mayWait: mayWait), at: now)
  }

  /// ANSWER-1: whether this node took the transaction before, so that it may execute or have executed.
  public func mayExecute(_ transaction: Digest) -> Bool {
    mempool.remembers(transaction) || lanes.hasTaken(hash: transaction)
      || follower.isUncommitted(transaction) || sealing.isDeferred(transaction)
  }

  /// D9, SEAL-8: whether the own lane has room for a transaction, even if a lock holds everything in it. Entries that the
  /// engine never sees are never held, and ask the lane itself.
  public func laneAccepts(transactionBytes count: Int) -> Bool { lanes.canAccept(bytes: count + sealing.laneReserve) }

  /// SEAL-7: puts this validator's bundle in its lane while the final state is locked and lacks it. That state advances only
  /// when the node's own votes are durable.
  mutating func releaseBundle(at now: Moment) {
    let isTipSafe: Bool = BarrierRule.mayRelease(isFinal: !hasSpeculation, ownVotesAreDurable: !hasSpeculation)
    guard let status = isTipSafe ? executor.sealing : sealing.status, let closed = status.batch?.lock.height,
      role.isValidator, !isCommitteeOver,
      let entry = bundles.dueEntry(
        for: status, as: identity.key,
        seemsOver: validatorHeight > finalHeight || executor.sealing?.batch?.lock.height != closed,
        shares: keyring[.sealing], at: now.monotonic),
      lanes.canAccept(bytes: entry.count)
    else { return }
    bundles.noteSubmitted(at: now.monotonic)
    let hash: Digest = TransactionCheck.hash(of: entry)
    if lanes.hasTaken(hash: hash), lanes.isPending(entry) { return }
    ordering.allowRepetition(of: hash)
    ordering.stepLanes(.submit(transaction: entry, hash: hash, isMoreComing: true), at: now)
    ordering.stepLanes(.seal, at: now)
  }

  /// ANSWER-1: the answer to a submission that this node does not take. Every refusal of a transaction comes from here.
  func decline(_ transaction: Digest, ticket: UInt64, _ refusal: Refusal) -> Effect {
    mayExecute(transaction) ? .undecided(ticket: ticket) : .refused(ticket: ticket, refusal)
  }

  /// ANSWER-2: the receipt of a transaction that is final here, where the host cannot find it in the ledger yet.
  private func uncommittedReceipt(of transaction: Digest, for ticket: UInt64) -> Effect? {
    for hash in blocks.finalChain {
      guard let block = blocks[hash], block.header.height <= finalHeight, let executed = block.executed else { break }
      guard let place = executed.result.outcomes.firstIndex(where: { $0.hash == transaction }) else { continue }
      let receipt: Receipt = Receipt(
        transaction: transaction, height: block.header.height, index: UInt32(truncatingIfNeeded: place),
        stateRoot: executed.stateRoot, outcome: executed.result.outcomes[place])
      return .receipt(ticket: ticket, receipt, isFast: block.certificate?.kind == .fastFinal)
    }
    return nil
  }

  /// Nobody waits for this transaction yet; who does now waits with the others.
  private mutating func isNew(_ transaction: Digest, ticket: UInt64, into effects: inout [Effect]) -> Bool {
    let joining: Mempool.Joining = mempool.join(transaction, ticket: ticket)
    if joining == .full { effects.append(.undecided(ticket: ticket)) }
    return joining == .unknown
  }

  /// D1, RECONF-4: what has lost its place goes into the lane again, as there is room. It is not refused, for it may
  /// yet be ordered where it was; the engine executes nothing twice (D8).
  mutating func sealStranded(at now: Moment, into effects: inout [Effect]) {
    guard mempool.nextStranded != nil else { return }
    while let bytes = mempool.nextStranded, laneAccepts(transactionBytes: bytes.count) {
      mempool.removeNextStranded()
      if Mutant.has(.resealedTransactionRefused) {
        let waiting: [UInt64] = mempool.takeTickets(of: TransactionCheck.hash(of: bytes)) ?? []
        effects += waiting.map { .refused(ticket: $0, .backPressure) }
      }
      if !lanes.hasTaken(bytes) { ordering.stepLanes(.submit(transaction: bytes, isMoreComing: true), at: now) }
    }
    ordering.stepLanes(.tick, at: now)
  }

  mutating func refuse(_ transaction: Digest, into effects: inout [Effect]) {
    for ticket in mempool.drop(transaction) {
      effects.append(decline(transaction, ticket: ticket, .backPressure))
    }
  }

  /// A batch is executable once its transactions are checked. Those of this node's own clients were checked when they
  /// came, so its own batches cost nothing here.
  mutating func verify(_ batch: LaneBatch, hash: Digest, into effects: inout [Effect]) {
    let rules: ProtocolRules = committee.protocolRules
    guard mempool.beginCheck(of: batch, hash: hash, isOwn: batch.lane == index, under: rules) else { return }
    effects.append(.verify(batch: hash, batch.transactions, rules))
  }

  /// CONS-2: consensus wants a proposal over `parent`. `tellWork` answers once a block is due (PACE-2).
  mutating func requestProposal(in view: View, over parent: Digest) {
    proposals.request(in: view, over: parent)
    insertAncestors(through: parent)
  }

  /// Nothing is proposed while execution lags too far behind order (CONS-15): the request stays open until it has caught up.
  mutating func answerProposal(at now: Moment) {
    guard !intermission.isRunning, let (view, parent) = proposals.answerable, let parentBlock = blocks[parent] else {
      return
    }
    guard view >= consensus.view else { return proposals.closeRequest() }
    // ASYNC-10: a void block repeats its parent's cut and plans no signature. It names the last block's root, so whoever votes
    // for it knows that it is void.
    let last: LastBlock? = consensus.lastBlock(atOrBelow: parent).flatMap { $0.allowsUnlimitedVoidBlocks ? $0 : nil }
    guard
      let (height, root) = last.map({ ($0.height, $0.stateRoot) })
        ?? blocks.executedAncestor(of: parent, committed: committed)
    else { return }
    proposals.closeRequest()
    // D2: the leader's own orders go into its proposal.
    if last == nil, lanes.hasOpenBatch { ordering.stepLanes(.seal, at: now) }
    let cut = last == nil ? lanes.cut(over: parentBlock.cut) : parentBlock.cut.repeated
    let plan = last == nil ? signingPlan(for: view, ordering: cut, over: parentBlock, at: now.monotonic) : []
    ordering.stepConsensus(
      .proposalContent(
        view: view, parent: parent, cut: cut.wireBytes, executedHeight: height, executedRoot: root,
        historyRoot: parentBlock.history.root, frostPlan: plan), at: now)
  }

  /// CONS-3: a verdict on a proposed block: at once, or when the data has come.
  mutating func validate(_ hash: Digest, _ proposal: Proposal, at now: Moment) {
    // BOUND-5: a candidate with a vote from before a restart is treated like an ordinary block, which keeps its data.
    if proposal.header.isCandidate(under: committee.protocolRules), !consensus.hasBallot(for: hash) {
      guard let cut = LaneCut(canonical: proposal.cut) else {
        return ordering.stepConsensus(.verdict(block: hash, .invalid), at: now)
      }
      proposals.candidates.add(CandidateQueue.Entry(hash: hash, header: proposal.header, cut: cut))
      return judgeCandidates(after: .proposed(block: hash), at: now)
    }
    guard insert(hash, proposal) else { return ordering.stepConsensus(.verdict(block: hash, .invalid), at: now) }
    if awaitVerdict(on: hash) { retryVerdicts(at: now) }
  }

  /// False if the block is waiting already.
  @discardableResult mutating func awaitVerdict(on hash: Digest) -> Bool {
    proposals.awaitVerdict(on: hash, leader: { ordering.consensus.proposal($0)?.header.leader })
  }

  /// ASYNC-4: verdicts on the candidates of the current view.
  mutating func judgeCandidates(after change: CandidateQueue.Change, at now: Moment) {
    guard !proposals.candidates.isEmpty else { return }
    for var candidate in proposals.candidates.take(in: consensus.view, after: change) {
      let parentHash: Digest = candidate.header.parentHash
      if consensus.isNotarized(parentHash) { insertAncestors(through: parentHash) }
      // One that was only fetched as the parent of another must not use its proposer's pins and requests.
      if consensus.isInElection(candidate.hash), let parent = blocks[parentHash],
        let verdict = ordering.verdict(on: &candidate, over: parent, at: now.monotonic)
      {
        ordering.stepConsensus(.verdict(block: candidate.hash, verdict), at: now)
      } else {
        proposals.candidates.add(candidate)
      }
    }
  }

  mutating func retryVerdicts(after change: CandidateQueue.Change = .anything, at now: Moment) {
    judgeCandidates(after: change, at: now)
    guard proposals.hasVerdictsWaiting else { return }
    for hash in proposals.takeVerdictsWaiting() {
      // What finality has passed needs no vote, and its data may not even exist.
      guard let proposal = consensus.proposal(hash), proposal.header.view > consensus.lastFinalView else { continue }
      if let verdict = verdict(on: hash, at: now) {
        ordering.stepConsensus(.verdict(block: hash, verdict), at: now)
      } else {
        proposals.keepWaiting(hash)
      }
    }
  }

  /// Nil while data is missing.
  private mutating func verdict(on hash: Digest, at now: Moment) -> DataVerdict? {
    // A proposal may be asked about before its parent is known here; it joins the tree when the parent has.
    if !blocks.contains(hash), let proposal = consensus.proposal(hash), !insert(hash, proposal) { return .invalid }
    guard let block = blocks[hash], let parent = blocks[block.header.parentHash] else { return nil }
    if block.header.historyRoot != parent.history.root { return .invalid }
    return ordering.verdict(
      on: block, isCandidate: block.header.isCandidate(under: committee.protocolRules), over: parent, at: now.monotonic)
  }

  /// Adds a proposed block to the tree; false when it is malformed. A block whose parent is unknown is not kept: whoever
  /// needs it asks again when the parent has come.
  mutating func insert(_ hash: Digest, _ proposal: Proposal) -> Bool {
    if blocks.contains(hash) { return true }
    // What is this far ahead of the ledger is fetched when the ledger has caught up. ASYNC-10: a ledger that has every certified
    // state cannot catch up, and the next certificate needs this block.
    let isFar: Bool = proposal.header.height > committed.saturatingAdding(Height(4 * settings.uncommittedMax))
    if isFar, max(commits.committing, consensus.lastStateFinalHeight) > committed { return true }
    insertAncestors(through: proposal.header.parentHash)
    return blocks.add(hash, proposal)
  }

  /// ASYNC-10: consensus announces a block once. Those that were left out while the ledger was behind are taken from it again.
  private mutating func insertAncestors(through hash: Digest) {
    var missing: [(hash: Digest, proposal: Proposal)] = []
    var current: Digest = hash
    while !blocks.contains(current) {
      guard let proposal = consensus.proposal(current), proposal.header.height > committed else { return }
      missing.append((current, proposal))
      current = proposal.header.parentHash
    }
    for (hash, proposal) in missing.reversed() {
      guard insert(hash, proposal), blocks.contains(hash) else { return }
    }
  }
}
