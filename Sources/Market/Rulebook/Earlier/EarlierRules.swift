// What the rulebook said under earlier protocol versions. Old blocks replay through this, so it never changes.
//
// Versions 1 and 2 took the same least number of rounds into a settlement price at any clock rate. Under version 3 a quorum
// could not add custody limits to a network that was founded without them. `Upgrades.swift` has the steps by which the risk
// rules of versions 3, 4 and 5 begin.

import ClearingModel
import Governance
import Primitives

enum EarlierRules {
  /// Before version 4, settings can change a custody section but not add one.
  static func fault(
    inSettings settings: [MarketSetting], at now: Timestamp, funds: Amount, under rulebook: Rulebook
  ) -> MarketChangeFault? {
    let addsCustody = rulebook.terms.custody == nil && settings.contains { $0.parameter?.section == .custody }
    if addsCustody {
      return MarketChangeFault(.badTerms, "the genesis has no custody section, and adding one needs protocol version 4")
    }
    return rulebook.fault(inValuesOf: settings, at: now, funds: funds)
  }

  /// A batch of sealed orders that was closed before version 3 began keeps the number of rounds of version 2 (SEAL-9).
  static func keepSettlementRounds(_ rounds: inout Int, ofBatchLockedAt lockHeight: Height?, under rulebook: Rulebook) {
    guard let lockHeight else { return }
    let activation = rulebook.governance.protocolState.activations.first {
      ProtocolRules(version: $0.version).settlesWithinWindow
    }
    if let activation, activation.record.height > lockHeight { rounds = Limits.settlementRounds }
  }
}
