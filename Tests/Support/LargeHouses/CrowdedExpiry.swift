// The adversary of SETTLE-2: while payments wait, traders spend their payoffs, and the engine restarts and rolls back.

import Audits
import Clearing
import Ledger
import Primitives

/// Returns the first fault. With a `gap`, the settlement price leaves debts that its winners must pay.
package func crowdedExpiry(gap: Bool) -> String? {
  let market = LargeHouse(funds: (0..<800).map { $0 == 700 ? 4_000 : 100_000 }, version: 4)
  let (expiring, later) = (market.contracts.prefix(11), market.contracts[22])
  market.block(
    market.traders.enumerated().flatMap { number, trader in
      let legs = expiring.map { (Quantity(number == 700 && $0.kind == .future ? 150 : number % 2 * 3 - 1), $0) }
      return market.trade(trader, legs + (number % 3 == 0 ? [(Quantity(1), later)] : []))
    })
  // The expiry's last surface is from version 4, so it is never carried (CARRY-1).
  for _ in 4..<newestProtocolVersion { market.upgrade() }
  market.time = LargeHouse.expiries[0] - 3 * Duration64.second
  market.prices[0] = gap ? 60_000_000_000 : 101_000_000_000
  // No mark of the expiry is usable again, so its step ends with the settlement.
  market.silent = FeedKey(0, LargeHouse.expiries[0])
  let ids = ([LargeHouse.maker] + market.traders).map { AccountID($0) }
  var expected: [AccountID: Amount] = [:]
  for id in ids {
    expected[id] = expiring.reduce(market.house.account(id)?.cash ?? 0) { cash, contract in
      guard let held = market.house.market.portfolios.tables.positions[PositionKey(id, contract)],
        let kind = contract.kind
      else {
        return cash
      }
      return cash + held.quantity * kind.payoff(strike: contract.strike, price: market.prices[0])
        - (kind == .future ? held.entry : 0)
    }
  }
  let twin = Twin(of: market) { true }
  twin.require(market.house.protocolVersion == newestProtocolVersion, "the house has not upgraded")
  var (unpaid, won, charged): (Int, Amount, Amount) = (0, 0, 0)
  /// Returns the number of positions that the block has paid.
  @discardableResult func follow() -> Int {
    var paid = 0
    for event in market.result.events {
      switch event.kind {
      case .expirySettled(_, _, _, _, let positions): unpaid += Int(positions)
      case .settlementSpread(_, _, _, let amount): won += amount
      case .settled(_, _, _, let amount): (paid, won) = (paid + 1, won - max(0, amount))
      case .transfer(let from, let to, let amount), .waterfall(let to, _, let from, let amount):
        expected[from]? -= amount
        expected[to]? += amount
        if event.kind.tag == .waterfall { charged += amount }
      default: break
      }
    }
    unpaid -= paid
    return paid
  }
  for _ in 0..<3 {
    market.round()
    follow()
  }
  twin.require(unpaid == 11 * 801 - 4_103, "\(unpaid) positions wait after the first block")
  twin.require(gap == (charged > 0) && expected.values.allSatisfy { $0 >= 0 }, "the debts are not paid with the price")
  let (spender, id) = (market.traders[797], ids[798])
  let view = market.house.account(id)
  twin.require(view?.margin.equity == expected[id] && view?.margin.initial == 0, "a fixed payoff is not cash")
  twin.require(view?.positions.count == 11, "an account shows a payment before its event")
  let spending = [(expected[id] ?? 0) + 1, expected[id] ?? 0].map { Action.transfer(to: ids[800], amount: $0) }
  market.block([market.input(spender, spending)])
  twin.require(follow() == 66, "a block pays more than its share")
  twin.require(market.house.account(id)?.cash == 0 && expected[id] == 0, "a sender cannot spend exactly its payoff")
  for broken in market.house.checkInvariants() { twin.require(false, broken.detail) }
  // By then the instruments are due to be delisted.
  market.time += 25 * Duration64.hour
  for _ in 0..<3 {
    market.round()
    follow()
  }
  twin.require(
    unpaid == 0 && won == 0 && market.house.instrument(expiring[0]) == nil, "\(unpaid) positions are never paid")
  twin.require(ids.allSatisfy { market.house.account($0)?.cash == expected[$0] }, "a payment is wrong")
  return twin.fault
}
