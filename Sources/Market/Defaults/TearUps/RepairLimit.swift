// What a repair's fills may cost against the marks (STOP-16).
//
// A victim pays up to 1 % of the margin that a fill frees. That would be too much here, because hedged positions can be hundreds of
// times their holder's equity, and tear-ups can take them a little at a time. So a lot may cost 1 % of its own risk, but all of the
// holder's lots together only 1 % of its equity. With lots that risk 900,000 in all and an equity of 300,000, a future that risks
// 18,000 may cost 60.

import Ledger
import Primitives
import Trading

struct RepairLimit {
  private static let costDivisor: Int128 = 100

  private let totalRisk: Int128
  /// What trading all lots may cost.
  private let allowance: Int128

  /// - Parameter taken: The lots that the holder has lost, which count like those that it still has.
  init(of firm: FirmAccount, taken: [Portfolios.Lots], in market: inout MarketState) {
    let held: [Portfolios.Lots] = market.portfolios.positions(of: firm.account).map { ($0.quantity, $0.instrument) }
    let legs = held + taken
    totalRisk = zip(legs, ForcedSale.risksPerLot(of: legs, in: market)).reduce(0) { $0 + Int128(abs($1.0.lots)) * $1.1 }
    allowance = min(totalRisk, Int128(firm.sureEquity(in: &market))) / Self.costDivisor
  }

  func allows(_ fill: Hypothesis, in market: MarketState) -> Bool {
    let risk = ForcedSale.risksPerLot(of: [(fill.lots, fill.instrument)], in: market)[0]
    return Int128(ForcedSale.costPerLot(of: fill, in: market)) * totalRisk <= allowance * risk
  }
}
