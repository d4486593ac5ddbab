// The account history on blocks written by hand, with values worked out separately.

import Clearing
import History
import Ledger
import Primitives
import Testing
import Wire

private let (alice, bob) = (AccountID(words: (1, 1, 1, 1)), AccountID(words: (2, 2, 2, 2)))
private let usd: Int64 = 1_000_000

private struct Script {
  var history: AccountHistory
  let store = PlainStore()
  let instrument: InstrumentID
  private var next: UInt64 = 1

  init(_ kind: InstrumentKind) throws {
    let genesis = MarketGenesis(
      network: "test", time: 0, underlyings: [UnderlyingTerms(symbol: "BTC")], custodian: .zero,
      listingAuthority: .zero, validators: [])
    history = try AccountHistory(seed: HistorySeed(genesis: genesis), held: [:], in: store, chain: .zero)
    let id = InstrumentID(
      underlying: 0, kind: kind, expiry: 500_000 * Duration64.hour, strike: kind.isOption ? 90 * usd : 0)
    instrument = try #require(id)
  }

  @discardableResult mutating func block(
    _ events: [EventKind] = [], sending transactions: [Digest: [UInt8]] = [:], outcomes: [TransactionOutcome] = []
  ) throws -> AccountUpdate? {
    let height = history.coverage.height + 1
    let block = HistoryBlock(
      height: height, time: Timestamp(height) * Duration64.second, transactions: transactions, outcomes: outcomes,
      events: events.enumerated().map { Event(sequence: UInt64($0), kind: $1) })
    return try history.apply(block)[alice]
  }

  /// Alice takes from Bob, and pays a fee of 1 USD.
  mutating func trade(_ side: Side, contracts: Int64, at price: Int64) throws -> Fill? {
    next += 1
    let trade = TradeEvent(
      trade: next, instrument: instrument, price: price * usd, quantity: contracts * 1_000, takerSide: side,
      taker: alice,
      maker: bob, takerOrder: next, makerOrder: 0, takerFee: usd, makerFee: 0)
    return try block([.trade(trade)])?.fills.first
  }

  /// Alice's bid, with the receipt and the book event of its resting.
  mutating func bid(clientID: UInt64? = nil) -> (sent: [Digest: [UInt8]], outcome: TransactionOutcome, event: EventKind)
  {
    next += 1
    let order = PlaceOrder(instrument: instrument, side: .buy, quantity: 1_000, price: usd, clientID: clientID ?? next)
    let transaction = Transaction(
      chain: .zero, signer: .zero, account: alice, nonce: 0, expiry: 0, actions: [.place(order)])
    var outcome = TransactionOutcome(hash: Digest(words: (next, 0, 0, 0)), input: 0)
    outcome.orders = [
      OrderOutcome(
        action: 0, id: next, clientID: clientID ?? next, instrument: instrument, price: usd, filled: 0,
        remaining: 1_000,
        state: .open,
        error: nil)
    ]
    let book = BookEvent(
      order: next, instrument: instrument, side: .buy, price: usd, priority: next, shown: 1_000, level: 0)
    return ([outcome.hash: transaction.wireBytes], outcome, .book(book))
  }
}

@Suite struct ScriptedHistoryTests {
  @Test func `CHARGE-3: a fund share that pays several debtors loses all that it paid`() throws {
    var script = try Script(.future)
    func payment(_ amount: Amount, from fund: SystemAccount) -> EventKind {
      .waterfall(
        debtor: AccountID(words: (3, 3, 3, UInt64(amount))), layer: fund == .insurance ? 4 : 5, payer: fund.id,
        amount: amount)
    }
    try script.block([
      payment(1, from: .insurance), payment(2, from: .defaultFund), payment(4, from: .defaultFund),
      .fundShare(account: alice, change: 0, amount: 0), payment(8, from: .defaultFund),
      .fundShare(account: bob, change: 0, amount: 0),
    ])
    try script.history.save()
    let losses = try [alice, bob].map { try script.history.reader.profit(of: $0).liquidation }
    #expect(losses == [-6, -8])
  }

  @Test(arguments: [InstrumentKind.call, .future])
  func `HISTORY-2: partial closes, a flip and settlement realise at average cost`(kind: InstrumentKind) throws {
    var script = try Script(kind)
    _ = try script.trade(.buy, contracts: 2, at: 100)
    _ = try script.trade(.buy, contracts: 2, at: 120)
    let close = try script.trade(.sell, contracts: 1, at: 130)
    #expect(close?.realised == 20 * usd && close?.position == 3_000)
    let flip = try script.trade(.sell, contracts: 5, at: 105)
    #expect(flip?.realised == -15 * usd && flip?.position == -2_000)
    try script.history.save()
    let short = try script.history.reader.position(of: alice, in: script.instrument)
    #expect(short.cost == -210 * usd && short.unrealised(at: 100 * usd) == 10 * usd)
    // Each contract is worth 95: the short option pays 190, and the short future receives its gain of 20.
    let amount = kind == .future ? 20 * usd : -190 * usd
    let settled = try script.block([
      .settled(account: alice, instrument: script.instrument, quantity: -2_000, amount: amount)
    ])
    let fill = try #require(settled?.fills.first)
    #expect(fill.kind == .settlement && fill.price == 95 * usd && fill.realised == 20 * usd && fill.position == 0)
    try script.history.save()
    let profit = try script.history.reader.profit(of: alice)
    #expect(profit.realised == 25 * usd && profit.fees == 4 * usd)
  }

  @Test func `A transaction that waits for a sealed batch is found after a restart`() throws {
    var script = try Script(.call)
    let bid = script.bid()
    try script.block(sending: bid.sent)
    try script.block()
    try script.history.save()
    let opened = try AccountHistory(opening: script.store, chain: .zero)
    script.history = try #require(opened)
    let update = try script.block([.sealOpened(closedHeight: 0, envelopes: 0), bid.event], outcomes: [bid.outcome])
    let order = try #require(update?.orders.first?.order)
    #expect(order.state == .open && order.timeInForce == .gtc && order.remaining == 1_000)
  }

  @Test func `A page examines a bounded number of orders, and dates seek directly`() throws {
    var script = try Script(.call)
    for count in [1, OrderQuery.examinedMax + 5, 1] {
      let bids = (0..<count).map { _ in script.bid() }
      let sent = Dictionary(uniqueKeysWithValues: bids.flatMap(\.sent).map { ($0.key, $0.value) })
      try script.block(bids.map(\.event), sending: sent, outcomes: bids.map(\.outcome))
    }
    try script.history.save()
    var query = OrderQuery(account: alice)
    query.filter = { $0.id == 2 }
    let first = try script.history.reader.orders(query)
    #expect(first.orders.isEmpty && first.next != nil)
    query.page.cursor = first.next
    let second = try script.history.reader.orders(query)
    #expect(second.orders.map(\.id) == [2] && second.next == nil)
    var dated = OrderQuery(account: alice)
    dated.page.until = Duration64.second
    #expect(try script.history.reader.orders(dated).orders.map(\.id) == [2])
    (dated.page.since, dated.page.until) = (3 * Duration64.second, .max)
    #expect(try script.history.reader.orders(dated).orders.map(\.placed) == [3 * Duration64.second])
  }

  /// Places a bid for each client ID, and cancels the first.
  private func scriptWithBids(_ clientIDs: [UInt64]) throws -> Script {
    var script = try Script(.call)
    for client in clientIDs {
      let bid = script.bid(clientID: client)
      try script.block([bid.event], sending: bid.sent, outcomes: [bid.outcome])
    }
    try script.block([.orderCancelled(2, account: alice, instrument: script.instrument, remaining: 1_000, .requested)])
    try script.history.save()
    return script
  }

  private func ids(_ script: Script, of account: AccountID = alice, id: OrderID? = nil, client: UInt64? = nil) throws
    -> [OrderID]
  {
    var query = OrderQuery(account: account)
    (query.id, query.clientID, query.page.limit) = (id, client, 1)
    var found: [OrderID] = []
    repeat {
      let page = try script.history.reader.orders(query)
      found += page.orders.map(\.id)
      query.page.cursor = page.next
    } while query.page.cursor != nil
    return found
  }

  @Test func `An order is found by either ID until it is pruned`() throws {
    var script = try scriptWithBids([7, .max, 7])
    #expect(try script.history.reader.order(2)?.state == .cancelled && script.history.reader.order(9) == nil)
    #expect(try ids(script, client: 7) == [4, 2] && ids(script, client: .max) == [3] && ids(script, client: 8) == [])
    #expect(try ids(script, id: 2) == [2] && ids(script, id: 3, client: 7) == [])
    #expect(try ids(script, of: bob, id: 2) == [] && ids(script, of: bob, client: 7) == [])
    let lookups = script.store.count(of: 8...9)
    try script.history.prune(below: 5, limit: 100)
    #expect(try ids(script, client: 7) == [4] && script.store.count(of: 8...9) == lookups - 2)
  }

  @Test func `HISTORY-6: a file without lookups gains them across restarts`() throws {
    var script = try scriptWithBids([7, 8, 7, 9, 7])
    let whole = script.store.entries(of: 0...9)
    script.store.remove(7...9)
    var steps = 0
    while var reopened = try AccountHistory(opening: script.store, chain: .zero), !reopened.hasLookups, steps < 9 {
      try reopened.backfillLookups(limit: 2)
      script.history = reopened
      steps += 1
    }
    #expect(try steps == 3 && script.store.entries(of: 0...9) == whole && ids(script, client: 7) == [6, 4, 2])
  }
}
