// From a client's transaction to a proposal that voters can check: submission, verification, cuts and verdicts.

import Clearing
import Consensus
import Execution
import Gossip
import Ledger
public import Primitives
import Threshold
import Wire

extension Replica {
  mutating func submit(
    _ bytes: [UInt8], _ input: TransactionInput, ticket: UInt64, isMoreComing: Bool, at now: Moment,
    into effects: inout [Effect]
  ) {
    if isNew(input.hash, ticket: ticket, into: &effects) {
      let isRepeated: Bool = lanes.hasTaken(hash: input.hash)
      let hasRoom: Bool = tickets.count < Self.waitingTransactionsMax
      if isRepeated || outbox.uncommitted.contains(input.hash),
        let answer = uncommittedReceipt(of: input.hash, for: ticket)
      {
        effects.append(answer)
      } else if index == nil {
        return forward(bytes, input.hash, ticket: ticket, at: now, into: &effects)
      } else if hasRoom, isRepeated, lanes.isPending(bytes) {
        // ANSWER-1: it came from an observer, or before a restart.
        tickets[input.hash] = [ticket]
      } else if hasRoom, lanes.canAccept(bytes: bytes.count) {
        // One that is in the ledger is ordered once more, and its receipt says that the nonce was used (D8).
        if isRepeated { lanes.allowRepetition(of: input.hash) }
        tickets[input.hash] = [ticket]
        submitted[input.hash] = input
        return stepLanes(.submit(transaction: bytes, isMoreComing: isMoreComing), at: now)
      } else {
        effects.append(decline(input.hash, ticket: ticket, .backPressure))
      }
    }
    // The lane waits for the last of those that came together, which this may be.
    if !isMoreComing, index != nil { stepLanes(.tick, at: now) }
  }

  /// ANSWER-1: whether this node took the transaction before, so that it may execute or have executed.
  public func mayExecute(_ transaction: Digest) -> Bool {
    tickets[transaction] != nil || released.contains(transaction) || lanes.hasTaken(hash: transaction)
      || outbox.uncommitted.contains(transaction)
  }

  /// ANSWER-1: the answer to a submission that this node does not take. Every refusal of a transaction comes from here.
  func decline(_ transaction: Digest, ticket: UInt64, _ refusal: Refusal) -> Effect {
    mayExecute(transaction) ? .undecided(ticket: ticket) : .refused(ticket: ticket, refusal)
  }

  /// ANSWER-2: the receipt of a transaction that is final here, where the host cannot find it in the ledger yet.
  private func uncommittedReceipt(of transaction: Digest, for ticket: UInt64) -> Effect? {
    for hash in finalChain {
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
    guard var waiting = tickets[transaction] else { return true }
    if waiting.count < Self.waitersMax {
      waiting.append(ticket)
      tickets[transaction] = waiting
    } else {
      effects.append(.undecided(ticket: ticket))
    }
    return false
  }

  /// D1, E4: what has lost its place goes into the lane again, as there is room. It is not refused, for it may yet be ordered
  /// where it was; the engine executes nothing twice (D8).
  mutating func sealStranded(at now: Moment, into effects: inout [Effect]) {
    guard !stranded.isEmpty else { return }
    while let bytes = stranded.first, lanes.canAccept(bytes: bytes.count) {
      stranded.removeFirst()
      if Mutant.has(.resealedTransactionRefused) {
        let waiting: [UInt64] = tickets.removeValue(forKey: TransactionCheck.hash(of: bytes)) ?? []
        effects += waiting.map { .refused(ticket: $0, .backPressure) }
      }
      if !lanes.hasTaken(bytes) { stepLanes(.submit(transaction: bytes, isMoreComing: true), at: now) }
    }
    if stranded.isEmpty { stranded = [] }
    stepLanes(.tick, at: now)
  }

  mutating func refuse(_ transaction: Digest, into effects: inout [Effect]) {
    submitted[transaction] = nil
    for ticket in tickets.removeValue(forKey: transaction) ?? [] {
      effects.append(decline(transaction, ticket: ticket, .backPressure))
    }
  }

  /// A batch is executable once its transactions are checked. Those of this node's own clients were checked when they
  /// came, so its own batches cost nothing here.
  mutating func verify(_ batch: LaneBatch, hash: Digest, into effects: inout [Effect]) {
    guard checked[hash] == nil, !verifying.contains(hash) else { return }
    if batch.lane == index {
      // All of them, so that none stays behind where one is missing.
      let inputs = batch.transactions.compactMap { submitted.removeValue(forKey: TransactionCheck.hash(of: $0)) }
      // VER-2: the host may have checked them before this committee took over.
      let rules = committee.protocolRules
      if inputs.count == batch.transactions.count, inputs.allSatisfy({ $0.rules == rules }) {
        checked[hash] = inputs
        return
      }
    }
    verifying.insert(hash)
    effects.append(.verify(batch: hash, batch.transactions, committee.protocolRules))
  }

  /// C2: what this leader proposes over `parent`. Nothing while execution lags too far behind order (C15): the request
  /// stays open and is answered when execution has caught up.
  mutating func propose(in view: View, over parent: Digest, at now: Moment) {
    proposalWanted = (view, parent)
    pacer.proposalRequested()
    insertAncestors(through: parent)
    answerProposal(at: now)
  }

  mutating func answerProposal(at now: Moment) {
    guard !pacer.isHoldingProposal, let (view, parent) = proposalWanted, let parentBlock = blocks[parent] else {
      return
    }
    guard view >= consensus.view else {
      proposalWanted = nil
      return
    }
    // ASYNC-10: a void block repeats its parent's cut and plans no signature. It names the last block's root, so whoever votes
    // for it knows that it is void.
    let last: LastBlock? = consensus.lastBlock(atOrBelow: parent).flatMap { $0.allowsUnlimitedVoidBlocks ? $0 : nil }
    guard let (height, root) = last.map({ ($0.height, $0.stateRoot) }) ?? executedAncestor(of: parent) else { return }
    proposalWanted = nil
    let cut = last == nil ? lanes.cut(over: parentBlock.cut) : parentBlock.cut.repeated
    stepConsensus(
      .proposalContent(
        view: view, parent: parent, cut: cut.wireBytes, executedHeight: height, executedRoot: root,
        historyRoot: parentBlock.history.root, frostPlan: last == nil ? signingPlan(for: view) : []), at: now)
  }

  /// C15: the state that a child of `hash` names. The last certified one, which every voter can check without executing
  /// anything between proposal and vote; the closest executed one when the certified one is too old.
  private func executedAncestor(of hash: Digest) -> (Height, Digest)? {
    guard let height = blocks[hash].map({ $0.header.height + 1 }) else { return nil }
    var closest: (Height, Digest)?
    var current = hash
    while let block = blocks[current], block.header.height + ConsensusLimits.executionLag >= height {
      if let executed = block.executed {
        closest = closest ?? (block.header.height, executed.stateRoot)
        if block.stateCertificate != nil || block.header.height <= committed {
          return (block.header.height, executed.stateRoot)
        }
      }
      current = block.header.parentHash
    }
    return closest
  }

  /// C3: a verdict on a proposed block: at once, or when the data has come.
  mutating func validate(_ hash: Digest, _ proposal: Proposal, at now: Moment) {
    guard insert(hash, proposal) else { return stepConsensus(.verdict(block: hash, .invalid), at: now) }
    guard !verdictsWaiting.contains(hash) else { return }
    if verdictsWaiting.count >= Self.verdictsWaitingMax { forgetVerdict() }
    verdictsWaiting.append(hash)
    retryVerdicts(at: now)
  }

  /// Agreement does not ask again, so what goes is of the leader with the most proposals: whoever makes many that name no
  /// data loses his own.
  private mutating func forgetVerdict() {
    let leaders = verdictsWaiting.map { consensus.proposal($0)?.header.leader }
    let shares = leaders.map { leader in leaders.count { $0 == leader } }
    if let most = shares.max(), let place = shares.firstIndex(of: most) { verdictsWaiting.remove(at: place) }
  }

  mutating func retryVerdicts(at now: Moment) {
    guard !verdictsWaiting.isEmpty else { return }
    var waiting: [Digest] = []
    swap(&waiting, &verdictsWaiting)
    for hash in waiting {
      // What finality has passed needs no vote, and its data may not even exist.
      guard let proposal = consensus.proposal(hash), proposal.header.view > consensus.lastFinalView else { continue }
      if let verdict = verdict(on: hash, at: now) {
        stepConsensus(.verdict(block: hash, verdict), at: now)
      } else {
        verdictsWaiting.append(hash)
      }
    }
  }

  /// Nil while data is missing.
  private mutating func verdict(on hash: Digest, at now: Moment) -> DataVerdict? {
    // A proposal may be asked about before its parent is known here; it joins the tree when the parent has.
    if blocks[hash] == nil, let proposal = consensus.proposal(hash), !insert(hash, proposal) { return .invalid }
    guard let block = blocks[hash], let parent = blocks[block.header.parentHash] else { return nil }
    if block.header.historyRoot != parent.history.root { return .invalid }
    let view = block.header.view
    switch lanes.verdict(block.cut, over: parent.cut, view: view, leader: block.header.leader) {
    case .available: return .available(omission: false)
    case .omission: return .available(omission: true)
    case .invalid: return .invalid
    case .missing(let missing):
      lanes.fetch(missing, from: block.header.leader, at: now.monotonic, into: &laneEffects)
      return nil
    }
  }

  /// Adds a proposed block to the tree; false when it is malformed. A block whose parent is unknown is not kept: whoever
  /// needs it asks again when the parent has come.
  mutating func insert(_ hash: Digest, _ proposal: Proposal, batches: [HeldBatch]? = nil) -> Bool {
    if blocks[hash] != nil { return true }
    // What is this far ahead of the ledger is fetched when the ledger has caught up. ASYNC-10: a ledger that has every certified
    // state cannot catch up, and the next certificate needs this block.
    let isFar: Bool = proposal.header.height > committed.saturatingAdding(Height(4 * settings.uncommittedMax))
    if isFar, max(committing, consensus.lastStateFinalHeight) > committed { return true }
    insertAncestors(through: proposal.header.parentHash)
    guard let parent = blocks[proposal.header.parentHash] else { return true }
    // Else a made-up height would keep the block from being forgotten.
    guard proposal.header.height == parent.header.height + 1 else { return false }
    guard let cut = LaneCut(canonical: proposal.cut) else { return false }
    var history = parent.history
    history.append(hash)
    blocks[hash] = Block(
      hash: hash, proposal: proposal, cut: cut, history: history, batches: batches, executed: nil, certificate: nil,
      stateCertificate: nil)
    return true
  }

  /// ASYNC-10: consensus announces a block once. Those that were left out while the ledger was behind are taken from it again.
  private mutating func insertAncestors(through hash: Digest) {
    var missing: [(hash: Digest, proposal: Proposal)] = []
    var current: Digest = hash
    while blocks.index(forKey: current) == nil {
      guard let proposal = consensus.proposal(current), proposal.header.height > committed else { return }
      missing.append((current, proposal))
      current = proposal.header.parentHash
    }
    for (hash, proposal) in missing.reversed() {
      guard insert(hash, proposal), blocks.index(forKey: hash) != nil else { return }
    }
  }
}
