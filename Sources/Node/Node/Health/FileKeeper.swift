// FILES-1: notices that a running node's ledger, journal or shares are no longer at their paths, and puts them back.
//
// The node goes on with its open files, so nothing fails until it restarts. The journal and the shares are small, and are written
// again at once. A copy of the ledger would be outdated by the next commit, so that is written back when the node stops.

import Dispatch
import Glibc
import Ledger
import Logging
import Platform
import Storage

/// Does its work on a queue of its own, because the disk may not answer.
public final class FileKeeper: @unchecked Sendable {
  /// How each warning begins.
  public static let prefix: String = "a restart would not find"

  private let home: String
  private let store: LMDBStore
  private let ledger: HeldFile
  private let journal: JournalWriter
  private let shares: SecretsCopy
  private let log: Logger
  private let queue: DispatchQueue = DispatchQueue(label: "novation.file-keeper")
  /// What the last look found deleted. A repair waits for the second look, so that it does not race with `rm -r`.
  private var deleted: Set<String> = []

  init(home: String, store: LMDBStore, journal: JournalWriter, shares: SecretsCopy, log: Logger) throws {
    self.home = home
    self.store = store
    ledger = try HeldFile(path: store.path)
    self.journal = journal
    self.shares = shares
    self.log = log
  }

  /// Repairs what it can, and reports a warning for each file that is still lost.
  func look(then report: @escaping @Sendable ([String]) -> Void) {
    queue.async { [self] in report([ledgerWarning, keepJournal(), keepShares()].compactMap { $0 }) }
  }

  /// Call it after the last write of a node that stops. `progress` is called every few megabytes.
  public func putBack(progress: @escaping @Sendable () -> Void) async {
    await withCheckedContinuation { (caller: CheckedContinuation<Void, Never>) in
      queue.async { [self] in
        deleted = [journal.path, shares.path]
        for warning in [keepJournal(), keepShares()].compactMap({ $0 }) { log.error("\(warning)") }
        if ledger.presence == .deleted { writeLedgerBack(progress) }
        caller.resume()
      }
    }
  }

  private var ledgerWarning: String? {
    switch ledger.presence {
    case .inPlace, .overwritten: nil
    case .moved: Self.movedWarning("ledger", store.path)
    case .deleted where !FileAccess.exists(home):
      "\(Self.prefix) this node's ledger, because \(home) was deleted: do not stop the node before that directory is back"
    case .deleted:
      "\(Self.prefix) this node's ledger, because \(store.path) was deleted or replaced: make sure that the disk has room "
        + "for a copy, and restart the node, which writes the open ledger back as it stops; do not kill it"
    }
  }

  private static func movedWarning(_ name: String, _ path: String) -> String {
    "\(prefix) this node's \(name), because \(path) was moved: move it back, or stop the node and then move all its files"
  }

  private func keepJournal() -> String? { keep("journal", at: journal.path, journal.presence, journal.restore) }

  private func keepShares() -> String? { keep("shares", at: shares.path, shares.presence, shares.restore) }

  private func keep(_ name: String, at path: String, _ presence: FilePresence, _ restore: () throws -> Void) -> String?
  {
    let wasDeleted = deleted.remove(path) != nil
    switch presence {
    case .inPlace: return nil
    // A second journal would leave the moved one behind, and a start from that could vote twice.
    case .moved: return Self.movedWarning(name, path)
    case .overwritten:
      return "\(Self.prefix) this node's \(name), because \(path) was overwritten: restart this node before any other, "
        + "and let it withhold its votes until that is safe"
    case .deleted: break
    }
    let warning = "\(Self.prefix) this node's \(name), because \(path) was deleted or replaced"
    do {
      if wasDeleted {
        // Not the directories above it, whose removal means that more than this node is being thrown away.
        if mkdir(home, 0o700) == 0 { FileOwner.adopt(directory: home) }
        try restore()
        log.warning(
          "this node's \(name) had been deleted or replaced; wrote the file again", metadata: ["path": "\(path)"])
        return nil
      }
      deleted.insert(path)
      return warning + ": keep the node running, and it writes the file again"
    } catch {
      deleted.insert(path)
      return warning + ", and cannot be written again: \(error)"
    }
  }

  /// A ledger that has taken the path may be older than what this node has acknowledged, so it is moved aside.
  private func writeLedgerBack(_ progress: () -> Void) {
    let folder = home + "/ledger"
    let database = NodeHome.databasePath(ledger: folder)
    // The journal's lock shows that no other node has taken this home.
    guard !FileAccess.exists(store.path) || [.inPlace, .overwritten].contains(journal.presence) else {
      return log.error("the deleted ledger is not written back, because another node may be using its replacement")
    }
    let aside = FileAccess.exists(store.path) ? folder + SetAside.suffix("/replaced-", for: folder) : nil
    log.notice("writing the deleted ledger back; do not kill this process", metadata: ["path": "\(store.path)"])
    do {
      progress()
      if mkdir(folder, 0o700) == 0 { FileOwner.adopt(directory: folder) }
      if let aside { try FileAccess.move(database, to: aside) }
      try store.copy(to: database) { _ in progress() }
      log.notice("the ledger is back in its place", metadata: aside.map { ["replacement moved to": "\($0)"] })
    } catch {
      log.error(
        "the deleted ledger could not be written back; restore a backup, or let the node fetch the chain",
        metadata: ["reason": "\(error)"])
    }
  }
}
