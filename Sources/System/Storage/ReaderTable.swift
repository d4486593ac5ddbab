// LMDB's lock file, in which readers register. LMDB maps it too, and it holds nothing that outlives the processes that use it.

import Ledger

enum ReaderTable {
  /// SCRUB-6: call it before LMDB opens the data file at `path`. A writer removes a table that cannot be read, and LMDB makes
  /// another. While a reader still uses the table it must stay, or the writer would reuse that reader's pages.
  static func check(beside path: String, isWriter: Bool) throws(StoreError) {
    let remedy = "End the commands that read \(path), and restart the node: it replaces the lock file."
    // LMDB reports a table that may not be opened.
    guard let file = try? PosixFile.open(path + "-lock", readOnly: true, remedy: remedy) else { return }
    do throws(StoreError) {
      _ = try file.readAll()
    } catch {
      guard error.isUnreadable else { return }
      // The data file is not to blame, so this is no damage.
      guard isWriter, !file.hasRecordLocks else {
        throw StoreError(.unreadableStructure, error.message, advice: remedy)
      }
      PosixFile.remove(file.path)
    }
  }
}
