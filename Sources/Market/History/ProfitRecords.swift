// Profit and loss by position and by account, at average cost. The arithmetic is that of the engine's position records.
//
// The engine knows only what a perpetual cost at booked prices, which mixes the price with funding (PERP-3). These records also
// keep the cost at plain prices. Realised and unrealised P&L come from that, as for any future, and the rest is funding.
//
// For example, Alice buys a contract at 100,000 when the total is 300, and sells it at 101,000 when the total is 330. The engine
// pays her 970. Of that, 1,000 is realised and -30 is funding.

public import ClearingModel
public import Primitives
public import Wire

/// What the signed lots of a fill cost. The two differ only for a perpetual.
struct FillCost {
  var booked: Amount
  var plain: Amount

  var negated: FillCost { FillCost(booked: 0 &- booked, plain: 0 &- plain) }
}

/// One account's trading in one instrument. It stays after the position is closed.
public struct PositionProfit: Hashable, Sendable {
  public var quantity: Quantity = 0
  /// The engine's entry value: what the open lots cost at booked prices. It is negative for a short position.
  public var cost: Amount = 0
  /// Before fees and funding.
  public var realised: Amount = 0
  public var fees: Amount = 0
  /// The funding that has become cash; negative if it was paid.
  public var settledFunding: Amount = 0
  /// By how much the open lots cost more at plain prices than at booked ones.
  var fundingAtEntry: Amount = 0

  private var plainCost: Amount { cost &+ fundingAtEntry }

  /// The cost of one contract without funding, rounded as the engine does. Nil for a closed position.
  public var averagePrice: Price? {
    quantity == 0 ? nil : Price(clamping: Int128(plainCost) * Int128(Limits.pricePerLot) / Int128(quantity))
  }

  /// Without funding. An instrument without a mark is worth nothing, as in the account's equity.
  public func unrealised(at mark: Price?) -> Amount {
    Amount(clamping: Int128((mark ?? 0) / Limits.pricePerLot) * Int128(quantity) - Int128(plainCost))
  }

  /// The funding of the open lots, which counts as equity but is not cash yet.
  public func unsettledFunding(at total: FundingTotal) -> Amount { fundingAtEntry &- total.perLot &* quantity }

  /// The share of the cost at plain prices that closing so many of the open lots takes.
  func plainCost(of lots: Quantity) -> Amount { Self.share(of: plainCost, for: lots.magnitude, in: quantity) }

  /// Counts the funding of a position that the history begins with from this total on.
  mutating func beginFunding(at total: FundingTotal) { fundingAtEntry = total.perLot &* quantity }

  /// Adds signed lots while the funding total is `total`.
  ///
  /// - Returns: The profit on the lots that close the position, at booked and at plain prices, and the funding that this settles.
  mutating func add(_ lots: Quantity, for paid: FillCost, at total: FundingTotal) -> (
    booked: Amount, plain: Amount, funding: Amount
  ) {
    let booked = profit(of: lots, paid: paid.booked, against: cost)
    let plain = profit(of: lots, paid: paid.plain, against: plainCost)
    let unsettledBefore = unsettledFunding(at: total)
    let newPlainCost = plainCost &+ paid.plain &+ plain
    quantity &+= lots
    cost &+= paid.booked &+ booked
    fundingAtEntry = newPlainCost &- cost
    realised &+= plain
    // No fill changes the sum of both kinds of funding, so it stays with the account that held the lots when it accrued.
    let funding = unsettledBefore &- unsettledFunding(at: total)
    settledFunding &+= funding
    return (booked, plain, funding)
  }

  /// The profit on those of the lots that close the position. As in the engine, the residue of a division stays with the open lots.
  private func profit(of lots: Quantity, paid: Amount, against cost: Amount) -> Amount {
    guard quantity.signum() * lots.signum() < 0 else { return 0 }
    let closing = min(quantity.magnitude, lots.magnitude)
    return 0 &- (Self.share(of: cost, for: closing, in: quantity) &+ Self.share(of: paid, for: closing, in: lots))
  }

  private static func share(of amount: Amount, for part: UInt64, in whole: Quantity) -> Amount {
    whole == 0 ? 0 : Amount(clamping: Int128(amount) * Int128(part) / Int128(whole.magnitude))
  }
}

/// Everything that has changed an account's equity, other than marks and unsettled funding. With those it adds up to the equity.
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
  /// The funding that has become cash; negative if it was paid.
  public var settledFunding: Amount = 0

  /// Cash plus the cost of option positions.
  public var bookValue: Amount {
    opening &+ realised &+ settledFunding &- fees &+ deposits &+ transfers &+ liquidation &+ collateral
  }
}

// Release 0.6.0 stored both records without funding. So that part comes last, and only if there is any.

extension PositionProfit: WireCodable {
  public func encode(to writer: inout WireWriter) {
    for value in [quantity, cost, realised, fees] { writer.write(value) }
    guard settledFunding != 0 || fundingAtEntry != 0 else { return }
    writer.write(settledFunding)
    writer.write(fundingAtEntry)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    self.init(
      quantity: try reader.read(), cost: try reader.read(), realised: try reader.read(), fees: try reader.read())
    guard reader.remaining > 0 else { return }
    settledFunding = try reader.read()
    fundingAtEntry = try reader.read()
  }
}

extension AccountProfit: WireCodable {
  public func encode(to writer: inout WireWriter) {
    for value in [opening, realised, fees, deposits, transfers, liquidation, collateral] { writer.write(value) }
    if settledFunding != 0 { writer.write(settledFunding) }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    self.init(
      opening: try reader.read(), realised: try reader.read(), fees: try reader.read(), deposits: try reader.read(),
      transfers: try reader.read(), liquidation: try reader.read(), collateral: try reader.read())
    if reader.remaining > 0 { settledFunding = try reader.read() }
  }
}
