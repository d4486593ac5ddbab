// The market's share of a savepoint: the portfolios, the log, the receipt and the used nonces.
//
// `Trading.restore` calls these steps in their order, and between them does the same for its own records. Orders
// refer to accounts, so they leave memory before the portfolios and return after them.

import Ledger
import Primitives

extension MarketState {
  /// A place to return to inside a transaction.
  public struct Savepoint {
    fileprivate let portfolioTables: TableMarks
    fileprivate let funding: Int
    fileprivate let log: EventLog.Savepoint
    fileprivate let touchCount: Int
    fileprivate let commandCount: Int
    // These are the lengths of the receipt's lists.
    fileprivate let fillCount: Int
    fileprivate let orderCount: Int
    fileprivate let withdrawalCount: Int
    fileprivate let comboCount: Int

    /// How many events of the block come before it.
    public var eventCount: Int { log.eventCount }
  }

  public mutating func savepoint() -> Savepoint {
    invariant(transaction.isOpen, "a savepoint outside a transaction")
    portfolios.recordGapDebts()
    return Savepoint(
      portfolioTables: portfolios.mark(), funding: funding.savepoint(), log: log.savepoint,
      touchCount: portfolios.touched.count,
      commandCount: commands.unstored.count, fillCount: transaction.outcome.fills.count,
      orderCount: transaction.outcome.orders.count, withdrawalCount: transaction.outcome.withdrawals.count,
      comboCount: transaction.outcome.combos.count)
  }

  // MARK: The budget

  /// Whether the account's owner may have more work rolled back in this block (rule 5).
  public func mayTakeBack(_ account: AccountIndex) -> Bool { block.mayRollBack(owner: portfolios[account].owner) }

  /// Charges the account's owner for the work since `point`, which is about to be rolled back.
  ///
  /// `others` took part without a fill or a cancel that shows it. The charge follows from the state alone, so all
  /// nodes count alike.
  public mutating func chargeRollback(to point: Savepoint, of account: AccountIndex, with others: [AccountIndex] = []) {
    guard log.events.count > point.eventCount || !others.isEmpty else { return }
    var work = Limits.eventWork * (log.events.count - point.eventCount)
    // Each new combo was compared with all others.
    work += (transaction.outcome.combos.count - point.comboCount) * marks.combos.count

    var parties = others
    parties.reserveCapacity(Self.usualParties)
    parties.append(account)
    for fill in transaction.outcome.fills[point.fillCount...] {
      if let maker = portfolios.find(fill.maker) { parties.append(maker) }
    }
    for index in point.eventCount..<log.events.count {
      guard case .orderCancelled(_, let id, _, _, _) = log.events[index].kind else { continue }
      if let party = portfolios.find(id) { parties.append(party) }
    }

    // The margin of each party has to be added up again, once.
    parties.sort()
    for (index, party) in parties.enumerated() where index == 0 || party != parties[index - 1] {
      work += portfolios[party].openOrders + portfolios[party].holdingCount
    }
    block.chargeRollback(work, to: portfolios[account].owner)
  }

  private static let usualParties: Int = 8

  // MARK: The steps of a rollback

  /// Step 1 undoes what no index follows.
  public mutating func beginRollback(to point: Savepoint) {
    invariant(transaction.isOpen, "the savepoint belongs to a closed transaction")
    log.rollBack(to: point.log)
    funding.restore(point.funding)
    findings.rollBack(portfolios.touched, to: point.touchCount)
    commands.rollBack(to: point.commandCount)
    transaction.outcome.fills.truncate(to: point.fillCount)
    transaction.outcome.orders.truncate(to: point.orderCount)
    transaction.outcome.withdrawals.truncate(to: point.withdrawalCount)
    transaction.outcome.combos.truncate(to: point.comboCount)
  }

  /// Step 2 drops the changed accounts and positions from memory, and rolls their tables back.
  public mutating func rollBackPortfolios(to point: Savepoint) -> Portfolios.Unloaded {
    let unloaded = portfolios.unload(.since(point.portfolioTables))
    portfolios.rollback(to: point.portfolioTables)
    return unloaded
  }

  /// Step 3 loads what those records hold now. No expiry settles inside a transaction, so there are no new payoffs.
  public mutating func reloadPortfolios(_ unloaded: Portfolios.Unloaded) {
    portfolios.load(unloaded, accounts: Int(log.totals.nextAccount), settled: [])
  }

  /// Step 4 forgets that any account was touched since `point`, also by the rollback itself.
  public mutating func endRollback(to point: Savepoint) { portfolios.forgetTouches(after: point.touchCount) }
}

extension Array {
  fileprivate mutating func truncate(to length: Int) { removeLast(count - length) }
}
