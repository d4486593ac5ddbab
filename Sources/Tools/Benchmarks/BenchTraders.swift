// Who trades in a benchmark, and what they sign: seeded accounts with money from the custodian, and orders around the
// present marks.

package import APIModel
package import Clearing
package import Client
package import Platform
package import Primitives
package import Sodium
import Wire

/// An instrument as the generator quotes it.
package struct BenchMarket: Sendable {
  package var id: InstrumentID
  package var mark: Price
  package var tick: Price
  package var lot: Quantity

  /// A price so many thousandths away from the mark, on the grid.
  package func price(_ perMille: Int64) -> Price { max(tick, (mark + mark / 1000 * perMille) / tick * tick) }
}

extension BenchMarket {
  /// Nil unless the instrument is open and has a mark.
  package init?(_ entry: InstrumentDocument, _ underlyings: [UnderlyingTerms]) {
    guard entry.state == "open", let id = InstrumentName.parse(entry.name, underlyings: underlyings),
      let mark = entry.markPrice.flatMap({ Decimal.parse($0, scale: Decimal.moneyScale) }),
      let tick = Decimal.parse(entry.tick, scale: Decimal.moneyScale), tick > 0,
      let lot = Decimal.parse(entry.lot, scale: Decimal.quantityScale)
    else { return nil }
    self.init(id: id, mark: mark, tick: tick, lot: lot)
  }
}

/// One account, with the next number of everything that must not repeat.
package struct BenchTrader: Sendable {
  /// What a single-action transaction does. The cycle is quote, quote, trade, cancel, cancel, so the book neither grows nor empties.
  package enum Step {
    case quote, trade, cancel

    init(_ number: Int) {
      switch number % 5 {
      case 0, 1: self = .quote
      case 2: self = .trade
      default: self = .cancel
      }
    }
  }

  package let key: SigningKey
  private var random: SeededRandom
  private var counter: UInt64 = 0
  private var clientID: UInt64
  /// Orders placed and not yet cancelled.
  private var open: [UInt64] = []

  package var account: AccountID { AccountID(key.publicKey) }

  package init(seed: UInt64, number: Int, run: UInt64) {
    var random = SeededRandom(seed: seed).stream(UInt64(1_000 + number))
    var bytes: [UInt8] = []
    for _ in 0..<4 { withUnsafeBytes(of: random.next().littleEndian) { bytes += $0 } }
    // Thirty-two bytes are always a seed.
    key = SigningKey(seed: bytes) ?? .generate()
    self.random = random.stream(run)
    clientID = run << 20
  }

  /// Signs `count` transactions of `size` actions, for a load that lasts `seconds`. They follow one that cancels all of the
  /// account's orders, since the end of an earlier script may never have been sent.
  package mutating func script(of count: Int, size: Int, seconds: Double, on network: BenchNetwork)
    throws(CommandFailure)
    -> LoadScript
  {
    var script: LoadScript = LoadScript()
    forgetOrders()
    try sign([.cancel(.all)], on: network, at: Clock.wall, into: &script)
    let lead: Int64 = Self.postdating(of: count, seconds: seconds)
    for step in 0..<count {
      let actions: [Action] = size == 1 ? [single(Step(step), network.markets)] : batch(size, network.markets)
      try sign(actions, on: network, at: Clock.wall + lead * Int64(step), into: &script)
    }
    return script
  }

  /// The nanoseconds by which each of `count` transactions is dated later than the one before it. A nonce is valid for three
  /// minutes, which signing and a long load could otherwise exceed.
  static func postdating(of count: Int, seconds: Double) -> Int64 {
    Int64(max(0, seconds - 60) * Double(Duration64.second)) / Int64(max(1, count))
  }

  /// Later cancellations name only orders that are placed from now on.
  mutating func forgetOrders() { open.removeAll() }

  /// Nonces of one millisecond count up, so that none repeats.
  package mutating func sign(
    _ actions: [Action], counting count: Int? = nil, on network: BenchNetwork, at time: Timestamp,
    into script: inout LoadScript
  ) throws(CommandFailure) {
    counter &+= 1
    var transaction = Transaction(
      chain: network.chain, signer: key.publicKey, nonce: Nonce.make(time: time, random: counter),
      expiry: time + Limits.nonceLifetime, mode: .bestEffort, actions: actions)
    if let sealer: BenchSealer = network.sealer { transaction = try sealer.seal(transaction) }
    transaction.signature = key.sign(transaction.signingBytes)
    let bytes = transaction.wireBytes
    script.add(
      transaction: bytes, hash: Blake2b.hash(bytes), actions: count ?? actions.count, isSealed: network.sealer != nil)
  }

  package mutating func single(_ step: Step, _ markets: [BenchMarket]) -> Action {
    switch step {
    case .quote: quote(markets)
    case .trade: cross(markets)
    case .cancel: cancel()
    }
  }

  /// So many actions: quotes, a few trades, and the cancellation of the last batch's quotes.
  private mutating func batch(_ count: Int, _ markets: [BenchMarket]) -> [Action] {
    let crossing = count / 8
    // At least as many cancellations as quotes, or the account would reach its limit of open orders.
    let cancels = min(open.count, (count - crossing + 1) / 2)
    var actions = (0..<cancels).map { _ in cancel() }
    for _ in 0..<(count - cancels - crossing) { actions.append(quote(markets)) }
    for _ in 0..<crossing { actions.append(cross(markets)) }
    return actions
  }

  private mutating func quote(_ markets: [BenchMarket]) -> Action {
    clientID &+= 1
    open.append(clientID)
    let market = markets[Int(random.below(UInt64(markets.count)))]
    let side: Side = random.below(2) == 0 ? .buy : .sell
    let away = 10 + Int64(random.below(40))
    return .place(
      PlaceOrder(
        instrument: market.id, side: side, quantity: market.lot * 20, price: market.price(side == .buy ? -away : away),
        clientID: clientID))
  }

  private mutating func cross(_ markets: [BenchMarket]) -> Action {
    let market = markets[Int(random.below(UInt64(markets.count)))]
    let side: Side = random.below(2) == 0 ? .buy : .sell
    return .place(
      PlaceOrder(
        instrument: market.id, side: side, quantity: market.lot, price: market.price(side == .buy ? 60 : -60),
        timeInForce: .ioc))
  }

  private mutating func cancel() -> Action {
    guard !open.isEmpty else { return .cancel(.all) }
    return .cancel(.client(open.removeFirst()))
  }
}

/// What the benchmark signs for, read from the network.
package struct BenchNetwork: Sendable {
  package let sockets: [String]
  package let chain: Digest
  package let markets: [BenchMarket]
  /// Nil unless orders are sealed.
  var sealer: BenchSealer?
  private static let marketsMax = 12

  package var endpoints: [LoadEndpoint] { sockets.map { .unix(path: $0) } }

  package init(sockets: [String]) async throws(CommandFailure) {
    self.sockets = sockets
    guard let first = sockets.first else {
      throw CommandFailure(.usage, "no node to benchmark: give --dir or --socket")
    }
    let api = NodeAPI(socket: first)
    let terms = try await NetworkTerms.load(from: api, timeout: .seconds(5))
    chain = terms.chain
    markets = Self.choose(try await Self.instruments(of: api), terms.underlyings)
    guard !markets.isEmpty else {
      throw CommandFailure(
        .failed, "no open instrument has a mark price", hint: "let the network publish prices, or list instruments")
    }
  }

  package static func instruments(of api: NodeAPI) async throws(CommandFailure) -> [InstrumentDocument] {
    try await api.read(InstrumentsDocument.self, at: RequestPath("instruments"), timeout: .seconds(5)).instruments
  }

  /// The instruments with the highest marks in ticks: prices around them differ.
  private static func choose(_ list: [InstrumentDocument], _ underlyings: [UnderlyingTerms]) -> [BenchMarket] {
    let markets = list.compactMap { BenchMarket($0, underlyings) }.filter { $0.mark / 1000 > $0.tick / 10 }
    return Array(markets.sorted { ($0.mark / $0.tick, $0.id) > ($1.mark / $1.tick, $1.id) }.prefix(marketsMax))
  }
}
