// A seeded market in which traders rely on stops, take-profits, brackets and leases, while prices gap, books empty, orders
// fill in part, and positions are closed by hand. The engine is restarted and abandons blocks on the way.
//
// Only outcomes are judged (`ExitOutcomes`, `LeaseOutcomes`), so the same trial runs under any protocol version.

import Clearing
import Ledger
import Primitives

final class ExitTrial {
  private static let maker: PublicKey = Market.carol
  /// He takes the other side of whatever a trader does by hand.
  private static let dealer: PublicKey = Market.bob
  private static let put: InstrumentID = Market.option(100_000, .put)
  private static let instruments: [InstrumentID] = [Market.future(), Market.option(100_000), put]
  private static let quoted: InstrumentID = Market.option(90_000)
  private static let traders: [ExitTrader] = (0..<6).map {
    ExitTrader(owner: key(300 + UInt64($0)), bot: key(400 + UInt64($0)), instrument: instruments[$0 % 3])
  }
  /// Her put hedges a future that she could not afford alone, so margin refuses her exits.
  private static let hedger: ExitTrader = ExitTrader(owner: key(310), bot: key(410), instrument: put)

  private(set) var exits: ExitOutcomes = ExitOutcomes()
  private(set) var leases: LeaseOutcomes = LeaseOutcomes()
  private let market: Market
  private var random: SeededRandom
  private var index: Int64 = 100_000
  /// The next block's transactions, and what the receipt lines of each will mean.
  private var pending: [(transaction: Transaction, intents: [ExitIntent])] = []

  /// Every second seed has price bands, and every third has liquidations.
  init(seed: UInt64, version: ProtocolVersion = newestProtocolVersion) {
    random = SeededRandom(seed: seed)
    var genesis = Market.genesis(funds: 100_000_000, liquidation: seed % 3 == 0 ? LiquidationParameters() : .off)
    if seed % 2 == 0 { (genesis.trading.bandOfMark, genesis.trading.bandOfIndex) = (25_000, 5_000) }
    genesis.accounts += Self.traders.map { FundedAccount(account: $0.account, amount: usd(5_000_000)) }
    genesis.accounts.append(FundedAccount(account: Self.hedger.account, amount: usd(10_000)))
    market = Market(genesis, version: version)

    for trader in Self.traders + [Self.hedger] {
      send(trader.owner, [.delegate(Delegation(key: trader.bot, scope: .trade, until: 1_000_000))])
    }
    for id in [Self.put, Market.future()] { tradeByHand(Self.hedger, .buy, 1_000, of: id) }
    applyBlock()
  }

  func run(rounds: Int) {
    for _ in 0..<rounds {
      moveIndex()
      publishPrices(after: second)
      for id in Self.instruments where random.chance(50) { makeBook(id) }
      for trader in Self.traders where random.chance(40) { act(trader) }
      if random.chance(20) { protect(Self.hedger) }
      if random.chance(40) { hitBook() }
      if random.chance(15) {
        send(Market.authority, [.setState(Market.future(), random.chance(20) ? .halted : .open)])
      }
      applyBlock()
    }
    offerEveryoneAWayOut()
  }

  // MARK: Prices and books

  /// Mostly a small step, and sometimes a gap, which leads back towards the strike and scares the maker away.
  private func moveIndex() {
    guard random.chance(15) else {
      index += random.between(-500, 500)
      return
    }
    let direction = abs(index - 100_000) > 3_000 ? (100_000 - index).signum() : random.side().sign
    index += direction * random.between(1_500, 5_000)
    if random.chance(70) { send(Self.maker, [.cancel(.all)]) }
  }

  private func publishPrices(after span: Timestamp) {
    market.time += span
    for validator in Market.validators { send(validator, [.observe(market.observation(index, 4_000))]) }
    applyBlock()
  }

  /// The maker leaves the book empty, or quotes a few lots near the mark, or many, or many far from it.
  private func makeBook(_ id: InstrumentID) {
    let scale: Int64 = id.kind == .future ? 1 : 6
    let near = (permille: 2 * scale, lots: 100 * random.between(1, 4))
    let far = (permille: random.between(15, 70) * scale, lots: Quantity(20_000))
    let books: [[(permille: Int64, lots: Quantity)]] = [[], [near], [near, far], [far], [(near.permille, 20_000)]]
    quote(id, books[Int(random.below(UInt64(books.count)))])
  }

  private func quote(_ id: InstrumentID, _ levels: [(permille: Int64, lots: Quantity)]) {
    var actions: [Action] = [.cancel(.instrument(id))]
    for level in levels {
      for side in [Side.buy, .sell] {
        let price = ExitTrader.price(mark(id), moved: -side.sign * level.permille) - side.sign * usd(1) / 2
        actions.append(.place(PlaceOrder(instrument: id, side: side, quantity: level.lots, price: price)))
      }
    }
    send(Self.maker, actions)
  }

  /// The dealer takes a few lots at the mark or better, which fills entries and resting exits in part.
  private func hitBook() {
    for id in Self.instruments {
      let order = PlaceOrder(
        instrument: id, side: random.side(), quantity: 100 * random.between(1, 8),
        price: ExitTrader.price(mark(id), moved: 0), timeInForce: .ioc)
      send(Self.dealer, [.place(order)])
    }
  }

  private func mark(_ id: InstrumentID) -> Price { market.house.instrument(id)?.markPrice ?? 0 }

  // MARK: Traders

  private func act(_ trader: ExitTrader) {
    let held = market.position(trader.owner, trader.instrument)
    let lots = 100 * random.between(4, 20)
    let closing: Side = held > 0 ? .sell : .buy
    switch random.below(12) {
    case 0:
      let price = mark(Self.quoted)
      let quote = Quote(
        instrument: Self.quoted, bidPrice: ExitTrader.price(price, moved: -100), bidQuantity: 100,
        askPrice: ExitTrader.price(price, moved: 100), askQuantity: 100)
      send(trader.bot, [.lease(span: random.between(2, 6) * second), .quote([quote])], for: trader)
    case 1 where random.chance(40):
      send(trader.owner, [.lease(span: random.between(2, 6) * second)])
    case 2...6 where held == 0:
      let request = trader.bracket(random.side(), lots, mark: mark(trader.instrument), index: usd(index), &random)
      send(signer(of: trader), [request.action], for: trader, meaning: request.intents)
    case _ where held == 0:
      tradeByHand(trader, random.side(), lots, of: trader.instrument)
    case 2, 3:
      tradeByHand(trader, closing, abs(held), of: trader.instrument)
    case 4:
      // This adds to the position, closes a part of it, or reverses it.
      tradeByHand(trader, random.side(), lots, of: trader.instrument)
    default:
      protect(trader)
    }
  }

  /// Guards a position that has no stop, and otherwise moves the stop if the rules allow that.
  private func protect(_ trader: ExitTrader) {
    let held = market.position(trader.owner, trader.instrument)
    guard held != 0 else { return }
    guard let id = exits.stops(of: trader.account).first else {
      let request = trader.protection(of: held, mark: mark(trader.instrument), index: usd(index), &random)
      return send(signer(of: trader), [request.action], for: trader, meaning: request.intents)
    }
    guard ProtocolRules(version: market.house.protocolVersion).amendsNamedTerms, random.chance(30),
      let stop = market.house.trigger(id)
    else { return }
    let level = ExitTrader.price(stop.level, moved: random.between(-5, 5))
    send(
      signer(of: trader), [.amend(AmendOrder(order: .order(id), quantity: 0, price: nil, level: level))], for: trader)
  }

  private func signer(of trader: ExitTrader) -> PublicKey { random.chance(40) ? trader.bot : trader.owner }

  /// She trades with the dealer at the mark, as the taker or as the maker.
  private func tradeByHand(_ trader: ExitTrader, _ side: Side, _ lots: Quantity, of id: InstrumentID) {
    var parties = [(trader.owner, side), (Self.dealer, side.opposite)]
    if random.chance(60) { parties.reverse() }
    for ((signer, side), force) in zip(parties, [TimeInForce.gth, .ioc]) {
      let order = PlaceOrder(
        instrument: id, side: side, quantity: lots, price: ExitTrader.price(mark(id), moved: 0), timeInForce: force,
        goodTill: force == .gth ? Int64(market.height) + 1 : 0)
      send(signer, [.place(order)])
    }
  }

  /// The price stands still over a deep book for longer than a refused exit waits. Then every market stop that has fired
  /// must have done its work.
  private func offerEveryoneAWayOut() {
    send(Market.authority, [.setState(Market.future(), .open)])
    for _ in 0..<13 {
      for id in Self.instruments { quote(id, [(2, 50_000)]) }
      applyBlock()
      publishPrices(after: 3 * second)
    }
    for id in Self.traders.flatMap({ exits.stops(of: $0.account) }) {
      guard let stop = market.house.trigger(id), stop.isMarket else { continue }
      let price = stop.source == .mark ? mark(stop.order.instrument) : usd(index)
      let isReached = stop.condition == .atOrAbove ? price >= stop.level : price <= stop.level
      if isReached || stop.fired != nil { exits.note(.stopStuck, "\(stop)") }
    }
  }

  // MARK: Blocks

  private func send(
    _ signer: PublicKey, _ actions: [Action], for trader: ExitTrader? = nil, meaning intents: [ExitIntent] = []
  ) {
    var transaction = market.transaction(signer, actions)
    if let trader { transaction.account = trader.account }
    pending.append((transaction, intents))
  }

  private func applyBlock() {
    let transactions = pending.map(\.transaction)
    if random.chance(8) { abandonBlock(transactions) }
    if random.chance(4) { restart() }
    market.block(transactions.map(market.input))

    let events = market.result.events
    for outcome in market.result.outcomes where outcome.rejection == nil {
      let (transaction, intents) = pending[Int(outcome.input)]
      // Lines with an error of their own are about other orders, which gave way.
      let ids = outcome.orders.prefix(1) + outcome.orders.dropFirst().filter { $0.state == .waiting }
      exits.expect(Dictionary(uniqueKeysWithValues: zip(ids.map(\.id), intents)), of: transaction.account, in: events)
    }
    exits.follow(events, in: market.house)
    for (fault, detail) in leases.follow(transactions, market.result, at: market.time, in: market.house) {
      exits.note(fault, detail)
    }
    pending = []
  }

  /// Loading every record from its bytes is slow, so most restarts only derive the indices from the tables again.
  private func restart() {
    if market.height.isMultiple(of: 8) {
      market.house = restarted(&market.house)
    } else {
      market.house.rebuildIndices()
    }
  }

  /// Applies a block with a gap of its own and about half of the transactions, and rolls it back.
  private func abandonBlock(_ transactions: [Transaction]) {
    market.time += second
    let observation = market.observation(index + random.between(-4_000, 4_000), 4_000)
    let prices = Market.validators.map { market.transaction($0, [.observe(observation)]) }
    let others = transactions.filter { !Market.validators.contains($0.signer) && random.chance(50) }
    market.block((prices + others).map(market.input), release: false)
    var changes: [RecordChange] = []
    market.house.rollbackBlock(into: &changes)
    market.height -= 1
    market.time -= second
  }
}
