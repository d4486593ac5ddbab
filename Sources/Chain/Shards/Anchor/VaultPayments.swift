// How cash leaves a vault: claims under accepted roots (SHARD-7), and the exit from a closed shard (SHARD-11).

import Clearing
import Interchain
import Ledger
import Primitives

struct VaultPayments: StateTables {
  private var paid: Table<ShardAccountKey, TotalRecord> = Table(id: ShardTable.paid, since: 2)
  private var closingMarks: Table<ShardKey, ClosingMarks> = Table(id: ShardTable.closingMarks, since: 2)

  mutating func list(_ visitor: inout some TableVisitor) {
    let listed = (visitor.list(&paid), visitor.list(&closingMarks))
    _ = { Self.requireEveryTable(of: Self.init, in: listed) }
  }

  func paid(_ shard: Digest, owner: AccountID) -> Amount { paid[ShardAccountKey(shard, owner)]?.amount ?? 0 }

  /// To all owners. Scans the table.
  func paidInAll(_ shard: Digest) -> Int128 {
    var sum: Int128 = 0
    paid.forEach { key, _, total in if key.shard == shard { sum += Int128(total.amount) } }
    return sum
  }

  func marks(_ shard: Digest) -> ClosingMarks? { closingMarks[ShardKey(shard)] }

  // MARK: Claims

  /// Pays as much as the allowance permits; the rest stays claimable.
  mutating func claim(
    _ claim: HomeClaim, under record: CheckpointRecord?, from shard: inout ShardRecord, in block: inout AnchorBlock
  ) throws(Rejection) {
    // From `valuing` on, what was sent home is part of the payouts.
    if shard.status != .closed { try shard.requireOpen() }
    guard let record, let checkpoint = record.checkpoint, record.phase != .void else {
      throw Rejection(.unknownCheckpoint)
    }
    guard record.phase == .accepted || Mutant.has(.claimUnderPostedRoot) else { throw Rejection(.tooEarly) }
    // Lost bonds are kept for the payouts.
    let due: Amount = min(unpaid(of: claim.sentHome, to: claim.owner, shard), shard.vault.deposited - shard.vault.paid)
    guard claim.isProven(under: checkpoint.stateRoot) else { throw Rejection(.badProof) }
    guard due > 0 else { throw Rejection(.nothingToClaim) }
    let amount: Amount = min(due, shard.allowance.available(at: block.now))
    let charge = Mutant.has(.claimDrainsAllowance) ? shard.allowance.available(at: block.now) : amount
    guard amount > 0, shard.allowance.take(charge, at: block.now) else { throw Rejection(.overAllowance) }
    try pay(amount, to: claim.owner, from: &shard, in: &block)
  }

  mutating func exit(_ claim: ExitClaim, from shard: inout ShardRecord, in block: inout AnchorBlock) throws(Rejection) {
    guard let root = shard.payouts else { throw Rejection(.tooEarly) }
    guard claim.path.verify(claim.payout.leaf, root: root) else { throw Rejection(.badProof) }
    let due: Amount = min(unpaid(of: claim.payout.entitlement, to: claim.payout.owner, shard), shard.vault.balance)
    guard due > 0 else { throw Rejection(.nothingToClaim) }
    try pay(due, to: claim.payout.owner, from: &shard, in: &block)
  }

  private func unpaid(of total: Amount, to owner: AccountID, _ shard: ShardRecord) -> Amount {
    max(0, total) - (Mutant.has(.claimRepeatable) ? 0 : paid(shard.id, owner: owner))
  }

  private mutating func pay(
    _ amount: Amount, to owner: AccountID, from shard: inout ShardRecord, in block: inout AnchorBlock
  )
    throws(Rejection)
  {
    invariant(amount > 0 && amount <= shard.vault.balance, "a payment reaches beyond its vault")
    try block.house.openAccount(owner)
    block.house.release(amount, to: owner)
    paid.put(TotalRecord(paid(shard.id, owner: owner) + amount), for: ShardAccountKey(shard.id, owner))
    shard.vault.paid += amount
    block.emit(.shardPaid, shard, account: owner, amount: amount)
  }

  // MARK: Valuation

  /// Stores the closing marks when fresh ones come, or those that there are once the verdict period has passed (DOUBT-7).
  mutating func storeMarksIfDue(for shard: inout ShardRecord, in block: borrowing AnchorBlock) {
    invariant(shard.status == .closed && shard.accepted == shard.signed, "a shard is valued before all is decided")
    let isOverdue: Bool = block.now - shard.since >= shard.terms.periods.verdict
    guard isOverdue && !block.house.arePricesContested || block.house.hasNewPrices && block.house.arePricesFresh else {
      return
    }
    let marks: [ClosingMarks.Mark] = block.house.marks.map { ClosingMarks.Mark(instrument: $0.0, price: $0.1) }
    closingMarks.put(ClosingMarks(time: block.house.time, marks: marks), for: ShardKey(shard.id))
    shard.enter(.valuing, at: block.now)
  }

  /// A validator may replace its vote, so that a split among faulty programs can be repaired.
  func vote(for root: SumTree.Node, by key: PublicKey, on shard: inout ShardRecord, in block: inout AnchorBlock)
    throws(Rejection)
  {
    let electorate: Set<PublicKey> = try block.requireValidator(key)
    guard shard.status == .valuing else { throw Rejection(shard.status == .finished ? .alreadyDecided : .tooEarly) }
    guard root.sum >= 0, root.sum <= shard.vault.entered else { throw Rejection(.badAmount) }
    let choice: Digest = ShardRecord.choice(for: root)
    guard shard.payoutVotes.choice(of: key) != choice else { throw Rejection(.alreadyVoted) }
    shard.payoutVotes.cast(choice, by: key, electorate: electorate)
    let choices: Set<Digest> = Set(shard.payoutVotes.votes.map(\.choice))
    shard.payoutCandidates.removeAll { $0 == root || !choices.contains(ShardRecord.choice(for: $0)) }
    shard.payoutCandidates.append(root)
    finishIfAgreed(&shard, in: &block)
  }

  func finishIfAgreed(_ shard: inout ShardRecord, in block: inout AnchorBlock) {
    let votes: Ballot = shard.payoutVotes
    guard let root = shard.payoutCandidates.first(where: { block.hasQuorum(votes, for: ShardRecord.choice(for: $0)) })
    else { return }
    shard.payouts = root
    shard.payoutCandidates = []
    shard.vault.surplus = min(shard.vault.entered - root.sum, shard.vault.balance)
    block.house.forfeit(shard.vault.surplus)
    shard.enter(.finished, at: block.now)
    block.emit(.shardValued, shard, number: shard.accepted.number, amount: root.sum, detail: root.name)
  }
}
