import Clearing
import Ledger
import Primitives
import Testing
import Wire

@testable import EngineFixtures

@Suite struct TriggerTests {
  let future = TriggerMarket.future
  typealias Setup = TriggerMarket

  @Test func `TRIG-1, TRIG-4: a stop fires with the block that moves the mark, and not before`() {
    let setup = TriggerMarket()
    let id = setup.place(Setup.stop(.sell, 4_000, at: 94_000, level: 95_000))
    setup.market.order(Market.carol, .buy, future, 4_000, at: 94_500)
    setup.market.price(95_001)
    #expect(setup.fired.isEmpty && setup.position(Market.alice) == 10_000)
    setup.market.price(95_000)
    #expect(setup.fired == [id])
    #expect(setup.position(Market.alice) == 6_000 && setup.position(Market.carol) == 4_000)
    // Its trade is at the resting price, and has the trigger's number.
    let trade = setup.market.result.events.compactMap { if case .trade(let trade) = $0.kind { trade } else { nil } }
    #expect(trade.map(\.takerOrder) == [id] && trade.map(\.price) == [usd(94_500)])
    #expect(setup.triggers().isEmpty)
    setup.market.price(94_000)
    #expect(setup.fired.isEmpty)
  }

  @Test func `TRIG-1: an entry can fire above, and its order rests under its number`() {
    let setup = TriggerMarket()
    let entry = Setup.stop(.sell, 1_000, at: 106_000, level: 105_000, .atOrAbove, force: .gtc, client: 7)
    let id = setup.place(entry, by: Market.carol)
    setup.market.price(105_000)
    #expect(setup.market.house.order(id)?.remaining == 1_000)
    // The client id went on with it: taken for others, good for a cancel.
    let again = setup.market.order(Market.carol, .sell, future, 1_000, at: 106_000, client: 7)
    #expect(again?.error == .duplicateClientId)
    #expect(setup.market.act(Market.carol, .cancel(.client(7))).orders.map(\.id) == [id])
    #expect(setup.market.house.order(id) == nil)
  }

  @Test func `TRIG-1: a trigger on the index sells a put that gains when it falls`() {
    let setup = TriggerMarket()
    let put = Market.option(100_000, .put)
    setup.market.order(Market.bob, .sell, put, 500, at: 3_000)
    setup.market.order(Market.alice, .buy, put, 500, at: 3_000)
    setup.market.order(Market.carol, .buy, put, 500, at: 1_000)
    let stop = Setup.stop(.sell, 500, at: 500, level: 101_000, .atOrAbove, .index, reduceOnly: true, in: put)
    let id = setup.place(stop)
    setup.market.price(100_999)
    #expect(setup.fired.isEmpty)
    setup.market.price(101_000)
    #expect(setup.fired == [id] && setup.market.position(Market.alice, put) == 0)
  }

  @Test func `TRIG-2: what cannot be placed, or would fire at once, is refused`() {
    let setup = TriggerMarket()
    let good = Setup.stop(.sell, 1_000, at: 94_000, level: 95_000)
    func refusal(_ change: (inout TriggerOrder) -> Void) -> RejectionCode? {
      var trigger = good
      change(&trigger)
      let outcome = setup.market.act(Market.alice, .trigger(trigger))
      #expect(outcome.orders.map(\.state) == [.rejected])
      return outcome.rejection
    }
    #expect(refusal { $0.level = usd(100_000) } == .wouldTrigger)
    #expect(refusal { $0.condition = .atOrAbove } == .wouldTrigger)
    #expect(refusal { $0.level = 0 } == .badTrigger)
    #expect(refusal { $0.level = .min } == .badTrigger)
    #expect(refusal { $0.level = .max } == .badTrigger)
    #expect(refusal { $0.order.timeInForce = .auctionOnly } == .badTrigger)
    #expect(refusal { $0.order.price = 1 } == .badPrice)
    #expect(refusal { $0.order.price = .min } == .badPrice)
    #expect(refusal { $0.order.quantity = .max } == .badQuantity)
    #expect(refusal { $0.order.quantity = -1 } == .badQuantity)
    #expect(refusal { $0.order.display = 1_000 } == .badDisplay)
    #expect(refusal { $0.order.instrument = InstrumentID(raw: 5) } == .unknownInstrument)
    #expect(
      refusal {
        $0.order.timeInForce = .gtt
        $0.order.goodTill = setup.market.time
      } == .badTime)
    setup.place(Setup.stop(.sell, 1_000, at: 94_000, level: 95_000, client: 3))
    #expect(refusal { $0.order.clientID = 3 } == .duplicateClientId)
    #expect(setup.triggers().count == 1)
  }

  @Test func `TRIG-2: before a mark there is nothing to watch`() {
    let market = Market(priced: false)
    let outcome = market.act(Market.alice, .trigger(Setup.stop(.sell, 1_000, at: 94_000, level: 95_000)))
    #expect(outcome.rejection == .noMark)
  }

  @Test func `TRIG-3: an account has at most 256 triggers`() {
    let setup = TriggerMarket()
    let stop = Action.trigger(Setup.stop(.sell, 1, at: 94_000, level: 95_000))
    setup.market.submit(setup.market.transaction(Market.alice, Array(repeating: stop, count: 300)))
    #expect(setup.market.result.outcomes[0].errors.count == 44)
    #expect(setup.market.result.outcomes[0].errors.allSatisfy { $0.code == .limitReached })
    let pair = LinkedOrders(
      kind: .oneCancelsOther, order: nil,
      triggers: [
        Setup.stop(.sell, 1, at: 94_000, level: 95_000), Setup.stop(.sell, 1, at: 105_000, level: 105_000, .atOrAbove),
      ])
    setup.market.act(Market.alice, .cancel(.order(setup.triggers()[0].id)))
    // There is room for one, but not for two.
    #expect(setup.market.act(Market.alice, .linked(pair)).rejection == .limitReached)
    #expect(setup.triggers().count == 255)
    let outcome = setup.market.act(Market.alice, .cancel(.triggers))
    #expect(outcome.orders.count == 255 && setup.triggers().isEmpty)
    #expect((try? WireReader.decode(TransactionOutcome.self, from: outcome.wireBytes)) == outcome)
  }

  @Test func `TRIG-3, U1: sub-accounts bring their owner no more triggers`() {
    let setup = TriggerMarket()
    let stop = Action.trigger(Setup.stop(.sell, 1, at: 94_000, level: 95_000))
    setup.market.act(Market.alice, .openSubAccount(1))
    func place(_ count: Int, _ account: AccountID, mode: TransactionMode = .bestEffort) -> Int {
      var transaction = setup.market.transaction(Market.alice, Array(repeating: stop, count: count), mode: mode)
      transaction.account = account
      setup.market.submit(transaction)
      return setup.market.result.outcomes[0].errors.count
    }
    let (main, sub) = (AccountID(Market.alice), AccountID(subAccount: 1, of: AccountID(Market.alice)))
    #expect(place(250, main) == 0)
    #expect(place(7, sub, mode: .allOrNothing) == 7)
    setup.market.house.rebuildIndices()
    #expect(place(10, sub) == 4)
    setup.market.act(Market.alice, .cancel(.triggers))
    #expect(place(251, sub) == 1)
  }

  @Test func `TRIG-3: triggers cost no margin, and go with every cancel that fits`() {
    let setup = TriggerMarket()
    let before = setup.market.account(Market.alice)?.margin
    let selectors: [(CancelSelector, Bool)] = [
      (.instrument(future), true), (.underlying(0), true), (.expiry(0, Market.friday), true), (.side(.sell), true),
      (.all, true), (.triggers, true), (.client(900), true), (.quotes, false), (.side(.buy), false),
      (.underlying(1), false), (.instrument(Market.option(100_000)), false),
    ]
    for (place, (selector, fits)) in selectors.enumerated() {
      let client: UInt64 = selector == .client(900) ? 900 : UInt64(place)
      let id = setup.place(Setup.stop(.sell, 90_000_000, at: 94_000, level: 95_000, client: client))
      #expect(setup.market.account(Market.alice)?.margin == before)
      // Nobody else can.
      setup.market.act(Market.bob, .cancel(.order(id)), .cancel(.all))
      setup.market.act(Market.alice, .cancel(selector))
      #expect(setup.triggers().isEmpty == fits, "\(selector)")
      #expect(setup.cancelled == (fits ? [.requested] : []))
      setup.market.act(Market.alice, .cancel(.order(id)))
      #expect(setup.triggers().isEmpty)
    }
  }

  @Test func `TRIG-3: a trigger goes with its time, and with its instrument`() {
    let setup = TriggerMarket()
    var timed = Setup.stop(.sell, 1_000, at: 94_000, level: 95_000, force: .gtt)
    timed.order.goodTill = setup.market.time + 5 * second
    setup.place(timed)
    setup.place(Setup.stop(.sell, 1_000, at: 94_000, level: 95_000))
    for _ in 0..<4 { setup.market.price() }
    #expect(setup.triggers().count == 2)
    setup.market.price()
    #expect(setup.triggers().count == 1 && setup.cancelled == [.timeInForce])
    setup.market.time = Market.friday
    setup.market.block([])
    #expect(setup.triggers().isEmpty && setup.cancelled == [.expiry])
  }

  // MARK: Firing

  @Test func `TRIG-4: triggers fire after cancels and post-only orders and before all that takes`() {
    let setup = TriggerMarket()
    setup.market.order(Market.carol, .buy, future, 1_000, at: 94_000)
    let kept = setup.place(Setup.stop(.sell, 1_000, at: 90_000, level: 95_000))
    let dropped = setup.place(Setup.stop(.sell, 1_000, at: 90_000, level: 95_000))
    setup.market.time += second
    let observation = setup.market.observation(95_000, 4_000)
    var inputs = [
      // Lane order says the snatcher is first.
      setup.market.input(
        setup.market.transaction(
          Market.bob,
          [.place(PlaceOrder(instrument: future, side: .sell, quantity: 1_000, price: usd(90_000), timeInForce: .ioc))])
      ),
      setup.market.input(
        setup.market.transaction(
          Market.carol,
          [
            .place(
              PlaceOrder(instrument: future, side: .buy, quantity: 1_000, price: usd(94_500), postOnly: true))
          ])),
      setup.market.input(setup.market.transaction(Market.alice, [.cancel(.order(dropped))])),
    ]
    for validator in Market.validators {
      inputs.append(setup.market.input(setup.market.transaction(validator, [.observe(observation)])))
    }
    setup.market.block(inputs)
    #expect(setup.fired == [kept] && setup.cancelled == [.requested])
    let trades = setup.market.result.events.compactMap { if case .trade(let trade) = $0.kind { trade } else { nil } }
    // The stop gets the new bid, who came later the old one.
    #expect(trades.map(\.taker) == [Market.alice, Market.bob].map { AccountID($0) })
    #expect(trades.map(\.price) == [usd(94_500), usd(94_000)])
  }

  @Test func `TRIG-4: triggers of one block fire in the order of their numbers, whatever their levels`() {
    let setup = TriggerMarket()
    setup.market.order(Market.carol, .buy, future, 3_000, at: 90_000)
    let ids = [91_000, 95_000, 93_000].map {
      setup.place(Setup.stop(.sell, 1_000, at: 90_000, level: $0, $0 == 93_000 ? .atOrBelow : nil))
    }
    setup.market.price(90_500)
    #expect(setup.fired == ids)
  }

  /// Also where nobody is liquidated.
  @Test(arguments: [true, false])
  func `TRIG-4: nothing fires on a stale price or in the grace after an outage`(isLiquidated: Bool) {
    let setup = TriggerMarket(liquidation: isLiquidated ? LiquidationParameters() : .off)
    setup.place(Setup.stop(.sell, 1_000, at: 90_000, level: 95_000))
    // The index moves on, but the validators disagree about the forward that the expiry's mark stands on.
    for round in 0..<8 {
      setup.market.time += second
      let index: Int64 = round < 4 ? 100_000 : 90_000
      setup.market.block(
        Market.validators.enumerated().map { seat, validator in
          let disputed = Market.surface(0, Market.friday, index + (seat < 2 ? 2_000 : 0))
          let observation = Observation(
            round: setup.market.house.round(at: setup.market.time),
            prices: [IndexQuote(underlying: 0, price: usd(index))], surfaces: [disputed])
          return setup.market.input(setup.market.transaction(validator, [.observe(observation)]))
        })
      #expect(setup.fired.isEmpty)
    }
    // Prices come back after an outage of 20 s: the grace of a minute.
    setup.market.price(90_000, after: 20 * second)
    #expect(setup.fired.isEmpty && setup.triggers().count == 1)
    for _ in 0..<59 {
      setup.market.price(90_000)
      #expect(setup.fired.isEmpty)
    }
    setup.market.price(90_000)
    #expect(setup.fired.count == 1)
  }

  @Test func `TRIG-4: a trigger waits while its instrument does not take its order`() {
    let setup = TriggerMarket()
    let id = setup.place(Setup.stop(.sell, 1_000, at: 90_000, level: 95_000))
    for state in [InstrumentState.halted, .cancelOnly, .postOnly] {
      setup.market.act(Market.authority, .setState(future, state))
      setup.market.price(95_000)
      #expect(setup.fired.isEmpty, "\(state)")
    }
    setup.market.price(96_000)
    setup.market.act(Market.authority, .setState(future, .open))
    // What the price was in between does not count.
    #expect(setup.fired.isEmpty)
    setup.market.price(95_000)
    #expect(setup.fired == [id])
  }

  @Test func `TRIG-5: an entry that is not covered when it fires is refused, with an event`() {
    let setup = TriggerMarket(funds: 250_000)
    let id = setup.place(Setup.stop(.buy, 90_000_000, at: 94_000, level: 95_000, .atOrBelow, force: .gtc, client: 5))
    setup.market.price(95_000)
    #expect(setup.fired == [id] && setup.rejected == [.insufficientMargin])
    #expect(setup.triggers().isEmpty && setup.market.house.order(id) == nil)
    #expect(setup.market.account(Market.alice)?.orders.isEmpty == true)
  }

  @Test func `TRIG-5: fill-or-kill that finds too little leaves nothing behind`() {
    let setup = TriggerMarket()
    setup.market.order(Market.carol, .buy, future, 500, at: 94_000)
    setup.place(Setup.stop(.sell, 1_000, at: 90_000, level: 95_000, force: .fok))
    setup.market.price(95_000)
    #expect(setup.rejected == [.cannotFill])
    #expect(setup.position(Market.alice) == 10_000)
    #expect(setup.market.house.book(future, depth: 1)?.bids.map(\.quantity) == [500])
  }

  @Test func `INV-10: a reduce-only trigger shrinks to what is left and never flips a position`() {
    let setup = TriggerMarket()
    setup.market.order(Market.carol, .buy, future, 50_000, at: 94_000)
    setup.place(Setup.stop(.sell, 8_000, at: 90_000, level: 95_000, reduceOnly: true))
    setup.place(Setup.stop(.sell, 8_000, at: 90_000, level: 95_000, reduceOnly: true))
    setup.place(Setup.stop(.sell, 8_000, at: 90_000, level: 95_000, reduceOnly: true))
    // Against the position, it would only enlarge.
    setup.place(Setup.stop(.buy, 1_000, at: 99_000, level: 95_000, .atOrBelow, reduceOnly: true))
    // An order that rests already has no first claim on the position (REDUCE-1).
    setup.market.order(Market.alice, .sell, future, 1_000, at: 120_000)
    setup.market.price(95_000)
    #expect(setup.fired.count == 2 && setup.cancelled == [.reduceOnly])
    #expect(setup.position(Market.alice) == 0)
    // The purchase has waited for what the offer might open, and the offer is gone now (TRIG-5).
    setup.market.price(95_000)
    #expect(setup.rejected == [.notReducing] && setup.triggers().isEmpty)
  }

  @Test func `TRIG-5: a trigger that a damaged record leaves off the lot size fires in whole lots`() {
    let setup: TriggerMarket = TriggerMarket()
    setup.market.order(Market.carol, .buy, future, 5_000, at: 94_000)
    setup.place(Setup.stop(.sell, 1_050, at: 90_000, level: 95_000, reduceOnly: true))
    var damage: Tamper<InstrumentID, InstrumentRecord> = Tamper { table in
      table.update(TriggerMarket.future) { $0.lot = 100 }
    }
    setup.market.house.visitTables(&damage)
    setup.market.price(95_000)
    #expect(setup.fired.count == 1 && setup.rejected.isEmpty)
    #expect(setup.position(Market.alice) == 9_000)
  }

  @Test func `INV-10: a margin call lets reduce-only triggers work and refuses the others`() {
    let setup = TriggerMarket(funds: 250_000)
    setup.market.order(Market.carol, .buy, future, 500, at: 83_500)
    setup.place(Setup.stop(.sell, 500, at: 80_000, level: 95_000, reduceOnly: true))
    setup.place(Setup.stop(.buy, 500, at: 86_000, level: 95_000, .atOrBelow))
    setup.market.price(84_000)
    #expect(setup.market.account(Market.alice)?.margin.mode == .marginCall)
    #expect(setup.fired.count == 2 && setup.rejected == [.marginCall])
    #expect(setup.position(Market.alice) == 9_500)
  }

  @Test func `K2: a key may place triggers as it may place orders, and within its cap`() {
    let setup = TriggerMarket()
    let helper = Market.carol
    setup.market.act(
      Market.alice, .delegate(Delegation(key: helper, scope: .trade, until: 1_000, orderNotional: usd(150_000))))
    func send(_ action: Action) -> RejectionCode? {
      var transaction = setup.market.transaction(helper, [action])
      transaction.account = AccountID(Market.alice)
      setup.market.submit(transaction)
      return setup.market.result.outcomes[0].rejection
    }
    #expect(send(.trigger(Setup.stop(.sell, 1_000, at: 94_000, level: 95_000))) == nil)
    #expect(send(.trigger(Setup.stop(.sell, 2_000, at: 94_000, level: 95_000))) == .tooLarge)
    let pair = LinkedOrders(
      kind: .oneCancelsOther, order: nil,
      triggers: [
        Setup.stop(.sell, 2_000, at: 94_000, level: 95_000),
        Setup.stop(.sell, 2_000, at: 105_000, level: 105_000, .atOrAbove),
      ])
    #expect(send(.linked(pair)) == .tooLarge)
  }

  @Test func `Actions and events of triggers read back from their bytes`() {
    let order = PlaceOrder(
      instrument: future, side: .sell, quantity: 5, price: usd(7), clientID: 9, display: 2)
    let trigger = TriggerOrder(order: order, source: .index, condition: .atOrBelow, level: usd(6))
    let actions: [Action] = [
      .place(order), .trigger(trigger), .cancel(.triggers),
      .linked(LinkedOrders(kind: .oneTriggersOther, order: order, triggers: [trigger, trigger])),
      .linked(LinkedOrders(kind: .oneCancelsOther, order: nil, triggers: [])),
    ]
    for action in actions { #expect((try? WireReader.decode(Action.self, from: action.wireBytes)) == action) }
    // A slice of nothing has another, shorter form.
    var bytes = Action.place(order).wireBytes
    bytes.removeLast(8)
    bytes += Array(repeating: 0, count: 8)
    #expect((try? WireReader.decode(Action.self, from: bytes)) == nil)
    let account = AccountID(Market.alice)
    let kinds: [EventKind] = [
      .triggerFired(1, account: account, instrument: future, price: -5),
      .triggerRejected(2, account: account, instrument: future, .insufficientMargin),
      .triggerCancelled(3, account: account, instrument: future, .linked),
    ]
    for kind in kinds {
      let event = Event(sequence: 4, kind: kind)
      #expect((try? WireReader.decode(Event.self, from: event.wireBytes)) == event)
    }
  }
}
