// Checks stored backups where they lie. It writes nothing, and needs no node.

import Execution
import Ledger
import Node
import Platform
public import Primitives
import Storage

/// What `novation backup verify` found out about one backup.
public struct BackupCheck: Encodable, Sendable {
  public enum State: String, Encodable, Sendable {
    /// It is complete and intact, and something outside it vouches for it.
    case good
    /// It is intact, but it could be anybody's work.
    case unvouched
    /// It is damaged, incomplete or forged.
    case bad
  }

  public let path: String
  public private(set) var state: State = .bad
  /// What vouches for it, or what is wrong.
  public private(set) var detail: String = ""
  /// As its manifest has them; null if that cannot be read.
  public private(set) var chain: String?
  public private(set) var height: Height?
  public private(set) var time: String?

  /// Checks the backup at `path`, or each one in a folder of backups, the oldest first.
  public static func run(
    at path: String, configurationPath: String?, vouchers: BackupVouchers, progress: (String) -> Void
  ) throws -> [BackupCheck] {
    let node = try configurationPath.map { try NodeSetup(configurationPath: $0) }
    try vouchers.invitation?.check(chain: nil)
    let path: String = TypedPath.withoutTrailingSlashes(path)
    if let problem = PathProblem.find(at: path, type: .directory) {
      throw NodeError("cannot read the backup: \(problem.text)")
    }
    // By their names alone, so that one which has lost its manifest is reported too.
    let names = FileAccess.names(in: path).filter(BackupFolder.isName)
    var verified: Set<HistoryPart> = []
    return (names.isEmpty ? [path] : names.map { path + "/" + $0 }).map { directory in
      var check = BackupCheck(path: directory)
      do {
        try check.examine(for: node, vouchers, history: &verified) {
          progress("\(FilePaths.name(of: directory)): \($0)")
        }
      } catch {
        check.detail = Backup.cause(of: error)
      }
      return check
    }
  }

  private init(path: String) { self.path = path }

  /// `verified` has the history files that an earlier backup of the folder has named and that need no second reading.
  private mutating func examine(
    for node: NodeSetup?, _ vouchers: BackupVouchers, history verified: inout Set<HistoryPart>,
    _ progress: (String) -> Void
  ) throws {
    try Backup.requireFiles(of: path)
    let backup = try StoredBackup(path)
    (chain, height, time) = (backup.manifest.chain, backup.manifest.height, backup.manifest.time)
    try backup.verifyLedger(progress)
    for file in try backup.historyFiles() where !verified.contains(file.part) {
      try HistoryFile.verify(file.part, at: file.path) { _ in progress("verifying the history") }
      try HistoryFile.decode(file.part, at: file.path) { progress("decoding the history") }
      verified.insert(file.part)
    }
    let verdict = try vouchers.verdict(on: backup, for: node, progress)
    try backup.verifyAccountHistory(progress)
    if let missing = backup.manifest.missing { throw NodeError("it is incomplete. " + missing.joined(separator: " ")) }
    state = verdict.voucher == nil ? .unvouched : .good
    if verdict == .beforeInvitation {
      detail = "it is older than the invitation, so only a node that restores it and catches up can confirm it"
    } else {
      detail = verdict.voucher.map { "vouched for by \($0)" } ?? vouchers.lack(of: backup, for: node)
    }
  }
}
