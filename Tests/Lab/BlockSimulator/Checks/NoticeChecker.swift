// PROMISE-5: nothing that can hurt a trader changes without its whole notice, no payout weakens the funds, and shards follow.

import Clearing
import Execution
import Governance
import Primitives
import Shards

final class NoticeChecker {
  private let site: Site
  private let run: Run
  /// By parameter: the value that traders were told of, and the earliest time at which it may apply.
  private var told: [UInt8: (value: MarketSetting.Value, from: Timestamp)] = [:]

  init(of site: Site, run: Run) { (self.site, self.run) = (site, run) }

  func start() { site.watch(witness) }

  private func witness(_ block: SimulatedBlock, before: BlockExecutor) {
    let (old, house) = (before.clearing, site.network.house)
    if house.rules.pausesPeriods, !block.isWaiting {
      let outage = house.timestamp - old.timestamp - block.step
      told = told.mapValues { ($0.value, $0.from + outage) }
    }
    let events = block.events.compactMap { if case .marketChange(let event) = $0.kind { event } else { nil } }
    guard !events.isEmpty || old.terms != house.terms else { return }
    run.require(!block.isWaiting, .notice, on: site, "the terms changed while a sealed batch was locked")
    for parameter in MarketParameter.all where old.statistics.deposits > 0 {
      guard let new = house.terms.value(of: parameter), let was = old.terms.value(of: parameter), new != was,
        parameter.section != .governance
      else { continue }
      if parameter.section == .fees, case (.number(let was), .number(let new)) = (was, new), new < was { continue }
      let notice = told[parameter.code]
      run.require(
        notice?.value == new && notice?.from ?? .max <= house.timestamp, .notice, on: site,
        "\(parameter.name) changed without its notice")
      run.count(site.network.genesis.market.anchor == nil ? .noticesEnded : .noticesEndedOnShards)
    }
    for event in events {
      switch (event.state, event.change) {
      case (.announced, .settings(let settings)):
        let from = house.timestamp + min(old.terms.notice, house.terms.notice)
        for setting in settings { told[setting.code] = (setting.value, from) }
      case (.inForce, .payment(_, let payee)) where !payee.isReserved:
        run.count(.feesPaidOut)
        // New terms, or a batch that opens in the same block, come first. They excuse only the cover that they restore.
        let isChanged = before.sealing?.batch != nil || old.terms != house.terms
        let missing = min(Self.missingCover(in: old), isChanged ? Self.missingCover(in: house) : .max)
        run.require(
          missing == 0, .notice, on: site,
          "fees were paid out although the funds lacked \(missing)" + (isChanged ? " before and after the block" : ""))
      case (.refused, .payment): run.count(.payoutsRefused)
      case (.inForce, .underlying): run.count(.underlyingsAdded)
      case (.inForce, .role): run.count(.rolesReplaced)
      default: break
      }
    }
  }

  private static func missingCover(in house: ClearingHouse) -> Amount {
    let funds = house.funds()
    return funds.claims + max(0, funds.required - funds.defaultFund)
  }

  /// GOV-8: what an open shard has yet to take from its anchor.
  static func lag(of shard: SimulatedNetwork, behind anchor: SimulatedNetwork) -> InterchainFault? {
    guard shard.house.rules.governsMarket else { return nil }
    let (ours, theirs) = (shard.house.terms, anchor.house.terms)
    let isEqual =
      ours.underlyings == theirs.underlyings && ours.risk == theirs.risk && ours.fees == theirs.fees
      && ours.trading == theirs.trading
      && (!shard.house.rules.boundsGapLosses || ours.gapAllowance(of: 0) == theirs.gapAllowance(of: 0))
    return isEqual ? nil : ("GOV-8", "\(shard.name) does not have its anchor's terms")
  }
}
