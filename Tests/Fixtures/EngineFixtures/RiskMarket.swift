// A market for the rules of docs/spec/market/clearing/defaults.md: no trading fees, and a flat volatility of 40 %.
//
// One BTC future needs 19,050 USD of initial margin. Bought on 20,000, it is below its maintenance margin from 94,033, below its
// stop level from 84,190, and in debt from 80,000.

import Clearing
import Ledger
import Primitives
import Testing

/// The names that these tests share.
protocol RiskSuite {}

extension RiskSuite {
  var alice: PublicKey { Market.alice }
  var bob: PublicKey { Market.bob }
  var carol: PublicKey { Market.carol }
  /// It has 100 million USD.
  var maker: PublicKey { key(9) }
  var btc: InstrumentID { Market.future() }
  var eth: InstrumentID { Market.future(underlying: 1) }
  var laterBTC: InstrumentID { Market.future(expiry: Market.friday + Duration64.day) }
  var soon: Timestamp { start + 2 * Duration64.hour }
}

final class RiskMarket: RiskSuite {
  let market: Market
  private(set) var events: [EventKind] = []
  /// Feeds that nobody reports, and those that half of the validators report 2 % higher.
  var (dead, disputed): ([FeedKey], [FeedKey]) = ([], [])
  /// The volatility of every smile, in ppm.
  var volatility: Int64 = 400_000
  /// What each pillar has beyond that, or nil for a flat smile.
  var smile: [Int64]?
  /// By how many USD an expiry's forward lies above its index.
  var bases: [FeedKey: Int64] = [:]
  /// Whether each block is also rolled back once, and compared with a restarted engine's.
  var isReplayed = false

  /// `funds` are in USD: Alice's, Bob's, Carol's, and those of the keys after hers.
  init(
    funds: [Int64] = [20_000, 1_000_000, 1_000_000], insurance: Int64 = 0, listing more: [InstrumentID] = [],
    bases: [FeedKey: Int64] = [:], version: ProtocolVersion = newestProtocolVersion,
    configure: (inout MarketGenesis) -> Void = { _ in }
  ) {
    var genesis = Market.genesis(liquidation: LiquidationParameters())
    genesis.accounts = zip(9..., [100_000_000] + funds).map {
      FundedAccount(account: AccountID(key($0)), amount: usd($1))
    }
    genesis.listings = ([Market.future(), Market.future(underlying: 1)] + more).map {
      Listing(instrument: $0, tick: 1_000, lot: 1)
    }
    genesis.fees = FeeSchedule(taker: 0, maker: 0)
    (genesis.liquidation.insurance, genesis.liquidation.grace) = (usd(insurance), 2 * second)
    (genesis.liquidation.auctionTurns, genesis.liquidation.lastTurns) = (4, 3)
    configure(&genesis)
    self.bases = bases
    market = Market(genesis, priced: false, version: version)
    price(100_000)
  }

  // MARK: Acting

  func block(_ transactions: [Transaction] = []) {
    let inputs = transactions.map(market.input)
    defer { events += market.result.events.map(\.kind) }
    guard isReplayed else { return market.block(inputs) }
    var (copy, result) = (restarted(&market.house), BlockResult())
    let block = BlockInput(height: market.height + 1, timestamp: market.time, transactions: inputs)
    market.house.apply(block, into: &result)
    market.house.rollbackBlock(into: &result.changes)
    #expect(market.state() == stateBytes(&copy))
    market.block(inputs)
    copy.apply(block, into: &result)
    #expect(result.events == market.result.events && market.state() == stateBytes(&copy))
  }

  /// Rounds of one block each. `others` stand before the observations.
  func price(
    _ btc: Int64, eth: Int64 = 4_000, rounds: Int = 1, every seconds: Int64 = 1, with others: [Transaction] = []
  ) {
    let expiries = Set(market.house.genesis.listings.map { FeedKey($0.instrument.underlying, $0.instrument.expiry) })
    let feeds = expiries.union(expiries.map { FeedKey($0.underlying) }).subtracting(dead).sorted {
      ($0.underlying, $0.expiry) < ($1.underlying, $1.expiry)
    }
    for _ in 0..<rounds {
      market.time += seconds * second
      let reports = Market.validators.enumerated().map { seat, validator in
        var said = Observation(round: market.house.round(at: market.time), prices: [], surfaces: [])
        for feed in feeds {
          var price = usd((feed.underlying == 0 ? btc : eth) + (bases[feed] ?? 0))
          if seat < 2, disputed.contains(feed) { price += price / 50 }
          if feed.expiry == 0 {
            said.prices.append(IndexQuote(underlying: feed.underlying, price: price))
          } else {
            let pillars = SurfaceQuote.pillars.indices.map { volatility + (smile?[$0] ?? 0) }
            said.surfaces.append(
              SurfaceQuote(underlying: feed.underlying, expiry: feed.expiry, forward: price, volatilities: pillars))
          }
        }
        return market.transaction(validator, [.observe(said)])
      }
      block(others + reports)
    }
  }

  /// Leaves an expiry without a usable price beside a fresh index. The validators dispute it, because a missing one is carried.
  func spoilPrices(of id: InstrumentID) { disputed.append(FeedKey(id.underlying, id.expiry)) }

  /// Returns the first refusal.
  @discardableResult func act(_ signer: PublicKey, _ actions: Action...) -> RejectionCode? {
    block([market.transaction(signer, actions)])
    return market.result.outcomes[0].rejection ?? market.result.outcomes[0].errors.first?.code
  }

  /// An order for signed lots, by default at the mark.
  func place(_ lots: Quantity, _ id: InstrumentID, at dollars: Int64? = nil) -> Action {
    let price = dollars.map(usd) ?? max(1_000, market.house.instrument(id)?.markPrice ?? 0)
    return .place(PlaceOrder(instrument: id, side: lots > 0 ? .buy : .sell, quantity: abs(lots), price: price))
  }

  @discardableResult func order(_ signer: PublicKey, _ lots: Quantity, _ id: InstrumentID, at dollars: Int64? = nil)
    -> RejectionCode?
  {
    act(signer, place(lots, id, at: dollars))
  }

  /// At the mark, by default with the maker.
  func trade(_ trader: PublicKey, _ lots: Quantity, _ id: InstrumentID, with other: PublicKey? = nil) {
    let before = held(trader, id)
    block([market.transaction(other ?? maker, [place(-lots, id)]), market.transaction(trader, [place(lots, id)])])
    #expect(held(trader, id) == before + lots, "\(market.result.outcomes.map(\.rejection))")
  }

  func withdraw(_ trader: PublicKey, _ dollars: Int64) -> RejectionCode? {
    act(trader, .withdraw(amount: usd(dollars), destination: [1]))
  }

  /// Bob, who has a million, sells Alice a future, hedges it with a later one and keeps 6,000.
  func hedgeBobAgainstAlice() {
    trade(alice, 1_000, btc, with: bob)
    trade(bob, 1_000, laterBTC)
    #expect(withdraw(bob, 994_000) == nil)
  }

  // MARK: Reading

  func held(_ trader: PublicKey, _ id: InstrumentID) -> Quantity { market.position(trader, id) }
  func margin(_ trader: PublicKey) throws -> MarginView { try #require(market.account(trader)).margin }
  func equity(_ trader: PublicKey) -> Amount { market.account(trader)?.margin.equity ?? .min }
  func stage(_ trader: PublicKey) -> LiquidationStage? {
    market.house.defaults.liquidations[AccountKey(AccountID(trader))]?.stage
  }

  var insurance: Amount { market.house.funds(required: 0).insurance }
  var turns: [LiquidationEvent] { events.compactMap { if case .liquidation(let turn) = $0 { turn } else { nil } } }

  /// What each layer of the waterfall has paid so far.
  var layers: [UInt8: Amount] {
    events.reduce(into: [:]) { if case .waterfall(_, let layer, _, let paid) = $1 { $0[layer, default: 0] += paid } }
  }

  func paid(by trader: PublicKey) -> Amount {
    events.reduce(0) { if case .waterfall(_, _, AccountID(trader), let paid) = $1 { $0 + paid } else { $0 } }
  }
}
