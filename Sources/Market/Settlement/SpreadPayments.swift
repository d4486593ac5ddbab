// Paying a large expiry over several blocks (SETTLE-2).
//
// Rewriting the records of very many positions would make one block too slow. The payoffs are therefore fixed at once,
// and from then on `Portfolios` treats them as cash. Only the records and the events wait. This file decides when an
// expiry is paid in this way, and whose payoffs each block books.

import Ledger
public import MarketState
import Primitives
public import Trading

extension Settlement {
  /// Fixes the payoffs of an expiry that has more positions than one block may book.
  ///
  /// - Returns: The number of positions, or nil if the expiry has to be paid at once.
  static func spreadPayments(
    _ key: FeedKey, _ instruments: [InstrumentIndex], at price: Price, in market: inout MarketState
  ) -> Int? {
    guard market.era.rules.spreadsSettlement, market.era.checksSolvency else { return nil }
    guard !market.isShard else { return nil }
    var payoffs = Payoffs(repeating: nil, count: market.marks.instruments.count)
    for number in instruments { payoffs[number.offset] = market.bookedPayoff(of: market.marks[number].id, at: price) }
    let positionsMax = Limits.payoffsPerBlock.upperBound
    guard let fixed = market.portfolios.fix(payoffs, in: Int(key.underlying), ifMoreThan: positionsMax) else {
      return nil
    }
    market.emit(.settlementSpread(underlying: key.underlying, expiry: key.expiry, price: price, won: fixed.won))
    return fixed.positions
  }

  /// Books this block's share of the unpaid positions, after its prices.
  ///
  /// - Parameter senders: The accounts that have a transaction in the block. They come first, whatever the share, so that
  ///   their records show the cash that they spend.
  public func bookPayoffs(senders: [AccountIndex], trading: Trading, in market: inout MarketState) {
    guard market.portfolios.unpaidCount > 0 else { return }
    let quota = Self.payoffQuota(after: market.now - market.block.timeBefore)
    let unpaidTarget = market.portfolios.unpaidCount - quota
    var announced: Set<FeedKey> = []
    for account in senders { Self.bookPayoffs(of: account, announced: &announced, trading: trading, in: &market) }
    while market.portfolios.unpaidCount > unpaidTarget, let account = market.portfolios.oldestUnpaid() {
      if Mutant.has(.sweepSkipsAccount), account.offset == market.portfolios.accounts.count - 1 { break }
      Self.bookPayoffs(of: account, announced: &announced, trading: trading, in: &market)
    }
  }

  /// How many positions a block books. It grows with the time since the parent block, so the work per second is even.
  private static func payoffQuota(after elapsed: Timestamp) -> Int {
    let quota = Int(clamping: elapsed / Limits.timePerPayoff)
    return min(max(quota, Limits.payoffsPerBlock.lowerBound), Limits.payoffsPerBlock.upperBound)
  }

  /// Books all payoffs of one account. An expiry's price is announced before its first payoff in each block, so that the
  /// block's events can be understood without earlier ones.
  private static func bookPayoffs(
    of account: AccountIndex, announced: inout Set<FeedKey>, trading: Trading, in market: inout MarketState
  ) {
    for (id, lots, amount) in market.portfolios.bookPayoffs(of: account) {
      let isFirstOfExpiry = announced.insert(FeedKey(id.underlying, id.expiry)).inserted
      if isFirstOfExpiry, let price = trading.tables.instruments[id]?.settlementPrice {
        market.emit(.settlementSpread(underlying: id.underlying, expiry: id.expiry, price: price, won: 0))
      }
      let accountID = market.portfolios[account].id
      market.emit(.settled(account: accountID, instrument: id, quantity: lots, amount: amount))
    }
  }

  /// The payoff of one lot of each settled instrument, from which `Portfolios` finds the unpaid positions after a reload.
  /// Empty if no position can be unpaid.
  public func settledPayoffs(trading: Trading, in market: MarketState) -> Payoffs {
    let expired = Self.expiriesThatMayBeUnpaid(in: market)
    guard !expired.isEmpty || market.portfolios.unpaidCount > 0 else { return [] }
    var payoffs = Payoffs(repeating: nil, count: market.marks.instruments.count)
    for number in expired.flatMap(\.instruments) {
      let record = trading.record(of: number, in: market)
      if record.state == .settled {
        payoffs[number.offset] = market.bookedPayoff(of: market.marks[number].id, at: record.settlementPrice)
      }
    }
    return payoffs
  }

  /// The expiries whose time has come, and the perpetuals that have ended. Any of them may have been settled with payoffs that are not booked yet.
  private static func expiriesThatMayBeUnpaid(in market: MarketState) -> [ExpiryGroup] {
    guard market.era.rules.spreadsSettlement else { return [] }
    let now = market.marketNow
    return market.marks.groups.filter { group in
      guard group.key.isPerpetual else { return group.key.expiry <= now }
      return market.funding[InstrumentID(perpetualOf: group.key.underlying)]?.endedAt != nil
    }
  }
}
