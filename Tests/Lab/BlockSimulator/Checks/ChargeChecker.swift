// CHARGE-4: beyond the funds, only the winners of a step pay for its debts, and none more than it gained.

import Clearing
import Execution
import Ledger
import Primitives

struct ChargeChecker {
  private let site: Site
  private let run: Run

  init(of site: Site, run: Run) { (self.site, self.run) = (site, run) }

  func start() { site.watch(witness) }

  private func witness(_ block: SimulatedBlock, before: BlockExecutor) {
    var charges: [AccountID: Amount] = [:]
    for case .waterfall(_, 7..., let payer, let amount) in block.events.lazy.map(\.kind) {
      charges[payer, default: 0] += amount
    }
    guard !charges.isEmpty, site.network.house.curesAtStopLevel else { return }
    let (old, house) = (before.clearing, site.network.house)
    run.count(.charges)
    run.require(house.funds().claims <= old.funds().claims, "CHARGE-4", "a charge has left a claim")
    // Only a step that lies within one block is valued here.
    guard !old.hasOpenSteps, !house.hasOpenSteps else { return }
    let gains = Self.gains(in: block.events, from: old, to: house)
    for (payer, amount) in charges.sorted(by: { $0.key < $1.key }) {
      let gain = gains[payer] ?? 0
      run.require(amount <= gain, "CHARGE-4", "\(payer.hex) was charged \(amount), but gained \(gain)")
    }
  }

  private static func gains(in events: [Event], from old: ClearingHouse, to house: ClearingHouse) -> [AccountID: Amount]
  {
    let holdings = Holdings.read(old.market.portfolios)
    let listed = Set(old.trading.tables.instruments.sortedKeys())
    var (first, last) = (LatestMarks(), LatestMarks())
    first.update(listed, after: [], in: old)
    last.update(listed, after: events, in: house)
    var gains = holdings.mapValues { $0.lots.reduce(0) { $0 + $1.value * (last[$1.key] - first[$1.key]) } }
    for event in events {
      if case .waterfall = event.kind { break }
      // A sealed batch or an auction trades before the prices. Before version 7, its own price counted if the old ones were stale.
      guard case .trade(let trade) = event.kind else { continue }
      let (series, lots) = (trade.instrument, trade.takerSide.sign * trade.quantity)
      for (account, lots) in [(trade.taker, lots), (trade.maker, -lots)] {
        var cost = lots * first[series]
        if !old.rules.tradesOnlyOnUsablePrices { cost = min(cost, lots * (trade.price / Limits.pricePerLot)) }
        gains[account, default: 0] += lots * last[series] - cost
      }
    }
    return gains
  }
}

extension ClearingHouse {
  /// STOP-9: the risk rules of version 4 may begin later than the version.
  var curesAtStopLevel: Bool { market.rulebook.tables.stopNotice.count > 0 }
  /// CHARGE-1
  var hasOpenSteps: Bool { !market.portfolios.tables.steps.isEmpty }
}
