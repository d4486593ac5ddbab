// A crowd of leveraged traders in a wild market, in which blocks leave accounts waiting for their reviews.

import Clearing
import LargeHouses
import Ledger
import Primitives
import Reference
import TestSupport
import Testing

/// The engine and the model, on the same blocks.
private final class Crowd {
  private static let dollar: Amount = 1_000_000

  private let market: LargeHouse
  private var random: SeededRandom
  private(set) var model: Model
  private(set) var difference: String?

  /// The traders deal only with each other, so tear-ups and charges reach accounts that are leveraged themselves.
  init(seed: UInt64) {
    random = SeededRandom(seed: seed)
    market = LargeHouse(funds: (0..<20).map { 4_300 + 40 * $0 })
    market.house.workLimits = WorkLimits(reviewsPerBlock: 1...1)
    model = Model(genesis: market.house.genesis, chain: market.house.chain, version: newestProtocolVersion)
    model.reviewsPerBlock = 1...1
    if let first = market.lastBlock { _ = model.apply(first) }
    market.didApply = { [unowned self] block in
      let outcomes = model.apply(block)
      let found = model.difference(outcomes, from: market.result) ?? model.difference(from: &market.house)
      difference = difference ?? found.map { "block \(block.height): \($0)" }
    }
    for _ in 0..<40 { trade() }
  }

  func run(steps: Int) {
    for _ in 0..<steps where difference == nil {
      switch random.below(8) {
      case 0...2: movePrices()
      case 3: trade()
      case 4: give()
      default: market.block([market.input(anyTrader(), [market.order(1, market.contracts[22], .ioc)])])
      }
    }
  }

  private func anyTrader() -> PublicKey { market.traders[Int(random.below(UInt64(market.traders.count)))] }

  /// A future of either underlying, for about 8,000 USD.
  private func trade() {
    let (lots, future): (Quantity, InstrumentID) =
      random.below(2) == 0 ? (80, market.contracts[22]) : (2_000, market.contracts[55])
    market.block([
      market.input(anyTrader(), [market.order(-lots, future)]),
      market.input(anyTrader(), [market.order(lots, future, .ioc)]),
    ])
  }

  private func give() {
    let gift = Action.transfer(to: AccountID(anyTrader()), amount: Amount(random.below(2_000) + 1) * Self.dollar)
    market.block([market.input(LargeHouse.maker, [gift])])
  }

  private func movePrices() {
    for underlying in market.prices.indices {
      market.prices[underlying] = market.prices[underlying] / 100 * Price(88 + random.below(25))
    }
    market.round()
  }
}

@Suite struct CrowdedDifferentialTests {
  @Test(arguments: TestVolume.first(6, of: 1...40 as ClosedRange<UInt64>))
  func `WATCH-2 to WATCH-4: the engine and the model agree while a backlog lasts`(seed: UInt64) {
    let crowd = Crowd(seed: seed)
    crowd.run(steps: 80)
    #expect(crowd.difference == nil)
    #expect(crowd.model.accountsLeftWaiting > 0)
  }
}
