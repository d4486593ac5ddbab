// Runs in which a block has more to do than it may.
//
//   crowd seed=N version=N [to=N]     Leveraged traders in a wild market, of whom a block reviews only one.
//   expiry version=N [to=N] price=N   An expiry with more positions than a block pays, which settles at this price in USD.
//   pools version=N                   Traders use up the work for turns, while private books' pools lack margin too.
//   poolStates version=N              The same, with what a private book is told about its pool after each block.

import Clearing
import LargeHouses
import Primitives
import Wire

struct LargeHouseRun {
  private static let dollar: Amount = 1_000_000

  private let script: (Recorder) -> Void

  init(_ settings: inout RunSettings) throws(RunFault) {
    switch settings.kind {
    case "crowd":
      let seed = try settings.seed()
      let versions = try settings.versions()
      script = { Self.shakeCrowd(seed: seed, versions: versions, recorder: $0) }
    case "expiry":
      let versions = try settings.versions()
      let price = try settings.required("price") { Price($0) } * Self.dollar
      script = { Self.expire(at: price, versions: versions, recorder: $0) }
    case "poolStates":
      let version = try settings.version()
      script = { recorder in _ = poolTurnsInCrowd(pools: 2, version: version) { $0.showWithPool(to: recorder) } }
    default:
      let version = try settings.version()
      script = { recorder in _ = poolTurnsInCrowd(pools: 2, version: version) { $0.show(to: recorder) } }
    }
  }

  func play(_ recorder: Recorder) throws(RunFault) { script(recorder) }

  /// The traders deal only with each other, so tear-ups and charges reach accounts that are leveraged themselves.
  private static func shakeCrowd(seed: UInt64, versions: ClosedRange<ProtocolVersion>, recorder: Recorder) {
    var random = SeededRandom(seed: seed)
    let market = LargeHouse(funds: (0..<20).map { 4_300 + 40 * $0 }, version: versions.lowerBound)
    market.house.workLimits = WorkLimits(reviewsPerBlock: 1...1)
    market.show(to: recorder)

    func anyTrader() -> PublicKey { market.traders[Int(random.below(UInt64(market.traders.count)))] }
    func trade() {
      let (lots, future): (Quantity, InstrumentID) =
        random.below(2) == 0 ? (80, market.contracts[22]) : (2_000, market.contracts[55])
      let offer = market.input(anyTrader(), [market.order(-lots, future)])
      market.block([offer, market.input(anyTrader(), [market.order(lots, future, .ioc)])])
    }
    func movePrices() {
      market.prices = market.prices.map { $0 / 100 * Price(88 + random.below(25)) }
      market.round()
    }

    for _ in 0..<40 { trade() }
    let steps = 80
    for step in 0..<steps where !recorder.hasDiverged {
      if market.house.protocolVersion < versions.due(at: step, of: steps) { market.upgrade() }
      switch random.below(10) {
      case 0...3: movePrices()
      case 4...5: trade()
      case 6:
        // The prices stay away for long enough to earn a grace.
        market.time += 12 * Duration64.second
        movePrices()
      case 7:
        let gift = Action.transfer(to: AccountID(anyTrader()), amount: Amount(1 + random.below(2_000)) * dollar)
        market.block([market.input(LargeHouse.maker, [gift])])
      default: market.block([market.input(anyTrader(), [market.order(1, market.contracts[22], .ioc)])])
      }
    }
  }

  /// One trader is leveraged, so a low price leaves a debt. An upgrade comes right after the settlement price.
  private static func expire(at price: Price, versions: ClosedRange<ProtocolVersion>, recorder: Recorder) {
    let leveraged = 390
    let market = LargeHouse(funds: (0..<400).map { $0 == leveraged ? 4_000 : 100_000 }, version: versions.lowerBound)
    market.show(to: recorder)
    let orders = market.traders.enumerated().flatMap { number, trader in
      let legs = market.contracts.prefix(11).map { contract -> (Quantity, InstrumentID) in
        (number == leveraged && contract.kind == .future ? 150 : Quantity(number % 2 * 3 - 1), contract)
      }
      return market.trade(trader, legs)
    }
    market.block(orders)

    market.time = LargeHouse.expiries[0] - 3 * Duration64.second
    market.prices[0] = price
    market.silent = FeedKey(0, LargeHouse.expiries[0])
    for _ in 0..<3 { market.round() }
    let spending = Action.transfer(to: AccountID(LargeHouse.maker), amount: 99_000 * dollar)
    market.block([market.input(market.traders[399], [spending])])
    for _ in versions.dropFirst() { market.upgrade() }
    for _ in 0..<3 { market.round() }
  }
}

extension LargeHouse {
  fileprivate func show(to recorder: Recorder) {
    didApply = { [unowned self] _ in recorder.record(result, after: house) }
  }

  fileprivate func showWithPool(to recorder: Recorder) {
    didApply = { [unowned self] _ in
      var copy = house
      let pool = copy.state(ofPool: AccountID.pool(0))
      var writer = WireWriter()
      for amount in [pool.equity, pool.initialMargin, pool.maintenanceMargin, pool.openGain] { writer.write(amount) }
      writer.write(pool.isInLiquidation)
      recorder.record(result, after: house, answers: writer.finish())
    }
  }
}
