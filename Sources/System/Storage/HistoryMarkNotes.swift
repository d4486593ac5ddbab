// PROOF-6: the history marks in the ledger's `notes` table, which backups copy and older releases ignore.

import Ledger
import Primitives

struct HistoryMarkNotes {
  private static let prefix: [UInt8] = Array(HistoryMark.notePrefix.utf8)
  /// A compacted ledger can have many marks below its first block. They go over several steps.
  private static let removedAtOnce: Int = 8192

  let transaction: Transaction

  static func isOne(_ key: [UInt8]) -> Bool { key.starts(with: prefix) }

  /// Removes the marks that no block from `first` on needs. That block builds on the mark of its parent, if there is one.
  func prune(below first: Height) throws(StoreError) {
    let kept = Array(HistoryMark.note(at: first.subtracting(1) ?? 0).utf8)
    var keys: [[UInt8]] = []
    try transaction.scanLengths(.notes, from: Self.prefix) { key, _ in
      guard Self.isOne(key), key.lexicographicallyPrecedes(kept) else { return false }
      keys.append(key)
      return keys.count < Self.removedAtOnce
    }
    for key in keys { try transaction.remove(.notes, key) }
  }
}
