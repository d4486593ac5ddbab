// Whether the engine would accept the payment, the trades and the orders of a what-if question, sent one after another.
//
// Each item meets the real checks just before the excerpt supposes it. An order's terms depend on the book, which an
// excerpt lacks, so the house itself judges those. Nothing is matched: a trade is a taker's order that fills in full at
// its price, against a maker whose own checks pass.

import Ledger
import MarketState
import Primitives
import Trading

struct WhatIfJudge {
  /// The first refusal stands, and later items are not judged.
  private(set) var verdict: WhatIf.Verdict = .accepted
  private let source: ClearingHouse
  /// The account's index in `source`, and in the excerpt.
  private let original: AccountIndex
  private let copy: AccountIndex

  init(of original: AccountIndex, in source: ClearingHouse, as copy: AccountIndex) {
    self.source = source
    self.original = original
    self.copy = copy
  }

  /// A payment into the account is always accepted.
  mutating func judge(cash: Amount, in excerpt: inout ClearingHouse) {
    guard verdict == .accepted, cash < 0 else { return }
    do throws(Rejection) {
      try source.defaults.requireFree(-cash, copy, in: &excerpt.market)
    } catch {
      verdict = .refused(.cash, error)
    }
  }

  /// `price` is the trade's own, or else the mark.
  mutating func judge(_ trade: WhatIf.Trade, at price: Price, place: Int, in excerpt: inout ClearingHouse) {
    let order = PlaceOrder(
      instrument: trade.instrument, side: trade.lots > 0 ? .buy : .sell, quantity: abs(trade.lots), price: price)
    // A mark need not be on a tick, and that should not refuse a trade at the mark.
    var onTick = order
    if trade.price == nil, let tick = source.trading.tables.instruments[trade.instrument]?.tick {
      onTick.price = price - price % tick
      if !trade.instrument.isCombo { onTick.price = max(tick, onTick.price) }
    }
    judge(order, withTermsOf: onTick, fills: true, as: .trade(place), in: &excerpt)
  }

  mutating func judge(_ order: PlaceOrder, place: Int, in excerpt: inout ClearingHouse) {
    judge(order, withTermsOf: order, fills: false, as: .order(place), in: &excerpt)
  }

  private mutating func judge(
    _ order: PlaceOrder, withTermsOf terms: PlaceOrder, fills: Bool, as item: WhatIf.Item,
    in excerpt: inout ClearingHouse
  ) {
    guard verdict == .accepted else { return }
    do throws(Rejection) {
      if source.custody.holdsPayouts || !source.market.payoutDebts.isEmpty {
        try source.custody.admitDuringHold(.place(terms), of: original, in: source.market)
      }
      let state = try source.trading.judgeTerms(of: terms, original, in: source.market)
      try excerpt.trading.judgeRisk(of: order, copy, state: state, fills: fills, in: &excerpt.market)
    } catch {
      verdict = .refused(item, error)
    }
  }
}
