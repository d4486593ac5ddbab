// What must hold between an anchor's records of its shards, whatever the shards and their checkpoints say.

import ChainModel
import Primitives

struct AnchorAudit {
  let roster: ShardRoster
  let bonds: ShardBonds
  let queues: HomeQueues
  let checkpoints: CheckpointLog
  let payments: VaultPayments

  /// The first contradiction; nil if there is none.
  var finding: String? {
    let shards: [ShardRecord] = roster.all
    for shard in shards {
      guard let flaw = statusFlaw(of: shard) ?? checkpointFlaw(of: shard) ?? moneyFlaw(of: shard) else { continue }
      return "shard \(shard.terms.name) \(flaw)"
    }
    guard roster.directory.active.sorted() == shards.filter(\.status.isActive).map(\.id) else {
      return "the directory misstates the active shards"
    }
    guard (queues.bulletin != nil) == shards.contains(where: { $0.status == .open }) else {
      return "there is a price bulletin without an open shard, or the reverse"
    }
    let isQueued: Bool = shards.allSatisfy { shard in
      shard.queue.allSatisfy { queues.message(shard.id, number: $0) != nil }
    }
    return isQueued && queues.count == shards.reduce(0) { $0 + $1.queue.count }
      ? nil : "the stored messages are not those that no accepted checkpoint has executed"
  }

  private func statusFlaw(of shard: ShardRecord) -> String? {
    let hasClosed: Bool = shard.status != .bonding && shard.status != .open
    guard hasClosed == (shard.closure != nil) else { return "has a closure that its status contradicts" }
    guard !hasClosed || shard.signed == shard.posted else { return "has closed with a checkpoint still to post" }
    guard shard.status.isActive || shard.accepted == shard.posted else { return "is valued before all is decided" }
    return (shard.status == .finished) == (shard.payouts != nil) ? nil : "has payouts that its status contradicts"
  }

  /// From the last accepted checkpoint to the last signed one, they form a chain whose phases match the shard's marks.
  private func checkpointFlaw(of shard: ShardRecord) -> String? {
    guard shard.hasOrderedMarks else { return "has checkpoints out of order" }
    var predecessor: ShardCheckpoint?
    for number in shard.accepted.number...shard.signed.number {
      guard let record = checkpoints.record(shard.id, number: number), let checkpoint = record.checkpoint else {
        return "lacks checkpoint \(number)"
      }
      let phase: CheckpointRecord.Phase =
        if number == shard.accepted.number {
          .accepted
        } else if number > shard.posted.number {
          .signed
        } else {
          record.challenger == nil ? .posted : .challenged
        }
      guard record.phase == phase else { return "has checkpoint \(number) in the wrong phase" }
      if let predecessor, predecessor.hash != checkpoint.predecessor { return "has a fork at checkpoint \(number)" }
      predecessor = checkpoint
    }
    return nil
  }

  private func moneyFlaw(of shard: ShardRecord) -> String? {
    guard shard.hasSoundVault else { return "has paid more than its vault held" }
    guard payments.paidInAll(shard.id) == Int128(shard.vault.paid) else { return "misstates what it has paid" }
    let isBounded: Bool = bonds.all(of: shard.id).allSatisfy {
      $0.bond.amount > 0 && $0.bond.amount <= shard.terms.bond
    }
    return isBounded ? nil : "has a bond outside its terms"
  }
}

extension ShardRecord {
  var hasOrderedMarks: Bool {
    accepted.number <= posted.number && posted.number <= signed.number
      && signed.number - accepted.number <= ShardLimits.undecidedCheckpointsMax
      && accepted.messagesExecuted <= posted.messagesExecuted && posted.messagesExecuted <= signed.messagesExecuted
      && signed.messagesExecuted <= messagesSent
  }

  /// Lost bonds leave a vault only once the payouts are agreed.
  var hasSoundVault: Bool {
    min(vault.deposited, vault.slashed, vault.paid, vault.surplus, vault.balance) >= 0
      && (status == .finished || vault.paid <= vault.deposited && vault.surplus == 0)
  }
}
