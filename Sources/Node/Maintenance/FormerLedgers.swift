// Ledgers that a state sync or a restore put aside. No retention limit removes them: only the operator does.

import APIModel
import Node
import Platform
import Storage

enum FormerLedgers {
  /// Nil if there are none.
  static func finding(home: String) -> Finding? {
    func paths(in directory: String, prefix: String) -> [String] {
      FileAccess.names(in: directory).filter { $0.hasPrefix(prefix) }.sorted().map { directory + "/" + $0 }
    }
    let synced: [String] = paths(in: home + "/ledger", prefix: "before-")
    let restored: [String] = paths(in: home, prefix: "ledger.before-")
    let databases: [String] = synced + restored.map { NodeHome.databasePath(ledger: $0) }
    guard !databases.isEmpty else { return nil }
    let bytes: Int64 = databases.reduce(0) { $0 + max(0, FileAccess.size(of: $1 + "/" + LMDBStore.fileName)) }
    return Finding(
      check: "former", state: .fine,
      detail: "\(LedgerForecast.text(bytes)) in old ledgers that can be deleted: "
        + (synced + restored).joined(separator: " "))
  }
}
