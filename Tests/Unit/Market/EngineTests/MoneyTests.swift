import Clearing
import Ledger
import Primitives
import Testing

@testable import EngineFixtures

@Suite struct MoneyTests {
  @Test func `Rules 1 and 2: a deposit opens an account and its reference counts once`() {
    let market = Market()
    let account = AccountID(key(50))
    let deposit = Deposit(account: account, amount: usd(500), reference: Digest(words: (9, 9, 9, 9)))
    #expect(market.act(Market.alice, .deposit(deposit)).rejection == .notAuthorized)
    #expect(market.act(Market.custodian, .deposit(deposit)).status == .executed)
    #expect(market.act(Market.custodian, .deposit(deposit)).rejection == .duplicateReference)
    #expect(market.house.account(account)?.cash == usd(500))
  }

  @Test func `Rule 3, INV-17: a withdrawal takes free cash above the initial margin`() {
    let market = Market(funds: 100_000)
    let call = Market.option(100_000)
    market.order(Market.alice, .sell, call, 1_000, at: 2_000)
    let excess = market.account(Market.alice)?.margin.excess ?? 0
    #expect(excess > 0 && excess < usd(100_000))
    #expect(
      market.act(Market.alice, .withdraw(amount: excess + 1, destination: [])).rejection == .insufficientMargin)
    #expect(market.act(Market.alice, .withdraw(amount: excess, destination: [1])).status == .executed)
    #expect(market.account(Market.alice)?.margin.excess == 0)
    for paid in [false, true] {
      #expect(market.act(Market.alice, .closeWithdrawal(number: 1, paid: paid)).rejection == .notAuthorized)
    }
    market.act(Market.custodian, .closeWithdrawal(number: 1, paid: false))
    #expect(market.account(Market.alice)?.margin.excess == excess)
    market.act(Market.alice, .withdraw(amount: usd(1), destination: [1]))
    market.act(Market.custodian, .closeWithdrawal(number: 2, paid: true))
    #expect(market.house.statistics.withdrawals == usd(1))
  }

  @Test func `Rule 3: withdrawals wait for a fresh price where there are positions`() {
    let market = Market()
    market.order(Market.alice, .sell, Market.option(100_000), 1_000, at: 2_000)
    market.time += 5 * second
    #expect(market.act(Market.alice, .withdraw(amount: 1, destination: [])).rejection == .stalePrice)
    #expect(market.act(Market.bob, .transfer(to: AccountID(Market.alice), amount: usd(3))).status == .executed)
  }

  @Test func `INV-17: the prices of all that an account has are looked at again when it changed or was undone`() {
    let market = Market()
    market.order(Market.alice, .buy, Market.option(100_000), 100, at: 1)
    market.time += 5 * second
    let give = Action.transfer(to: AccountID(Market.bob), amount: 1)
    market.submit(
      market.transaction(Market.alice, [.cancel(.all), give, .cancel(.order(999))], mode: .allOrNothing),
      market.transaction(Market.alice, [give]), market.transaction(Market.alice, [give, .cancel(.all), give, give]))
    #expect(market.result.outcomes.map(\.rejection) == [.unknownOrder, .stalePrice, nil])
    #expect(market.result.outcomes.last?.errors.map(\.code) == [.stalePrice])
  }

  @Test func `Rules 6 and 7: a nonce counts once, near its time, and a client id once`() {
    let market = Market()
    let transaction = market.transaction(Market.bob, [.transfer(to: AccountID(Market.alice), amount: 1)], client: 5)
    market.submit(transaction)
    #expect(market.result.outcomes[0].status == .executed)
    let first = market.result.outcomes[0].hash
    market.submit(transaction)
    #expect(market.result.outcomes[0].rejection == .nonceUsed)
    let again = market.transaction(Market.bob, transaction.actions, client: 5)
    market.submit(again)
    #expect(market.result.outcomes[0].rejection == .duplicateClientId)
    #expect(market.result.outcomes[0].duplicateOf == first)
    let early = market.transaction(Market.bob, transaction.actions, at: market.time + Limits.nonceAhead + second)
    let late = market.transaction(Market.bob, transaction.actions, at: market.time - Limits.nonceLifetime - second)
    market.submit(early, late)
    #expect(market.result.outcomes.map(\.rejection) == [.nonceOutOfWindow, .nonceOutOfWindow])
    // When the memory of it goes, its time is long over.
    market.time += Limits.nonceLifetime + Limits.nonceAhead + 2 * second
    var expired = transaction
    expired.expiry = market.time
    market.submit(expired)
    #expect(market.result.outcomes[0].rejection == .nonceOutOfWindow)
    let free = market.transaction(Market.bob, transaction.actions, client: 5)
    market.submit(free)
    #expect(market.result.outcomes[0].status == .executed)
  }

  @Test func `Rule 7: an order's client id is taken for 211 s, and as long as the order is open`() {
    let market = Market()
    func place(_ client: UInt64) -> RejectionCode? {
      market.order(Market.alice, .buy, Market.future(), 1, at: 50_000, client: client)?.error
    }
    #expect(place(1) == nil && place(2) == nil)
    market.act(Market.alice, .cancel(.client(2)))
    for seconds in [0, 211] as [Int64] {
      market.price(after: seconds * second)
      #expect(place(1) == .duplicateClientId && place(2) == .duplicateClientId)
    }
    market.price()
    #expect(place(1) == .duplicateClientId && place(2) == nil)
    market.act(Market.alice, .cancel(.client(1)))
    #expect(place(1) == nil)
  }

  /// The ledger of a crowded devnet is filled by several blocks of height 0.
  @Test func `Rule 7: what blocks of one height remember is forgotten once`() {
    let market = Market()
    market.checks = false
    for _ in 0..<2 {
      market.height = 0
      #expect(market.act(Market.alice, .cancel(.all)).status == .executed)
    }
    #expect(market.house.market.commands.table.count > 0)
    market.time += 300 * second
    market.block([])
    #expect(market.house.market.commands.table.count == 0)
  }

  @Test func `Rule 5: refusals of the envelope`() {
    let market = Market()
    let good = market.transaction(Market.bob, [.cancel(.all)])
    var chain = good
    chain.chain = .zero
    var foreign = good
    foreign.account = AccountID(Market.alice)
    var expired = good
    expired.expiry = market.time - 1
    let stranger = market.transaction(key(77), [.cancel(.all)])
    let mixed = market.transaction(Market.validators[0], [.cancel(.all), .observe(market.observation(1, 1))])
    var inputs = [nil, chain, foreign, expired, stranger, mixed].map { market.input($0) }
    inputs.append(TransactionInput(hash: .zero, transaction: good, signatureValid: false))
    market.block(inputs)
    #expect(
      market.result.outcomes.map(\.rejection) == [
        .malformed, .wrongChain, .notAuthorized, .expired, .unknownAccount, .mixedActions, .badSignature,
      ])
  }

  /// Seed 12000614 of the model: winners took out more than everybody had brought in, before the debts were settled from which
  /// their gains came.
  @Test func `Rule 3, INV-20: nobody takes out what the house does not hold`() throws {
    let market = Market(funds: 40_000, liquidation: .off)
    LiquidationTests().enrich(market, Market.carol, 400_000)
    let future = Market.future()
    func trade(_ seller: PublicKey, _ buyer: PublicKey, at price: Int64) {
      market.order(seller, .sell, future, 1_000, at: price)
      #expect(market.order(buyer, .buy, future, 1_000, at: price)?.state == .filled)
    }
    trade(Market.alice, Market.bob, at: 100_000)
    for _ in 0..<3 { market.price(1_000_000) }
    trade(Market.bob, Market.carol, at: 1_000_000)
    let held = try #require(market.house.solvency?.held)
    #expect(try #require(market.account(Market.bob)?.cash) > held)
    func withdraw(_ amount: Amount) -> RejectionCode? {
      market.act(Market.bob, .withdraw(amount: amount, destination: [1])).rejection
    }
    #expect(withdraw(held + 1) == .notHeld)
    #expect(withdraw(held) == nil)
    #expect(withdraw(1) == .notHeld)
  }
}
