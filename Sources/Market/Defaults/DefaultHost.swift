// All that default management can see of the house and do to it. `ClearingHouse` documents the functions of the same names.

public import Primitives

public protocol DefaultHost: Sendable {
  @_borrowed var portfolios: Portfolios { get set }
  @_borrowed var defaults: DefaultManagement { get set }
  var budget: DefaultBudget { get set }
  var totals: TotalsRecord { get set }
  var terms: MarketTerms { get }
  var rules: ProtocolRules { get }

  var parentHeight: Height { get }
  var round: Round { get }
  /// Of the block and of the transaction, so far.
  var events: [Event] { get }
  var fills: [FillOutcome] { get }
  mutating func emit(_ kind: EventKind)

  func feed(_ key: FeedKey) -> (record: FeedRecord, standing: PriceStanding)?
  func priceStanding(of number: InstrumentIndex) -> PriceStanding?
  func priceRange(_ underlying: UnderlyingID) -> Int64
  func notionalPerLot(_ number: InstrumentIndex) -> Int128
  /// Whether the grace after an outage lasted beyond the block before.
  func wasInGrace(_ underlying: UnderlyingID) -> Bool
  mutating func pricesPermit(_ use: PriceUse, account: AccountIndex) -> Bool

  func record(of number: InstrumentIndex) -> InstrumentRecord
  func bestPrice(of side: Side, in number: InstrumentIndex) -> Price?
  /// Matches an immediate order without any check. Returns the lots that are left.
  mutating func force(_ order: PlaceOrder, at numbers: OrderPlace) -> Quantity
  /// Returns the number of orders and triggers. If there are too many, it cancels none and returns nil.
  mutating func cancelAll(of account: AccountIndex, atMost limit: Int) -> Int?
  mutating func exchange(_ number: InstrumentIndex, lots: Quantity, from giver: AccountIndex, to taker: AccountIndex)
    -> Bool
  mutating func mayReduce(_ account: AccountIndex, _ fill: Hypothesis) -> Bool
  mutating func requireFree(_ amount: Amount, _ account: AccountIndex) throws(Rejection)

  associatedtype Point
  /// Rule 5: nil if the account may have nothing more rolled back.
  mutating func savepoint(for account: AccountIndex) -> Point?
  mutating func takeBack(to point: Point, of account: AccountIndex)
}

/// What default management has used up in one block.
public struct DefaultBudget: Sendable {
  /// What the insurance fund has paid to bidders and backstop providers.
  var drawn: Amount = 0
  /// Whether withdrawals from the default fund are suspended.
  var isFundHeld: Bool = false
  /// By owner, whether or not they succeeded.
  var bidAttempts: [AccountIndex: Int] = [:]
  var bids: Int = Limits.maxBids
  /// Of positions. The last takeover of a block may exceed them, but none starts without one.
  var moves: Int = Limits.maxLiquidationMoves

  public init() {}

  /// Payments are undone. The work was done, and still counts.
  public mutating func rollBack(to earlier: DefaultBudget) { drawn = earlier.drawn }
}

/// Lends a value as a struct that stores nothing else, without copying it. Reading it through a pointer would copy it each time.
@inlinable public func lend<Value, Wrapper, Result, Failure>(
  _ value: inout Value, as wrap: (Value) -> Wrapper, _ body: (inout Wrapper) throws(Failure) -> Result
) throws(Failure) -> Result {
  precondition(MemoryLayout<Wrapper>.size == MemoryLayout<Value>.size)
  return try withUnsafeMutablePointer(to: &value) { pointer throws(Failure) in
    try pointer.withMemoryRebound(to: Wrapper.self, capacity: 1) { same throws(Failure) in try body(&same.pointee) }
  }
}
