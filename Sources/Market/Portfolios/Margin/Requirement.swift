// The question and the answer of a margin check: an order or fill to suppose, how exact the result must be, and the
// equity and margins that come back. AccountMargin.swift computes them.

public import Primitives

/// An order or a fill that has not happened, to see what the margin would be.
public struct Hypothesis {
  public var instrument: InstrumentIndex
  /// The lots, which are negative for a sale.
  public var lots: Quantity
  public var price: Price
  /// Whether it fills completely. Otherwise it rests in the book.
  public var fills: Bool
  /// Whether the lots that fill are resting in the book now, so that they stop counting as an open order.
  var wasResting: Bool
  /// Whether what fills is a combo whose legs all close positions.
  public var closesLegs: Bool = false

  public init(instrument: InstrumentIndex, lots: Quantity, price: Price, fills: Bool, wasResting: Bool = false) {
    self.instrument = instrument
    self.lots = lots
    self.price = price
    self.fills = fills
    self.wasResting = wasResting
  }
}

/// What an account is worth, and the margins that it needs.
public struct Requirement {
  public var equity: Amount
  public var initial: Amount
  public var maintenance: Amount
  /// The part of the long options' value that is no collateral (Z3). It is included in `initial`.
  var haircut: Amount = 0
  /// What new risk needs on top of `initial` because prices have often been missing (DSR-7).
  public var outageAddOn: Amount = 0
  /// Whether this is a pool that is being sold, whose equity is then the member's share (POOL-5). Only the earlier rules
  /// of default management set it.
  public var isOnSale: Bool = false
  /// What the losses between the scenarios have added to `initial` (MARGIN-1).
  public var floorAddition: Amount = 0
  /// If this is false, the margins are only upper bounds.
  var isExact: Bool = true
  /// The stop level (STOP-1). Only `statement` sets it.
  public var stop: Amount?
  /// What a crisis adds to the initial margin (RAISE-1). It is included in `initial`.
  public var raise: Amount = 0

  /// The same requirement without the raise, which margin calls and liquidations ignore (RAISE-3).
  public var base: Requirement {
    var base = self
    if !Mutant.has(.raiseHindersLiquidation) {
      base.initial = initial - raise
      base.raise = 0
    }
    return base
  }

  /// The equity beyond the initial margin. It is negative if the account is not covered.
  public var excess: Amount { Int64(clamping: Int128(equity) - Int128(initial)) }
  /// What is left for new risk and for withdrawals, which must also cover the outage add-on (DSR-7).
  public var free: Amount { Int64(clamping: Int128(equity) - Int128(initial) - Int128(outageAddOn)) }
  /// What new risk must cover. A trade that does not raise it is a hedge (DSR-7).
  public var initialWithAddOn: Int128 { Int128(initial) + Int128(outageAddOn) }
  /// What the account owes, which is its negative equity.
  public var debt: Amount { Amount(clamping: max(0, -Int128(equity))) }
}

/// How exact the margins must be. Only the floor is costly, so these differ in how much of it they compute.
public enum Precision {
  /// Upper bounds will do wherever the exact margins would need the nodes between the scenarios (MARGIN-2).
  case bounded
  case exact
  /// The maintenance margin is exact, but the initial margin may lack the losses between the scenarios.
  case maintenance
  /// The margins are exact, and as they will be when the running notices have ended (MARGIN-5, STOP-9, MARGIN-9).
  case announced
}
