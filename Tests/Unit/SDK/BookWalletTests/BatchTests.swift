// Batches that the wallet builds, judged by the real engine.

import BlockSimulator
import BookWallet
import Books
import Clearing
import Client
import Platform
import Primitives
import Sodium
import Testing
import ZeroKnowledge

@Suite struct BatchTests {
  @Test func `ZK-6 A batch nets the trades, hedges the pool and pays a withdrawal`() async throws {
    let desk = try Desk(clients: 2)
    for lots: Quantity in [1_000, -300, 50] { try desk.trade(desk.buying(lots)) }
    try desk.trade(desk.buying(-250), seat: 1)
    try desk.trade(desk.buying(-400, desk.future, at: 100_000), seat: 1)
    let request = try desk.client.requestWithdrawal(dollars(700), key: desk.keys[0], state: desk.state())
    try desk.member.record(request, state: desk.state())
    // An offer that the client has not signed stays out.
    _ = try desk.offer(desk.buying(9_000))
    try await desk.commit()

    let state = try desk.state()
    #expect(state.seats.map(\.sequence) == [4, 2] && state.book.cash == Int128(dollars(40_000 - 150)))
    #expect(desk.network.lots(state.book.pool, desk.call) == 500)
    #expect(desk.network.lots(state.book.pool, desk.future) == -400)
    #expect(desk.network.cash(AccountID(desk.keys[0].publicKey)) == dollars(950_700))
    #expect(try desk.check().position.cash == Int128(dollars(-225)) && desk.check().uncommitted.isEmpty)

    try desk.send(.open(0, seat: 1, desk.member.openings(of: 1, state: state).published(), .none))
    #expect(failure { try desk.check(1) }.contains("has been opened, and is owed"))
  }

  @Test func `ZK-10 A seat that is one unit short is named before proving, and refused if proven`() async throws {
    let desk = try Desk()
    try desk.trade(desk.buying(-1_000))
    try desk.takeSheet()
    let surplus = Amount(try desk.draft().margins[0].surplus)
    #expect(failure { try desk.offer(PrivateTrade(withdrawal: surplus + 1)) }.contains("0.000001 USD short"))
    try desk.trade(PrivateTrade(withdrawal: surplus))
    #expect(try desk.draft().margins[0].surplus == 0)

    let offer = try desk.member.offer(
      PrivateTrade(withdrawal: 1), seat: 0, key: desk.memberKey, state: desk.state(), allowShort: true)
    try desk.member.record(desk.sign(offer), state: desk.state(), allowShort: true)
    let draft = try desk.draft()
    let error = await #expect(throws: CommandFailure.self) { try await draft.prove() }
    #expect(error?.message == "nothing was proven: seat 0 is 0.000001 USD short of margin")
    let dishonest = try await draft.prove(dishonestly: true)
    #expect(try desk.submit(dishonest, sheet: draft.sheet) == .badRangeProof)
    #expect(try desk.draft(without: [0]).margins[0].surplus == Int128(dollars(50_000)))
  }

  @Test func anExpiredStateIsLeftOutUntilAnOfferRenewsIt() throws {
    let desk = try Desk()
    let offer = try desk.member.offer(
      desk.buying(1_000), seat: 0, key: desk.memberKey, state: desk.state(), validFor: 10 * Duration64.second)
    try desk.member.record(desk.sign(offer), state: desk.state())
    desk.network.advance(by: 10 * Duration64.second)
    try desk.takeSheet()
    #expect(try desk.draft().expiredSeats == [0] && desk.draft().batch.states.isEmpty)
    try desk.trade(PrivateTrade())
    #expect(try desk.draft().expiredSeats.isEmpty && desk.draft().batch.totals.lots.max() == 1_000)
  }

  @Test func anExpiredRequestDoesNotUndoTheTradeBeforeIt() async throws {
    let desk = try Desk()
    try desk.trade(desk.buying(1_000))
    let request = try desk.client.requestWithdrawal(
      1, key: desk.keys[0], state: desk.state(), validFor: 10 * Duration64.second)
    try desk.member.record(request, state: desk.state())
    desk.network.advance(by: 10 * Duration64.second)
    try await desk.commit()
    #expect(try desk.check().position.net.max() == 1_000 && desk.check().seat.withdrawn == 0)
  }

  @Test func aRequestBeyondTheMarginWaitsAndTheTradeBeforeItCommits() async throws {
    let desk = try Desk()
    try desk.trade(desk.buying(-1_000))
    let request = try desk.client.requestWithdrawal(dollars(50_000), key: desk.keys[0], state: desk.state())
    try desk.member.record(request, state: desk.state())
    try desk.takeSheet()
    #expect(try desk.draft().deferredSeats == [0] && desk.draft().expiredSeats.isEmpty)
    try await desk.commit()
    #expect(try desk.check().position.net.min() == -1_000 && desk.check().seat.withdrawn == 0)
    #expect(failure { try desk.offer(PrivateTrade()) }.contains("offer --after 1"))
    try desk.send(.deposit(0, seat: 0, amount: dollars(50_000)), by: desk.keys[0])
    try await desk.commit()
    #expect(try desk.check().seat.withdrawn == dollars(50_000))
  }

  @Test func aCancelledTradeDoesNotReturnWhenItsReplacementExpires() throws {
    let desk = try Desk()
    try desk.trade(desk.buying(1_000))
    try desk.trade(desk.buying(2_000))
    let offer = try desk.member.offer(
      PrivateTrade(), seat: 0, key: desk.memberKey, state: desk.state(), validFor: 10 * Duration64.second, after: 1)
    try desk.member.record(desk.sign(offer, replacing: true), state: desk.state())
    desk.network.advance(by: 10 * Duration64.second)
    try desk.takeSheet()
    #expect(try desk.draft().expiredSeats == [0] && desk.draft().batch.states.map(\.state.sequence) == [1])
  }

  @Test func halfOfARoundTripIsNotCommitted() throws {
    let desk = try Desk()
    try desk.trade(desk.buying(1_000))
    let offer = try desk.member.offer(
      desk.buying(-1_000), seat: 0, key: desk.memberKey, state: desk.state(), validFor: 10 * Duration64.second)
    try desk.member.record(desk.sign(offer), state: desk.state())
    desk.network.advance(by: 10 * Duration64.second)
    try desk.takeSheet()
    #expect(try desk.draft().expiredSeats == [0] && desk.draft().batch.states.isEmpty)
  }

  @Test func theHedgeLeavesOutOddLotsAndSeriesThatAreNotOpen() async throws {
    let desk = try Desk(lot: 10)
    try desk.trade(desk.buying(-15))
    try desk.trade(desk.buying(20, desk.future, at: 100_000))
    try #require(desk.network.send(.setState(desk.future, .postOnly), by: desk.network.authority) == nil)
    try await desk.commit()
    let pool = try desk.state().book.pool
    #expect(desk.network.lots(pool, desk.call) == -10 && desk.network.lots(pool, desk.future) == 0)
  }

  @Test func `ZK-12 A trade that comes back after the settlement is not recorded`() throws {
    let desk = try Desk()
    let offer = try desk.member.offer(
      desk.buying(1_000), seat: 0, key: desk.memberKey, state: desk.state(), validFor: 7 * Duration64.day)
    let signed = try desk.sign(offer)
    _ = try desk.expire(at: dollars(101_000))
    #expect(failure { try desk.member.record(signed, state: desk.state()) }.contains("have expired"))
  }

  @Test func `ZK-12 A client rolls its openings alone, and trades on in the next term`() async throws {
    let desk = try Desk(clients: 2)
    try desk.trade(desk.buying(1_000))
    // The member never records this one.
    _ = try desk.sign(desk.offer(desk.buying(2_000), seat: 1))
    let payoffs = try desk.expire(at: dollars(101_000))
    #expect(payoffs.min() == dollars(1))
    #expect(failure { try desk.offer(desk.buying(1)) }.contains("have expired"))
    let put = desk.network.market.put
    try await desk.commit(next: [put])

    #expect(try desk.check().position == .flat(series: 1, cash: Int128(dollars(1_000 - 300))))
    #expect(try desk.check(1).position == .flat(series: 1) && desk.check(1).uncommitted.isEmpty)
    #expect(try desk.trade(desk.buying(100, put, at: 2_000)).position.cash == Int128(dollars(500)))
    try desk.trade(desk.buying(100, put, at: 2_000), seat: 1)
    try await desk.commit()
    #expect(try desk.state().book.lots == [200])
  }
}
