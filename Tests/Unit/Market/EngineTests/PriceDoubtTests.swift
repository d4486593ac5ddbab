// A measure that puts an underlying's price in doubt (HALT-12). The custodian's key is also the risk manager's.

import Clearing
import Governance
import Ledger
import Primitives
import Testing
import Wire

@testable import EngineFixtures

private let manager = Market.custodian

private func measure(_ kind: Measure.Kind, seconds: UInt32 = 0) -> MeasureChange {
  .impose(Measure(kind, of: 0, reason: "index under review"), seconds: seconds)
}

extension RiskMarket {
  /// Alice holds ten futures against Bob, on little more than her initial margin.
  fileprivate static func withLong()
    -> RiskMarket
  {
    let risk = RiskMarket(funds: [195_001, 1_000_000, 1_000_000])
    risk.vote(.role(.riskManager, manager))
    risk.trade(risk.alice, 10_000, risk.btc, with: risk.bob)
    return risk
  }

  fileprivate func vote(_ change: MarketChange) {
    market.decide(.market(change))
    block()
  }

  @discardableResult fileprivate func ask(_ change: MeasureChange, as signer: PublicKey = manager) -> RejectionCode? {
    act(signer, .measure(change))
  }

  fileprivate var controls: RiskControls { market.house.terms.controls }
}

@Suite struct PriceDoubtTests: RiskSuite {
  @Test func `HALT-8: in a plain halt, cures go on`() {
    let risk = RiskMarket.withLong()
    risk.ask(measure(.halt))
    risk.price(83_000, rounds: 2)
    risk.price(100_000)
    #expect(risk.held(alice, btc) < 10_000 && risk.equity(alice) < usd(100_000))
  }

  /// At 70,000 she would also be in debt.
  @Test(arguments: [83_000, 70_000], [false, true])
  func `HALT-12: a long at her initial margin loses nothing to a wrong index`(index: Int64, isHalted: Bool) throws {
    let risk = RiskMarket.withLong()
    let sale = PlaceOrder(
      instrument: btc, side: .sell, quantity: 1_000, price: usd(80_000), timeInForce: .ioc, reduceOnly: true)
    let stop = TriggerOrder(order: sale, source: .index, condition: .atOrBelow, level: usd(95_000))
    #expect(risk.act(alice, .trigger(stop)) == nil && risk.order(alice, -1_000, btc, at: 101_000) == nil)
    if isHalted { #expect(risk.ask(measure(.halt)) == nil) }
    risk.isReplayed = true
    #expect(risk.ask(measure(.doubtPrice, seconds: 4)) == nil)
    risk.price(index, rounds: 2)
    #expect(risk.order(carol, 1, btc, at: index) == .instrumentNotOpen && risk.withdraw(bob, 1) == .stalePrice)
    #expect(risk.order(carol, 1, eth) == nil && risk.act(carol, .cancel(.all)) == nil)
    risk.price(100_000, rounds: 3)

    #expect(!risk.controls.doubtsPrice(of: 0) && risk.controls.halts(0) == isHalted)
    #expect(risk.held(alice, btc) == 10_000 && risk.equity(alice) == usd(195_001))
    #expect(risk.turns.isEmpty && risk.layers.isEmpty && risk.stage(alice) == nil)
    #expect(risk.market.house.trading.tables.orders.count == 1 && risk.market.house.trading.tables.triggers.count == 1)
    #expect(try risk.margin(alice).mode == .standard && risk.withdraw(bob, 1) == nil)
  }

  @Test func `HALT-12: a doubt applies to the prices of the block that carries it`() {
    let risk = RiskMarket.withLong()
    risk.price(83_000, with: [risk.market.transaction(manager, [.measure(measure(.doubtPrice))])])
    #expect(risk.held(alice, btc) == 10_000 && risk.turns.isEmpty)
  }

  /// Her turn of the next second would come before that second's prices.
  @Test(arguments: [Measure.Kind.halt, .doubtPrice])
  func `HALT-12: a doubt stops the turns on the round that stands`(kind: Measure.Kind) {
    let risk = RiskMarket.withLong()
    risk.price(93_000, rounds: 2)
    let turns = risk.turns.count
    risk.market.time += second
    risk.isReplayed = true
    risk.ask(measure(kind))
    let mayLiquidate = risk.market.house.priceStanding(of: btc)?.permits(
      .liquidation, at: risk.market.time, under: .newest)
    #expect(turns > 0 && mayLiquidate == (kind == .halt))
    #expect(kind == .halt || risk.turns.count == turns)
  }

  @Test func `HALT-12: if the price was true, the first round after five minutes cures`() {
    let risk = RiskMarket.withLong()
    risk.ask(measure(.doubtPrice))
    risk.price(83_000, rounds: 33, every: 9)
    risk.price(83_000, rounds: 2)
    #expect(risk.held(alice, btc) == 10_000)
    risk.price(83_000)
    #expect(risk.held(alice, btc) < 10_000 && risk.equity(alice) == usd(25_001))
    #expect(risk.ask(measure(.doubtPrice)) == .tooEarly)
  }

  @Test func `HALT-12: the risk manager has five minutes, a quorum an hour, and the listing authority none`() {
    let risk = RiskMarket.withLong()
    #expect(risk.ask(measure(.doubtPrice), as: Market.authority) == .notAuthorized)
    #expect(risk.ask(measure(.doubtPrice, seconds: 301)) == .badTerms)
    #expect(risk.ask(measure(.doubtPrice, seconds: 300)) == nil && risk.ask(measure(.doubtPrice)) == .badTerms)
    let tooLong = Action.proposeChange(.market(.measure(measure(.doubtPrice, seconds: 3_601))))
    #expect(risk.act(Market.validators[0], tooLong) == .badTerms)

    risk.vote(.measure(measure(.doubtPrice)))
    #expect(risk.controls.measures.map(\.source) == [.quorum])
    #expect(risk.controls.measures.map(\.until) == [risk.market.time + Duration64.hour])
    #expect(risk.ask(.lift(underlying: 0, kind: nil), as: Market.authority) == .notAuthorized)
    risk.vote(.measure(.lift(underlying: 0, kind: .doubtPrice)))
    risk.price(100_000)
    #expect(risk.order(carol, 1, btc) == nil)
  }

  /// The index shows 83,000 in two of ten rounds before the expiry.
  @Test(arguments: [false, true])
  func `HALT-12: only a quorum's doubt changes a settlement price`(isConfirmed: Bool) {
    let future = Market.future(expiry: soon)
    func settlement(after change: (RiskMarket) -> Void) -> Price? {
      let risk = RiskMarket(listing: [future])
      risk.vote(.role(.riskManager, manager))
      risk.market.time = soon - 11 * second
      risk.price(100_000, rounds: 2)
      change(risk)
      risk.price(83_000, rounds: 2)
      risk.price(100_000, rounds: 8)
      risk.market.awaitHeldExpiries()
      return risk.market.house.trading.tables.instruments[future]?.settlementPrice
    }
    let plain = settlement { _ in }
    let doubted = settlement { risk in
      if isConfirmed { risk.vote(.measure(measure(.doubtPrice))) } else { risk.ask(measure(.doubtPrice)) }
    }
    #expect((usd(83_000)..<usd(100_000)).contains(plain ?? 0) && doubted == (isConfirmed ? usd(100_000) : plain))
  }

  @Test(arguments: [measure(.doubtPrice), .lift(underlying: 0, kind: .doubtPrice)])
  func `HALT-12, VER-2: a doubt does not decode before version 6`(change: MeasureChange) throws {
    for action in [Action.measure(change), .proposeChange(.market(.measure(change)))] {
      var reader = WireReader(action.wireBytes, rules: ProtocolRules(version: 5))
      #expect(throws: WireError.self) { try Action(from: &reader) }
      #expect(try WireReader.decode(Action.self, from: action.wireBytes) == action)
    }
  }
}
