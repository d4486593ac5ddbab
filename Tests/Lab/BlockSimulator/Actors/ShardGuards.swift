// Those who keep a shard honest: the anchor's validators, of whom one lies, and a watcher. They see only the anchor's records
// and the segments that the shard serves.

import Clearing
import Interchain
import Ledger
import Primitives
import Segments
import Shards
import Sodium

final class ShardGuards {
  private let checker: ShardChecker
  private let run: Run
  /// By checkpoint number: what the honest validators hold. Every one of them would compute the same.
  private var followed: [(checkpoint: ShardCheckpoint, records: ShardRecords)]
  private var verdicts: [UInt64: SegmentVerdict] = [:]
  private var payouts: PayoutTree?
  private var watcher: SegmentReplay
  private var suspect: ShardCheckpoint?

  private var anchor: Site { checker.anchor }

  init(_ checker: ShardChecker, run: Run) throws(SegmentFault) {
    (self.checker, self.run) = (checker, run)
    followed = [(checker.terms.genesisCheckpoint, try ShardRecords(genesis: checker.site.network.genesis))]
    watcher = Self.replay(after: followed[0], checker)
  }

  private static func replay(
    after start: (checkpoint: ShardCheckpoint, records: ShardRecords), _ checker: ShardChecker
  ) -> SegmentReplay {
    SegmentReplay(
      genesis: checker.site.network.genesis, records: start.records, after: start.checkpoint,
      period: checker.terms.periods.segment, scheme: checker.site.network.scheme)
  }

  var isInDispute: Bool {
    checker.registry.checkpoint(checker.id, number: checker.accepted.number + 1)?.phase == .challenged
  }

  func act() {
    guard let record = checker.record, !anchor.isHalted else { return }
    for number in record.accepted.number..<record.signed.number {
      guard let entry = checker.registry.checkpoint(checker.id, number: number + 1), let checkpoint = entry.checkpoint
      else { continue }
      follow(checkpoint)
      if entry.phase == .signed { attest(checkpoint, entry) }
      if entry.phase == .posted { watch(checkpoint) }
      if entry.phase == .challenged, number == record.accepted.number { judge(checkpoint, entry) }
    }
    if run.isPrompt(), let plan = NoticePlan(record),
      let notice = plan.action(from: anchor.network.certified(plan.wanted))
    {
      anchor.send(notice.request, by: anchor.watcher)
    }
    if record.status == .valuing { value(record) }
    if record.status == .finished { exit() } else { claim(record) }
  }

  /// Calls `honest` for each of the first three validators that is due to vote, and `liar` at once for the fourth.
  private func poll(_ ballot: Ballot, honest: (Signer) -> Void, liar: (Signer) -> Void) {
    for (seat, validator) in anchor.network.validators.enumerated() where ballot.choice(of: validator.publicKey) == nil
    {
      if seat == 3 { liar(validator) } else if run.isPrompt() { honest(validator) }
    }
  }

  // MARK: Availability

  private func follow(_ checkpoint: ShardCheckpoint) {
    guard checkpoint.number == followed.count, let segment = checker.publications[checkpoint.hash]?.segment,
      let records = try? followed[followed.count - 1].records.following(segment, to: checkpoint)
    else { return }
    followed.append((checkpoint, records))
    guard suspect == nil else { return }
    if run.sometimes(10) { watcher = Self.replay(after: followed[followed.count - 2], checker) }
    if watcher.judge(segment, against: checkpoint) != .valid { suspect = checkpoint }
    // No committee of these runs has a retired key. A resumed anchor has dropped blocks, and has closed its shards.
    let isConfirmed = checker.record?.status != .open || watcher.claims.allSatisfy(anchor.network.confirms)
    run.require(isConfirmed, "SHARD-13", "honest attesters would refuse checkpoint \(checkpoint.number)")
  }

  private func attest(_ checkpoint: ShardCheckpoint, _ entry: CheckpointRecord) {
    let isStored: Bool = checkpoint.number < followed.count
    poll(entry.attestations) {
      if isStored { checker.cast(.attestation, on: checkpoint, by: $0) }
    } liar: {
      checker.cast(.attestation, on: checkpoint, by: $0)
      if !isStored { run.count(.liesByAttesters) }
    }
  }

  // MARK: Disputes

  private func watch(_ checkpoint: ShardCheckpoint) {
    if checkpoint == suspect {
      if run.isPrompt() { anchor.send(ShardAction.challenge(checkpoint.id).request, by: anchor.watcher) }
    } else if run.sometimes(2) {
      anchor.send(ShardAction.challenge(checkpoint.id).request, by: anchor.stranger)
    }
  }

  private func judge(_ checkpoint: ShardCheckpoint, _ entry: CheckpointRecord) {
    guard let publication = checker.publications[checkpoint.hash], let segment = publication.segment else { return }
    if verdicts[checkpoint.number] == nil {
      var replay: SegmentReplay = Self.replay(after: followed[Int(checkpoint.number) - 1], checker)
      verdicts[checkpoint.number] = replay.judge(segment, against: checkpoint)
    }
    guard let verdict = verdicts[checkpoint.number] else { return }
    if case .undecided(let fault) = verdict { return run.violate("SEG-4", "a replay has no verdict: \(fault)") }
    let neverEnds: Bool = checker.options.conduct == .crashesReplay && !publication.isValid
    poll(entry.verdicts) {
      guard !neverEnds, run.step.isMultiple(of: 6) || !run.sometimes(15) else { return run.count(.replaysCrashed) }
      checker.cast(verdict == .valid ? .valid : .invalid, on: checkpoint, by: $0)
    } liar: {
      checker.cast(verdict == .valid ? .invalid : .valid, on: checkpoint, by: $0)
      run.count(.liesByAttesters)
    }
  }

  // MARK: Payments

  /// Claims under accepted roots. Before the calm phase also again, and under roots that are only posted.
  private func claim(_ record: ShardRecord) {
    let number: Int = Int(run.dice.chance(25) ? record.posted.number : record.accepted.number)
    guard number < followed.count, record.status != .valuing, run.dice.chance(50) else { return }
    let (checkpoint, records): (ShardCheckpoint, ShardRecords) = followed[number]
    for (owner, total) in records.sentHome
    where total > checker.registry.paid(checker.id, owner: owner) || run.sometimes(20) {
      guard var claim = records.claim(for: owner, under: checkpoint) else { continue }
      anchor.relay(ShardAction.claim(claim).request, by: anchor.watcher)
      guard run.sometimes(20) else { continue }
      claim.sentHome += 1
      anchor.send(
        ShardAction.claim(claim).request, by: anchor.stranger, as: Site.Attack("SHARD-7", "an inflated claim"))
    }
  }

  private func value(_ record: ShardRecord) {
    guard let marks = checker.registry.closingMarks(checker.id) else { return }
    let tree: PayoutTree =
      payouts
      ?? ExitValuation(
        shard: checker.id, records: followed[Int(record.accepted.number)].records, marks: marks,
        unexecuted: record.queue.compactMap { checker.registry.message(checker.id, number: $0) },
        entered: record.vault.entered
      ).payouts
    payouts = tree
    poll(record.payoutVotes) {
      anchor.send(ShardAction.payouts(shard: checker.id, root: tree.root).request, by: $0)
    } liar: {
      let own: PayoutTree = PayoutTree(shard: checker.id, entitlements: [$0.account: record.vault.balance])
      anchor.send(ShardAction.payouts(shard: checker.id, root: own.root).request, by: $0)
      run.count(.liesByAttesters)
    }
  }

  private func exit() {
    for payout in payouts?.payouts ?? []
    where payout.entitlement > checker.registry.paid(checker.id, owner: payout.owner) {
      guard var claim = payouts?.claim(for: payout.owner), run.isPrompt() else { continue }
      for _ in 0..<2 { anchor.send(ShardAction.exit(claim).request, by: anchor.watcher) }
      claim.payout.owner = anchor.stranger.account
      anchor.send(
        ShardAction.exit(claim).request, by: anchor.stranger, as: Site.Attack("SHARD-11", "another owner's exit"))
    }
  }
}
