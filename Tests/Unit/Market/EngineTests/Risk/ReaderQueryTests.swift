// What the API reads about all accounts at once: the lists of liquidations and withdrawals, and whether a backstop is missing.

import Clearing
import Primitives
import Testing

@testable import EngineFixtures

@Suite struct ReaderQueryTests: RiskSuite {
  /// The accounts that a walk from the first account finds, and the number of its steps.
  private func walk(_ house: inout ClearingHouse) -> (found: [LiquidationView], steps: Int) {
    var found: [LiquidationView] = []
    var (number, steps) = (0, 0)
    while let step = house.liquidation(from: number) {
      if let view = step.found { found.append(view) }
      (number, steps) = (step.next, steps + 1)
    }
    return (found, steps)
  }

  @Test(arguments: [1, 4, newestProtocolVersion])
  func aWalkFindsEachAccountInLiquidationOnceAndOldestFirst(version: ProtocolVersion) {
    let venue = RiskMarket(funds: [20_000, 1_000_000, 20_000], version: version)
    for trader in [carol, bob, alice] { venue.trade(trader, 1_000, btc) }
    #expect(walk(&venue.market.house).steps == 0)
    venue.price(93_000, rounds: 2)
    let found = walk(&venue.market.house).found
    #expect(found.map(\.account) == [AccountID(alice), AccountID(carol)])
    #expect(found.sorted { $0.account < $1.account } == venue.market.house.liquidations())
    var copy = restarted(&venue.market.house)
    #expect(walk(&copy).found == found)
  }

  @Test func oneStepPassesOverAtMost4096Accounts() {
    let venue = RiskMarket(funds: [20_000] + Array(repeating: 1, count: 9_000))
    venue.trade(alice, 1_000, btc)
    venue.price(93_000, rounds: 2)
    let (found, steps) = walk(&venue.market.house)
    #expect(found.map(\.account) == [AccountID(alice)] && steps == 4)
  }

  @Test func `LIQ-8 A backstop is missing while positions are leveraged and no provider has capacity`() {
    let venue = RiskMarket()
    func lacksBackstop() -> Bool { venue.market.house.lacksBackstop() }
    venue.trade(bob, 1_000, btc)
    #expect(!lacksBackstop())
    venue.trade(alice, 1_000, btc)
    #expect(lacksBackstop())
    #expect(venue.act(carol, .backstop(limit: usd(50_000))) == nil)
    #expect(!lacksBackstop())
    // An offer costs nothing, so one without money behind it does not count.
    #expect(venue.withdraw(carol, 1_000_000) == nil)
    #expect(lacksBackstop())
    venue.trade(alice, -1_000, btc)
    #expect(!lacksBackstop())
  }

  @Test func aPageOfWithdrawalsHasTheLowestNumbersWhereverTheyAreStored() {
    let venue = RiskMarket()
    for _ in 1...12 { #expect(venue.withdraw(bob, 1) == nil) }
    // The next ones take the places of these in the table.
    for number: UInt64 in [1, 2, 3, 4, 6] {
      #expect(venue.act(Market.custodian, .closeWithdrawal(number: number, paid: true)) == nil)
    }
    for _ in 13...17 { #expect(venue.withdraw(bob, 1) == nil) }
    let open: [UInt64] = [5] + Array(7...17)
    for first: UInt64 in [0, 6, 12, 18] {
      for limit in [0, 1, 2, 3, 12, .max] {
        let page = venue.market.house.withdrawals(from: first, limit: limit).map(\.number)
        #expect(page == Array(open.filter { $0 >= first }.prefix(limit)), "from \(first), at most \(limit)")
      }
    }
  }
}
