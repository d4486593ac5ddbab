// A crowd that trades as people do, each by a habit and up to the limit of its margin. `CrowdedMarket` shows what a falling
// market does to them, and to the house.

import Reference
import Clearing
import Primitives

public enum Habit: Int, CaseIterable, Sendable {
  /// Sells options, and holds nothing against them.
  case naked
  /// Sells a strike and buys one farther out.
  case spread
  /// Sells a put below the market and a call above it.
  case strangle
  /// Buys futures, and puts with them, or sells calls against them.
  case hedged
  /// Buys options, and futures on either side.
  case taker
  /// Quotes all strikes of an expiry, stands behind the default fund, and takes over what is liquidated.
  case maker
}

/// One of the crowd.
struct Trader {
  let key: PublicKey
  let habit: Habit
  /// What it begins with.
  let means: Amount

  /// One of twenty is a maker, with 5 to 20 million USD. The others have the other habits in turn, and 20,000 to 640,000.
  init(_ number: Int, _ random: inout SeededRandom) {
    key = PublicKey(words: (0xabcd, 0, 2, UInt64(number)))
    habit = number % 20 == 19 ? .maker : Habit(rawValue: number % 5) ?? .taker
    let dollars =
      habit == .maker ? 5_000_000 + random.below(15_000_000) : 20_000 * (1 + random.below(2)) << random.below(5)
    means = Int64(dollars) * 1_000_000
  }
}

struct Crowd {
  /// The strikes of one expiry.
  private struct Chain {
    let underlying: UnderlyingID
    let expiry: Timestamp
    var strikes: [Price] = []
  }

  let traders: [Trader]
  /// Of each underlying, as everybody sees it.
  var index: [Price] = []
  private var chains: [Chain] = []
  private var random: SeededRandom

  init(seed: UInt64, count: Int) {
    var random = SeededRandom(seed: seed)
    traders = (0..<count).map { Trader($0, &random) }
    self.random = random
  }

  mutating func learn(of listings: [Listing]) {
    for id in listings.map(\.instrument) where id.kind == .call {
      let known = chains.firstIndex { $0.underlying == id.underlying && $0.expiry == id.expiry }
      if known == nil { chains.append(Chain(underlying: id.underlying, expiry: id.expiry)) }
      chains[known ?? chains.count - 1].strikes.append(id.strike)
    }
  }

  /// What some of them want in the next block.
  mutating func wishes(on house: ClearingHouse, at market: Timestamp, _ liquidations: [LiquidationView]) -> [Wish] {
    chains.removeAll { $0.expiry <= market }
    return traders.compactMap { trader in
      guard random.below(trader.habit == .maker ? 4 : 8) == 0, !chains.isEmpty else { return nil }
      let chain = chains[Int(random.below(UInt64(chains.count)))]
      let isMaker = trader.habit == .maker
      let actions = isMaker ? make(trader, chain, house) + bids(liquidations) : take(trader, chain, house)
      return actions.isEmpty ? nil : Wish(signer: trader.key, actions: actions, mode: .bestEffort)
    }
  }

  // MARK: Takers

  /// Contracts that are worth half to twice the trader's means. So all come to what their margin allows.
  private mutating func take(_ trader: Trader, _ chain: Chain, _ house: ClearingHouse) -> [Action] {
    let worth = trader.means / 2 * (1 + Int64(random.below(4)))
    let (near, far) = (Int64(random.below(8)), 8 + Int64(random.below(12)))
    let (isCall, buys) = (random.below(3) == 0, random.below(3) != 0)
    let (kind, out) = isCall ? (InstrumentKind.call, 1 as Int64) : (.put, -1)
    let wanted: [(side: Side, kind: InstrumentKind, percent: Int64)] =
      switch trader.habit {
      case .naked: [(.sell, kind, 100 + out * near)]
      case .spread: [(.buy, kind, 100 + out * far), (.sell, kind, 100 + out * near)]
      case .strangle: [(.sell, .put, 100 - far), (.sell, .call, 100 + far)]
      case .hedged: [(.buy, .future, 100), (isCall ? .sell : .buy, kind, 100 + out * near)]
      case .taker, .maker: near < 4 ? [(buys ? .buy : .sell, .future, 100)] : [(.buy, kind, 100 + out * near)]
      }
    return wanted.compactMap { take($0, $1, at: $2, worth: worth, chain, house) }
  }

  /// An order that trades at once, at the best price of the strike that is nearest to so many hundredths of the index. Nil where
  /// nobody offers one.
  private func take(
    _ side: Side, _ kind: InstrumentKind, at percent: Int64, worth: Amount, _ chain: Chain, _ house: ClearingHouse
  ) -> Action? {
    let goal = index[Int(chain.underlying)] / 100 * percent
    let strike = chain.strikes.min { abs($0 - goal) < abs($1 - goal) }
    guard let market = market(kind, strike, chain, house), let price = side == .buy ? market.bestAsk : market.bestBid
    else { return nil }
    let lots = lots(worth, market)
    return .place(
      PlaceOrder(instrument: market.id, side: side, quantity: lots, price: price, timeInForce: .ioc))
  }

  private func market(
    _ kind: InstrumentKind, _ strike: Price?, _ chain: Chain, _ house: ClearingHouse
  ) -> InstrumentView? {
    InstrumentID(
      underlying: chain.underlying, kind: kind, expiry: chain.expiry, strike: kind.isOption ? strike ?? 0 : 0
    ).flatMap { house.instrument($0) }
  }

  /// Whole steps, at least one.
  private func lots(_ worth: Amount, _ market: InstrumentView) -> Quantity {
    let lot = index[Int(market.id.underlying)] / Limits.lotsPerContract
    return max(1, worth / max(1, lot) / market.lot) * market.lot
  }

  // MARK: Makers

  /// What makers begin with: a hundredth of their means in the default fund, a tenth behind the backstop.
  var backing: [Wish] {
    traders.filter { $0.habit == .maker }.map {
      Wish(
        signer: $0.key, actions: [.fund(amount: $0.means / 100), .backstop(limit: $0.means / 10)], mode: .bestEffort)
    }
  }

  /// Both sides of what is within a third of the index: 2 % of the mark and 0.02 % of the index away from it.
  private func make(_ maker: Trader, _ chain: Chain, _ house: ClearingHouse) -> [Action] {
    let index = index[Int(chain.underlying)]
    let near = chain.strikes.filter { abs($0 - index) < index / 3 }
    let wanted: [(InstrumentKind, Price?)] = [(.future, nil)] + near.flatMap { [(.call, $0), (.put, $0)] }
    let quotes = wanted.prefix(Limits.maxQuotes).compactMap { kind, strike -> Quote? in
      guard let market = market(kind, strike, chain, house), let mark = market.markPrice else { return nil }
      let half = (market.kind.isOption ? mark / 50 : 0) + index / 5_000
      let (bid, ask) = ((mark - half) / market.tick, (mark + half) / market.tick + 1)
      let lots = lots(maker.means / 25, market)
      return Quote(
        instrument: market.id, bidPrice: bid * market.tick, bidQuantity: bid > 0 ? lots : 0,
        askPrice: ask * market.tick, askQuantity: lots)
    }
    return [.quote(quotes)]
  }

  /// For all that is auctioned, as soon as a twentieth of the margin comes with it.
  private func bids(_ liquidations: [LiquidationView]) -> [Action] {
    liquidations.filter { $0.stage.rawValue >= LiquidationStage.auction.rawValue && $0.reward >= $0.maintenance / 20 }
      .map { .bid(LiquidationBid(account: $0.account, share: 1_000_000, leastReward: 0)) }
  }
}
