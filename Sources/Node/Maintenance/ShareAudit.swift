// The checks of `novation doctor` on the group key: this validator's share, spare holders, and the age of certificates.

import APIModel
import Execution
import Ledger
import Node
import Primitives
import Sodium
import Storage
import Threshold
import Wire

enum ShareAudit {
  private static let seeStatus: String = "`novation validator status` on a running validator shows who holds a share."

  /// The key schedule after the ledger's newest block.
  static func schedule(in store: LMDBStore) throws -> KeySchedule.Record? {
    try store.record(table: SystemTables().keys.id, key: SystemKey().wireBytes).map {
      try WireReader.decode(KeyScheduleRecord.self, from: $0).schedule
    }
  }

  /// Checks the `shares` file against the active keys. Nil for a node that needs no share.
  static func share(in file: SecretsFile, of identity: PublicKey, schedule: KeySchedule.Record) -> Finding? {
    guard let keys = schedule.active, let index = schedule.holders.keys.firstIndex(of: identity) else { return nil }
    var detail: String = "\(file.path) has no usable share of epoch \(keys.epoch)"
    do {
      let keeper: ShareKeeper = try file.load()
      if let share = keeper.share(of: keys.epoch),
        share.timesBase() == keys.verificationShare(of: Participant(index + 1))
      {
        return Finding(check: "share", state: .fine, detail: "epoch \(keys.epoch), matches the group key")
      }
      // Shares are written before the ledger, and a restored ledger is older than the file.
      if let newest = keeper.epochs.max(), newest > keys.epoch, !keeper.epochs.contains(keys.epoch),
        newest != schedule.pending?.epoch
      {
        return Finding(check: "share", state: .fine, detail: "epoch \(newest), which the ledger has not reached yet")
      }
    } catch {
      detail = "\(error)"
    }
    return Finding(
      check: "share", state: .warning, detail: detail,
      advice:
        "Run the node. If \(keys.threshold) other validators still hold their shares, they repair this one within "
        + "seconds; otherwise `novation status` says what to do. Stop no other validator before `novation validator safe-to-stop` allows it."
    )
  }

  /// A warning if the newest blocks of the ledger have no group certificate.
  static func certificates(in store: LMDBStore, head: LedgerHead) throws -> Finding? {
    guard let height = try store.latestCertificate()?.height, height < head.height else { return nil }
    // A block that was pruned is older than all that are kept.
    let age: Int64? = try store.block(at: height).flatMap { head.timestamp.subtracting($0.timestamp) }
    guard age ?? .max >= ShareReport.staleAfter, head.height - height > 4 else { return nil }
    return Finding(
      check: "signing", state: .warning,
      detail: "certificates are stale: the group signed none of the last \(head.height - height) blocks",
      advice: seeStatus)
  }

  /// What a running validator knows of the other holders. Nil for an observer.
  static func holders(in status: StatusDocument) -> Finding? {
    guard let shares = status.shares, let holders = shares.holders, let threshold = shares.threshold else { return nil }
    let detail: String = "\(holders) validators hold a share, \(threshold) must sign"
    if let lost = status.warnings.first(where: { $0.hasPrefix(ShareReport.lostKeyPrefix) }) {
      return Finding(check: "holders", state: .warning, detail: lost)
    }
    guard shares.noSpare else { return Finding(check: "holders", state: .fine, detail: detail) }
    return Finding(
      check: "holders", state: .warning, detail: "no spare share holder: " + detail,
      advice: "Stop no validator, start those that are down, and repair any cut links. " + seeStatus)
  }
}
