// SEAL-8 to SEAL-10: what a waiting block leaves alone, and how a batch executes or is abandoned.

import Clearing
import Governance
import Ledger
import Primitives
import SealQueue
import Testing
import Wire

@testable import EngineFixtures

@Suite struct SealedBatchTests {
  let sealed = SealedMarket()
  let alice = Market.alice
  let bob = Market.bob
  let carol = Market.carol
  let buy = futureOrder(.buy, 10)
  let sell = futureOrder(.sell, 10)
  let fee = SealedMarket.fee
  let future = Market.future()

  @Test func `SEAL-9: a batch fills before the cancels and prices of its opening block`() {
    sealed.market.act(bob, sell)
    let envelope = sealed.envelope(alice, [buy])
    let insurance = sealed.insurance
    sealed.queue(sealed.plain(carol, .cancel(.all)), envelope)
    sealed.block()
    sealed.block()
    let height = sealed.market.height
    sealed.market.time += second
    sealed.open(with: [sealed.plain(bob, .cancel(.all))] + sealed.prices(150_000))
    let outcome = sealed.outcomes[0]
    #expect(outcome.hash == envelope.hash && outcome.input == 1 && outcome.fills.map(\.quantity) == [10])
    #expect(
      outcome.sealed
        == SealOutcome(
          state: .opened, queuedHeight: height - 2, closedHeight: height - 1, openedHeight: height + 1, fee: fee))
    #expect(sealed.events.first == .sealOpened(closedHeight: height - 1, envelopes: 1))
    #expect(sealed.insurance == insurance + fee && sealed.cash(.sealFees) == 0 && sealed.house.sealLock == nil)
    #expect(sealed.house.height == height + 1 && sealed.house.timestamp == sealed.market.time)
  }

  @Test func `SEAL-9: a batch runs by class, then in order of admission`() {
    sealed.market.act(bob, futureOrder(.sell, 10, at: 99_000))
    let envelopes = [
      sealed.envelope(carol, [buy]), sealed.envelope(alice, [buy]),
      sealed.envelope(bob, [futureOrder(.sell, 15, postOnly: true)]), sealed.envelope(bob, [.cancel(.all)]),
    ]
    sealed.block(envelopes)
    sealed.restart()
    sealed.open()
    #expect(sealed.outcomes.map(\.hash) == [3, 2, 0, 1].map { envelopes[$0].hash })
    #expect(
      sealed.outcomes.flatMap(\.fills).map { [$0.price, $0.quantity] } == [[usd(100_000), 10], [usd(100_000), 5]])
  }

  @Test func `SEAL-9: an unreadable body pays, uses its client id, and stops nothing else`() {
    let envelopes = (0..<4).map { sealed.envelope(alice, [buy], client: $0) }
    sealed.bodies[envelopes[0].hash] = nil
    sealed.bodies[envelopes[1].hash] = [255, 255, 255, 255]
    sealed.bodies[envelopes[2].hash] = SealedBody.encode([.transfer(to: AccountID(bob), amount: 1)])
    sealed.block(envelopes)
    sealed.open(with: [sealed.plain(alice, buy, client: 0)])
    #expect(sealed.outcomes.map(\.rejection) == [.badSeal, .badSeal, .badSeal, nil, .duplicateClientId])
    #expect(sealed.outcomes.prefix(4).allSatisfy { $0.sealed?.state == .opened && $0.sealed?.fee == fee })
    #expect(sealed.cash(alice) == usd(1_000_000) - 4 * fee)
  }

  @Test func `SEAL-9: an all-or-nothing body is rolled back, and its fee is not`() {
    sealed.market.act(bob, sell)
    sealed.block([sealed.envelope(alice, [buy, .cancel(.order(77))], mode: .allOrNothing, client: 3)])
    sealed.open()
    #expect(sealed.outcomes[0].rejection == .unknownOrder && sealed.outcomes[0].fills.isEmpty)
    #expect(sealed.cash(alice) == usd(1_000_000) - fee && sealed.market.position(alice, future) == 0)
    sealed.restart()
    #expect(sealed.refusal(sealed.plain(alice, buy, client: 3)) == .duplicateClientId)
  }

  @Test func `SEAL-9: work that a batch rolls back is not charged to the rest of the block`() {
    sealed.market.submit(sealed.market.transaction(bob, Array(repeating: futureOrder(.sell, 1), count: 400)))
    let failing = [futureOrder(.buy, 400), .cancel(.order(9_999))]
    sealed.block((0..<16).map { _ in sealed.envelope(alice, failing, mode: .allOrNothing) })
    sealed.open(with: [sealed.market.input(sealed.market.transaction(alice, [buy], mode: .allOrNothing))])
    #expect(sealed.outcomes[0].rejection == .unknownOrder && sealed.outcomes[15].rejection == .limitReached)
    #expect(sealed.outcomes[16].fills.count == 10)
  }

  @Test func `SEAL-9: a delegation counts as it stood at the close`() {
    let until = sealed.market.height + 4
    for delegate in [bob, carol] {
      sealed.market.act(alice, .delegate(Delegation(key: delegate, scope: .trade, until: until, underlyings: [0])))
    }
    let ether = PlaceOrder(instrument: Market.option(4_000, underlying: 1), side: .buy, quantity: 1, price: usd(1))
    sealed.queue(
      sealed.envelope(bob, [buy, .place(ether)], for: AccountID(alice)),
      sealed.envelope(carol, [buy], for: AccountID(alice)))
    sealed.block([sealed.plain(alice, .revoke(carol))])
    sealed.block()
    sealed.open(with: [sealed.plain(alice, .revoke(bob))])
    #expect(sealed.outcomes[0].orders.map(\.error) == [nil, .notAuthorized])
    #expect(sealed.outcomes[1].rejection == .notAuthorized && sealed.outcomes[1].sealed?.fee == fee)
  }

  @Test func `SEAL-8: a waiting block ends nothing, and the batch meets orders that end before it opens`() {
    let height = Int64(sealed.market.height)
    let timed = PlaceOrder(
      instrument: future, side: .sell, quantity: 4, price: usd(100_000), timeInForce: .gtt,
      goodTill: sealed.market.time + second)
    var counted = timed
    (counted.timeInForce, counted.goodTill) = (.gth, height + 2)
    sealed.market.act(bob, .place(timed), .place(counted), .lease(span: 2 * second))
    sealed.block([sealed.envelope(alice, [futureOrder(.buy, 7)])])
    let closed = sealed.market.time
    var forged = sealed.plain(bob, .cancel(.all))
    forged.signatureValid = false
    for _ in 0..<3 {
      sealed.market.time += Duration64.hour
      sealed.block([sealed.market.input(nil), forged])
      #expect(sealed.outcomes.map(\.rejection) == [.malformed, .badSignature] && sealed.events.isEmpty)
      #expect(sealed.market.result.changes.map(\.table.rawValue) == [1])
      #expect(sealed.house.timestamp == closed && sealed.house.height == sealed.market.height)
    }
    sealed.open()
    #expect(sealed.outcomes[0].fills.map(\.quantity) == [4, 3])
    #expect(sealed.house.sizes.openOrders == 0 && sealed.events.contains(.leaseEnded(account: AccountID(bob))))
  }

  @Test func `SEAL-9: a batch trades an instrument that expires during the lock, and the position settles`() {
    sealed.market.time = Market.friday - 2 * second
    sealed.block(sealed.prices(100_000) + [sealed.plain(bob, sell), sealed.envelope(alice, [buy])])
    sealed.market.time += 5 * Duration64.minute
    sealed.block()
    sealed.open(with: sealed.prices(100_000))
    #expect(sealed.outcomes[0].fills.count == 1)
    for _ in 0..<3 { sealed.market.price() }
    sealed.market.awaitHeldExpiries()
    #expect(sealed.market.position(alice, future) == 0 && sealed.house.statistics.settledInstruments > 0)
  }

  @Test(arguments: [false, true])
  func `Rule 7: a batch's client ids are remembered from the opening, however long the lock`(restarts: Bool) {
    func retry(after span: Timestamp) -> [RejectionCode?] {
      sealed.market.time += span
      if restarts { sealed.restart() }
      let retries = [sealed.plain(alice, buy, client: 1), sealed.plain(alice, futureOrder(.buy, 1, client: 2))]
      sealed.block(sealed.prices(100_000) + retries, verdict: sealed.opening)
      return sealed.outcomes.suffix(2).map(\.rejection)
    }
    sealed.block([sealed.envelope(alice, [futureOrder(.buy, 10, client: 2)], client: 1)])
    #expect(retry(after: Duration64.hour) == [.duplicateClientId, .duplicateClientId])
    sealed.market.act(alice, .cancel(.all))
    #expect(retry(after: 211 * second) == [.duplicateClientId, .duplicateClientId])
    #expect(retry(after: second) == [nil, nil])
  }

  @Test func `SEAL-9: a sealed trigger is placed at the old prices, and fires on those of the opening block`() {
    let stop = TriggerOrder(
      order: PlaceOrder(instrument: future, side: .buy, quantity: 1, price: usd(101_000)), source: .index,
      condition: .atOrAbove, level: usd(100_500))
    sealed.block([sealed.plain(bob, futureOrder(.sell, 10, at: 101_000)), sealed.envelope(alice, [.trigger(stop)])])
    sealed.market.time += second
    sealed.open(with: sealed.prices(101_000))
    #expect(sealed.outcomes[0].orders.map(\.state) == [.waiting] && sealed.market.position(alice, future) == 1)
  }

  @Test func `The recent trades forget an opening that is rolled back`() {
    sealed.block([sealed.plain(bob, sell), sealed.envelope(alice, [buy])])
    var house = sealed.house
    let opening = BlockInput(
      height: house.height + 1, timestamp: house.timestamp + second, transactions: [],
      sealing: SealingInput(verdict: sealed.opening))
    var (result, changes) = (BlockResult(), [RecordChange]())
    house.apply(opening, into: &result)
    #expect(house.trades(future).map(\.height) == [opening.height])
    #expect(house.trades(future).map(\.timestamp) == [opening.timestamp])
    house.rollbackBlock(into: &changes)
    #expect(house.trades(future).isEmpty && house.sealLock != nil)
  }

  @Test func `SEAL-10: an abandoned batch is refunded, and the block goes on`() {
    let envelope = sealed.envelope(alice, [buy], client: 1)
    sealed.block([sealed.plain(bob, sell), envelope])
    let closed = sealed.market.height
    sealed.activeKey = nil
    sealed.block()
    #expect(sealed.house.sealLock?.key == SealedMarket.firstKey)
    sealed.block([sealed.plain(alice, .cancel(.all), client: 1)], verdict: .abandoned)
    #expect(sealed.outcomes.map(\.rejection) == [.sealingUnavailable, nil])
    #expect(
      sealed.outcomes[0].sealed == SealOutcome(state: .abandoned, queuedHeight: closed, closedHeight: closed, fee: 0))
    #expect(
      sealed.events == [
        .sealAbandoned(closedHeight: closed, envelopes: 1),
        .sealResolved(transaction: envelope.hash, account: AccountID(alice), state: .abandoned, fee: 0, refund: fee),
      ])
    #expect(sealed.cash(alice) == usd(1_000_000) && sealed.house.statistics.nextTrade == 1)
  }

  @Test func `A refund reaches an account in liquidation`() {
    let sealed = SealedMarket(Market.genesis(funds: 60_000, liquidation: LiquidationParameters()))
    sealed.market.open(-1_000, future, at: 100_000)
    sealed.queue(sealed.envelope(alice, [buy]))
    for _ in 0..<3 {
      sealed.market.time += second
      sealed.block(sealed.prices(145_000), mayClose: false)
    }
    #expect(sealed.house.defaults.liquidations[AccountKey(AccountID(alice))] != nil)
    let cash = sealed.cash(alice)
    sealed.activeKey = nil
    sealed.block()
    #expect(sealed.outcomes.map(\.rejection) == [.sealKeyChanged] && sealed.cash(alice) == cash + fee)
  }
}
