// The adversaries of STOP-15: a gap leaves so many debtors that their cures take many blocks.

import Clearing
import Ledger
package import Primitives

package enum MassDefault {
  /// Each trader has 20 USD and one lot, and every second one is long. The next round has a gap of 24 %, and nobody bids.
  package static func house(accounts: Int) -> LargeHouse {
    let market = LargeHouse(funds: Array(repeating: 20, count: accounts))
    let future = market.contracts[22]
    for first in stride(from: 0, to: accounts, by: 1_000) {
      let numbers = first..<min(accounts, first + 1_000)
      market.block(numbers.flatMap { market.trade(market.traders[$0], [($0.isMultiple(of: 2) ? 1 : -1, future)]) })
    }
    market.prices[0] = 76_000_000_000
    return market
  }

  /// Has the cures of uneven debtors tear up hedged holders, while prices move, traders trade and blocks are rolled back. Returns a
  /// fault if an engine that lists everything anew in each block does anything else.
  package static func fault(seed: UInt64, version: ProtocolVersion) -> String? {
    var random = SeededRandom(seed: seed)
    let market = unevenHouse(version: version, random: &random)
    market.house.workLimits = WorkLimits(cureWork: 60)
    var rollbacks = SeededRandom(seed: ~seed)
    let twin = Twin(of: market) { rollbacks.next().isMultiple(of: 8) }
    market.prices[0] = 76_000_000_000
    market.round()

    var blocks = 0
    while market.house.hasDeferredWork, blocks < 500 {
      blocks += 1
      let trader = market.traders[Int(random.next() % UInt64(market.traders.count))]
      let trades = market.trade(trader, [(Quantity(random.next() % 5) * 2 - 5, market.contracts[22])])
      switch random.next() % 8 {
      case 0:
        market.prices[0] += (Price(random.next() % 2_000) - 1_000) * 1_000_000
        market.round()
      case 1, 2, 3: market.block(trades)
      default: market.block()
      }
    }
    twin.require(blocks >= 10, "the story has too few blocks")
    twin.require(!market.house.hasDeferredWork, "the cures do not end")
    return twin.fault
  }

  /// Every second trader is long futures on little cash. The others are short, and half of those hedge that with options.
  private static func unevenHouse(version: ProtocolVersion, random: inout SeededRandom) -> LargeHouse {
    let sizes = (0..<120).map { _ in Quantity(1 + random.next() % 9) }
    let funds = sizes.enumerated().map { $1 * ($0.isMultiple(of: 2) ? 20 + Int64(random.next() % 8) : 60) }
    let market = LargeHouse(funds: funds, version: version)
    let (future, call, put) = (market.contracts[22], market.contracts[27], market.contracts[28])
    var trades: [TransactionInput] = []
    for (number, lots) in sizes.enumerated() {
      var legs = [(number.isMultiple(of: 2) ? lots : -lots, future)]
      if number % 4 == 1 { legs += [(lots, call), (-lots, put)] }
      trades += market.trade(market.traders[number], legs)
    }
    market.block(trades)
    return market
  }
}
