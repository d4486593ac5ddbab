// Settlement ends the life of futures and options: it stops their trading, fixes their price and pays their holders.
//
// Terms
//
// - An expiry is all instruments of one underlying that end at the same market time. They settle together, in cash.
// - The settlement price is the oracle's time-weighted average of the index before the expiry (rule 27).
// - A payoff is what a position is worth at that price. For a future, it is the gain or loss since its entry.
// - A hold delays an expiry that fell into a long gap between two blocks (CLOCK-2).
//
// An expiry passes through these steps:
//
// 1. `expireInstruments`: its time has come. Its instruments become `settling`, and lose their orders and triggers.
// 2. `settleExpiries`: its price is final, and no hold is running. Every position is paid through the variation account
//    and closed, and the instruments become `settled`. A shard is given its anchor's price instead, by `settle(_:at:)`.
// 3. `bookPayoffs`: an expiry with very many positions has its payoffs fixed in step 2, and booked over several blocks.
// 4. `pruneInstruments`: after a day of market time, its instruments are delisted.
//
// A perpetual passes through the same steps if a quorum ends it. PerpetualEnding.swift has its times and its price.
//
// What it may touch
//
// It owns the table of holds. It reads the rulebook, the marks and the oracle's prices. It changes cash and positions in
// `Portfolios`, drops a settled expiry's feed from `Oracle`, ends a perpetual's funding, and asks `Trading` to change the instruments' states. It
// checks no margin: an account that cannot afford its loss is left to default management.
//
// Invariants
//
// - The longs receive what the shorts pay, to the unit, because a lot's payoff is a whole amount (rule 28, INV-16).
// - All instruments of an expiry settle in the same block, at the same price.
// - A settled instrument has no open interest, and is not delisted while a position in it is unpaid.
//
// Example
//
// BTC settles at 104,000 USD. Alice holds 2 calls with a strike of 100,000, which Bob wrote. She receives
// 2 × 4,000 = 8,000 USD, and he pays as much. Carol is long 1 future that she bought at 105,000, so she pays 1,000 USD.
// Puts with a strike of 100,000 pay nothing. All these positions are then closed.

public import Ledger
public import MarketState
public import Primitives

public struct Settlement: StateTables {
  public struct Tables: StateTables {
    /// The expiries that fell into a long gap between blocks and have not settled yet.
    public internal(set) var expiryHolds: Table<FeedKey, ExpiryHoldRecord> = Table(id: TableID(38), since: 3)

    public mutating func list(_ visitor: inout some TableVisitor) {
      let listed = visitor.list(&expiryHolds)
      _ = { Self.requireEveryTable(of: Self.init, in: listed) }
    }
  }

  public internal(set) var tables: Tables = Tables()

  public init() {}

  public mutating func list(_ visitor: inout some TableVisitor) { tables.list(&visitor) }

  /// The real time before which an expiry does not settle. Nil unless it fell into a long gap between blocks.
  public func hold(of key: FeedKey) -> Timestamp? { tables.expiryHolds[key]?.until }
}
