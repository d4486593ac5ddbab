// The account history's part of a backup or a restore.

import Execution
import Glibc
import Ledger
import Node
import Platform
import Primitives
import Storage

struct AccountHistoryCopy {
  /// A running node commits its final blocks well within this.
  private static let commitWaitMax: Instant = 3 * Duration64.second

  private let source: AccountHistoryFile
  private let target: AccountHistoryFile
  private let chain: Digest
  private let isAtRest: Bool

  /// Both are ledger directories or backups.
  init(from source: String, to target: String, _ node: NodeSetup, isAtRest: Bool = false) {
    (self.source, self.target) = (AccountHistoryFile(ledger: source), AccountHistoryFile(ledger: target))
    (chain, self.isAtRest) = (node.genesis.chain, isAtRest)
  }

  /// The last block in the copy; nil if there is no history to copy.
  func make(within room: BackupRoom? = nil, _ progress: (String) -> Void) throws(NodeError) -> Height? {
    guard source.exists else { return nil }
    do {
      return try source.copy(to: target, chain: chain, isAtRest: isAtRest) { bytes throws(StoreError) in
        try room?.check()
        progress("copying the account history: \(DiskSpace.text(bytes)) written")
      }
    } catch {
      throw NodeError("The account history \(source.path) is left out: \(Backup.cause(of: error))")
    }
  }

  /// The history can be ahead of the ledger's last commit.
  func waitForBlock(_ height: Height, in store: LMDBStore) {
    let deadline = Clock.monotonic + Self.commitWaitMax
    while (try? store.head()?.height) ?? .max < height, Clock.monotonic < deadline { usleep(20_000) }
  }
}
