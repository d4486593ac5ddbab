// Which contracts are in an open price step.
//
// A step is the move from one usable price of a contract to the next. If an account defaults, those who gained from the
// step can be charged for the loss. A step stays open while the contract has no usable price, and nothing
// changes hands in that time (CHARGE-1).

public import MarketState

extension Trading {
  /// Whether the contract's price is not usable. It is always false in a market that counts no steps.
  public func isStepOpen(_ number: InstrumentIndex, in market: MarketState) -> Bool {
    guard market.marks.countsGaps else { return false }
    guard mayEndStep(number, in: market) else { return true }
    let id = market.marks[number].id
    return market.portfolios.tables.steps.hasMoved(id)
  }

  /// Whether the contract has not expired, and has a price that is current enough to liquidate on.
  public func mayEndStep(_ number: InstrumentIndex, in market: MarketState) -> Bool {
    market.hasCurrentPrice(number, for: market.cureUse) && !record(of: number, in: market).state.hasExpired
  }

  /// The contracts that have open interest, grouped by expiry.
  public func heldContracts(in market: MarketState) -> [InstrumentIndex] {
    var held: [InstrumentIndex] = []
    for group in market.marks.groups {
      for number in group.instruments where record(of: number, in: market).openInterest > 0 { held.append(number) }
    }
    return held
  }

  /// Whether any contract of an expiry has open interest.
  public func isHeld(_ expiry: FeedKey, in market: MarketState) -> Bool {
    market.marks.group(expiry)?.instruments.contains { record(of: $0, in: market).openInterest > 0 } ?? false
  }
}
