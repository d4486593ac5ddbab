// A history path as it is printed (PROOF-5 of docs/spec/cryptography/proofs.md).

import Ledger
import Primitives

/// The Merkle path from the last of the headers to the history root in the certificate's header. It takes the place of the
/// headers between them.
public struct HistoryPathDocument: Codable, Sendable {
  /// The number of blocks under that root.
  public var blocks: UInt64
  /// Siblings, lowest first.
  public var path: [HashText]

  init(_ history: HistoryPath) {
    blocks = history.blocks
    path = history.siblings.map(\.hex)
  }
}
