// Outcome 5: no forced trade of an option uses a surface that is pending or carried, unless it closes a debtor or the
// account that is being cured. And nobody at all is closed on a price that the risk manager has put under review.

import Clearing
import Governance
import Primitives

struct DoubtJudge {
  /// By underlying.
  private var reviewEnds: [Timestamp] = [.min, .min]

  mutating func beginReview(of underlying: UnderlyingID, until end: Timestamp) { reviewEnds[Int(underlying)] = end }

  func judge(_ block: JudgedBlock, _ card: Scorecard) {
    let prices = block.prices
    for trade in block.facts.forcedTrades {
      guard let contract = prices.contracts.firstIndex(of: trade.contract) else { continue }
      let detail =
        "\(name(trade.account)) closed \(contracts(trade.lots, trade.contract)) with \(name(trade.counterparty))"
      if prices.time < reviewEnds[Int(trade.contract.underlying)] {
        card.breach("review: a position is closed while its price is under review", detail)
      }
      let isPending = prices.hasPendingSmile(inExpiry: Venue.expiry(of: contract))
      let holdsOptions = block.before.contains { $0.trader.id == trade.counterparty && $0.holdings.held.count > 1 }
      card.note(.pendingSmile, about: nil, 0, isPending, prices.carriesAny, holdsOptions, trade.isOwnDefault)
      guard !trade.isOwnDefault, trade.contract.kind != .future else { continue }
      if let value = prices.pendingValue(of: contract) {
        card.breach(
          "outcome 5: a bystander's option is closed on a pending smile",
          detail + ", whose value is in doubt by \(dollars(trade.lots * abs(value - prices.marks[contract])))")
      }
      if prices.isCarriedOption(contract) {
        card.breach("outcome 5: a bystander's option is closed on a carried surface", detail)
      }
    }
  }
}
