// How trades were checked for margin before the risk rules of version 4 brought the one solvency check.
//
// In a book, a taker is checked only when it is admitted, and a maker again before each fill. Off the book, every party
// must cover its initial margin afterwards.

import MarketState
import Primitives

extension EarlierRules {
  // MARK: In a book

  /// An account without its initial margin may only reduce a position or restore a hedge (DEFAULT-7), and the fill must
  /// leave it no worse off.
  @inline(never)
  static func mayTradeUncovered(
    _ account: AccountIndex, _ fill: Hypothesis, isReducing: Bool, in market: inout MarketState
  ) -> Bool {
    guard isReducing || market.restoresHedge(account, fill) else { return false }
    return market.mayReduce(account, fill)
  }

  /// The maker's margin must hold at the current prices (INV-9), or else the fill must be one that an account without
  /// margin may make.
  @inline(never)
  static func hasMargin(
    _ account: AccountIndex, toFill record: OrderRecord, _ instrument: InstrumentIndex, lots: Quantity, at price: Price,
    in market: inout MarketState
  ) -> Bool {
    guard market.portfolios.hasRoom(account) else { return false }
    if market.portfolios.isCovered(account) { return true }
    let fill = Hypothesis(
      instrument: instrument, lots: record.side.sign * lots, price: price, fills: true, wasResting: true)
    let isReducing = Trading.reducibleLots(record, account, instrument, in: market) >= lots
    return mayTradeUncovered(account, fill, isReducing: isReducing, in: &market)
  }

  /// The lots that two orders in an auction may trade with each other. Zero means that one of them has left the book.
  @inline(never)
  static func agreedLots(
    _ buy: AuctionOrder, _ sell: AuctionOrder, of number: InstrumentIndex, at price: Price, trading: inout Trading,
    in market: inout MarketState
  ) -> Quantity {
    let lotsMax = min(buy.entry.remaining, sell.entry.remaining)
    let buyerLots = trading.tradableLots(buy.entry, buy.record, number, lots: lotsMax, price: price, in: &market)
    guard buyerLots > 0 else { return 0 }
    let lots = trading.tradableLots(sell.entry, sell.record, number, lots: buyerLots, price: price, in: &market)
    guard lots > 0 else { return 0 }
    if lots != buyerLots {
      // A buyer without margin may trade only if the fill helps the account, and a smaller fill may not.
      guard trading.tradableLots(buy.entry, buy.record, number, lots: lots, price: price, in: &market) == lots else {
        return 0
      }
    }
    return lots
  }

  // MARK: Off the book

  /// Refuses a party to a negotiated trade that is under a margin call. It does nothing once the solvency check applies.
  static func refuseMarginCall(of account: AccountIndex, in market: MarketState) throws(Rejection) {
    guard !market.era.checksSolvency, market.portfolios.record(account).marginCall else { return }
    // An account that was given time to hedge again may trade, but must restore its initial margin (DEFAULT-7).
    guard market.reliefs.contains(market.portfolios[account].key) else { throw Rejection(.marginCall) }
  }

  /// Every party to a negotiated trade must cover its initial margin afterwards (RFQ-4).
  @inline(never)
  static func requireInitialMargin(of parties: [AccountIndex], in market: inout MarketState) throws(Rejection) {
    for party in parties where !market.portfolios.isCovered(party) { throw Rejection(.insufficientMargin) }
  }

  /// Both accounts of a position transfer must cover their initial margin afterwards, and the reserve for a degraded
  /// surface (P2).
  @inline(never)
  static func requireMargin(afterTransferBetween parties: [AccountIndex], in market: inout MarketState)
    throws(Rejection)
  {
    for party in parties {
      guard market.portfolios.isCovered(party) else { throw Rejection(.insufficientMargin) }
      let requirement = market.portfolios.requirement(party)
      guard market.hasReserve(requirement, party) else { throw Rejection(.degradedSurface) }
    }
  }
}
