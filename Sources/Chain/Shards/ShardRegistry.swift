// The anchor's side of the shard protocol (docs/spec/networks/shards.md). It hands each request to the part that owns its
// records, and moves each shard through its statuses. It executes nothing of a shard and trusts nothing that one says.
//
// Money comes home as cumulative totals, and not as packets. So nothing is in transit at a closure, and a claim that
// fails blocks no other. A shard has no links, because a sponsor would pay on a certificate that can be reverted. It
// takes its margins and fees from the anchor, or its committee could take its traders' money with valid blocks.
//
// A backlog pauses the halt clock, because traders and false challengers can cause one and must not cost an honest
// committee its bonds. The pause is bounded, or a committee could buy censorship for ever.

@_exported public import ChainModel
public import Clearing
public import Interchain
public import Ledger
public import Primitives

public struct ShardRegistry: StateTables, ShardReader {
  private var roster: ShardRoster = ShardRoster()
  private var bonds: ShardBonds = ShardBonds()
  private var queues: HomeQueues = HomeQueues()
  private var checkpoints: CheckpointLog = CheckpointLog()
  private var payments: VaultPayments = VaultPayments()
  private var histories: Table<SingletonKey, PriceHistory> = Table(id: ShardTable.priceHistory, since: 3)

  public mutating func list(_ visitor: inout some TableVisitor) {
    let listed = (
      visitor.list(&roster), visitor.list(&bonds), visitor.list(&queues), visitor.list(&checkpoints),
      visitor.list(&payments), visitor.list(&histories)
    )
    _ = { Self.requireEveryTable(of: Self.init, in: listed) }
  }
}

// MARK: - Reading

extension ShardRegistry {
  /// Empty tables. The unused parameter keeps the synthesized initializers.
  public init(_: Void = ()) { self.init() }

  public var directory: ShardDirectory { roster.directory }
  public var bulletin: PriceBulletin? { queues.bulletin }

  public func shard(_ id: Digest) -> ShardRecord? { roster.shard(id) }
  public func proposal(_ terms: Digest) -> ShardProposal? { roster.proposal(terms) }
  public func checkpoint(_ id: Digest, number: UInt64) -> CheckpointRecord? { checkpoints.record(id, number: number) }
  public func message(_ id: Digest, number: UInt64) -> HomeMessage? { queues.message(id, number: number) }
  public func bond(_ id: Digest, key: PublicKey) -> ShardBond? { bonds.bond(id, key: key) }
  /// Ascending by key. Scans the bonds of all shards.
  public func bonds(of id: Digest) -> [(key: PublicKey, bond: ShardBond)] { bonds.all(of: id) }
  public func paid(_ id: Digest, owner: AccountID) -> Amount { payments.paid(id, owner: owner) }
  public func closingMarks(_ id: Digest) -> ClosingMarks? { payments.marks(id) }

  /// The first contradiction among the records between two blocks; nil if there is none. Scans their tables.
  public var inconsistency: String? {
    AnchorAudit(roster: roster, bonds: bonds, queues: queues, checkpoints: checkpoints, payments: payments).finding
  }

  /// All vaults, bonds and stakes. Scans their tables.
  public var escrowed: Int128 {
    roster.vaultBalances + bonds.total + checkpoints.stakes { roster.shard($0)?.terms.stake ?? 0 }
  }
}

// MARK: - Requests

extension ShardRegistry {
  /// The caller rolls the tables back if this throws.
  public mutating func run(
    _ request: PortRequest, from sender: PortSender, in context: InterchainContext, house: inout HousePort
  ) throws(Rejection) {
    let action: ShardAction = try request.decode(ShardAction.self)
    try AnchorBlock.lend(&house, in: context) { block throws(Rejection) in try run(action, from: sender, in: &block) }
  }

  private mutating func run(_ action: ShardAction, from sender: PortSender, in block: inout AnchorBlock)
    throws(Rejection)
  {
    switch action {
    case .register(let terms):
      if let admitted = try roster.register(terms, by: sender.key, in: &block) { checkpoints.begin(admitted) }
    case .approve(let terms):
      if let admitted = try roster.approve(terms, by: sender.key, in: &block) { checkpoints.begin(admitted) }
    default:
      guard var shard = action.shard.flatMap(roster.shard) else { throw Rejection(.unknownShard) }
      try run(action, from: sender, on: &shard, in: &block)
      roster.store(shard)
    }
  }

  private mutating func run(
    _ action: ShardAction, from sender: PortSender, on shard: inout ShardRecord, in block: inout AnchorBlock
  ) throws(Rejection) {
    switch action {
    case .register, .approve, .sendHome: throw Rejection(.unknownShard)
    case .bond:
      try bonds.post(for: shard, by: sender, in: &block)
      openIfBonded(&shard, in: &block)
    case .unbond:
      guard bonds.bond(shard.id, key: sender.key) != nil else { throw Rejection(.notBonded) }
      let isServing: Bool = shard.status == .open || shard.status == .closed
      if isServing, checkpoints.isLiable(sender.key, for: shard) { throw Rejection(.bondLocked) }
      bonds.release(sender.key, from: shard, in: &block)
    case .deposit(_, let amount): try queues.deposit(amount, from: sender, to: &shard, in: &block)
    case .force(_, let subAccount, let forced):
      try queues.force(forced, subAccount: subAccount, from: sender, to: &shard, in: &block)
    case .notice(_, let number, let proof): try queues.giveNotice(of: number, proof: proof, to: &shard, in: block)
    case .sign(let checkpoint): try checkpoints.sign(checkpoint, by: sender.key, for: &shard, bonds: &bonds, in: &block)
    case .attest(let id): try checkpoints.attest(id, by: sender.key, for: &shard, in: &block)
    case .challenge(let id): try checkpoints.challenge(id, by: sender.account, for: &shard, in: &block)
    case .verdict(let id, let isValid):
      try checkpoints.judge(id, isValid: isValid, by: sender.key, for: shard, in: block)
    case .claim(let claim):
      try payments.claim(claim, under: checkpoints.record(shard.id, number: claim.checkpoint), from: &shard, in: &block)
    case .payouts(_, let root): try payments.vote(for: root, by: sender.key, on: &shard, in: &block)
    case .exit(let claim): try payments.exit(claim, from: &shard, in: &block)
    }
  }

  private mutating func openIfBonded(_ shard: inout ShardRecord, in block: inout AnchorBlock) {
    guard shard.status == .bonding, bonds.hasBondedQuorum(shard.terms.genesisCheckpoint) else { return }
    shard.enter(.open, at: block.now)
    queues.announce((block.house.listings + block.house.restrictions).map(MarketUpdate.listing), to: &shard, in: &block)
  }
}

// MARK: - The end of a block

extension ShardRegistry {
  /// Decides at most one checkpoint of each active shard.
  public mutating func endBlock(in context: InterchainContext, house: inout HousePort) {
    guard roster.isInUse else { return }
    AnchorBlock.lend(&house, in: context) { block in endBlock(&block) }
  }

  private mutating func endBlock(_ block: inout AnchorBlock) {
    recountIfValidatorsChanged(in: &block)
    let active: [Digest] = roster.directory.active
    let updates: [MarketUpdate] = active.isEmpty ? [] : block.house.marketUpdates
    var isAnyOpen: Bool = false
    for id in active {
      guard var shard = roster.shard(id) else { continue }
      advance(&shard, updates: updates, in: &block)
      isAnyOpen = isAnyOpen || shard.status == .open
      roster.store(shard)
    }
    queues.updateBulletin(isNeeded: isAnyOpen, in: block)
    updateHistory(isNeeded: isAnyOpen, house: block.house)
  }

  /// SHARD-12: it changes with the bulletin, so both describe the same rounds.
  private mutating func updateHistory(isNeeded: Bool, house: borrowing HousePort) {
    guard isNeeded else {
      histories.remove(SingletonKey())
      return
    }
    let stored = house.hasNewPrices ? nil : histories[SingletonKey()]
    guard var history = stored ?? house.priceHistory else { return }
    // GOV-8: a listing must not reach a shard before its underlying.
    history.amendments = house.sharedAmendments
    if stored == nil || stored?.amendments != history.amendments { histories.put(history, for: SingletonKey()) }
  }

  /// Votes that were too few may be a quorum of a new committee, in which nobody would vote again.
  private mutating func recountIfValidatorsChanged(in block: inout AnchorBlock) {
    guard let admitted = roster.followValidators(in: &block) else { return }
    for shard in admitted { checkpoints.begin(shard) }
    for entry in roster.directory.shards {
      guard var shard = roster.shard(entry.id) else { continue }
      if shard.status == .open { checkpoints.postAttested(&shard, in: &block) }
      if shard.status == .valuing { payments.finishIfAgreed(&shard, in: &block) }
      roster.store(shard)
    }
  }

  private mutating func advance(_ shard: inout ShardRecord, updates: [MarketUpdate], in block: inout AnchorBlock) {
    if shard.status != .closed { shard.follow(anchorKey: block.context.groupKey) }
    if shard.status == .bonding {
      if block.context.hasResumed { return abandon(&shard, .anchorResumed, in: &block) }
      if block.now - shard.since >= ShardLimits.bondingPeriod { abandon(&shard, .unbonded, in: &block) }
      return
    }
    // The valuation of a closed shard needs the settlement prices, but no new listings.
    queues.announce(shard.status == .open ? updates : updates.filter(\.isSettlement), to: &shard, in: &block)
    if block.context.hasResumed {
      checkpoints.restartPeriods(of: shard, in: block)
      if shard.status == .open { close(&shard, .anchorResumed, in: &block) }
    }
    decideNextCheckpoint(of: &shard, in: &block)
    if shard.status == .open { supervise(&shard, in: &block) }
    if shard.status == .closed, shard.accepted == shard.posted {
      payments.storeMarksIfDue(for: &shard, in: block)
      let owesPenalty = shard.owesHaltPenalty || Mutant.has(.haltPenaltyIgnoresRekey) && shard.closure == .halted
      if shard.status == .valuing, owesPenalty { punishHalt(of: &shard, in: &block) }
    }
  }

  /// SHARD-7, SHARD-9
  private mutating func decideNextCheckpoint(of shard: inout ShardRecord, in block: inout AnchorBlock) {
    guard let decision = checkpoints.decision(for: shard, in: block) else { return }
    let number: UInt64 = shard.accepted.number + 1
    switch decision {
    case .accepted:
      let oldest: UInt64 = shard.accepted.messagesExecuted
      checkpoints.acceptNext(&shard, in: &block)
      queues.forget(oldest..<shard.accepted.messagesExecuted, of: shard.id)
      if shard.status == .closed { shard.since = block.now }
    case .invalid(let signers, let challenger):
      if !Mutant.has(.signersNotSlashed) { bonds.slash(signers, .everything, number: number, of: &shard, in: &block) }
      // Counted by signers, so that those who have lost their bonds by signing twice do not reduce it.
      let reward: Amount = min(shard.terms.bond / 10 * Amount(signers.count), shard.vault.slashed)
      shard.vault.slashed -= reward
      block.house.release(reward, to: challenger)
      checkpoints.void(after: shard.accepted, of: &shard, in: &block)
      close(&shard, .invalid, in: &block)
    case .undecided(let signers):
      bonds.slash(signers, .tenth, number: number, of: &shard, in: &block)
      checkpoints.void(after: shard.accepted, of: &shard, in: &block)
      close(&shard, .undecided, in: &block)
    }
  }

  /// SHARD-3, SHARD-10
  private mutating func supervise(_ shard: inout ShardRecord, in block: inout AnchorBlock) {
    queues.tickIfDue(&shard, in: &block)
    shard.haltClock.setPaused(shard.isCongested, at: block.now)
    if let closure = shard.haltClock.closure(at: block.now), !Mutant.has(.shardHaltIgnored) {
      close(&shard, closure, in: &block)
    } else if shard.queue.count >= ShardLimits.messagesMax {
      close(&shard, .congested, in: &block)
    }
  }

  /// The penalty waits until all is decided, because an invalid checkpoint can name any committee.
  private mutating func punishHalt(of shard: inout ShardRecord, in block: inout AnchorBlock) {
    let last: UInt64 = shard.accepted.number
    let committee: [PublicKey] = checkpoints.record(shard.id, number: last)?.checkpoint?.committee ?? []
    bonds.slash(
      committee, Mutant.has(.haltTakesWholeBond) ? .everything : .tenth, number: last + 1, of: &shard, in: &block)
  }

  /// A reversal also replaces the reason of an earlier closure.
  private mutating func close(_ shard: inout ShardRecord, _ closure: ShardClosure, in block: inout AnchorBlock) {
    checkpoints.void(after: shard.posted, of: &shard, in: &block)
    if shard.status != .closed { block.emit(.shardClosed, shard, number: shard.posted.number) }
    shard.enter(.closed, at: block.now)
    shard.closure = closure
    shard.haltClock = HaltClock()
  }

  /// Ends a shard that never opened, and so has an empty vault.
  private func abandon(_ shard: inout ShardRecord, _ closure: ShardClosure, in block: inout AnchorBlock) {
    shard.enter(.finished, at: block.now)
    shard.closure = closure
    shard.payouts = SumTree().root
    block.emit(.shardClosed, shard)
  }
}

extension MarketUpdate {
  fileprivate var isSettlement: Bool { if case .settlement = self { true } else { false } }
}
