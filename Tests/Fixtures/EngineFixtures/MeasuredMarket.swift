// A market of many accounts and options, for figures.

import Clearing
import Foundation
import Ledger
import Primitives

/// Many accounts that post, cancel and take at random.
final class MeasuredMarket {
  var house: ClearingHouse
  var result = BlockResult()
  var genesisChanges: [RecordChange] = []
  private var time = start
  private var height: Height = 0
  private var nonce: UInt64 = 0
  private var random = SeededRandom(seed: 7)
  let traders: [PublicKey]
  let options: [InstrumentID]
  /// One trader in a hundred does nine tenths of the trading; else all do as much.
  var isUneven = false
  private let expiries: [Timestamp]

  init(accounts: Int, strikes: Int64, expiries: Int64) {
    let traders = (0..<accounts).map { key(1_000 + UInt64($0)) }
    self.traders = traders
    let dates = (0..<expiries).map { Market.friday + $0 * 7 * Duration64.day }
    self.expiries = dates
    var listings: [Listing] = []
    for expiry in dates {
      for strike in 0..<strikes {
        for kind in [InstrumentKind.call, .put] {
          let option = Market.option(100_000 + (strike - strikes / 2) * 1_000, kind, expiry: expiry)
          listings.append(Listing(instrument: option, tick: 10_000, lot: 100))
        }
      }
    }
    options = listings.map(\.instrument)
    let genesis = MarketGenesis(
      network: "test", time: start, underlyings: [UnderlyingTerms(symbol: "BTC")], listings: listings,
      custodian: Market.custodian, listingAuthority: Market.authority, validators: Market.validators,
      accounts: traders.map {
        FundedAccount(account: AccountID($0), amount: usd(min(100_000_000, 500_000_000_000 / Int64(accounts))))
      })
    house = ClearingHouse(genesis: genesis, chain: Market.chain)
    house.sealGenesis(into: &genesisChanges)
    price()
  }

  func apply(_ inputs: [TransactionInput]) {
    height += 1
    house.apply(BlockInput(height: height, timestamp: time, transactions: inputs), into: &result)
    house.releaseBlock()
  }

  func price() { apply(observations()) }

  func observations() -> [TransactionInput] {
    time += second
    let forward = 100_000 + Int64(random.below(200))
    let observation = Observation(
      round: house.round(at: time), prices: [IndexQuote(underlying: 0, price: usd(forward))],
      surfaces: expiries.map { Market.surface(0, $0, forward) })
    return Market.validators.map { input($0, [.observe(observation)]) }
  }

  func orders(count: Int, each actions: Int = 64) -> [TransactionInput] {
    (0..<count / actions).map { _ in
      let isBusy = isUneven && random.below(10) != 0
      let trader = traders[Int(random.below(UInt64(isBusy ? traders.count / 100 : traders.count)))]
      // Half of the actions post away from the mark, a quarter cancel, a quarter cross.
      return input(
        trader,
        (0..<actions).map { place in
          nonce += 1
          return place % 4 == 3 ? .cancel(.client(nonce - 3)) : .place(order(crossing: place % 4 == 2))
        })
    }
  }

  func singleOrders(count: Int) -> [TransactionInput] {
    (0..<count).map {
      input(traders[Int(random.below(UInt64(traders.count)))], [.place(order(crossing: $0 % 2 == 1))])
    }
  }

  private func order(crossing: Bool) -> PlaceOrder {
    let instrument = options[Int(random.below(UInt64(options.count)))]
    let mark = house.instrument(instrument)?.markPrice ?? usd(100)
    let buys = random.below(2) == 0
    let away = Int64(random.below(10) + 1) * 10_000 * (buys != crossing ? -1 : 1)
    let price = max(10_000, mark / 10_000 * 10_000 + away)
    return PlaceOrder(
      instrument: instrument, side: buys ? .buy : .sell, quantity: Int64(random.below(10) + 1) * 100, price: price,
      timeInForce: crossing ? .ioc : .gtc, clientID: nonce)
  }

  /// `count` transactions: one account posts orders in ten ticks, the next one takes them.
  func band(count: Int, actions: Int) -> [TransactionInput] {
    let mark = (house.instrument(options[0])?.markPrice ?? usd(100)) / 10_000 * 10_000
    return (0..<count).map { number in
      let posts = number % 2 == 0
      let side = number % 4 == 0 || number % 4 == 3 ? Side.buy : .sell
      let orders = (0..<actions).map { _ in
        let tick = posts ? Int64(random.below(10)) : side == .buy ? 9 : 0
        return Action.place(
          PlaceOrder(instrument: options[0], side: side, quantity: 100, price: mark + tick * 10_000))
      }
      return input(traders[number % traders.count], orders)
    }
  }

  /// Every account has a position in every option, on the other side of a neighbour's, by one transaction.
  func giveEverybodyEverything() {
    let prices = options.map { max(10_000, (house.instrument($0)?.markPrice ?? 0) / 10_000 * 10_000) }
    func orders(_ side: Side) -> [Action] {
      zip(options, prices).map { .place(PlaceOrder(instrument: $0, side: side, quantity: 100, price: $1)) }
    }
    // No more at a time than a book has room for.
    for start in stride(from: 0, to: traders.count - 1, by: Limits.maxBookOrders) {
      let some = traders[start..<min(traders.count, start + Limits.maxBookOrders)]
      apply(some.enumerated().filter { $0.offset % 2 == 0 }.map { input($0.element, orders(.sell)) })
      apply(some.enumerated().filter { $0.offset % 2 == 1 }.map { input($0.element, orders(.buy)) })
    }
  }

  /// So many accounts offer a lot each at one price, or bid for it; then one order of the last account takes all.
  func sweep(of makers: Int, _ side: Side) -> (offers: [TransactionInput], taker: TransactionInput) {
    let mark = max(10_000, (house.instrument(options[0])?.markPrice ?? 0) / 10_000 * 10_000)
    func order(_ side: Side, _ lots: Quantity) -> [Action] {
      [.place(PlaceOrder(instrument: options[0], side: side, quantity: lots, price: mark))]
    }
    return (
      traders.prefix(makers).map { input($0, order(side.opposite, 100)) },
      input(traders[traders.count - 1], order(side, Int64(makers) * 100))
    )
  }

  /// A combo of the first four options, each bought or sold once.
  func combineFour() -> InstrumentID {
    let legs = options.prefix(4).sorted().enumerated().map { ComboLeg(instrument: $1, ratio: $0 % 2 == 0 ? 1 : -1) }
    apply([input(traders[0], [.createCombo(legs)])])
    return house.combos().last?.id ?? options[0]
  }

  /// The first account quotes both sides of the first four options, a tick around their marks.
  func quoteFour() {
    let quotes = options.prefix(4).map { option in
      let mark = max(20_000, (house.instrument(option)?.markPrice ?? 0) / 10_000 * 10_000)
      return Quote(
        instrument: option, bidPrice: mark - 10_000, bidQuantity: 10_000, askPrice: mark + 10_000, askQuantity: 10_000)
    }
    apply([input(traders[0], [.quote(quotes)])])
  }

  var someone: AccountID { AccountID(traders[traders.count / 2]) }

  func input(_ signer: PublicKey, _ actions: [Action]) -> TransactionInput {
    nonce += 1
    let transaction = Transaction(
      chain: Market.chain, signer: signer, nonce: Nonce.make(time: time, random: nonce), expiry: time + 30 * second,
      actions: actions)
    return TransactionInput(
      hash: Digest(words: (nonce, 0, 0, 0)), transaction: transaction, signatureValid: true)
  }
}

/// Orders that are seldom new and mostly moved, always near the mark of their option.
struct MakerMix {
  private struct Live {
    var id: OrderID
    var instrument: InstrumentID
    var side: Side
  }

  private var random = SeededRandom(seed: 11)
  private var live: [PublicKey: [Live]] = [:]
  private var marks: [InstrumentID: Price] = [:]
  private var rounds: UInt64 = 0
  private var sent: [TransactionInput] = []

  /// `count` transactions for the next block; the one before must have been applied.
  mutating func transactions(in market: MeasuredMarket, actions: Int, count: Int) -> [TransactionInput] {
    learn(from: market)
    sent = (0..<count).map { _ in
      let trader = market.traders[Int(random.below(UInt64(market.traders.count)))]
      var mine = live[trader] ?? []
      let made = (0..<actions).map { _ in action(&mine, market.options) }
      live[trader] = mine
      return market.input(trader, made)
    }
    return sent
  }

  private mutating func action(_ mine: inout [Live], _ options: [InstrumentID]) -> Action {
    let kind = random.below(100)
    let place = Int(random.below(UInt64(max(1, mine.count))))
    let instrument = options[Int(random.below(UInt64(options.count)))]
    let side = random.below(2) == 0 ? Side.buy : .sell
    // An empty market fills first.
    if kind < 9 || mine.count < 16 { return .place(order(instrument, side, away: -1)) }
    if kind < 12 { return .place(order(instrument, side, away: 1)) }
    if kind < 18 { return .cancel(.order(mine.remove(at: place).id)) }
    let price = price(mine[place].instrument, mine[place].side, away: -1)
    return .amend(AmendOrder(order: .order(mine[place].id), quantity: 100, price: price))
  }

  private mutating func order(_ instrument: InstrumentID, _ side: Side, away: Int64) -> PlaceOrder {
    PlaceOrder(
      instrument: instrument, side: side, quantity: 100, price: price(instrument, side, away: away),
      timeInForce: away > 0 ? .ioc : .gtc)
  }

  /// Up to ten ticks beyond the mark (`away` 1) or before it.
  private mutating func price(_ instrument: InstrumentID, _ side: Side, away: Int64) -> Price {
    max(10_000, (marks[instrument] ?? usd(100)) + side.sign * away * Int64(random.below(10) + 1) * 10_000)
  }

  /// What the block before did to the orders.
  private mutating func learn(from market: MeasuredMarket) {
    for outcome in market.result.outcomes where Int(outcome.input) < sent.count {
      guard let transaction = sent[Int(outcome.input)].transaction else { continue }
      for order in outcome.orders where order.id != 0 {
        guard case .place(let placed) = transaction.actions[Int(order.action)] else {
          if order.state != .open { remove(order.id, of: transaction.signer) }
          continue
        }
        guard order.state == .open else { continue }
        live[transaction.signer, default: []].append(
          Live(id: order.id, instrument: order.instrument, side: placed.side))
      }
      for fill in outcome.fills { remove(fill.makerOrder, of: PublicKey(words: fill.maker.words)) }
    }
    // Outcomes do not name what the engine cancels by itself: of two orders of one account that meet, the resting one.
    for event in market.result.events {
      guard case .orderCancelled(let id, let account, _, _, _) = event.kind else { continue }
      remove(id, of: PublicKey(words: account.words))
    }
    guard marks.isEmpty || market.house.statistics.rounds != rounds else { return }
    rounds = market.house.statistics.rounds
    for option in market.options {
      marks[option] = (market.house.instrument(option)?.markPrice ?? usd(100)) / 10_000 * 10_000
    }
  }

  private mutating func remove(_ id: OrderID, of trader: PublicKey) {
    guard let place = live[trader]?.firstIndex(where: { $0.id == id }) else { return }
    live[trader]?.remove(at: place)
  }
}
