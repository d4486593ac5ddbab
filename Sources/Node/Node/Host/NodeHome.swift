// What lies in a node's home: the ledger and the journal.

public import Ledger
import Platform
public import Primitives
public import Storage

public enum NodeHome {
  public static func journalPath(ledger: String) -> String { ledger + "/journal" }
  public static func databasePath(ledger: String) -> String { ledger + "/state" }

  /// A journal belongs to one identity: that of another node is refused.
  public static func journalOwner(_ identity: PublicKey) -> Digest { Digest(words: identity.words) }

  /// The ledger of a node, to look at: beside the node itself where that has it open. Nothing of a stopped node is
  /// written.
  public static func openLedger(_ ledger: String, chain: Digest) throws(StoreError) -> (store: LMDBStore, isInUse: Bool)
  {
    try FileAccess.asOwner(of: ledger) { () throws(StoreError) in
      let database = databasePath(ledger: ledger)
      do throws(StoreError) {
        return (try LMDBStore(atRest: database, chain: chain), false)
      } catch {
        guard error.kind == .inUse else { throw error }
        return (try LMDBStore(reading: database, chain: chain), true)
      }
    }
  }

  /// Makes an empty ledger directory with its first journal. Without this step a node without a journal has to assume
  /// that it forgot its votes.
  public static func initialize(ledger: String, identity: PublicKey) throws {
    try FileAccess.makeDirectory(ledger, mode: 0o700)
    try Journal.create(path: journalPath(ledger: ledger), owner: journalOwner(identity))
  }
}
