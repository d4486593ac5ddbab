// HISTORY-7: the P&L of a period, as the difference between an account's books at its two ends.
//
// Equity is the sum of the lines of `AccountProfit`, the unrealised P&L and the unsettled funding (HISTORY-2). So, without any rounding:
//
//     closing equity - opening equity - deposits - transfers - collateral = total.net

public import ClearingModel
public import Primitives

/// The parts of a profit, of one instrument or of a whole account.
public struct ProfitParts: Hashable, Sendable {
  /// Before fees and funding.
  public var realised: Amount
  /// For a period, its change.
  public var unrealised: Amount
  /// What perpetuals have received, whether or not it is cash yet; negative if they paid.
  public var funding: Amount
  public var fees: Amount
  /// Zero for an instrument.
  public var liquidation: Amount

  public init(realised: Amount, unrealised: Amount, funding: Amount, fees: Amount, liquidation: Amount = 0) {
    self.realised = realised
    self.unrealised = unrealised
    self.funding = funding
    self.fees = fees
    self.liquidation = liquidation
  }

  public var net: Amount { realised &+ unrealised &+ funding &- fees &+ liquidation }
}

public struct PeriodProfit: Sendable {
  public let opening: AccountBooks
  public let closing: AccountBooks

  /// Both books must have their marks, and the same instruments.
  public init(opening: AccountBooks, closing: AccountBooks) {
    self.opening = opening
    self.closing = closing
  }

  /// Those that were held at either end, or have a result in between. Ascending.
  public var instruments: [InstrumentID] {
    closing.positions.keys.sorted().filter { instrument in
      let (before, after) = (opening[instrument].profit, closing[instrument].profit)
      return after.quantity != 0 || after != before
    }
  }

  public func parts(in instrument: InstrumentID) -> ProfitParts {
    let (before, after) = (opening[instrument], closing[instrument])
    return ProfitParts(
      realised: after.profit.realised &- before.profit.realised, unrealised: after.unrealised &- before.unrealised,
      funding: after.funding &- before.funding, fees: after.profit.fees &- before.profit.fees)
  }

  /// Its fees include those that belong to no instrument.
  public var total: ProfitParts {
    ProfitParts(
      realised: change(of: \.realised), unrealised: closing.unrealised &- opening.unrealised,
      funding: closing.funding &- opening.funding, fees: change(of: \.fees),
      liquidation: change(of: \.liquidation))
  }

  /// What the period has added to one of the account's lines, such as its deposits.
  public func change(of line: KeyPath<AccountProfit, Amount>) -> Amount {
    closing.profit[keyPath: line] &- opening.profit[keyPath: line]
  }
}
