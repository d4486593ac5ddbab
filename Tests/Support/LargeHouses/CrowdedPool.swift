// An adversary of STOP-15: traders use up the work for turns in every block, and a private book's pool lacks margin too.

import Clearing
import Ledger
import Primitives

/// Returns a fault unless the pool has a turn in every round.
package func crowdedPool() -> String? {
  // A block has work for 256 of these traders, and each round has only one block.
  let market = LargeHouse(funds: Array(repeating: 2_100, count: 300))
  let future = market.contracts[22]
  let pool = AccountID.pool(0)
  market.block(market.traders.flatMap { market.trade($0, [(100, future)]) })
  market.request(by: LargeHouse.maker) { port throws(Rejection) in
    try port.openPool(pool)
    let position = MovedPosition(instrument: future, quantity: 100)
    try port.transfer([position], cash: 2_100_000_000, from: AccountID(LargeHouse.maker), toPool: pool)
  }
  guard !market.house.state(ofPool: pool).isFlat else { return "the story has no pool" }

  market.house.workLimits = WorkLimits(reviewsPerBlock: 1_000...1_000)
  market.prices[0] = 88_000_000_000
  for _ in 0..<2 { market.round() }
  for round in 1...3 {
    market.round()
    let turns = market.result.events.compactMap { event -> AccountID? in
      if case .liquidation(let turn) = event.kind { turn.account } else { nil }
    }
    guard turns.count < market.traders.count else { return "the traders leave work over" }
    guard turns.contains(pool) else { return "the pool has no turn in round \(round)" }
  }
  return nil
}
