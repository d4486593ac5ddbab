// The margins of one *cell*, which is an account's positions and open orders in one underlying.
//
// `MarginRates.margin` computes them from the scenarios. `PortfolioMargin` then applies the floor for the losses
// between scenarios, and last the limit for long options. An account's margins are the sums over its cells.

import Primitives

/// What a cell is worth and what it needs, in 1e-6 USD.
public struct CellMargin {
  /// What the positions add to the account's equity.
  public var value: Int128
  /// The worst loss, with the charges for short options, delta and vega. It is the initial margin without `haircut`,
  /// `fees` and `raise`.
  var risk: Int128
  /// The part of the value of long options that is no collateral (Z3).
  var haircut: Int128
  /// The taker fees of the open orders.
  var fees: Int128
  public var maintenance: Int128
  /// What new risk must cover beyond the initial margin where outages recur (DSR-7).
  var outageAddOn: Int128
  /// What the losses between scenarios have added to `risk` and `raise` (MARGIN-1).
  var floorAddition: Int128 = 0
  /// Whether the margins are exact. Otherwise they are upper bounds, which count the sag in place of the nodes
  /// (MARGIN-2).
  var isExact: Bool = true
  /// What a crisis adds to the initial margin (RAISE-1), and the part of that which is due to announced parameters.
  var raise: Int128 = 0
  var announcedRaise: Int128 = 0

  var initial: Int128 { risk + raise + haircut + fees }

  /// Computes `raise` from `risk` and `announcedRaise`. It must be called again whenever `risk` has changed.
  mutating func apply(_ rates: MarginRaise, to sums: CellSums) {
    raise = rates.total(on: risk + Int128(sums.orderGain), announced: announcedRaise)
  }

  /// A buyer of options cannot lose more than they are worth. So if the cell can hold only long options, whichever of
  /// its orders fill, it needs no more than their value and the premiums of its orders (MARGIN-4).
  mutating func limitToPremiums(of sums: CellSums) {
    guard let lossMax = sums.premiumsAtRisk, !Mutant.has(.longOptionsUncapped) else { return }
    risk = min(risk, lossMax)
    raise = min(raise, lossMax - risk)
    outageAddOn = min(outageAddOn, lossMax - risk - raise)
    maintenance = min(maintenance, Int128(sums.optionValue))
  }
}
