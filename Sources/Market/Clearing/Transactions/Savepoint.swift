// A place to return to inside a block. It makes an all-or-nothing transaction atomic, whichever parts it has changed.
//
// A fill-or-kill order and a trial sale in a liquidation change only trading and the portfolios. They use `Trading`'s
// own savepoint, which this one contains.

import Ledger

struct Savepoint {
  fileprivate let trading: Trading.Savepoint
  fileprivate let defaults: DefaultManagement.Savepoint
  /// The marks of every table.
  fileprivate let tables: TableMarks

  /// How many events of the block come before it.
  var eventCount: Int { trading.market.eventCount }
}

extension ClearingHouse {
  mutating func savepoint() -> Savepoint {
    Savepoint(trading: trading.savepoint(in: &market), defaults: defaults.savepoint(), tables: mark())
  }

  /// Undoes everything since `point`, and charges the wasted work to the account's owner (rule 5).
  mutating func takeBack(to point: Savepoint, of account: AccountIndex) {
    market.chargeRollback(to: point.trading.market, of: account)
    restore(point)
  }

  /// Undoes everything since `point`. The parts that keep an index over their tables go first. The remaining tables
  /// have none that a transaction can change.
  mutating func restore(_ point: Savepoint) {
    let withdrawals = custody.unload(.since(point.tables))
    let delegations = market.delegations.unload(.since(point.tables))
    trading.restore(point.trading, in: &market)
    defaults.restore(point.defaults)
    rollback(to: point.tables)
    custody.load(withdrawals, at: market.now)
    market.delegations.load(delegations)
  }
}
