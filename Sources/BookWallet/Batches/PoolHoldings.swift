// What a book's pool holds, and the transfer that makes it match the seats.

public import Clearing
public import Primitives

public struct PoolHoldings: Hashable, Sendable {
  public struct Holding: Hashable, Sendable {
    public var instrument: InstrumentID
    public var lots: Quantity
    /// The instrument's lot size: the house moves only multiples of it.
    public var step: Quantity

    public init(instrument: InstrumentID, lots: Quantity, step: Quantity) {
      self.instrument = instrument
      self.lots = lots
      self.step = step
    }
  }

  /// One for each series of the sheet, in its order.
  public var holdings: [Holding]

  public init(_ holdings: [Holding]) { self.holdings = holdings }

  /// What the pool must buy from the member to hold the seats' net `lots`. Less than a step stays with the member's share.
  public func hedge(to lots: [Quantity]) -> [MovedPosition] {
    zip(holdings, lots).compactMap { (holding: Holding, wanted: Quantity) -> MovedPosition? in
      let missing: Quantity = Quantity(clamping: Int128(wanted) - Int128(holding.lots))
      let moved: Quantity = missing - missing % max(1, holding.step)
      return moved == 0 ? nil : MovedPosition(instrument: holding.instrument, quantity: moved)
    }
  }
}
