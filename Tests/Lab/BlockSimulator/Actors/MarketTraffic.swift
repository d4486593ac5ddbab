// The public market of one network: its traders, one who will default, and validators who change parameters.

import Clearing
import Governance
import Primitives
import Sodium

final class MarketTraffic {
  private static let parameterValues: [(parameter: Parameter, values: [Int64])] = [
    (.sealing, [0, 1, 1]), (.sealingFeeMicros, [0, 10_000, 5_000_000]), (.sealingWindowMilliseconds, [0, 20, 2_000]),
    (.instantOutflowPercent, [0, 100, 1_000]), (.auctionCooldownFactor, [1, 9]), (.outageMostPpm, [0, 20_000]),
    (.marginNoticeSeconds, [1, 5, 20]),
  ]

  private let site: Site
  private let run: Run
  /// The side of a future that loses if the index gaps.
  private let losingSide: Side
  private var isExposed: Bool = false

  init(on site: Site, losingSide: Side, run: Run) {
    (self.site, self.losingSide, self.run) = (site, losingSide, run)
    if run.dice.chance(50) { site.send(.backstop(limit: dollars(500_000)), by: site.backstop) }
    for instrument in site.network.market.instruments {
      site.trade(instrument, lots: 800, buyer: run.dice.pick(site.users), seller: run.dice.pick(site.users))
    }
  }

  func act() {
    let market = site.network.market
    if run.sometimes(run.has(.sealing) ? 30 : 15) {
      site.trade(
        run.dice.pick(market.instruments), lots: run.dice.number(in: 1...500), buyer: run.dice.pick(site.users),
        seller: run.dice.pick(site.users))
    }
    if run.has(.defaults), run.step == 4 {
      // A gap costs it more than it has, and a member of a book and sponsor of a link gains as much.
      let pair = losingSide == .buy ? [site.users[4], site.sponsors[0]] : [site.sponsors[0], site.users[4]]
      site.trade(market.future, lots: 35_000, buyer: pair[0], seller: pair[1])
    }
    if run.options.windsDown, !isExposed, site.keepsPromises, !run.isCalm { expose() }
    if run.has(.parameterChanges), run.sometimes(6) {
      let (parameter, values) = run.dice.pick(Self.parameterValues)
      if parameter != .sealing || run.has(.sealing) { change(parameter, to: run.dice.pick(values)) }
    }
  }

  /// Those with timed duties, and a user, hold the least possible position in the other underlying.
  private func expose() {
    let future = site.network.market.otherFuture
    let missing = ([site.watcher, site.users[1]] + site.sponsors).filter { site.network.lots($0.account, future) == 0 }
    isExposed = missing.isEmpty
    guard run.step.isMultiple(of: 3) else { return }
    for buyer in missing { site.trade(future, lots: 1, buyer: buyer, seller: site.stranger) }
  }

  func change(_ parameter: Parameter, to value: Int64) {
    guard parameter.terms.since <= site.network.house.protocolVersion else { return }
    let (validators, number) = (site.network.validators, site.network.house.statistics.nextChange)
    site.send(.proposeChange(.parameter(ParameterValue(parameter, value))), by: validators[3])
    for validator in validators[1...2] { site.send(.approveChange(number), by: validator) }
  }
}
