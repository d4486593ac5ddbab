// A checkpoint's way from its first signature to its acceptance or reversal (SHARD-4, SHARD-6 to SHARD-9).

import Clearing
import Ledger
import Primitives

struct CheckpointLog: StateTables {
  /// What has become of the checkpoint after the last accepted one.
  enum Decision {
    case accepted
    case invalid(signers: [PublicKey], challenger: AccountID)
    case undecided(signers: [PublicKey])
  }

  private var records: Table<ShardNumberKey, CheckpointRecord> = Table(id: ShardTable.checkpoints, since: 2)

  mutating func list(_ visitor: inout some TableVisitor) {
    let listed = visitor.list(&records)
    _ = { Self.requireEveryTable(of: Self.init, in: listed) }
  }

  func record(_ shard: Digest, number: UInt64) -> CheckpointRecord? { records[ShardNumberKey(shard, number)] }

  /// Scans the table.
  func stakes(_ stake: (Digest) -> Amount) -> Int128 {
    var sum: Int128 = 0
    records.forEach { key, _, record in if record.phase == .challenged { sum += Int128(stake(key.shard)) } }
    return sum
  }

  /// Whether the key has signed, or may yet sign, a checkpoint that is not decided.
  func isLiable(_ key: PublicKey, for shard: ShardRecord) -> Bool {
    (shard.accepted.number...shard.signed.number).contains {
      record(shard.id, number: $0)?.checkpoint?.committee.contains(key) == true
    }
  }

  mutating func begin(_ shard: ShardRecord) {
    let genesis: CheckpointRecord = CheckpointRecord(.accepted, checkpoint: shard.terms.genesisCheckpoint)
    records.put(genesis, for: ShardNumberKey(shard.id, 0))
  }

  // MARK: Signatures

  mutating func sign(
    _ checkpoint: ShardCheckpoint, by key: PublicKey, for shard: inout ShardRecord, bonds: inout ShardBonds,
    in block: inout AnchorBlock
  ) throws(Rejection) {
    let predecessor: ShardCheckpoint = try predecessor(of: checkpoint.number, in: shard)
    guard predecessor.committee.contains(key) else { throw Rejection(.notAuthorized) }
    guard bonds.bond(shard.id, key: key) != nil else { throw Rejection(.notBonded) }
    var record: CheckpointRecord = record(shard.id, number: checkpoint.number) ?? CheckpointRecord(.signing)
    let hash: Digest = checkpoint.hash
    let earlier: Digest? = record.signatures.choice(of: key)
    if let earlier, earlier != hash {
      if Mutant.has(.doubleCheckpointUnpunished) { throw Rejection(.alreadyVoted) }
      return bonds.slash([key], .everything, number: checkpoint.number, of: &shard, in: &block)
    }
    try check(checkpoint, after: predecessor, in: shard, time: block.house.time)
    record.signatures.cast(hash, by: key, electorate: Set(predecessor.committee))
    let signers: Int = bonds.countBonded(record.signatures.voters(for: hash), of: shard.id)
    if record.phase == .signing, signers >= predecessor.quorum || Mutant.has(.checkpointWithoutQuorum) {
      // Otherwise a committee could hand over to keys that have nothing to lose, and withdraw its own bonds.
      guard bonds.hasBondedQuorum(checkpoint) else { throw Rejection(.notBonded) }
      record.phase = .signed
      record.checkpoint = checkpoint
      shard.signed = CheckpointMark(checkpoint)
      block.emit(.checkpointSigned, shard, number: checkpoint.number, detail: hash)
    } else if earlier != nil {
      throw Rejection(.alreadyVoted)
    }
    records.put(record, for: ShardNumberKey(shard.id, checkpoint.number))
  }

  private func predecessor(of number: UInt64, in shard: ShardRecord) throws(Rejection) -> ShardCheckpoint {
    if shard.status != .closed || number > shard.signed.number { try shard.requireOpen() }
    guard number > shard.accepted.number else { throw Rejection(.alreadyDecided) }
    guard let predecessor = record(shard.id, number: number - 1)?.checkpoint else { throw Rejection(.outOfSequence) }
    guard number - shard.accepted.number <= ShardLimits.undecidedCheckpointsMax else { throw Rejection(.limitReached) }
    return predecessor
  }

  /// All that the anchor can tell without the segment.
  private func check(
    _ checkpoint: ShardCheckpoint, after predecessor: ShardCheckpoint, in shard: ShardRecord, time: Timestamp
  ) throws(Rejection) {
    guard checkpoint.predecessor == predecessor.hash, checkpoint.height > predecessor.height,
      checkpoint.time >= predecessor.time, checkpoint.messagesExecuted >= predecessor.messagesExecuted,
      checkpoint.messagesExecuted <= shard.messagesSent, ShardCheckpoint.isCommittee(checkpoint.committee)
    else { throw Rejection(.badCheckpoint) }
    guard checkpoint.time <= time.saturatingAdding(ShardLimits.clockSkew) else { throw Rejection(.tooEarly) }
  }

  // MARK: Posting

  mutating func attest(_ id: CheckpointID, by key: PublicKey, for shard: inout ShardRecord, in block: inout AnchorBlock)
    throws(Rejection)
  {
    let electorate: Set<PublicKey> = try block.requireValidator(key)
    try shard.requireOpen()
    var record: CheckpointRecord = try record(named: id)
    guard record.phase == .signed else { throw Rejection(.alreadyDecided) }
    guard record.attestations.choice(of: key) == nil else { throw Rejection(.alreadyVoted) }
    record.attestations.cast(Ballot.yes, by: key, electorate: electorate)
    records.put(record, for: ShardNumberKey(id.shard, id.number))
    postAttested(&shard, in: &block)
  }

  /// Posts, in order, the checkpoints that a quorum has attested.
  mutating func postAttested(_ shard: inout ShardRecord, in block: inout AnchorBlock) {
    while var record = record(shard.id, number: shard.posted.number + 1), record.phase == .signed,
      let checkpoint = record.checkpoint,
      block.hasQuorum(record.attestations, for: Ballot.yes) || Mutant.has(.postedWithoutQuorum)
    {
      record.phase = .posted
      record.postedAt = periodStart(of: checkpoint.number, in: shard, notBefore: block.now)
      records.put(record, for: ShardNumberKey(shard.id, checkpoint.number))
      shard.posted = CheckpointMark(checkpoint)
      shard.haltClock.answer(messagesExecuted: checkpoint.messagesExecuted)
      block.emit(.checkpointPosted, shard, number: checkpoint.number, detail: checkpoint.hash)
    }
  }

  /// SHARD-7: a watcher replays in order, so a burst of heavy segments must not use up the period of the next.
  private func periodStart(of number: UInt64, in shard: ShardRecord, notBefore now: Timestamp) -> Timestamp {
    guard let before = record(shard.id, number: number - 1), before.phase != .accepted,
      let load = before.checkpoint?.load
    else { return now }
    let perMillionth: Timestamp = shard.terms.periods.challenge / ShardLimits.replaysPerChallengePeriod / 1_000_000
    return max(now, before.postedAt + perMillionth * Timestamp(min(load, ShardLimits.loadMax)))
  }

  // MARK: Disputes

  mutating func challenge(
    _ id: CheckpointID, by account: AccountID, for shard: inout ShardRecord, in block: inout AnchorBlock
  )
    throws(Rejection)
  {
    var record: CheckpointRecord = try record(named: id)
    switch record.phase {
    case .signing, .signed: throw Rejection(.tooEarly)
    case .challenged: throw Rejection(.alreadyExists)
    case .accepted, .void: throw Rejection(.alreadyDecided)
    case .posted: break
    }
    try block.house.pay(shard.terms.stake, from: account, for: .stake)
    record.phase = .challenged
    record.challenger = account
    record.disputedAt = block.now
    records.put(record, for: ShardNumberKey(id.shard, id.number))
    shard.challenges += 1
    block.emit(
      .checkpointChallenged, shard, number: id.number, account: account, amount: shard.terms.stake, detail: id.hash)
  }

  /// Verdicts are counted at the end of the block.
  mutating func judge(
    _ id: CheckpointID, isValid: Bool, by key: PublicKey, for shard: ShardRecord, in block: borrowing AnchorBlock
  )
    throws(Rejection)
  {
    let electorate: Set<PublicKey> = try block.requireValidator(key)
    var record: CheckpointRecord = try record(named: id)
    guard record.phase != .accepted, record.phase != .void else { throw Rejection(.alreadyDecided) }
    guard record.phase == .challenged, id.number == shard.accepted.number + 1 else { throw Rejection(.tooEarly) }
    guard record.verdicts.choice(of: key) == nil else { throw Rejection(.alreadyVoted) }
    record.verdicts.cast(isValid ? Ballot.yes : Ballot.no, by: key, electorate: electorate)
    records.put(record, for: ShardNumberKey(id.shard, id.number))
  }

  private func record(named id: CheckpointID) throws(Rejection) -> CheckpointRecord {
    guard let record = record(id.shard, number: id.number), record.checkpoint?.hash == id.hash else {
      throw Rejection(.unknownCheckpoint)
    }
    return record
  }

  // MARK: Decisions

  /// Nil while the next checkpoint has to wait.
  func decision(for shard: ShardRecord, in block: borrowing AnchorBlock) -> Decision? {
    guard shard.posted.number > shard.accepted.number, let record = record(shard.id, number: shard.accepted.number + 1)
    else { return nil }
    guard let challenger = record.challenger, !Mutant.has(.acceptedWhileChallenged) else {
      let isDue: Bool = block.now - record.postedAt >= shard.terms.periods.challenge
      return isDue || Mutant.has(.acceptedBeforeWindow) ? .accepted : nil
    }
    func isDecided(_ choice: Digest) -> Bool {
      block.hasQuorum(record.verdicts, for: choice)
        || Mutant.has(.verdictWithoutQuorum) && !record.verdicts.voters(for: choice).isEmpty
    }
    if isDecided(Ballot.yes) { return .accepted }
    if isDecided(Ballot.no) { return .invalid(signers: record.signers, challenger: challenger) }
    return block.now - record.disputedAt >= shard.terms.periods.verdict ? .undecided(signers: record.signers) : nil
  }

  mutating func acceptNext(_ shard: inout ShardRecord, in block: inout AnchorBlock) {
    let number: UInt64 = shard.accepted.number + 1
    guard var record = record(shard.id, number: number), let checkpoint = record.checkpoint else {
      return invariant(false, "a checkpoint was accepted that nobody signed")
    }
    invariant(
      record.phase == .challenged
        ? block.hasQuorum(record.verdicts, for: Ballot.yes)
        : record.phase == .posted && block.now - record.postedAt >= shard.terms.periods.challenge,
      "a checkpoint is accepted without a verdict or a whole challenge period")
    if record.phase == .challenged { block.house.forfeit(shard.terms.stake) }
    record.phase = .accepted
    records.put(record, for: ShardNumberKey(shard.id, number))
    shard.accepted = CheckpointMark(checkpoint)
    if number >= ShardLimits.acceptedCheckpointsKept {
      records.remove(ShardNumberKey(shard.id, number - ShardLimits.acceptedCheckpointsKept))
    }
    // A dispute over the successor could not begin before now.
    if self.record(shard.id, number: number + 1)?.phase == .challenged {
      records.update(ShardNumberKey(shard.id, number + 1)) { $0.disputedAt = block.now }
    }
    block.emit(.checkpointAccepted, shard, number: number, detail: checkpoint.hash)
  }

  /// Voids all checkpoints after `last`, and returns the stakes against them.
  mutating func void(after last: CheckpointMark, of shard: inout ShardRecord, in block: inout AnchorBlock) {
    invariant(last.number >= shard.accepted.number, "an accepted checkpoint is voided")
    var number: UInt64 = last.number + 1
    while var record = record(shard.id, number: number), record.phase != .void {
      if record.phase == .challenged, let challenger = record.challenger {
        block.house.release(shard.terms.stake, to: challenger)
      }
      if number <= shard.posted.number {
        block.emit(.checkpointReverted, shard, number: number, detail: record.checkpoint?.hash ?? .zero)
      }
      record.phase = .void
      records.put(record, for: ShardNumberKey(shard.id, number))
      number += 1
    }
    shard.signed = last
    shard.posted = last
  }

  /// Gives watchers and validators their whole periods again.
  mutating func restartPeriods(of shard: ShardRecord, in block: borrowing AnchorBlock) {
    for number in shard.accepted.number..<shard.posted.number {
      let start: Timestamp = periodStart(of: number + 1, in: shard, notBefore: block.now)
      records.update(ShardNumberKey(shard.id, number + 1)) {
        $0.postedAt = start
        $0.disputedAt = block.now
      }
    }
  }
}
