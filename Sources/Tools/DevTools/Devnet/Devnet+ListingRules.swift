// The listing rules of a devnet. A transaction sets them: the clients of earlier releases cannot read a genesis that has
// any, and neither can earlier protocol versions.

import APIModel
import Clearing
import Execution
import Platform
import Sodium

extension Devnet {
  /// Keeps the market of a new, running network from running out. Each rule's limit is the number of instruments at genesis,
  /// so it only replaces those that have expired.
  public func setListingRules() async throws {
    let market = try GenesisFile.read(layout.genesis).market
    let key = try Self.openKey(at: layout.keys.path(of: DevnetLayout.authority))
    // The first node's latency figures are left to the user's orders.
    let sender = DevnetAnchor(self, node: validatorCount - 1)
    for (place, terms) in market.underlyings.enumerated() {
      var entry = ListingRuleDocument.recommended(for: terms.symbol)
      (entry.months, entry.strikes, entry.stepPpm) = (0, 3, 50_000)
      entry.limit = market.listings.count { $0.instrument.underlying == place }
      guard entry.limit > 0 else { continue }
      let rule = try entry.rule(underlyings: market.underlyings)
      try await sender.send(.setListingRule(rule), key: key, ignoring: [])
    }
  }
}
