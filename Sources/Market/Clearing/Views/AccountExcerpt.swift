// A small scratch engine that holds only what one account's margin depends on.
//
// Hypothetical questions are answered by changing such a copy and asking the engine itself, so that no rule exists twice. The cost
// of making one follows the account's holdings, and not the size of the market.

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
  ///
  /// - Parameter withChecks: Whether the engine's checks must give the same answers here as in `source`. Such an excerpt
  ///   shares tables with `source`, so it must be gone before the next block, which would otherwise copy them.
  init(of account: AccountIndex, for question: WhatIf, withChecks: Bool = false, from source: ClearingHouse) {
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

    var histories = withChecks ? Self.laggingUnderlyings(in: question, of: source) : []
    histories.formUnion(underlyingsMarkedOnForecast(after: question, in: source.market.era))
    for underlying in histories { house.market.oracle.copyHistory(of: underlying, from: source.market.oracle) }

    if withChecks { shareRestrictions(of: source) }
    house.rebuildIndices(reusing: source.market.marks)
    if withChecks {
      let id = source.market.portfolios[account].id
      house.market.portfolios.adoptGapExposures(of: source.market.portfolios, for: id)
    }
  }

  /// The underlyings that the question moves into a settlement window, where marks follow the index history (MARK-1).
  private func underlyingsMarkedOnForecast(after question: WhatIf, in era: Era) -> Set<UnderlyingID> {
    guard era.rules.marksFollowSettlementMean else { return [] }
    return Set(question.moves.map(\.underlying)).filter { reachesSettlementWindow(of: $0, after: question.moves) }
  }

  /// Takes over what can refuse an action although it is no part of any margin.
  private mutating func shareRestrictions(of source: ClearingHouse) {
    house.defaults = source.defaults
    house.market.reliefs = source.market.reliefs
    house.market.payoutDebts = source.market.payoutDebts
    house.market.oracle.copyGraces(from: source.market.oracle)
    house.market.portfolios.shareOpenSteps(of: source.market.portfolios)
  }

  /// The underlyings in which the question trades at a price that is not current. Only the index history shows whether a
  /// price lags behind a move (CHARGE-1).
  private static func laggingUnderlyings(in question: WhatIf, of source: ClearingHouse) -> Set<UnderlyingID> {
    var underlyings: Set<UnderlyingID> = []
    for id in question.trades.map(\.instrument) + question.orders.map(\.instrument) {
      guard let number = source.market.marks.numbers[id], source.market.marks.countsGaps,
        !source.market.hasCurrentPrice(number, for: .trade)
      else { continue }
      underlyings.insert(id.underlying)
    }
    return underlyings
  }

  /// Copies an instrument with its prices, or a combo with its legs. Does nothing if it is not listed, or is here already.
  private mutating func copyInstrument(_ id: InstrumentID, from source: ClearingHouse) {
    guard house.trading.copyInstrument(id, from: source.trading) else { return }
    if let combo = source.trading.tables.combos[id] {
      for leg in combo.legs { copyInstrument(leg.instrument, from: source) }
      return
    }
    house.market.funding.copy(id, from: source.market.funding)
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
