// A small scratch engine that holds only what one account's margin depends on.
//
// Hypothetical questions are answered by changing such a copy and asking the engine itself, so that no rule exists twice. The cost
// of making one follows the account's holdings, and not the size of the market.

import Governance
import Ledger
import MarketState
import Oracle
import Primitives
import Trading

struct AccountExcerpt: Sendable {
  /// Has the house's own accounts and this one, its positions and orders, and their instruments and prices. It has no validators
  /// and none of their parameters.
  var house: ClearingHouse

  /// Copies an account, and also the instruments and prices that `question` refers to.
  init(of account: AccountIndex, for question: WhatIf, from source: ClearingHouse) {
    house = ClearingHouse(checked: source.market.genesis, chain: source.market.chain)
    house.market.rulebook = source.market.rulebook.excerpt
    house.market.portfolios = source.market.portfolios.excerpt(of: account)
    let accountCount = house.market.portfolios.tables.accounts.count
    house.market.log = source.market.log.excerpt(accounts: accountCount)

    let owner = source.market.portfolios[account].owner
    house.trading.copyTurnover(
      of: source.market.portfolios[owner].key, to: source.market.portfolios[account].key, from: source.trading)

    let holdings = source.market.portfolios.holdings(of: account)
    house.trading.reserveInstruments(holdings.count + question.trades.count + question.orders.count)
    for holding in holdings { copyInstrument(source.market.marks[holding.instrument].id, from: source) }
    for order in source.market.portfolios.orders(of: account).flatMap(\.ids) {
      house.trading.copyOrder(order, from: source.trading)
    }
    for trade in question.trades { copyInstrument(trade.instrument, from: source) }
    for order in question.orders { copyInstrument(order.instrument, from: source) }

    if source.market.rules.marksFollowSettlementMean {
      for underlying in Set(question.moves.map(\.underlying)) {
        guard reachesSettlementWindow(of: underlying, after: question.moves) else { continue }
        house.market.oracle.copyHistory(of: underlying, from: source.market.oracle)
      }
    }
    house.rebuildIndices(reusing: source.market.marks)
  }

  /// Copies an instrument with its prices, or a combo with its legs. Does nothing if it is not listed, or is here already.
  private mutating func copyInstrument(_ id: InstrumentID, from source: ClearingHouse) {
    guard house.trading.copyInstrument(id, from: source.trading) else { return }
    if let combo = source.trading.tables.combos[id] {
      for leg in combo.legs { copyInstrument(leg.instrument, from: source) }
      return
    }
    house.market.oracle.copyFeed(FeedKey(id.underlying), from: source.market.oracle)
    house.market.oracle.copyFeed(FeedKey(id.underlying, id.expiry), from: source.market.oracle)
  }

  /// Whether the moves can end inside the settlement window of an instrument that is here. Only then do marks need the index
  /// history, which is long (MARK-1).
  private func reachesSettlementWindow(of underlying: UnderlyingID, after moves: [WhatIf.Move]) -> Bool {
    guard let index = house.market.feed(FeedKey(underlying)) else { return false }
    var reach = index.marketTime + Limits.settlementWindow
    for move in moves where move.underlying == underlying { reach = reach.saturatingAdding(move.time) }
    return house.trading.tables.instruments.sortedKeys().contains { $0.underlying == underlying && $0.expiry < reach }
  }
}
