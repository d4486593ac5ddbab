// Refuses a ledger that is already larger than `ledger.map_size`.

import APIModel
import Platform
import Storage

extension NodeSetup {
  /// `ledger`: the directory of the node's ledger, or of one that is to replace it.
  public func checkMapSize(ledger: String) throws {
    let path: String = NodeHome.databasePath(ledger: ledger) + "/" + LMDBStore.fileName
    let (size, limit): (Int64, Int64) = (FileAccess.size(of: path), configuration.ledger.mapSize)
    guard size > limit else { return }
    throw refusal(
      "ledger", "map_size",
      "\"\(ByteSize.format(limit))\" is less than the \(LedgerForecast.text(size)) that \(path) takes: raise or "
        + "remove the limit, or shrink the ledger with `novation prune --compact`")
  }
}
