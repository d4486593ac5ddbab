// What the house did under earlier protocol versions, and the steps that lead from one version to the next.
//
// Nothing here is needed to understand today's rules, and nothing here may change: old blocks replay through it.
//
// Versions 1 to 3 liquidated at the start of a block, on the prices of the block before, and shared losses in other ways,
// so they have phases and audits of their own. Versions 3, 4 and 5 each brought risk rules that begin with a record, which
// `Upgrades.swift` writes.

enum EarlierRules {
  /// Phase 4. Versions 1 to 3 take their turns of liquidation here. Later versions only wind up what those have left behind.
  static func actOnDefaults(in house: inout ClearingHouse) {
    house.manageDefaults { defaults, trading, market in defaults.liquidate(trading: &trading, in: &market) }
  }

  /// The start of phase 6. Version 3 ends the relief of accounts that have restored their margin.
  static func prepareForPrices(defaults: DefaultManagement, in market: inout MarketState) {
    if !defaults.isIdle(in: market) { defaults.prepareForPrices(in: &market) }
  }

  /// The sections of the anchor's terms that a shard follows before version 4, which has no values by underlying.
  static var followedSections: [MarketParameter.Section] {
    MarketParameter.Section.allCases.filter { !$0.isByUnderlying }
  }
}
