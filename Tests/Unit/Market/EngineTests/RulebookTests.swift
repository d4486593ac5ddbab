// What the rulebook lists is what the engine has: its limits.

import Clearing
import Primitives
import Testing

@testable import EngineFixtures

@Suite struct RulebookTests {
  @Test func `Rules 9 and 31: what is beyond a limit is refused by its name`() {
    let market = Market(funds: 100_000_000_000)
    let future = Market.future()
    func order(_ lots: Quantity, at price: Price) -> RejectionCode? {
      market.act(Market.alice, .place(PlaceOrder(instrument: future, side: .buy, quantity: lots, price: price)))
        .rejection
    }
    #expect(order(100_000_001, at: usd(1)) == .badQuantity)
    #expect(order(1, at: usd(1_000_000)) == nil && order(1, at: usd(1_000_000) + 500_000) == .badPrice)
    market.act(Market.alice, .cancel(.all))
    // A million contracts, in the largest orders there are.
    for _ in 0..<10 { #expect(order(100_000_000, at: usd(1)) == nil) }
    #expect(order(1, at: usd(1)) == .tooLarge)
    let deposit = Deposit(account: AccountID(Market.bob), amount: usd(1_000_000_000_000) + 1, reference: .zero)
    #expect(market.act(Market.custodian, .deposit(deposit)).rejection == .badAmount)
    // Withdrawals that are open at a time.
    let requests = Array(repeating: Action.withdraw(amount: 1, destination: []), count: 17)
    market.submit(market.transaction(Market.bob, requests))
    #expect(market.result.outcomes.first?.errors == [ActionError(action: 16, code: .limitReached)])
  }
}
