// An adversary of STOP-15: traders use up the work for turns in every block, and private books' pools lack margin too.

import Clearing
import Ledger
import Primitives

/// Returns a fault unless the pool has a turn in every round.
package func crowdedPool() -> String? {
  guard let rounds = poolTurnsInCrowd(pools: 1) else { return "the story has no pool, or the traders leave work over" }
  return rounds.firstIndex { $0.isEmpty }.map { "the pool has no turn in round \($0 + 1)" }
}

/// The numbers of the pools that have a turn, for each of three rounds. Each pool holds one position.
/// Nil if a pool cannot be opened, or the traders leave work over.
package func poolTurnsInCrowd(pools: UInt8) -> [[UInt8]]? {
  // A block has work for 256 of these traders, and each round has only one block.
  let market = LargeHouse(funds: Array(repeating: 2_100, count: 300))
  let future = market.contracts[22]
  let numbers = Array(0..<pools)
  market.block(market.traders.flatMap { market.trade($0, [(100, future)]) })
  for number in numbers {
    let pool = AccountID.pool(number)
    market.request(by: LargeHouse.maker) { port throws(Rejection) in
      try port.openPool(pool)
      let position = MovedPosition(instrument: future, quantity: 100)
      try port.transfer([position], cash: 2_100_000_000, from: AccountID(LargeHouse.maker), toPool: pool)
    }
    guard !market.house.state(ofPool: pool).isFlat else { return nil }
  }

  market.house.workLimits = WorkLimits(reviewsPerBlock: 1_000...1_000)
  market.prices[0] = 88_000_000_000
  for _ in 0..<2 { market.round() }
  var rounds: [[UInt8]] = []
  for _ in 0..<3 {
    market.round()
    let turns = market.result.events.compactMap { event -> AccountID? in
      if case .liquidation(let turn) = event.kind { turn.account } else { nil }
    }
    let served = numbers.filter { turns.contains(AccountID.pool($0)) }
    guard (1..<market.traders.count).contains(turns.count - served.count) else { return nil }
    rounds.append(served)
  }
  return rounds
}
