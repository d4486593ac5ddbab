// The checks of `novation doctor` on the files that a node keeps beside its ledger, journal and keys.

import Execution
import Ledger
import Node
import Platform
import Reliability
import Storage

struct FileAudit {
  private let node: NodeSetup
  private let isInUse: Bool
  private let ledger: String

  init(_ node: NodeSetup, isInUse: Bool) {
    (self.node, self.isInUse) = (node, isInUse)
    ledger = node.configuration.node.home + "/ledger"
  }

  /// One for each file that exists.
  func findings(_ progress: (String) -> Void) -> [Finding] {
    progress("reading the account history")
    var found: [Finding?] = [accountHistory(), reliabilityRecord("probes"), reliabilityRecord("uptime"), holds()]
    for name in FileAccess.names(in: ledger) where name.hasPrefix("checkpoint-") {
      let path = ledger + "/" + name
      progress("reading \(name)")
      found.append(
        check("checkpoint", path, advice: "`rm \(path)`: the node writes another when a peer needs one.") {
          try ArchiveFile.verify(at: path)
        })
    }
    for path in AccountHistoryFile(ledger: ledger).damagedCopies {
      found.append(
        Finding(
          check: "quarantine", state: .warning, detail: "\(path) is a quarantined damaged account history",
          advice: "If `novation pnl` lacks earlier trades, stop the node and run \(restore). Then delete the file."))
    }
    return found.compactMap { $0 } + owners()
  }

  /// Files that the node, or the timers of a unit's node, cannot use because they are another user's.
  private func owners() -> [Finding] {
    var problems = node.foreignFiles.filter { $0.remedy != node.homeProblem?.remedy }
    if let layout = ServiceLayout(configuration: node.configurationPath) {
      let reports = FileAccess.names(in: layout.reports).filter { $0 != "lost+found" }
      problems += BackupFolder.foreignFiles(in: layout.backups)
      problems += PathProblem.foreignFiles(named: reports, in: layout.reports)
    }
    return problems.map { Finding(check: "owner", state: .warning, detail: $0.cause, advice: $0.remedy) }
  }

  private var restore: String {
    let copy = "`cp BACKUP/state/\(AccountHistoryFile.name) \(AccountHistoryFile(ledger: ledger).path)`"
    return "\(copy) if the ledger has all blocks since that backup, or else " + RestoreAdvice(node).fromBackup
  }

  private func accountHistory() -> Finding? {
    let file = AccountHistoryFile(ledger: ledger)
    let advice =
      (isInUse ? "Stop the node. " : "") + "Run \(restore). Or `rm \(file.path)`, and the node builds it again"
      + (node.configuration.ledger.history == .full ? " if it has every block." : " without the P&L so far.")
    let state: Finding.State = node.configuration.api.accountHistory == .off ? .warning : .bad
    return check("history", file.path, failing: state, advice: advice) {
      try FileAccess.asOwner(of: ledger) { try file.verify(chain: node.genesis.chain, isAtRest: !isInUse) }
    }
  }

  /// A validator keeps its probes, and an observer its uptime, in the same format.
  private func reliabilityRecord(_ name: String) -> Finding? {
    guard let key = try? node.loadIdentityFile().file.publicKey else { return nil }
    let path = node.configuration.node.home + "/" + name
    return check(name, path, advice: "`rm \(path)`: it holds only the last day's reliability figures.") {
      let bytes = try FileAccess.read(path, limit: ProbeFileFormat.bytesMax)
      _ = try ProbeFileFormat(chain: node.genesis.chain, validator: key).decode(bytes)
    }
  }

  private func holds() -> Finding? {
    let path = DutyBoard.path(ledger: ledger)
    return check("holds", path, advice: "`rm \(path)`, and start the node's services before it prunes their blocks.") {
      try DutyBoard.verify(at: path)
    }
  }

  /// Nil without the file, which a running node may remove at any time.
  private func check(
    _ name: String, _ path: String, failing state: Finding.State = .warning, advice: String, _ read: () throws -> Void
  ) -> Finding? {
    guard FileAccess.exists(path) else { return nil }
    do {
      try read()
      return Finding(check: name, state: .fine, detail: path)
    } catch {
      guard FileAccess.exists(path) else { return nil }
      let cause = Backup.cause(of: error)
      let detail = cause.contains(path) ? cause : "\(path): \(cause)"
      // Never advise deleting a file that may be intact.
      guard error is FileError || [.inputOutput, .unreadableStructure, .inUse].contains((error as? StoreError)?.kind)
      else {
        return Finding(check: name, state: state, detail: detail, advice: advice)
      }
      return Finding(check: name, state: .warning, detail: detail, advice: "Check the file's owner and the disk.")
    }
  }
}
