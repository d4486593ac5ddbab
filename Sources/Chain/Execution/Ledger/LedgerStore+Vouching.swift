// Which of a ledger's blocks may vouch for a backup or an exported state (BACKUP-3).

public import Ledger
public import Primitives
import Wire

extension LedgerMeta {
  /// The height at which the ledger was restored from a backup of which only the last state was vouched for. No hash covers the
  /// state roots that are stored with the blocks before it.
  fileprivate static let restoredAt: String = "restored at"
}

extension LedgerCommit {
  /// What a ledger records when nothing but its state at `height` has been vouched for, or is yet to be.
  public init(restoredAt height: Height, trust: TrustNote) {
    var writer = WireWriter()
    writer.write(height)
    self.init(meta: [LedgerMeta.restoredAt: writer.bytes, TrustNote.key: trust.bytes])
  }
}

extension LedgerStore {
  /// The block at `height`, unless its state root may be a forger's.
  public func vouchingBlock(at height: Height) throws(StoreError) -> StoredBlock? {
    guard try TrustNote(in: self) != .unconfirmed else { return nil }
    if let bytes = try meta(LedgerMeta.restoredAt) {
      var reader = WireReader(bytes)
      guard let restoredAt = try? reader.read(Height.self), restoredAt <= height else { return nil }
    }
    return try block(at: height)
  }
}
