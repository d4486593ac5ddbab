// The kinds of traffic with which `novation-lab bench shard` fills segments.

public import Clearing
public import Primitives

public struct ShardLoad: Sendable {
  public let name: String
  /// Whether each signature is broken after signing.
  public var isForged: Bool = false
  /// Whether each block brings a round of prices.
  public var reprices: Bool = false
  public var mode: TransactionMode = .bestEffort
  /// The actions of transaction number `turn`, which trader `turn % traders` sends. Without any the blocks are empty.
  public let actions: @Sendable (_ turn: Int, LoadedMarket) -> [Action]

  public init(_ name: String, actions: @escaping @Sendable (Int, LoadedMarket) -> [Action]) {
    self.name = name
    self.actions = actions
  }

  /// Ordinary trading: each transaction places this many orders, which the next one fills.
  public static func trading(orders: Int) -> ShardLoad {
    ShardLoad(orders == 1 ? "single orders" : "batches of \(orders)") { turn, market in
      (0..<orders).map { market.trade(turn: turn, place: turn / 2 * orders + $0) }
    }
  }

  /// The costliest that are known of each kind.
  public static var hostile: [ShardLoad] {
    var forged: ShardLoad = ShardLoad("forged") { _, _ in [.cancel(.order(0))] }
    forged.isForged = true
    var prices: ShardLoad = ShardLoad("prices") { _, _ in [] }
    prices.reprices = true
    var rollbacks: ShardLoad = ShardLoad("rollbacks") { turn, market in
      [market.order(turn, .buy, lots: 1, price: LoadedMarket.price / 2), .cancel(.order(0))]
    }
    rollbacks.mode = .allOrNothing
    return [
      ShardLoad("empty") { _, _ in [] }, prices, forged, rollbacks,
      ShardLoad("cancels") { _, _ in Array(repeating: .cancel(.all), count: 8) },
      full("trades") { turn, place, market in market.trade(turn: turn, place: place) },
      // Each iceberg gives a hundred fills.
      full("icebergs") { turn, place, market in market.trade(turn: turn, place: place, lots: 100, display: 1) },
      // Each needs the whole margin calculation of an account with thousands of positions.
      full("unfunded") { _, place, market in market.order(place, .sell, lots: Limits.maxOrderQuantity) },
      full("transfers") { turn, _, market in .transfer(to: market.traders[(turn + 1) % market.traders.count], amount: 1)
      },
      // Each takes the place of the worst order in a full book.
      full("deep book") { turn, place, market in
        let ticks: Int64 = Int64((turn * Limits.maxActions + place) * 7_919 % 100_003)
        return market.order(0, .sell, lots: 1, price: 2 * LoadedMarket.price + ticks * SimulatedMarket.tick)
      },
      // Each second order is a fill-or-kill that is taken back.
      full("killed") { _, place, market in
        place.isMultiple(of: 2)
          ? market.order(place / 2, .sell, lots: 1) : market.order(place / 2, .buy, lots: 2, force: .fok)
      },
      // Each is compared with all that exist.
      full("combos") { _, place, market in market.combo(place % Limits.maxCombos) },
    ]
  }

  /// Transactions with as many actions as one may have.
  public static func full(
    _ name: String, action: @escaping @Sendable (_ turn: Int, _ place: Int, LoadedMarket) -> Action
  ) -> ShardLoad {
    ShardLoad(name) { turn, market in (0..<Limits.maxActions).map { action(turn, $0, market) } }
  }
}

/// The instruments and traders of a `LoadedShard`.
public struct LoadedMarket: Sendable {
  /// Of every trade.
  static let price: Price = dollars(1_000)

  /// The options that traders hold, by underlying, expiry and strike.
  public let held: [InstrumentID]
  public let traders: [AccountID]

  public func order(
    _ place: Int, _ side: Side, lots: Quantity, price: Price? = nil, force: TimeInForce = .gtc, display: Quantity = 0
  ) -> Action {
    .place(
      PlaceOrder(
        instrument: held[place % held.count], side: side, quantity: lots, price: price ?? Self.price,
        timeInForce: force, display: display))
  }

  /// An even turn offers, and the next one buys.
  func trade(turn: Int, place: Int, lots: Quantity = 1, display: Quantity = 0) -> Action {
    turn.isMultiple(of: 2)
      ? order(place, .sell, lots: lots, display: display) : order(place, .buy, lots: lots, force: .ioc)
  }

  /// Numbers differ only in the last legs, so that comparing two takes long.
  func combo(_ number: Int) -> Action {
    let ratios: [Int] = [1, 1, 1, 1, 1, 1 + number / 100, 1 + number / 10 % 10, 1 + number % 10]
    return .createCombo(zip(held, ratios).map { ComboLeg(instrument: $0, ratio: Int64($1)) })
  }
}
