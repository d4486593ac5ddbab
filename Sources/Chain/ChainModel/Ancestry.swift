// How a block leads to a later one that has a certificate.

public import Consensus
public import Ledger

/// Consecutive headers, lowest first, without the certified one. Empty if the certified block is the one in question.
public struct Ancestry: Sendable {
  /// Most headers in one proof.
  public static let headersMax: Int = 4096

  public var headers: [Header]
  /// PROOF-5: from the last of `headers` to the certified header's history root. Without it, that one is the certified one's parent.
  public var history: HistoryPath?

  public init(headers: [Header] = [], history: HistoryPath? = nil) {
    self.headers = headers
    self.history = history
  }
}
