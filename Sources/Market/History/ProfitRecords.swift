// Profit and loss by position and by account, at average cost. The arithmetic is that of the engine's position records.

import ClearingModel
public import Primitives
public import Wire

/// One account's trading in one instrument. It stays after the position is closed.
public struct PositionProfit: Hashable, Sendable {
  public var quantity: Quantity = 0
  /// What the open lots cost; negative for a short position.
  public var cost: Amount = 0
  /// Before fees.
  public var realised: Amount = 0
  public var fees: Amount = 0

  /// The cost of one contract, rounded as the engine does. Nil for a closed position.
  public var averagePrice: Price? {
    quantity == 0 ? nil : Price(clamping: Int128(cost) * Int128(Limits.pricePerLot) / Int128(quantity))
  }

  /// An instrument without a mark is worth nothing, as in the account's equity.
  public func unrealised(at mark: Price?) -> Amount {
    Amount(clamping: Int128((mark ?? 0) / Limits.pricePerLot) * Int128(quantity) - Int128(cost))
  }

  /// Adds signed lots that cost `paid`, and returns the profit on those that close the position. As in the engine, the
  /// residue of a division stays with the open lots.
  mutating func add(_ lots: Quantity, paid: Amount) -> Amount {
    let closing: Int128 = quantity.signum() * lots.signum() < 0 ? Int128(min(quantity.magnitude, lots.magnitude)) : 0
    let closedCost: Amount = closing == 0 ? 0 : Amount(Int128(cost) * closing / Int128(quantity.magnitude))
    let closingPaid: Amount = closing == 0 ? 0 : Amount(Int128(paid) * closing / Int128(lots.magnitude))
    quantity &+= lots
    cost = cost &- closedCost &+ (paid &- closingPaid)
    let profit: Amount = 0 &- (closedCost &+ closingPaid)
    realised &+= profit
    return profit
  }
}

/// Everything that has changed an account's equity, other than marks. With the unrealised P&L it adds up to the equity.
public struct AccountProfit: Hashable, Sendable {
  /// Cash and the cost of option positions when the history began.
  public var opening: Amount = 0
  public var realised: Amount = 0
  /// For trades, position transfers, sealed orders, links and messages to shards.
  public var fees: Amount = 0
  /// Less withdrawals.
  public var deposits: Amount = 0
  /// Cash from other accounts, and the difference between mark and cost of positions moved between an owner's accounts.
  public var transfers: Amount = 0
  /// Liquidation fees and rewards, the default waterfall, paid claims and slashed bonds.
  public var liquidation: Amount = 0
  /// Default fund shares and validator bonds; negative while they are posted.
  public var collateral: Amount = 0

  /// Cash plus the cost of option positions.
  public var bookValue: Amount { opening &+ realised &- fees &+ deposits &+ transfers &+ liquidation &+ collateral }
}

extension PositionProfit: WireCodable {
  public func encode(to writer: inout WireWriter) {
    for value in [quantity, cost, realised, fees] { writer.write(value) }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    self.init(
      quantity: try reader.read(), cost: try reader.read(), realised: try reader.read(), fees: try reader.read())
  }
}

extension AccountProfit: WireCodable {
  public func encode(to writer: inout WireWriter) {
    for value in [opening, realised, fees, deposits, transfers, liquidation, collateral] { writer.write(value) }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    self.init(
      opening: try reader.read(), realised: try reader.read(), fees: try reader.read(), deposits: try reader.read(),
      transfers: try reader.read(), liquidation: try reader.read(), collateral: try reader.read())
  }
}
