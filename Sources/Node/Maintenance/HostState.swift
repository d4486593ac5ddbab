// The newest state of a chain that a host can vouch for itself: that of its ledger, or of one of its own backups (RESUME-12).

import Execution
import Ledger
import Node
import Platform
import Primitives
import Storage

struct HostState {
  /// Nil if the host has nothing after the genesis.
  private(set) var state: ExportedState?
  /// Its description for an export, with what a resumption from it drops.
  private(set) var report: StateReport?
  /// Why something that may be newer was passed over.
  private(set) var warnings: [String] = []

  /// Throws if the node runs. `folder` holds its backups, or is one.
  init(of node: NodeSetup, backups folder: String?, progress: (String) -> Void) throws {
    do {
      try readLedger(of: node)
    } catch let error as StoreError where error.kind == .inUse {
      throw error
    } catch let error as StoreError where error.kind == .missing || error.kind == .otherChain {
      // That is what the backups are for.
    } catch {
      warnings.append("the ledger is passed over: \(Backup.cause(of: error))")
    }
    for backup in backups(in: folder, of: node) where backup.manifest.height > state?.height ?? node.genesis.base {
      do {
        try read(backup, of: node, progress)
      } catch {
        warnings.append("the backup \(backup.directory) is passed over: \(Backup.cause(of: error))")
      }
    }
  }

  private mutating func readLedger(of node: NodeSetup) throws {
    let (state, report) = try StateFile.lastState(of: node)
    self.state = state
    self.report = report
    warnings += report.warnings
  }

  private mutating func read(_ backup: StoredBackup, of node: NodeSetup, _ progress: (String) -> Void) throws {
    try backup.verifyLedger(progress)
    let vouchers = BackupVouchers()
    guard let voucher = try vouchers.verdict(on: backup, for: node, progress).voucher else {
      throw NodeError("this host has not signed it. `novation restore --from \(backup.directory)` says what it needs")
    }
    let store = try backup.openLedger()
    defer { store.close() }
    let found = try ExportedState(of: store, chain: backup.chain)
    guard found.block.hex == backup.manifest.block, found.root().hex == backup.manifest.stateRoot else {
      throw NodeError("its block or state is not that of its manifest")
    }
    state = found
    report = StateReport(found, checkedBy: "\(voucher) on \(backup.directory)")
    report?.resumption = ResumptionReport(found)
  }

  /// Those of the node's chain, the highest first.
  private mutating func backups(in folder: String?, of node: NodeSetup) -> [StoredBackup] {
    guard let folder else { return [] }
    let isBackup = FileAccess.exists(folder + "/" + Backup.manifestName)
    var found: [StoredBackup] = []
    for directory in isBackup
      ? [folder] : FileAccess.names(in: folder).filter(BackupFolder.isName).map({ folder + "/" + $0 })
    {
      do {
        found.append(try StoredBackup(directory, of: node))
      } catch {
        warnings.append("the backup \(directory) is passed over: \(error)")
      }
    }
    return found.filter { $0.manifest.chain == node.genesis.chain.hex }.sorted {
      $0.manifest.height > $1.manifest.height
    }
  }
}
