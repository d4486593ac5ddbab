// All that default management can see of the house and do to it. `ClearingHouse` documents the functions of the same names.

public import Primitives

public protocol DefaultHost {
  typealias Parts = (Lent<Portfolios>, Lent<DefaultManagement>, Lent<DefaultBudget>, Lent<TotalsRecord>)

  var parts: Parts { get }
  var terms: MarketTerms { get }
  var rules: ProtocolRules { get }

  var parentHeight: Height { get }
  var round: Round { get }
  /// Of the block and of the transaction, so far.
  var events: [Event] { get }
  var fills: [FillOutcome] { get }
  func emit(_ kind: EventKind)

  func feed(_ key: FeedKey) -> FeedRecord?
  func priceStanding(of key: FeedKey) -> PriceStanding?
  func priceStanding(of number: InstrumentIndex) -> PriceStanding?
  func priceRange(_ underlying: UnderlyingID) -> Int64
  func notionalPerLot(_ number: InstrumentIndex) -> Int128
  /// Whether the grace after an outage lasted beyond the block before.
  func wasInGrace(_ underlying: UnderlyingID) -> Bool
  func pricesPermit(_ use: PriceUse, account: AccountIndex) -> Bool

  func record(of number: InstrumentIndex) -> InstrumentRecord
  func bestPrice(of side: Side, in number: InstrumentIndex) -> Price?
  /// Matches an immediate order without any check. Returns the lots that are left.
  func force(_ order: PlaceOrder, at numbers: OrderPlace) -> Quantity
  /// Returns the number of orders and triggers. If there are too many, it cancels none and returns nil.
  func cancelAll(of account: AccountIndex, atMost limit: Int) -> Int?
  func exchange(_ number: InstrumentIndex, lots: Quantity, from giver: AccountIndex, to taker: AccountIndex)
    -> Bool
  func isUsable(_ number: InstrumentIndex) -> Bool
  func forcedFill(closing number: InstrumentIndex, of account: AccountIndex, isUrgent: Bool) -> Hypothesis?
  func force(_ fill: Hypothesis, on account: AccountIndex) -> Quantity
  /// Rolls back whatever the body has done, unless it returns true.
  func attempt(_ body: () -> Bool)
  func mayReduce(_ account: AccountIndex, _ fill: Hypothesis) -> Bool
  func requireFree(_ amount: Amount, _ account: AccountIndex) throws(Rejection)
  /// Rule 5: returns what rolls back to here, or nil if the account may have nothing more rolled back.
  func savepoint(for account: AccountIndex) -> (() -> Void)?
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
  /// STOP-8. The last turn of a block may exceed them.
  var cures: Int = 16_384
  var slices: Int = 2_304
  var fills: Int = Limits.maxLiquidationFills
  var cancels: Int = Limits.maxLiquidationCancels
  /// STOP-4: what the block's prices have left each debtor owing.
  var debts: [AccountIndex: Amount] = [:]

  public init() {}

  /// Payments are undone. The work was done, and still counts.
  public mutating func rollBack(to earlier: DefaultBudget) { drawn = earlier.drawn }
}
