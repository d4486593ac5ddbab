// What a repair's fills may cost against the marks (STOP-16).
//
// A victim pays up to 1 % of the margin that a fill frees. That alone would be too much here, because hedged positions can be
// hundreds of times their holder's equity, and tear-ups can take the same futures again and again. So a lot may cost 1 % of its own
// risk, but all of a holder's repairs together only 1 % of its equity. With an equity of 300,000, a future that risks 18,000 may
// cost 180, until the repairs have cost 3,000. A holder that must be cured while its repair waits pays for that out of the same 3,000.

import Primitives

struct RepairLimit {
  private static let costDivisor: Amount = 100

  private let costMax: Amount

  init(of firm: FirmAccount, in market: inout MarketState) {
    costMax = firm.sureEquity(in: &market) / Self.costDivisor
  }

  /// - Parameter spent: What the holder's repairs have cost so far.
  func left(after spent: Amount) -> Amount { max(0, costMax - spent) }

  func allows(_ fill: Hypothesis, after spent: Amount, in market: MarketState) -> Bool {
    let risk = ForcedSale.risksPerLot(of: [(fill.lots, fill.instrument)], in: market)[0]
    let costPerLot = Int128(ForcedSale.costPerLot(of: fill, in: market))
    return costPerLot * Int128(Self.costDivisor) <= risk
      && costPerLot * Int128(abs(fill.lots)) <= left(after: spent)
  }
}
