// Scripts for exits, stops and take-profits (REDUCE-1 to REDUCE-6, SPREAD-7), entries (TRIG-5) and leases (Q3). The engine runs
// beside the model, and rolls each block back once.

import Clearing
import Governance
public import Primitives

public enum ExitScenario: CaseIterable, Sendable {
  case stopBesideOffer, closeBesideQuote, ladder, orderThatDoesNotTrade, marginHeldByOrders, marginCall, auction
  case collateralised, linkedOffer, restingBesideBracket, amendedExit, bidAboveBand
  case gap, wideSpread, loneBid, haltAndAuction, closedByHand, reversal, refusal, liquidation, ownEnd
  case nextPosition, fallingTarget, untradedTarget, entryBeyondMark, deadQuoter, absentOwner
  case takenCombo, sweptCombo

  /// The first expectation that fails.
  public func violation(version: ProtocolVersion = newestProtocolVersion) -> String? {
    var rules = TradingRules()
    if self == .loneBid || self == .bidAboveBand { rules.bandOfMark = 25_000 }
    let market = DefaultMarket(traders: 4, trading: rules, version: version)
    let script = ExitScript(market: market, future: market.instrument(.future))
    switch self {
    case .stopBesideOffer: script.stopBesideOffer()
    case .closeBesideQuote: script.closeBesideQuote()
    case .ladder: script.ladder()
    case .orderThatDoesNotTrade: script.orderThatDoesNotTrade()
    case .marginHeldByOrders: script.marginHeldByOrders()
    case .marginCall: script.marginCall()
    case .auction: script.auction()
    case .collateralised: script.collateralised()
    case .linkedOffer: script.linkedOffer()
    case .restingBesideBracket: script.restingBesideBracket()
    case .amendedExit: script.amendedExit()
    case .bidAboveBand: script.bidAboveBand()
    case .gap: script.gap()
    case .wideSpread: script.wideSpread()
    case .loneBid: script.loneBid()
    case .haltAndAuction: script.haltAndAuction()
    case .closedByHand: script.closedByHand()
    case .reversal: script.reversal()
    case .refusal: script.refusal()
    case .liquidation: script.liquidation()
    case .ownEnd: script.ownEnd()
    case .nextPosition: script.nextPosition()
    case .fallingTarget: script.fallingTarget()
    case .untradedTarget: script.untradedTarget()
    case .entryBeyondMark: script.entryBeyondMark()
    case .deadQuoter: script.deadQuoter()
    case .absentOwner: script.absentOwner()
    case .takenCombo: script.comboBeyondItsLegs(isSwept: false)
    case .sweptCombo: script.comboBeyondItsLegs(isSwept: true)
    }
    return market.fault
  }
}

private func usd(_ dollars: Int64) -> Amount { dollars * DefaultMarket.usd }

/// Alice wants to get out, Bob has the other side of her positions, and Carol makes prices.
private struct ExitScript {
  let market: DefaultMarket
  let future: InstrumentID
  let alice: Int = 1
  let bob: Int = 2
  let carol: Int = 3

  private var held: Quantity { market.lots(alice, future) }
  private var stops: [TriggerView] { market.engine.triggers(of: DefaultMarket.id(alice)) }

  /// The lots that remain of Alice's resting orders, oldest first.
  private var resting: [Quantity] {
    var house = market.engine
    let orders = house.account(DefaultMarket.id(alice))?.orders ?? []
    return orders.sorted { $0.id < $1.id }.map(\.remaining)
  }

  private func sale(
    _ lots: Quantity, of id: InstrumentID? = nil, at price: Int64, _ force: TimeInForce = .gtc, reduceOnly: Bool = true
  ) -> PlaceOrder {
    PlaceOrder(
      instrument: id ?? future, side: .sell, quantity: lots, price: usd(price), timeInForce: force,
      reduceOnly: reduceOnly)
  }

  /// A market stop with the limit that clients give it, 1 % below its level.
  private func stop(_ lots: Quantity, of id: InstrumentID? = nil, at level: Int64 = 98_000, reduceOnly: Bool = true)
    -> TriggerOrder
  {
    TriggerOrder(
      order: sale(lots, of: id, at: level * 99 / 100, .ioc, reduceOnly: reduceOnly), source: .mark,
      condition: .atOrBelow, level: usd(level), isMarket: true)
  }

  /// The same above the market.
  private func target(_ lots: Quantity, at level: Int64 = 102_000) -> TriggerOrder {
    var target = stop(lots, at: level)
    target.condition = .atOrAbove
    return target
  }

  private func send(_ action: Action, gets code: RejectionCode? = nil) {
    let found = market.act(alice, action)
    market.expect(found == code, "\(code?.name ?? "success") of \(action), not \(found?.name ?? "success")")
  }

  private func bid(_ lots: Quantity, at price: Int64) {
    let order = PlaceOrder(instrument: future, side: .buy, quantity: lots, price: usd(price))
    market.expect(market.act(carol, .place(order)) == nil, "a bid")
  }

  private func setState(_ state: InstrumentState) {
    market.expect(market.act(DefaultMarket.authority, .setState(future, state)) == nil, "the state \(state)")
  }

  // MARK: Exits

  func stopBesideOffer() {
    market.trade(alice, 1_000, future, with: bob)
    send(.place(sale(1_000, at: 110_000, reduceOnly: false)))
    var limited = stop(1_000)
    limited.isMarket = false
    send(.trigger(limited))
    bid(5_000, at: 97_900)
    market.run(1, at: usd(97_950))
    market.expect(held == 0 && resting == [], "the stop sells, and the offer does not stay to open a short")
  }

  func closeBesideQuote() {
    market.trade(alice, 1_000, future, with: bob)
    let quote = Quote(
      instrument: future, bidPrice: usd(99_950), bidQuantity: 1_000, askPrice: usd(100_050), askQuantity: 3_000)
    send(.quote([quote]))
    bid(5_000, at: 99_900)
    send(.place(sale(4_000, at: 99_000, .fok)))
    market.expect(held == 0, "the close is cut to the position, and passes her own bid")
    market.expect(resting == [2_000], "her ask reaches as far beyond the position as before")
    send(.place(sale(1, at: 99_000, .ioc)), gets: .notReducing)
  }

  func ladder() {
    market.trade(alice, 3_000, future, with: bob)
    for price: Int64 in [110_000, 105_000] { send(.place(sale(1_000, at: price))) }
    send(.place(sale(1_000, at: 120_000, reduceOnly: false)))
    bid(5_000, at: 99_900)
    send(.place(sale(1_500, at: 99_900)))
    market.expect(held == 1_500 && resting == [500, 1_000], "reduce-only offers go first, from the furthest")
    for _ in 0..<5 { send(.place(sale(1, at: 99_900, .ioc))) }
    market.expect(held == 1_495 && resting == [495, 1_000], "dust cuts no more than it sells")
  }

  func orderThatDoesNotTrade() {
    market.trade(alice, 1_000, future, with: bob)
    send(.place(sale(1_000, at: 110_000)))
    send(.place(sale(1_000, at: 105_000)), gets: .notReducing)
    send(.place(sale(1_000, at: 99_000, .ioc)))
    bid(400, at: 99_900)
    send(.place(sale(1_000, at: 99_000, .fok)), gets: .cannotFill)
    market.expect(held == 1_000 && resting == [1_000], "an exit that does not trade leaves the offer alone")
  }

  /// Alice holds a calendar spread, and her offer of another future uses most of her margin.
  func marginHeldByOrders() {
    let later = market.instrument(.future, day: 7)
    market.trade(alice, 1_000, future, with: bob)
    market.trade(alice, -1_000, later, with: bob)
    market.expect(market.order(alice, -1_000, later, above: usd(500)) == nil, "an offer")
    market.withdraw(alice, leaving: usd(30_000))
    bid(1_000, at: 99_900)
    send(.place(sale(1_000, at: 99_900, .ioc)))
    market.expect(held == 0 && resting == [], "the hedge is sold, and the offer that held its margin goes")
  }

  func marginCall() {
    market.trade(alice, 1_000, future, with: bob)
    send(.place(sale(1_000, at: 110_000, reduceOnly: false)))
    market.withdraw(alice)
    bid(1_000, at: 94_900)
    market.run(1, at: usd(95_000))
    market.expect(market.engine.statistics.marginCalls == 1 && resting == [1_000], "a margin call")
    send(.place(sale(1_000, at: 94_900, .ioc)))
    market.expect(held == 0 && resting == [], "she closes under a margin call")
  }

  func auction() {
    market.trade(alice, 1_000, future, with: bob)
    send(.place(sale(1_000, at: 110_000)))
    setState(.auction)
    bid(1_000, at: 99_900)
    send(.place(sale(2_000, at: 99_000)))
    market.expect(resting == [1_000], "the exit takes the offer's place")
    setState(.open)
    market.run(1)
    market.expect(held == 0, "and trades when the auction ends")
  }

  func collateralised() {
    let call = market.instrument(.call, strike: usd(100_000))
    send(.setMarginMode(collateralised: true))
    market.trade(alice, 1_000, call, with: bob)
    send(.place(sale(1_000, of: call, at: 5_000, reduceOnly: false)))
    market.order(carol, 1_000, call, above: usd(-10))
    send(.place(sale(1_000, of: call, at: 1_000, .ioc)))
    market.expect(market.lots(alice, call) == 0 && resting == [], "the call is sold, and no naked offer stays")
  }

  func linkedOffer() {
    market.trade(alice, 2_000, future, with: bob)
    send(.linked(LinkedOrders(kind: .oneCancelsOther, order: sale(2_000, at: 110_000), triggers: [stop(2_000)])))
    bid(500, at: 99_900)
    send(.place(sale(500, at: 99_900, .ioc)))
    market.expect(resting == [1_500] && stops.map(\.order.quantity) == [2_000], "the offer shrinks, and its stop stays")
  }

  func restingBesideBracket() {
    market.trade(alice, 2_000, future, with: bob)
    send(.linked(LinkedOrders(kind: .oneCancelsOther, order: sale(2_000, at: 110_000), triggers: [stop(2_000)])))
    bid(1, at: 99_900)
    send(.place(sale(1_500, at: 99_900)))
    market.expect(resting == [1_499] && stops.map(\.order.quantity) == [2_000], "the stop keeps its size")
  }

  func amendedExit() {
    market.trade(alice, 1_000, future, with: bob)
    send(.place(sale(1_000, at: 110_000, reduceOnly: false)))
    setState(.auction)
    bid(1_000, at: 99_900)
    var exit = sale(100, at: 99_000)
    exit.clientID = 7
    send(.place(exit))
    send(.place(sale(2_000, at: 120_000, reduceOnly: false)))
    for total: Quantity in [100, 300, 200] {
      send(.amend(AmendOrder(order: .client(7), quantity: total, price: usd(99_000 + total))))
    }
    market.expect(resting == [900, 200, 1_800], "an amended exit claims only the lots that it adds")
  }

  /// The band is 2.5 % wide.
  func bidAboveBand() {
    market.trade(alice, 1_000, future, with: bob)
    bid(1, at: 99_900)
    bid(1_000, at: 96_900)
    market.run(1, at: usd(97_000))
    send(.place(sale(1_000, at: 96_000, .ioc)))
    market.expect(held == 0, "a bid that a gap has left above the band gives way")
  }

  // MARK: Market stops

  func gap() {
    market.trade(alice, 1_000, future, with: bob)
    send(.place(sale(1_000, at: 110_000)))
    send(.trigger(stop(5_000)))
    bid(400, at: 96_900)
    market.run(1, at: usd(97_000))
    market.expect(held == 600 && resting == [600], "the stop sells what the book has after the gap")
    market.expect(stops.map(\.order.quantity) == [600] && stops.first?.fired != nil, "and shows that it is trying")
    let before = market.events.count
    market.run(3, at: usd(99_000))
    market.expect(market.events[before...].allSatisfy { $0.tag == .price }, "no events while nothing can trade")
    bid(100, at: 98_950)
    market.run(1)
    for price: Int64 in [98_900, 98_800] { bid(300, at: price) }
    market.run(1)
    market.expect(held == 0 && stops == [] && resting == [], "it sells the rest, although the price has come back")
  }

  func wideSpread() {
    let call = market.instrument(.call, strike: usd(100_000))
    market.trade(alice, 1_000, call, with: bob)
    send(.trigger(stop(1_000, of: call, at: 1_500)))
    market.order(carol, 1_000, call, above: usd(1_180) - market.mark(call))
    market.run(1, at: usd(99_030))
    let spread = market.mark(call) - usd(1_180)
    market.expect(spread > market.mark(call) / 100 && spread < market.mark(call) / 20, "a bid about 2 % below the mark")
    market.expect(market.lots(alice, call) == 0, "the stop sells the call")
  }

  /// The band is 2.5 % wide.
  func loneBid() {
    market.trade(alice, 1_000, future, with: bob)
    send(.trigger(stop(1_000)))
    bid(500, at: 95_500)
    bid(500, at: 94_000)
    market.run(5, at: usd(97_000))
    market.expect(held == 1_000, "a bid 1.5 % below the mark waits five seconds")
    market.run(1)
    market.expect(held == 500, "and then trades")
    market.run(10, every: 3)
    market.expect(held == 500 && stops.count == 1, "a bid outside the band never does")
  }

  func haltAndAuction() {
    market.trade(alice, 1_000, future, with: bob)
    send(.trigger(stop(1_000)))
    market.run(1, at: usd(97_000))
    bid(1_000, at: 96_900)
    for state in [InstrumentState.halted, .auction] {
      setState(state)
      market.run(2)
      market.expect(held == 1_000 && stops.count == 1, "the stop waits while the instrument is \(state)")
    }
    setState(.open)
    market.run(1)
    market.expect(held == 0 && stops == [], "and sells afterwards")
  }

  func closedByHand() {
    market.trade(alice, 1_000, future, with: bob)
    send(.trigger(stop(1_000)))
    bid(1_000, at: 90_000)
    market.run(12, at: usd(97_000), every: 3)
    market.expect(held == 1_000, "without a band, a future is never sold more than 5 % below its mark")
    market.trade(alice, -1_000, future, with: bob)
    market.run(1)
    market.expect(stops == [], "the stop ends with its position")
  }

  func reversal() {
    market.trade(alice, 1_000, future, with: bob)
    send(.trigger(stop(3_000, reduceOnly: false)))
    bid(400, at: 96_900)
    market.run(1, at: usd(97_000))
    bid(5_000, at: 96_900)
    market.run(1)
    market.expect(held == 0 && stops == [], "later attempts only close")
    market.trade(alice, 1_000, future, with: bob)
    send(.trigger(stop(9_000, at: 96_950, reduceOnly: false)))
    market.run(1, at: usd(96_940))
    market.expect(held == -3_400 && stops == [], "the first attempt may reverse the position")
  }

  /// Alice cannot afford the other leg of her calendar spread alone.
  func refusal() {
    let later = market.instrument(.future, day: 7)
    market.trade(alice, 1_000, future, with: bob)
    market.trade(alice, -1_000, later, with: bob)
    market.withdraw(alice, leaving: usd(12_000))
    send(.trigger(stop(1_000)))
    bid(1_000, at: 96_900)
    market.run(3, at: usd(97_000))
    market.expect(held == 1_000 && stops.count == 1, "a stop that margin refuses stays")
    market.act(DefaultMarket.bank, .transfer(to: DefaultMarket.id(alice), amount: usd(20_000)))
    market.run(1)
    market.expect(held == 0, "and sells after a deposit")
  }

  func liquidation() {
    market.trade(alice, 1_000, future, with: bob)
    market.withdraw(alice)
    send(.trigger(stop(1_000, at: 90_000)))
    bid(1_000, at: 92_900)
    market.run(8, at: usd(93_000))
    market.expect(held > 0 && held < 1_000, "the house sells a part")
    market.expect(stops.count == 1, "the stop still guards the rest")
  }

  func ownEnd() {
    market.trade(alice, 1_000, future, with: bob)
    var timed = stop(1_000)
    timed.order.timeInForce = .fok
    send(.trigger(timed), gets: .badTrigger)
    timed.order.timeInForce = .gth
    timed.order.goodTill = Int64(market.engine.height) + 5
    var named = stop(1_000)
    named.order.clientID = 7
    for trigger in [timed, named] { send(.trigger(trigger)) }
    market.run(3, at: usd(97_000))
    market.expect(stops.count { $0.fired != nil } == 2, "both stops are trying")
    market.run(1)
    market.expect(stops.count == 1, "one has reached its height")
    send(.cancel(.client(7)))
    market.expect(stops == [] && held == 1_000, "and the other is cancelled")
  }

  // MARK: Positions, partners and entries

  func nextPosition() {
    market.trade(alice, 1_000, future, with: bob)
    send(.trigger(stop(1_000)))
    for lots: Quantity in [-1_000, 1_000] { market.trade(alice, lots, future, with: bob) }
    bid(1_000, at: 96_900)
    market.run(2, at: usd(97_000))
    market.expect(held == 1_000, "a stop does not sell the next position")
  }

  func fallingTarget() {
    market.trade(alice, 1_000, future, with: bob)
    var limited = target(1_000)
    (limited.isMarket, limited.order.price) = (false, usd(88_000))
    send(.trigger(limited))
    market.run(1, at: usd(102_000))
    bid(1_000, at: 98_900)
    market.run(3)
    market.run(2, at: usd(99_000))
    market.expect(held == 1_000, "a take-profit with a stop's limit does not sell far below its level")
    bid(1_000, at: 101_900)
    market.run(1, at: usd(102_000))
    market.expect(held == 0, "and sells when its level is back")
  }

  func untradedTarget() {
    market.trade(alice, 1_000, future, with: bob)
    send(.linked(LinkedOrders(kind: .oneCancelsOther, order: nil, triggers: [stop(1_000), target(1_000)])))
    bid(1, at: 101_900)
    market.run(1, at: usd(102_000))
    market.expect(stops.map(\.order.quantity) == [999, 999], "the stop loses what the take-profit has traded")
  }

  func entryBeyondMark() {
    let order = sale(1_000, at: 88_000, reduceOnly: false)
    send(.trigger(TriggerOrder(order: order, source: .mark, condition: .atOrAbove, level: usd(102_000))))
    market.run(1, at: usd(102_000))
    bid(1_000, at: 101_000)
    market.expect(held == 0 && resting == [1_000], "a triggered offer does not rest below the mark")
  }

  // MARK: Leases

  func deadQuoter() {
    let quoter = 50
    market.principals[quoter] = DefaultMarket.id(alice)
    send(.delegate(Delegation(key: DefaultMarket.key(quoter), scope: .trade, until: 1_000)))
    market.act(quoter, .lease(span: 3 * Duration64.second))
    market.act(quoter, .place(sale(7, at: 101_000, reduceOnly: false)))
    market.expect(resting == [7], "the quoter's offer")
    for _ in 0..<3 {
      send(.place(sale(1, at: 110_000, reduceOnly: false)))
      market.run(1)
    }
    market.expect(resting == [1, 1, 1], "the silent key's offer goes, and the owner's orders stay")
  }

  func absentOwner() {
    market.trade(alice, 1_000, future, with: bob)
    send(.trigger(stop(1_500, reduceOnly: false)))
    send(.lease(span: Duration64.second))
    bid(5_000, at: 96_900)
    market.run(2)
    market.run(1, at: usd(97_000))
    market.expect(held == 0, "a stop outlasts the lease, and then only closes")
  }

  /// Alice offers 3 futures against 10 calls, and then closes 4 of the calls by themselves. Her order meets either Bob's
  /// order for the combo, or Carol's orders for the legs.
  func comboBeyondItsLegs(isSwept: Bool) {
    let call = market.instrument(.call, strike: usd(100_000))
    let combo = InstrumentID(combo: 1, of: 0)
    send(.createCombo([ComboLeg(instrument: future, ratio: 3), ComboLeg(instrument: call, ratio: -10)]))
    // Neither ratio divides the distance to the mark.
    let price = 3 * market.mark(future) - 10 * market.mark(call) - usd(100) - 1_000
    func order(_ side: Side, reduceOnly: Bool = false) -> Action {
      .place(PlaceOrder(instrument: combo, side: side, quantity: 1_000, price: price, reduceOnly: reduceOnly))
    }
    market.act(bob, order(.sell))
    send(order(.buy))
    send(order(.sell, reduceOnly: true))
    market.trade(alice, 4_000, call, with: bob)
    if isSwept {
      market.order(carol, 5_000, future)
      market.order(carol, -20_000, call)
    } else {
      market.act(bob, order(.buy))
    }
    market.expect(held == 1_200 && market.lots(alice, call) == 0, "the combo ends with its first leg")
    market.expect(resting.isEmpty, "the rest of the order goes")
  }
}
