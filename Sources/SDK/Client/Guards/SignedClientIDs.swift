// The client IDs of the transactions that a client has signed, for as long as the network executes each only once.

import ClearingModel
import Primitives

struct SignedClientIDs: Sendable {
  private struct Key: Hashable {
    let account: AccountID
    let clientID: UInt64
  }

  private static let span: Duration = .seconds(180)
  /// There are two generations. When the newer one is full, the older one is forgotten.
  private static let generationMax: Int = 50_000

  private var newer: [Key: ContinuousClock.Instant] = [:]
  private var older: [Key: ContinuousClock.Instant] = [:]

  func contains(_ clientID: UInt64, of account: AccountID) -> Bool {
    let key = Key(account: account, clientID: clientID)
    return (newer[key] ?? older[key]).map { $0 > .now - Self.span } ?? false
  }

  /// A repetition does not prolong the span.
  mutating func insert(_ clientID: UInt64, of account: AccountID) {
    guard !contains(clientID, of: account) else { return }
    if newer.count >= Self.generationMax {
      older = newer
      newer = [:]
    }
    newer[Key(account: account, clientID: clientID)] = .now
  }
}
