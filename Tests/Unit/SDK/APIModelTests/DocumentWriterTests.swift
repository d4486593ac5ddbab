// `DocumentWriter` and `MarketDataWriter` against the `Codable` documents, byte for byte.

import RandomMarkets
import APIModel
import Clearing
import Execution
import Platform
import Primitives
import SealQueue
import TestSupport
import Testing

@Suite struct DocumentWriterTests {
  private func text(_ writer: borrowing DocumentWriter) -> String {
    writer.withBytes { String(decoding: $0, as: UTF8.self) }
  }

  @Test(arguments: [1, 2] as [UInt64]) func receiptsEqualTheirCodableForm(seed: UInt64) throws {
    var values: Values = Values(random: SeededRandom(seed: seed))
    var terms: [UnderlyingTerms] = Generator.market(seed: seed).genesis.underlyings
    // Genesis admits no such symbol, but nothing may depend on that.
    terms[0].symbol = "\"\\/\n\u{1}é"
    var writer: DocumentWriter = DocumentWriter(underlyings: terms)
    var receipts: [Receipt] = (0..<100).map { _ in values.receipt(entriesMax: 3) }
    // Larger than the writer's first buffer, with every error text.
    receipts[50] = values.receipt(entriesMax: 200)
    receipts[50].outcome.status = .executed
    receipts[50].outcome.errors = RejectionCode.allCases.map { ActionError(action: .max, code: $0) }
    for rule in BindingRule.allCases {
      receipts[50].outcome.errors.append(ActionError(action: 0, code: .insufficientMargin, rule: rule))
    }
    for place in receipts[50].outcome.orders.indices {
      receipts[50].outcome.orders[place].note = RuleNote(.debt, deposit: 1)
    }
    receipts[51].outcome = TransactionOutcome(hash: .zero, input: 0, status: .rejected, rejection: .insufficientMargin)
    receipts[51].outcome.errors = [
      ActionError(action: 0, code: .insufficientMargin, rule: .gapAllowance, deposit: 5_000_000)
    ]
    for (place, receipt) in receipts.enumerated() {
      let order = PlaceOrder(
        instrument: InstrumentID(raw: 0), side: place % 2 == 0 ? .buy : .sell, quantity: 1, price: 1)
      let sent =
        place % 3 == 0 ? nil : Transaction(chain: .zero, signer: .zero, nonce: 0, expiry: 0, actions: [.place(order)])
      writer.write(receipt, of: sent)
      let written: String = text(writer)
      try #require(written == JSONText.render(ReceiptDocument(receipt, of: sent, underlyings: terms), pretty: false))
    }
  }

  @Test func onlyAnOrderThatRestsUnfilledTakesItsSideFromTheBook() {
    var values = Values(random: SeededRandom(seed: 1))
    let terms = Generator.market(seed: 1).genesis.underlyings
    var receipt = values.receipt(entriesMax: 1)
    receipt.outcome.orders = [(7, OrderOutcomeState.open), (7, .cancelled), (8, .open)].map { (id: OrderID, state) in
      OrderOutcome(
        action: 0, id: id, clientID: nil, instrument: InstrumentID(raw: 0), filled: 0, remaining: 1, state: state,
        error: nil)
    }
    let document = ReceiptDocument(receipt, of: nil, underlyings: terms, restingSides: [7: .sell])
    #expect(document.orders.map(\.side) == ["sell", nil, nil])
    var writer = DocumentWriter(underlyings: terms)
    writer.write(receipt, of: nil, restingSides: [7: .sell])
    let written = text(writer)
    #expect(written == JSONText.render(document, pretty: false))
  }

  @Test func accountsAndOrdersEqualTheirCodableForm() throws {
    let parts: Set = ["positions", "triggers", "delegations", "owner", "orders"]
    var seen: Set<String> = []
    for seed: UInt64 in 1...4 where TestVolume.isFull || seen != parts {
      let market: (genesis: MarketGenesis, chain: Digest, cast: Cast) = Generator.market(seed: seed)
      let terms: [UnderlyingTerms] = market.genesis.underlyings
      var run: Differential = Differential(seed: seed)
      var values: Values = Values(random: SeededRandom(seed: seed))
      var writer: DocumentWriter = DocumentWriter(underlyings: terms)
      for commands in stride(from: 100, through: 500, by: 100) {
        let difference: String? = run.run(commands: commands)
        try #require(difference == nil)
        var engine: ClearingHouse = run.engine
        let ids: [AccountID] = market.cast.traders.map { AccountID($0) }
        let mains: [AccountView] = ids.compactMap { engine.account($0, withLimits: true) }
        let subs: [AccountView] = mains.flatMap { main in
          main.subAccounts.compactMap { engine.account(AccountID(subAccount: $0, of: main.account)) }
        }
        for view in mains + subs + mains.map({ values.scrambled($0) }) {
          let point: StatePoint = values.point()
          let read: ReadPoint = ReadPoint(point)
          writer.write(view, at: point)
          let account: String = text(writer)
          try #require(account == JSONText.render(AccountDocument(view, at: read, underlyings: terms), pretty: false))
          if !view.positions.isEmpty { seen.insert("positions") }
          if !view.triggers.isEmpty { seen.insert("triggers") }
          if !view.delegations.isEmpty { seen.insert("delegations") }
          if view.owner != nil { seen.insert("owner") }
          guard let order = view.orders.first else { continue }
          seen.insert("orders")
          writer.write(order, at: point)
          let written: String = text(writer)
          let document: OrderReadDocument = OrderReadDocument(
            order: OrderDocument(order, underlyings: terms), account: order.account.hex, height: read.height,
            stateRoot: read.stateRoot, consistency: read.consistency)
          try #require(written == JSONText.render(document, pretty: false))
        }
      }
    }
    #expect(seen == parts)
  }

  @Test(arguments: TestVolume.first(1, of: [1, 2, 3] as [UInt64]))
  func instrumentsEqualTheirCodableForm(seed: UInt64) throws {
    var run = Differential(seed: seed)
    var values = Values(random: SeededRandom(seed: seed))
    var writer = MarketDataWriter(underlyings: Generator.market(seed: seed).genesis.underlyings)
    var views: [InstrumentView] = []
    for commands in stride(from: 50, through: 400, by: 50) {
      let difference = run.run(commands: commands)
      try #require(difference == nil)
      views = run.engine.instruments(updating: views)
      try #require(views == run.engine.instruments())
      for var view in views {
        if values.flag() { view.auction = AuctionView(reason: .opening, until: 1, price: view.bestBid, quantity: 7) }
        let written = String(decoding: writer.instrument(view), as: UTF8.self)
        try #require(written == JSONText.render(InstrumentDocument(view), pretty: false))
      }
    }
  }

  @Test func booksHaveTheirReleasedForm() throws {
    let genesis = Generator.market(seed: 1).genesis
    let id = try #require(
      InstrumentID(underlying: 0, kind: .future, expiry: 1_774_598_400 * Duration64.second, strike: 0))
    let name = InstrumentName.format(id, underlyings: genesis.underlyings)
    var writer = MarketDataWriter(underlyings: genesis.underlyings)
    let levels = writer.book(id, height: 9, sequence: 4, bids: [(1_500_000, 2_000), (1_000_000, 0)], asks: [])
    #expect(
      String(decoding: levels, as: UTF8.self)
        == #"{"asks":[],"bids":[{"price":"1.500000","quantity":"2.000"},{"price":"1.000000","quantity":"0.000"}],"#
        + #""height":9,"instrument":"\#(name)","sequence":4}"#)
    let event = BookEvent(order: 3, instrument: id, side: .sell, price: 1_500_000, priority: 8, shown: 2_000, level: 0)
    #expect(
      String(decoding: writer.orders(id, [event]), as: UTF8.self)
        == #"{"asks":[{"order":"3","price":"1.500000","priority":8,"quantity":"2.000"}],"bids":[],"#
        + #""instrument":"\#(name)"}"#)
  }
}

/// Seeded values of every magnitude, the extremes included.
private struct Values {
  var random: SeededRandom

  mutating func flag() -> Bool { random.below(2) == 0 }
  mutating func pick<Element>(_ elements: [Element]) -> Element { elements[Int(random.below(UInt64(elements.count)))] }

  mutating func unsigned() -> UInt64 {
    random.below(4) == 0 ? pick([0, 9, 10, 999, 1_000, 999_999, 1_000_000, .max]) : random.next() >> random.below(64)
  }

  mutating func signed() -> Int64 {
    random.below(8) == 0 ? pick([.min, .max, -1]) : Int64(truncatingIfNeeded: unsigned()) &* (flag() ? 1 : -1)
  }

  mutating func bytes<Tag>() -> Bytes32<Tag> { Bytes32(words: (unsigned(), random.next(), random.next(), unsigned())) }
  mutating func code() -> RejectionCode { pick(Array(RejectionCode.allCases)) }

  /// Few enough that names repeat; of every kind, and of unknown underlyings too.
  mutating func instrument() -> InstrumentID {
    InstrumentID(raw: pick([0, 1, 200]) << 56 | random.below(4) << 54 | 491_000 << 32 | pick([0, 1_250, 100_000_000]))
  }

  mutating func point() -> StatePoint {
    StatePoint(height: unsigned(), root: bytes(), consistency: pick(ReadConsistency.allCases))
  }

  mutating func receipt(entriesMax: UInt64) -> Receipt {
    var outcome: TransactionOutcome = TransactionOutcome(
      hash: bytes(), input: 0, status: flag() ? .executed : .rejected, rejection: flag() ? code() : nil)
    let states: [OrderOutcomeState] = (0...UInt8.max).compactMap(OrderOutcomeState.init(rawValue:))
    for _ in 0..<random.below(entriesMax) {
      outcome.orders.append(
        OrderOutcome(
          action: 0, id: unsigned(), clientID: nil, instrument: instrument(), price: flag() ? signed() : nil,
          filled: signed(), remaining: signed(), state: pick(states), error: flag() ? code() : nil))
    }
    for _ in 0..<random.below(entriesMax) {
      outcome.fills.append(
        FillOutcome(
          order: flag() ? unsigned() : 0, trade: unsigned(), instrument: instrument(), side: flag() ? .buy : .sell,
          price: signed(), quantity: signed(), fee: signed(),
          makerOrder: 0, maker: bytes()))
    }
    for _ in 0..<random.below(3) { outcome.withdrawals.append(unsigned()) }
    for _ in 0..<random.below(3) { outcome.combos.append(instrument()) }
    for action in 0..<random.below(3) { outcome.errors.append(ActionError(action: UInt16(action), code: code())) }
    if flag() { outcome.duplicateOf = bytes() as Digest }
    if flag() {
      outcome.sealed = SealOutcome(
        state: pick(SealState.allCases), queuedHeight: flag() ? unsigned() : nil,
        closedHeight: flag() ? unsigned() : nil,
        openedHeight: flag() ? unsigned() : nil, fee: signed())
    }
    return Receipt(
      transaction: outcome.hash, height: unsigned(), index: UInt32(truncatingIfNeeded: unsigned()), stateRoot: bytes(),
      outcome: outcome)
  }

  /// With values that a market seldom reaches.
  mutating func scrambled(_ account: AccountView) -> AccountView {
    var view: AccountView = account
    (view.cash, view.margin.excess, view.fees.rates.maker) = (signed(), signed(), signed())
    if view.cash.isMultiple(of: 2) { view.margin.stopLevel = view.cash }
    if view.cash < 0 { (view.margin.announcedMaintenance, view.margin.noticeEnd) = (signed(), Duration64.day + 1) }
    let gap = AccountLimits.Gap(underlying: 0, allowance: view.cash, debts: (1, 2), room: (3, .max))
    view.limits = AccountLimits(withdrawable: view.margin.excess, limitedBy: .gapAllowance, gaps: [gap, gap])
    for index in view.positions.indices { view.positions[index].markPrice = flag() ? signed() : nil }
    let forces: [TimeInForce] = (0...UInt8.max).compactMap(TimeInForce.init(rawValue:))
    for index in view.orders.indices {
      view.orders[index].timeInForce = pick(forces)
      view.orders[index].goodTill = flag() ? .max : Generator.start
      view.orders[index].shown = flag() ? signed() : nil
      view.orders[index].volatility = flag() ? signed() : nil
      view.orders[index].clientID = flag() ? unsigned() : nil
      view.orders[index].label = UInt32(truncatingIfNeeded: unsigned())
      view.orders[index].postOnly = flag()
      view.orders[index].reduceOnly = flag()
    }
    return view
  }
}
