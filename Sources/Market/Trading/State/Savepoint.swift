// Savepoints inside a transaction, which make fill-or-kill orders and other all-or-nothing actions atomic.
//
// A savepoint here covers Trading and the market. A caller that changes another part as well must restore that part
// itself.

import Ledger
public import MarketState

extension Trading {
  /// A state to return to. It is valid until the transaction closes.
  public struct Savepoint {
    public let market: MarketState.Savepoint
    fileprivate let tables: TableMarks
  }

  public mutating func savepoint(in market: inout MarketState) -> Savepoint {
    Savepoint(market: market.savepoint(), tables: tables.mark())
  }

  /// Undoes everything since `point` because the account wanted all of it or nothing, and charges the wasted work to
  /// the account's owner (rule 5).
  ///
  /// - Parameter others: Accounts that took part, besides the makers of the fills in the receipt.
  public mutating func takeBack(
    to point: Savepoint, of account: AccountIndex, with others: [AccountIndex] = [], in market: inout MarketState
  ) {
    market.chargeRollback(to: point.market, of: account, with: others)
    restore(point, in: &market)
  }

  /// Undoes everything since `point`, at nobody's charge.
  ///
  /// The steps alternate because the parts refer to each other. Orders reserve margin in portfolios, and positions are
  /// held in instruments. So orders are unloaded first and loaded last, and instruments are loaded before portfolios.
  public mutating func restore(_ point: Savepoint, in market: inout MarketState) {
    market.beginRollback(to: point.market)
    let unloaded = unload(.since(point.tables), in: &market)
    let portfolios = market.rollBackPortfolios(to: point.market)
    tables.rollback(to: point.tables)
    loadInstruments(unloaded, in: &market)
    market.reloadPortfolios(portfolios)
    loadOrders(unloaded, in: &market)
    market.endRollback(to: point.market)
  }
}
