// The way back from the engine's parameters to the words of the genesis file, all of them, also those with their defaults.

public import ClearingModel
public import Primitives

extension GenesisFile.Risk {
  public init(_ risk: RiskParameters) {
    self.init(
      priceRangePpm: risk.priceRange, priceRangeMostPpm: risk.priceRangeMost, shortOptionPpm: risk.shortOption,
      deltaPpm: risk.delta,
      maintenancePpm: risk.maintenance, maintenanceShortOptionPpm: risk.maintenanceShortOption, basisPpm: risk.basis,
      vegaPpm: risk.vega, skewPpm: risk.skew, termPpm: risk.term, haircutPpm: risk.haircut,
      surfaceMovePpm: risk.surfaceMove)
  }

  /// What the file of a new network must state, because leaving it out means an older value. Nil if there is nothing.
  public init?(forNewNetworkAt version: ProtocolVersion) {
    let basis = RiskParameters(forNewNetworkUnder: ProtocolRules(version: version)).basis
    guard basis != RiskParameters().basis else { return nil }
    self.init(basisPpm: basis)
  }
}

extension GenesisFile.Trading {
  public init(_ rules: TradingRules) {
    self.init(
      limitOfMarkPpm: rules.limitOfMark, limitOfIndexPpm: rules.limitOfIndex, bandOfMarkPpm: rules.bandOfMark,
      bandOfIndexPpm: rules.bandOfIndex, limitOfVolatilityPpm: rules.limitOfVolatility,
      bandOfVolatilityPpm: rules.bandOfVolatility, openingAuctionSeconds: rules.openingAuction / Duration64.second,
      volatilityAuctionSeconds: rules.volatilityAuction / Duration64.second,
      outageAuctionSeconds: rules.outageAuction / Duration64.second, firstSharePpm: rules.firstShare,
      leastAllocation: lots(rules.leastAllocation))
  }
}

extension GenesisFile.Liquidation {
  public init(_ parameters: LiquidationParameters) {
    self.init(
      enabled: parameters.isOn, insurance: money(parameters.insurance), houseCapital: money(parameters.houseCapital),
      graceSeconds: parameters.grace / Duration64.second,
      fundNoticeSeconds: parameters.fundNotice / Duration64.second, bookTurns: parameters.bookTurns,
      auctionTurns: parameters.auctionTurns, lastTurns: parameters.lastTurns)
  }
}
