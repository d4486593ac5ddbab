// What traders can and cannot do while the surfaces are carried, and once they are overdue.

import Clearing
import Governance
import Ledger
import Primitives
import Testing

@testable import EngineFixtures

struct CarriedTradingTests: RiskSuite {
  private static let origins: [SurfaceOrigin] = [.carried, .overdue]

  private let call = Market.option(100_000), highCall = Market.option(103_000), put = Market.option(100_000, .put)

  private var spread: [ComboLeg] { [ComboLeg(instrument: call, ratio: 1), ComboLeg(instrument: highCall, ratio: -1)] }

  private func optionMarket() -> RiskMarket {
    RiskMarket(funds: [1_000_000, 1_000_000], listing: [call, highCall, put])
  }

  private func alone(_ id: InstrumentID) -> [ComboLeg] { [ComboLeg(instrument: id, ratio: 1)] }

  /// Alice is short ten call spreads, and has 110 % of their initial margin when the surfaces stop.
  private func shortSpreads(until origin: SurfaceOrigin) throws -> RiskMarket {
    let venue = optionMarket()
    venue.trade(alice, 10_000, highCall)
    try venue.setEquity(of: alice, percent: 110, after: -10_000, call)
    venue.trade(alice, -10_000, call)
    venue.carry(until: origin)
    let margin = try venue.margin(alice)
    #expect(margin.excess > 0 && margin.equity * 4 < margin.initial * 5)
    return venue
  }

  // MARK: What goes on

  @Test func `CARRY-2: after ten minutes without an option venue, a holder closes a future and withdraws`() {
    let venue = RiskMarket(funds: [30_000])
    venue.trade(alice, 1_000, btc)
    venue.loseSurfaces()
    venue.price(100_000, rounds: 204, every: 3)
    #expect(venue.withdraw(alice, 100) == nil)
    venue.trade(alice, -1_000, btc)
    #expect(venue.withdraw(alice, 29_900) == nil)
  }

  @Test(arguments: origins)
  func `CARRY-3, CARRY-4: futures need no reserve`(origin: SurfaceOrigin) throws {
    let venue = RiskMarket()
    venue.carry(until: origin)
    venue.trade(alice, 1_000, btc)
    #expect(try venue.margin(alice).initial == usd(19_050) && venue.withdraw(alice, 950) == nil)
    venue.trade(alice, -1_000, btc)
  }

  @Test(arguments: origins)
  func `CARRY-3, CARRY-4: without the reserve, a spread is closed leg by leg`(origin: SurfaceOrigin) throws {
    let venue = try shortSpreads(until: origin)
    // The maker holds the other side, so it only closes too.
    venue.trade(alice, 10_000, call)
    venue.trade(alice, -10_000, highCall)
    #expect(venue.withdraw(alice, venue.equity(alice) / usd(1)) == nil)
  }

  @Test(arguments: origins)
  func `CARRY-3, CARRY-4: without the reserve, a spread is closed as a combo`(origin: SurfaceOrigin) throws {
    let venue = try shortSpreads(until: origin)
    #expect(venue.act(maker, .createCombo(spread)) == nil)
    let combo = try #require(venue.market.house.trading.tables.combos.sortedKeys().first)
    // A combo order is margined without netting its legs (SPREAD-3), so her spare margin covers only a small one.
    #expect(venue.order(alice, -50, combo) == .degradedSurface)
    #expect(venue.order(maker, -50, combo) == nil && venue.order(alice, 50, combo) == nil)
    #expect(venue.positions(alice) == [call: -9_950, highCall: 9_950])
  }

  @Test(arguments: origins)
  func `CARRY-3, CARRY-4: without the reserve, a spread is closed on a firm quote`(origin: SurfaceOrigin) throws {
    let venue = try shortSpreads(until: origin)
    #expect(try venue.takeQuote(alice, -100, spread) == .degradedSurface)
    #expect(try venue.takeQuote(alice, 1_000, spread) == nil && venue.takeQuote(alice, 9_000, spread) == nil)
    #expect(venue.positions(alice).isEmpty)
  }

  @Test(arguments: origins)
  func `CARRY-3, CARRY-4: without the reserve, a put that hedges a future is bought`(origin: SurfaceOrigin) throws {
    let venue = optionMarket()
    venue.trade(alice, 1_000, btc)
    venue.trade(maker, 1_000, put, with: bob)
    venue.setEquity(of: alice, to: 22_000)
    venue.carry(until: origin)
    #expect(venue.order(alice, -10, put) == .degradedSurface)
    venue.trade(alice, 1_000, put)
    #expect(try venue.margin(alice).initial < usd(10_000))
  }

  @Test(arguments: origins)
  func `CARRY-3, CARRY-4: a fully collateralised account needs no reserve`(origin: SurfaceOrigin) {
    let venue = RiskMarket(funds: [100_000], listing: [put])
    #expect(venue.act(alice, .setMarginMode(collateralised: true)) == nil)
    venue.carry(until: origin)
    #expect(venue.order(alice, -1_000, put) == nil)
  }

  @Test func `CARRY-2: a stop order fires on a carried mark`() {
    let venue = optionMarket()
    venue.trade(alice, 1_000, btc)
    #expect(venue.act(alice, .trigger(TriggerMarket.stop(.sell, 1_000, at: 94_000, level: 95_000))) == nil)
    #expect(venue.order(maker, 1_000, btc, at: 94_500) == nil)
    venue.carry(until: .carried)
    venue.price(95_000)
    #expect(venue.positions(alice).isEmpty)
  }

  // MARK: The reserve

  @Test(arguments: [(124, .degradedSurface), (126, nil)] as [(Int64, RejectionCode?)])
  func `CARRY-3: new option risk needs a quarter more than its initial margin`(percent: Int64, refusal: RejectionCode?)
    throws
  {
    let venue = optionMarket()
    for trader in [alice, bob] { try venue.setEquity(of: trader, percent: percent, after: -1_000, call) }
    venue.carry(until: .carried)
    #expect(venue.order(alice, -1_000, call) == refusal)
    #expect(try venue.takeQuote(bob, -1_000, alone(call)) == refusal)
  }

  @Test(arguments: origins)
  func `CARRY-3, CARRY-4: a holder of options withdraws what it is shown, which leaves the reserve`(
    origin: SurfaceOrigin
  ) throws {
    let venue = optionMarket()
    venue.trade(alice, -1_000, call)
    venue.carry(until: origin)
    let limits = venue.market.house.limits(of: AccountID(alice))
    let shown = try #require(limits).withdrawable
    #expect(venue.act(alice, .withdraw(amount: shown + 1, destination: [1])) == .degradedSurface)
    #expect(venue.act(alice, .withdraw(amount: shown, destination: [1])) == nil)
    let margin = try venue.margin(alice)
    #expect(margin.equity * 100 / margin.initial == 125)
  }

  @Test func `CARRY-4: no equity is enough for new option risk on an overdue surface`() throws {
    let venue = optionMarket()
    venue.trade(alice, -1_000, call)
    #expect(venue.act(alice, .openSubAccount(1)) == nil)
    let moved = [MovedPosition(instrument: call, quantity: -100)]
    let transfer = PositionTransfer(
      account: AccountID(subAccount: 1, of: AccountID(alice)), positions: moved, cash: usd(100_000))
    venue.carry(until: .carried)
    #expect(venue.act(alice, .transferPositions(transfer)) == nil)
    venue.carry(until: .overdue)
    #expect(venue.act(alice, .transferPositions(transfer)) == .degradedSurface)
    for lots in [1, -1] as [Quantity] {
      #expect(venue.order(bob, lots, call) == .degradedSurface)
      #expect(try venue.takeQuote(bob, lots, alone(call)) == .degradedSurface)
    }
  }

  @Test func `CARRY-4: no option is written on an overdue surface, even if that lowers the margin`() throws {
    let venue = optionMarket()
    venue.trade(alice, 10_000, btc)
    venue.carry(until: .overdue)
    #expect(venue.order(alice, -1_000, call) == .degradedSurface)
    // The maker is short the futures, so the calls would hedge it too.
    #expect(try venue.takeQuote(alice, -1_000, alone(call)) == .degradedSurface)
  }

  @Test func `CARRY-3: a price above the mark lowers the reserve by no more than it brings in`() throws {
    let venue = optionMarket()
    let price = try wholeDollars(venue.mark(call)) + 4_000
    try venue.setEquity(of: alice, percent: 125, after: -1_000, call)
    let reserve = wholeDollars(venue.equity(alice))
    venue.carry(until: .carried)
    venue.setEquity(of: alice, to: reserve - 4_500)
    #expect(venue.order(alice, -1_000, call, at: price) == .degradedSurface)
    venue.setEquity(of: alice, to: reserve - 3_500)
    #expect(venue.order(alice, -1_000, call, at: price) == nil)
  }

  @Test(arguments: origins, [124, 126] as [Int64])
  func `CARRY-3, CARRY-4: a what-if agrees with the order that follows it`(origin: SurfaceOrigin, percent: Int64) throws
  {
    let venue = optionMarket()
    try venue.setEquity(of: alice, percent: percent, after: -1_000, call)
    venue.carry(until: origin)
    var question = WhatIf()
    question.orders = [WhatIf.Order(instrument: call, side: .sell, lots: 1_000, price: try venue.mark(call))]
    let answer = try venue.market.house.whatIf(AccountID(alice), question, withVerdict: true)
    if origin == .carried, percent > 125 {
      #expect(answer.verdict == .accepted && venue.order(alice, -1_000, call) == nil)
      #expect(try answer.after.margin == venue.margin(alice))
    } else {
      #expect(answer.verdict == .refused(.order(0), Rejection(.degradedSurface)))
      #expect(venue.order(alice, -1_000, call) == .degradedSurface)
    }
  }
}
