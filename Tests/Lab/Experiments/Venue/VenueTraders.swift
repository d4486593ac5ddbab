// Who trades in the venue benchmark, and what they sign: two makers, many takers, and one client that times its cancels.

import Benchmarks
import Clearing
import Platform
import Primitives

struct VenueTraders {
  static let quotesPerTransaction: Int = 100
  static let takerOrdersPerSecond: Double = 100
  private static let makerCount: Int = 2
  private static let takerConnections: Int = 64
  private static let positionsEach: Int = 10

  private let network: BenchNetwork
  private let markets: [BenchMarket]
  private var makers: [BenchTrader]
  private var takers: [BenchTrader]
  private var canceller: BenchTrader
  private var random: SeededRandom
  private var round: Int64 = 0
  private var clientID: UInt64

  init(_ bench: Bench, markets: [BenchMarket], accounts: Int) {
    // Apart from the traders of the other benchmarks.
    func trader(_ number: Int) -> BenchTrader {
      BenchTrader(seed: bench.options.seed, number: 10_000 + number, run: bench.run)
    }
    network = bench.network
    self.markets = markets
    makers = (0..<Self.makerCount).map(trader)
    canceller = trader(Self.makerCount)
    takers = (0..<accounts).map { trader(Self.makerCount + 1 + $0) }
    random = SeededRandom(seed: bench.options.seed)
    clientID = bench.run << 20
  }

  var accounts: [AccountID] { (makers + takers + [canceller]).map(\.account) }

  private var transactionsPerRound: Int { (markets.count - 1) / Self.quotesPerTransaction + 1 }
  /// At which both makers replace the whole chain once a second.
  var makerTransactionsPerSecond: Double { Double(Self.makerCount * transactionsPerRound) }

  /// Each round replaces every quote at another price, with a connection for each maker and part of the chain. A request counts its quotes' sides as actions.
  mutating func quotes(rounds: Int) throws -> [LoadScript] {
    var scripts = [LoadScript](repeating: LoadScript(), count: Self.makerCount * transactionsPerRound)
    for _ in 0..<rounds {
      round += 1
      for part in 0..<transactionsPerRound {
        for maker in makers.indices {
          let quotes = markets[(part * Self.quotesPerTransaction)...].prefix(Self.quotesPerTransaction).map {
            $0.quote(shift: (round + Int64(maker)) % BenchMarket.quoteShifts)
          }
          try makers[maker].sign(
            [.quote(quotes)], counting: 2 * quotes.count, on: network, at: Clock.wall,
            into: &scripts[part * Self.makerCount + maker])
        }
      }
    }
    return scripts
  }

  mutating func withdrawQuotes() throws -> [LoadScript] {
    var script = LoadScript()
    for maker in makers.indices { try makers[maker].sign([.cancel(.all)], on: network, at: Clock.wall, into: &script) }
    return [script]
  }

  /// One transaction for each taker, which opens its positions.
  mutating func openings() throws -> [LoadScript] {
    try trades(takers.indices.map { $0 }, size: Self.positionsEach)
  }

  mutating func takerOrders(count: Int) throws -> [LoadScript] {
    try trades((0..<count + Self.takerConnections).map { _ in Int(random.below(UInt64(takers.count))) }, size: 1)
  }

  private mutating func trades(_ signers: [Int], size: Int) throws -> [LoadScript] {
    var scripts = [LoadScript](repeating: LoadScript(), count: min(signers.count, Self.takerConnections))
    for (place, taker) in signers.enumerated() {
      let orders = (0..<size).map { _ in
        markets[Int(random.below(UInt64(markets.count)))].take(random.below(2) == 0 ? .buy : .sell)
      }
      try takers[taker].sign(orders, on: network, at: Clock.wall, into: &scripts[place % scripts.count])
    }
    return scripts
  }

  /// `placing` rests so many bids below the makers', and `cancelling` cancels them one by one.
  mutating func cancels(count: Int) throws -> (placing: LoadScript, cancelling: LoadScript) {
    var (placing, cancelling) = (LoadScript(), LoadScript())
    var orders: [Action] = [.cancel(.all)]
    for place in 0..<count {
      clientID += 1
      let market = markets[Int(random.below(UInt64(markets.count)))]
      orders.append(
        .place(
          PlaceOrder(instrument: market.id, side: .buy, quantity: market.lot, price: market.tick, clientID: clientID)))
      try canceller.sign([.cancel(.client(clientID))], on: network, at: Clock.wall, into: &cancelling)
      guard orders.count == Self.quotesPerTransaction || place == count - 1 else { continue }
      try canceller.sign(orders, on: network, at: Clock.wall, into: &placing)
      orders = []
    }
    return (placing, cancelling)
  }
}
