// What follows new prices: their steps end, the margins are checked, and the debts are paid (CHARGE-1).

import Primitives
public import Trading

extension DefaultManagement {
  /// Returns to these accounts as much of their money elsewhere in the house as their debts need (CHARGE-7).
  public typealias Recall = (_ debts: [AccountAmount], _ market: inout MarketState) -> Void

  /// - Parameters:
  ///   - steps: Taken before the block's prices, so it knows the marks that they replaced.
  ///   - firstEvent: The number of events that the block had at that moment.
  public mutating func endSteps(
    _ steps: StepGains, settledFrom firstEvent: Int, reviewing reviews: ReviewScope, trading: inout Trading,
    in market: inout MarketState, recall: Recall
  ) {
    var gains = steps
    Self.countSettlements(from: firstEvent, into: &gains, in: market)
    let scope = Self.stepScope(trading: trading, in: market)
    market.portfolios.endSteps(but: scope.open, held: scope.held, into: &gains)
    let uncovered = checkMargins(reviews, trading: &trading, in: &market)
    StopRules.payDebts(among: uncovered, from: gains, defaults: &self, trading: trading, in: &market, recall: recall)
    market.portfolios.revalueGapDebts()
  }

  /// Counts the gains of the positions that this block has settled. They are gone, so only the events tell of them.
  private static func countSettlements(from firstEvent: Int, into gains: inout StepGains, in market: MarketState) {
    // An expiry's price is reported after its positions, so going backwards meets it first.
    var settlementPrice: Price = 0
    for event in market.log.events[firstEvent...].reversed() {
      switch event.kind {
      case .expirySettled(_, _, let price, _, _):
        settlementPrice = price
      case .settlementSpread(let underlying, let expiry, let price, _):
        market.portfolios.count(spread: FeedKey(underlying, expiry), at: price, in: &gains)
      case .settled(let account, let id, let lots, _):
        let payoff = market.bookedPayoff(of: id, at: settlementPrice)
        market.portfolios.count(settled: lots, of: PositionKey(account, id), at: payoff, in: &gains)
      default:
        continue
      }
    }
  }

  /// The expiries whose steps stay open, and the contracts that somebody holds. A settlement price is always usable.
  private static func stepScope(trading: Trading, in market: MarketState)
    -> (open: Set<FeedKey>, held: [InstrumentIndex])
  {
    var open: Set<FeedKey> = []
    for group in market.marks.groups {
      let hasUsablePrice = group.instruments.contains {
        trading.mayEndStep($0, in: market) || trading.record(of: $0, in: market).state == .settled
      }
      if !hasUsablePrice { open.insert(group.key) }
    }
    // Only an open step writes records for contracts, and all nodes have to write those in the same order.
    let held = trading.heldContracts(in: market)
    return (open, open.isEmpty ? held : market.marks.sorted(held))
  }
}
