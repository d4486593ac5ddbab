// What the rulebook lists is what the engine has: reasons of a refusal, and limits.

import Clearing
import Foundation
import Primitives
import TestSupport
import Testing

@Suite struct RulebookTests {
  private let page = "docs/spec/market/clearing/rejection-codes.md"

  /// Programs know these codes: a number or a name that changes breaks them.
  @Test func `Rule 9: the rulebook lists every code with its number, its name and its sentence`() throws {
    let text = try String(contentsOfFile: PackageRoot.path(page), encoding: .utf8)
    let rows = text.split(separator: "\n").map(String.init).filter { $0.contains(/^\| \d+ \| `/) }
    let codes = RejectionCode.allCases.sorted { $0.rawValue < $1.rawValue }
      .map { "| \($0.rawValue) | `\($0.name)` | \($0.message) |" }
    for row in codes where !rows.contains(row) { Issue.record("\(page) lacks this row: \(row)") }
    for row in rows where !codes.contains(row) { Issue.record("\(page) has a row of no code: \(row)") }
    #expect(rows == codes, "the rows stand in the order of their numbers")
  }

  @Test func `Rule 31: what is beyond a limit is refused by its name`() {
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
