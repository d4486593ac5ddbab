// What memory keeps about an account beside its stored record. All of it can be rebuilt from the tables and the orders.

public import Ledger
public import Primitives

public struct LiveAccount: Sendable {
  public let id: AccountID
  /// The slot of its record in the table of accounts. It is -1 only in a damaged state.
  let slot: Int32
  /// The account whose key commands this one: itself, or the main account of a sub-account.
  public var owner: AccountIndex
  public var openOrders: Int = 0
  /// The lots that it holds and the lots in its open orders, over all instruments and without their signs.
  public var grossLots: Quantity = 0
  /// The payoffs of an expiry that are fixed, but that its record does not show yet (SETTLE-2).
  var unpaid: Amount = 0
  var holdings: HoldingPlaces = HoldingPlaces()
  /// The epoch in which its equity is known to cover its initial margin, or 0 if that is not known.
  var coveredEpoch: UInt64 = 0
  /// The step in which that was found. `isCovered` relies on it only until the step ends.
  var coveredStep: UInt64 = 0
  /// Whether it is in `Portfolios.gapOutdated`.
  var isGapOutdated: Bool = false

  /// The number of instruments in which it has a position or an open order.
  public var holdingCount: Int { holdings.count }
  @inlinable public var key: AccountKey { AccountKey(id) }
}

/// A nonce, client id or label. Each account chooses these for itself, so they are unique only with the account.
public struct AccountWord: WordHashable, Sendable {
  public let account: AccountIndex
  public let word: UInt64

  @inlinable public init(_ account: AccountIndex, _ word: UInt64) {
    self.account = account
    self.word = word
  }

  @inlinable public var wordHash: UInt64 { WordHash.hash(word, UInt64(truncatingIfNeeded: account.offset)) }
}
