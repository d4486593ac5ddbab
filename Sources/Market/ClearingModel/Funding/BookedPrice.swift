// The two prices of a perpetual, and the number that lies between them (PERP-3).
//
// The *plain* price is the one that traders see: orders, bands, stops, fees, scenarios and trade events have it. The
// *funding total* is what one long contract has paid since its listing. The *booked* price is the plain price less that
// total, and positions are entered and valued at it. So funding is a move of the booked mark, and writes no account.
//
// For example, the total is 300 USD when Alice buys at 100,000, so her contract is booked at 99,700. Later the mark is 101,000
// and the total is 330, so it is worth 100,670. She has gained 970: the price gave her 1,000, and funding cost 30.
//
// Every other instrument has a total of zero, so the same code books them all.

public import Primitives

/// What one long lot of a perpetual has paid since its listing. It is negative if the lot has received more than it has paid.
@frozen public struct FundingTotal: Hashable, Sendable {
  public let perLot: Amount

  @inlinable package init(perLot: Amount) { self.perLot = perLot }

  /// The total of an instrument that is no perpetual.
  @inlinable public static var zero: FundingTotal { FundingTotal(perLot: 0) }

  /// The same for a whole contract.
  @inlinable public var perContract: Price { perLot &* Limits.pricePerLot }

  /// The booked price of a lot, given its plain price.
  @inlinable public func book(_ plainPerLot: Amount) -> BookedPrice { BookedPrice(stored: plainPerLot &- perLot) }

  /// The plain price of a contract at which a position would close without gain or loss, with the funding so far. Where the total is
  /// zero, that is its average price. It can be negative.
  public func breakEvenPrice(of position: PositionRecord) -> Price {
    let average = Int128(position.entry) * Int128(Limits.pricePerLot) / Int128(max(1, position.quantity.magnitude))
    return Price(clamping: Int128(position.quantity.signum()) * average + Int128(perContract))
  }
}

/// The price of one lot less the funding total. It is negative once the total exceeds the price, and no order can have it.
@frozen public struct BookedPrice: Hashable, Sendable {
  public let perLot: Amount

  /// For a price that was booked before it was stored. Any other comes from `FundingTotal.book`.
  @inlinable package init(stored perLot: Amount) { self.perLot = perLot }

  /// What signed lots are entered at, or are worth against their entry value.
  @inlinable public func value(of lots: Quantity) -> Amount { lots &* perLot }

  /// What a long lot has gained since an earlier price, after funding.
  @inlinable public func gain(since earlier: BookedPrice) -> Amount { perLot &- earlier.perLot }
}
