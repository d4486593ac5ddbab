// CHARGE-1: tells `OpenSteps` which prices are usable.

import Ledger
import Primitives

extension ClearingHouse {
  /// Whether the price of a contract is not usable. Never where no steps are counted.
  func isStepOpen(_ number: InstrumentIndex) -> Bool {
    guard marks.countsGaps else { return false }
    return !mayEndStep(number) || portfolios.tables.steps.hasMoved(marks[number].id)
  }

  /// Whether a trade enters its step at its own price. Where the mark is trusted, overpaying must not pass a gain on.
  func countsPrice(of number: InstrumentIndex) -> Bool { marks.countsGaps && !isCurrent(number, for: .trade) }

  private func mayEndStep(_ number: InstrumentIndex) -> Bool {
    isCurrent(number, for: .liquidation) && !record(of: number).state.hasExpired
  }

  private func isCurrent(_ number: InstrumentIndex, for use: PriceUse) -> Bool {
    guard priceStanding(of: number)?.permits(use, at: totals.timestamp, under: rules) == true else { return false }
    return !marks.lagsIndex(number) || !hasIndexMoved(since: marks[number].id)
  }

  /// Feeds complete their rounds separately, and one that has yet to show a move would make a hedge across expiries look lost.
  @inline(never) private func hasIndexMoved(since id: InstrumentID) -> Bool {
    guard let own = tables.feeds[FeedKey(id.underlying, id.expiry)]?.round,
      let round = live.history[id.underlying]?.last(where: { $0 <= own }),
      let then = tables.history[HistoryKey(id.underlying, round)]
    else { return false }
    return abs(marks.rates[Int(id.underlying)].price - then.price) > then.price / 200
  }

  /// The expiries whose steps stay open, and the contracts that somebody holds. A settlement price is always usable.
  private var stepScope: (open: Set<FeedKey>, held: [InstrumentIndex]) {
    let open = marks.groups.filter { !$0.instruments.contains { mayEndStep($0) || record(of: $0).state == .settled } }
    let held = heldContracts
    return (Set(open.map(\.key)), open.isEmpty ? held : marks.sorted(held))
  }

  /// After new prices: ends their steps, makes the margin calls, and has the debts paid.
  mutating func endSteps(_ steps: StepGains, settledFrom firstEvent: Int) {
    var (gains, price) = (steps, Price(0))
    for event in block.events[firstEvent...].reversed() {
      if case .expirySettled(_, _, let mean, _, _) = event.kind { price = mean }
      if case .settlementSpread(let underlying, let expiry, let mean, _) = event.kind {
        portfolios.count(spread: FeedKey(underlying, expiry), at: mean, in: &gains)
      }
      guard case .settled(let account, let id, let lots, _) = event.kind, let kind = id.kind else { continue }
      portfolios.count(
        settled: lots, of: PositionKey(account, id), at: kind.payoff(strike: id.strike, price: price), in: &gains)
    }
    let (open, held) = stepScope
    portfolios.endSteps(but: open, held: held, into: &gains)
    let uncovered = checkMargins()
    try? perform(.payDebts(among: uncovered, gains))
    portfolios.revalueGapDebts()
  }
}
