// What a ledger records about its own trustworthiness (JOIN-3).

public import Ledger
public import Primitives
import Wire

/// A false chain can carry any timestamps, so a ledger's last block does not show whether it was ever confirmed. The note is written
/// in the same commit as the blocks that it describes. A ledger has none if its node never needed an invitation.
public enum TrustNote: Hashable, Sendable {
  /// Nothing has vouched for these blocks yet.
  case unconfirmed
  /// The trust point with this block has vouched for them.
  case confirmed(by: Digest)

  /// Its name among the ledger's metadata.
  public static let key: String = "trust"

  /// Nil for a ledger without a note. One that does not decode counts as `unconfirmed`.
  public init?(in store: any LedgerStore) throws(StoreError) {
    guard let bytes = try store.meta(Self.key) else { return nil }
    self = (try? WireReader.decode(Digest.self, from: bytes)).map(Self.confirmed) ?? .unconfirmed
  }

  public var bytes: [UInt8] {
    switch self {
    case .unconfirmed: [0]
    case .confirmed(let block): block.bytes
    }
  }

  /// Writes this note alone.
  public var commit: LedgerCommit { LedgerCommit(meta: [Self.key: bytes]) }
}
