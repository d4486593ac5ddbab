// The audit trail is whole: whoever adds up the events of every block knows every balance to the unit.

import TestSupport
import Clearing
import Ledger
import Primitives
import SealQueue
import Statements
import Testing

@testable import EngineFixtures

@Suite struct EventTrailTests {
  let call = Market.option(100_000)
  let future = Market.future()
  let alice = AccountID(Market.alice)

  private func balances(_ market: Market) -> [AccountID: Amount] {
    var found: [AccountID: Amount] = [:]
    market.house.market.portfolios.tables.accounts.forEach { key, _, record in found[key.id] = record.cash }
    return found
  }

  /// P1: the average price goes along, and a position on the other side closes at it.
  @Test func `What an owner moves between accounts can be added up from events`() {
    let market = Market()
    let first = AccountID(subAccount: 1, of: alice)
    var book = CashBook()
    book.cash = balances(market)
    func act(_ signer: PublicKey, _ action: Action, for account: AccountID? = nil, line: Int = #line) {
      var transaction = market.transaction(signer, [action])
      if let account { transaction.account = account }
      market.submit(transaction)
      #expect(market.result.outcomes.first?.status == .executed, "line \(line)")
      for event in market.result.events { book.take(event) }
      #expect(balances(market).allSatisfy { book.cash[$0, default: 0] == $1 }, "line \(line)")
    }
    func order(
      _ signer: PublicKey, _ side: Side, _ id: InstrumentID, _ lots: Quantity, at dollars: Int64,
      _ own: AccountID? = nil
    ) {
      act(signer, .place(PlaceOrder(instrument: id, side: side, quantity: lots, price: usd(dollars))), for: own)
    }
    func move(_ lots: Quantity, _ id: InstrumentID, from: AccountID, to: AccountID) {
      let moved = [MovedPosition(instrument: id, quantity: lots)]
      act(Market.alice, .transferPositions(PositionTransfer(account: to, positions: moved)), for: from)
    }
    act(Market.alice, .openSubAccount(1))
    act(Market.alice, .transfer(to: first, amount: usd(200_000)))
    order(Market.bob, .sell, future, 2, at: 100_000)
    order(Market.bob, .sell, future, 5, at: 100_010)
    order(Market.alice, .buy, future, 7, at: 100_010)
    order(Market.bob, .buy, call, 400, at: 2_000)
    order(Market.alice, .sell, call, 400, at: 2_000)
    order(Market.bob, .buy, future, 3, at: 100_000)
    order(Market.alice, .sell, future, 3, at: 100_000, first)
    market.price(104_000)
    for event in market.result.events { book.take(event) }
    move(4, future, from: alice, to: first)
    move(-100, call, from: alice, to: first)
    move(1, future, from: first, to: alice)
    order(Market.bob, .buy, future, 4, at: 103_900)
    order(Market.alice, .sell, future, 4, at: 103_900)
    #expect(market.position(Market.alice, future) == 0)
  }

  /// Slices with their fee, a bid with its reward, a debt that the fund pays, and a tear-up.
  @Test func `Every payment of a liquidation is an event`() {
    var rules = LiquidationParameters()
    rules.insurance = usd(200_000)
    let market = Market(Market.genesis(funds: 60_000, liquidation: rules))
    var book = CashBook()
    book.cash = balances(market)
    func check(_ line: Int = #line) {
      for event in market.result.events { book.take(event) }
      #expect(balances(market).allSatisfy { book.cash[$0, default: 0] == $1 }, "line \(line)")
    }
    func act(_ signer: PublicKey, _ action: Action, line: Int = #line) {
      #expect(market.act(signer, action).status == .executed, "line \(line)")
      check(line)
    }
    func order(_ signer: PublicKey, _ side: Side, _ id: InstrumentID, _ lots: Quantity, at dollars: Int64) {
      act(signer, .place(PlaceOrder(instrument: id, side: side, quantity: lots, price: usd(dollars))))
    }
    for (number, signer) in [Market.bob, Market.carol].enumerated() {
      let reference = Digest(words: (UInt64(number), 5, 5, 5))
      act(Market.custodian, .deposit(Deposit(account: AccountID(signer), amount: usd(5_000_000), reference: reference)))
    }
    order(Market.alice, .sell, call, 1_000, at: 2_000)
    order(Market.bob, .buy, call, 1_000, at: 2_000)
    order(Market.alice, .sell, future, 500, at: 100_000)
    order(Market.bob, .buy, future, 500, at: 100_000)
    order(Market.carol, .sell, future, 100, at: 125_100)
    for _ in 0..<8 {
      market.price(125_000)
      check()
    }
    #expect(market.position(Market.alice, future) > -500)
    act(Market.carol, .bid(LiquidationBid(account: alice, share: 100_000, leastReward: 1)))
    market.price(180_000)
    check()
    #expect(market.account(Market.alice)?.positions.isEmpty == true && book.cash[alice] == 0)
  }

  @Test func `Every sealing fee and refund is an event`() {
    let sealed = SealedMarket()
    var book = CashBook()
    book.cash = balances(sealed.market)
    let opened = BatchVerdict.opened([SealedBody.encode([.cancel(.all)])])
    for verdict in [.waiting, opened, .abandoned, opened] {
      var bad = sealed.envelope(Market.bob, [])
      bad.isSealValid = false
      sealed.block([bad, sealed.envelope(Market.alice, [])], verdict: verdict)
      sealed.market.time += second
      for event in sealed.market.result.events { book.take(event) }
      #expect(balances(sealed.market).allSatisfy { book.cash[$0, default: 0] == $1 })
    }
    #expect(book.cash[alice] == usd(1_000_000) - 3 * SealedMarket.fee)
  }
}
