// The backstop provider of a devnet (LIQ-8). A genesis can only fund it, so a transaction makes its offer, as on a real network.

import Clearing
import Platform
import Primitives
import Sodium

extension Devnet {
  /// 2 million USD of maintenance margin.
  private static let backstopLimit: Amount = 2_000_000_000_000
  /// A provider takes over at most 5 % of its equity at once. With 50 million USD, the limit binds even after a loss of a fifth.
  static let backstopCash: Amount = 25 * backstopLimit

  /// Registers the key `backstop` as a provider on a new, running network.
  public func registerBackstop() async throws {
    let key = try Self.openKey(at: layout.keys.path(of: DevnetLayout.backstop))
    // The first node's latency figures are left to the user's orders.
    let sender = DevnetAnchor(self, node: validatorCount - 1)
    try await sender.send(.backstop(limit: Self.backstopLimit), key: key, ignoring: [])
  }
}
