// Seeded histories of private books on the real executor, beside the plain-text model. Consensus is not simulated.

import Books
import Clearing
import Execution
import Primitives
import Reference
import Sodium

public enum BookSimulation {
  public static func run(_ options: BookOptions) -> BookReport {
    let world: World = World(options)
    let desks: [Desk] = options.members.enumerated().map { Desk(UInt8($0), $1, in: world) }
    var weather: Weather = Weather(dice: Dice(SeededRandom(seed: options.seed).stream(3)))
    world.observer = { event in desks[Int(event.book)].observe(event) }
    defer { world.observer = nil }
    // A pool that nobody buys runs to expiry, so the last steps come after every expiry.
    let (lastExpiry, end): (Int, Int) = (BookOptions.busySteps + 30, BookOptions.busySteps + 45)
    while world.violations.isEmpty, world.step < end, !desks.allSatisfy(\.isFinished) {
      world.step += 1
      if world.step == lastExpiry {
        for desk in desks where !world.model.market[desk.book.pool].lots.isEmpty { desk.mayFallShort = true }
        world.network.clock.now += 13 * Duration64.hour
      }
      weather.pass(in: world)
      for desk in desks { desk.act() }
      if options.hasBuyer { world.buyFromPools() }
      for desk in desks { desk.checkInclusion() }
      if world.step.isMultiple(of: 10) { world.audit() }
    }
    world.audit()
    if world.violations.isEmpty { for desk in desks { desk.checkOutcome() } }
    return BookReport(seed: options.seed, violations: world.violations, counts: world.counts, root: world.network.root)
  }
}

/// Time, prices, outages and restarts.
private struct Weather {
  var dice: Dice
  var level: Price = dollars(100_000)
  /// A move that margin covers, but that is too large for a batch that waits. It lasts until the next one takes it back.
  var isShifted: Bool = false
  var outageSteps: Int = 0

  /// Begins a step with a block in a new round.
  mutating func pass(in world: World) {
    let (network, second): (SimulatedNetwork, Timestamp) = (world.network, Duration64.second)
    let isWaiting: Bool = world.model.queue.contains { $0.batch != nil }
    network.clock.now += (world.isCalm ? 2 : 1) * second - network.clock.now % second
    outageSteps -= 1
    if !world.isCalm {
      if let gap = world.options.gap, gap.step == world.step { level += level / 100 * gap.percent }
      if dice.chance(isWaiting ? 8 : 1) { isShifted.toggle() }
      if outageSteps < -10, dice.chance(3) {
        outageSteps = dice.number(in: 5...12)
        world.count(.outages)
      }
      if dice.chance(1) {
        network.clock.now += 8 * second
        world.count(.halts)
      }
    }
    network.publishesPrices = outageSteps <= 0
    network.indexPrices = [level / 1_000 * ((isShifted ? 940 : 1_000) + dice.number(in: -3...3))]
    if dice.chance(8), world.options.restarts {
      network.restart()
      world.count(isWaiting ? .restartsWhilePending : .restarts)
    }
    world.makeBlock()
  }
}

extension World {
  /// The accomplice quotes just inside the limit of a slice (LIQ-4), and bids in every auction.
  fileprivate func buyFromPools() {
    for book in model.books where book.fixed != nil && dice.chance(40) {
      let lots: [InstrumentID: Quantity] = model.market[book.pool].lots
      guard !lots.isEmpty, let prices = model.market.prices(of: book.series) else { continue }
      var orders: [Action] = []
      for risk in prices.series {
        guard let held = lots[risk.instrument] else { continue }
        let price: Price = risk.mark * (1_000 - 9 * held.signum())
        orders.append(
          .place(
            PlaceOrder(
              instrument: risk.instrument, side: held > 0 ? .buy : .sell, quantity: (abs(held) + 1) / 2,
              price: price - price % SimulatedMarket.tick)))
      }
      let bid: Action = .bid(
        LiquidationBid(account: book.pool, share: dice.pick([400_000, 1_000_000]), leastReward: 0))
      makeBlock(([.cancel(.all)] + orders + [bid]).map { network.transaction([$0], by: buyer) })
    }
  }
}
