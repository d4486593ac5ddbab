// The prices of a run, and the troubles of each network's feeds.

import Clearing
import Primitives

struct Weather {
  private let run: Run
  private var index: Price = dollars(100_000)
  /// A move that margin covers, but that is too large for a book's batch that waits. It lasts until the next one takes it back.
  private var isShifted: Bool = false
  /// By network and underlying: the step at which the feed's last trouble ends.
  private var troubleEnds: [[Int]]

  init(run: Run) {
    self.run = run
    troubleEnds = Array(repeating: [0, 0], count: run.options.networks)
  }

  mutating func move(percent: Int64) { index = index / 100 * (100 + percent) }

  /// The networks' indices stay 20 USD apart, and so do their settlement prices.
  mutating func pass(over sites: [Site], isBatchWaiting: Bool) {
    index += run.dice.number(in: -100...100) * dollars(1)
    if run.options.books != nil, run.sometimes(isBatchWaiting ? 5 : 1) { isShifted.toggle() }
    for (number, site) in sites.enumerated() {
      let bitcoin = Int(site.network.market.future.underlying)
      site.network.indexPrices[bitcoin] = (isShifted ? index / 100 * 94 : index) + dollars(20 * Int64(number))
      for underlying in troubleEnds[number].indices where run.step >= troubleEnds[number][underlying] || run.isCalm {
        let (condition, steps) = trouble(since: troubleEnds[number][underlying], isMain: underlying == bitcoin)
        site.network.feeds[underlying] = condition
        if condition != .live { troubleEnds[number][underlying] = run.step + steps }
      }
    }
  }

  /// The other underlying's outages outlast a challenge period, and often a book's silence period.
  private func trouble(since last: Int, isMain: Bool) -> (FeedCondition, steps: Int) {
    guard run.step >= last + 10 else { return (.live, 0) }
    if run.has(.stalePrices), run.sometimes(isMain ? 2 : 4) {
      run.count(.feedOutages)
      // The name under which `--private` reports them.
      if !run.options.windsDown { run.count(.outages) }
      return (.down, run.dice.number(in: 5...(isMain && run.dice.chance(70) ? 15 : 40)))
    }
    guard run.has(.disputedPrices), run.sometimes(isMain ? 4 : 2) else { return (.live, 0) }
    run.count(.priceDisputes)
    return (.disputed(percent: run.dice.pick([10, 10, 30])), run.dice.number(in: 2...12))
  }
}
