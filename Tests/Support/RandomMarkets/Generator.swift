// Random commands from a seed, made to reach the states where engines go wrong: crossing orders, partial fills, own
// orders that meet, margins at the last unit, crashes, expiries, stale prices, numbers at the limits, repeated commands.

public import Reference
public import Clearing
import Governance
public import Primitives

/// Who acts in a generated market.
public struct Cast: Sendable {
  public var custodian: PublicKey
  public var authority: PublicKey
  public var validators: [PublicKey]
  public var traders: [PublicKey]

  public init(custodian: PublicKey, authority: PublicKey, validators: [PublicKey], traders: [PublicKey]) {
    self.custodian = custodian
    self.authority = authority
    self.validators = validators
    self.traders = traders
  }
}

/// What one member of the cast wants done.
public struct Wish: Sendable {
  public var signer: PublicKey
  public var actions: [Action]
  public var mode: TransactionMode
  public var clientID: UInt64?
  /// One of the signer's; its main account if nil.
  public var account: AccountID?
}

public struct Generator: Sendable {
  public var random: SeededRandom
  let cast: Cast
  /// Real time of the next block.
  public var time: Timestamp
  /// Price of each underlying in 1e-6 USD.
  var prices: [Price] = [100_000_000_000, 4_000_000_000]
  var trends: [Int64] = [0, 0]
  /// The flat smile of each underlying in the regime `defaults`.
  var volatilities: [Int64] = [450_000, 450_000]
  var nextNonce: UInt64 = 0
  var nextHash: UInt64 = 0
  var nextReference: UInt64 = 0
  /// Sent before, to be sent again.
  var sent: [Transaction] = []
  /// Firm quotes that were used before, likewise.
  var quotes: [FirmQuote] = []
  /// Character of this seed: in thousandths, how often numbers are extreme, envelopes wrong, prices crash and stay away.
  let extremes: UInt64
  let wrongs: UInt64
  let crashes: UInt64
  let silences: UInt64
  /// Whether traders risk all that they have, in a market that moves far.
  let isReckless: Bool
  /// Largest order in lots.
  var size: Int64
  let regime: Regime
  /// The usual gap between rounds when prices are sparse.
  let sparseGap: Timestamp
  var leaders: SeededRandom
  /// Nil for a market without sealed orders.
  var sealer: Sealer?
  /// Nil for a market whose validators lose no surfaces on purpose.
  var surfaceOutages: SurfaceOutages?
  /// Whether quorums change the market.
  var isGoverned: Bool = false
  /// Whether deposits are mistyped, and quorums correct them.
  var mistypesDeposits: Bool = false
  /// Whether the authority lists perpetuals.
  var listsPerpetuals: Bool = false
  /// Whether a trader holds the risk manager's key.
  var hasRogueManager: Bool = false
  /// The validators upgrade no further.
  var lastVersion: ProtocolVersion = newestProtocolVersion
  /// Until this time they disagree about one underlying, or only about its nearest expiry.
  var dispute: (underlying: UnderlyingID, isOfIndex: Bool, until: Timestamp) = (0, false, 0)

  /// 2026-01-05 08:00 UTC.
  public static let start: Timestamp = 1_767_600_000 * Model.second

  public init(seed: UInt64, cast: Cast, start: Timestamp = Generator.start, regime: Regime = .ordinary) {
    random = SeededRandom(seed: seed)
    self.cast = cast
    self.regime = regime
    sparseGap = [1_024, 512, 256, 128][Int(seed % 4)] * Model.second
    leaders = SeededRandom(seed: seed).stream(3)
    time = start
    extremes = [0, 5, 40][Int(random.below(3))]
    wrongs = [0, 10, 60][Int(random.below(3))]
    crashes = [2, 10, 50][Int(random.below(3))]
    silences = [5, 30, 150][Int(random.below(3))]
    size = [100, 3_000, 100_000][Int(random.below(3))]
    isReckless = random.below(2) == 0
  }

  /// A cast that nobody has keys of, and a market for it, from a seed.
  public static func market(
    seed: UInt64, regime: Regime = .ordinary
  ) -> (genesis: MarketGenesis, chain: Digest, cast: Cast) {
    var random = SeededRandom(seed: seed).stream(1)
    func key(_ number: UInt64) -> PublicKey { PublicKey(words: (0xabcd, 0, 1, number)) }
    let validators = (0..<[1, 4, 4, 5, 7][Int(random.below(5))]).map { key(100 + UInt64($0)) }
    var cast = Cast(
      custodian: key(1), authority: key(2), validators: validators,
      traders: (0..<3 + random.below(6)).map { key(10 + $0) })
    var risk = RiskParameters()
    var fees = FeeSchedule()
    if random.below(3) == 0 {
      risk.priceRange = 10_000 + Int64(random.below(890_001))
      risk.priceRangeMost = Int64(random.below(900_001))
      risk.shortOption = Int64(random.below(30_000))
      risk.delta = Int64(random.below(30_000))
      risk.maintenance = Int64(random.below(1_000_001))
      fees.taker = Int64(random.below(10_001))
      fees.maker = Int64(random.below(UInt64(fees.taker) + 1))
      fees.premiumCap = Int64(random.below(1_000_001))
      risk.basis = Int64(random.below(1_000_001))
      risk.vega = Int64(random.below(1_000_001))
      risk.skew = Int64(random.below(1_000_001))
      risk.term = Int64(random.below(1_000_001))
      risk.haircut = Int64(random.below(1_000_001))
    }
    if random.below(2) == 0 {
      fees.days = 1 + Int64(random.below(3))
      var (turnover, rates) = (Int64(0), FeeRates(taker: fees.taker, maker: fees.maker))
      for _ in 0..<1 + random.below(3) {
        turnover += 1 + Int64(random.below(1 << (34 + random.below(12))))
        rates.taker -= Int64(random.below(UInt64(rates.taker / 2 + 1)))
        rates.maker = min(rates.maker, rates.taker - Int64(random.below(UInt64(2 * rates.taker + 1))))
        fees.tiers.append(FeeTier(turnover: turnover, taker: rates.taker, maker: rates.maker))
      }
      fees.tiers = fees.tiers.map {
        FeeTier(turnover: $0.turnover, taker: $0.rates.taker, maker: max(-rates.taker, $0.rates.maker))
      }
    }
    let funds: [Int64] = [50_000, 1_000_000, 1_000_000_000]
    let accounts = cast.traders.dropLast().map { trader in
      FundedAccount(account: AccountID(trader), amount: funds[Int(random.below(3))] * 1_000_000)
    }
    var trading = TradingRules()
    if random.below(3) == 0 {
      trading.firstShare = Int64(random.below(3)) * 200_000
      trading.leastAllocation = Int64(random.below(3)) * 5
    }
    if random.below(3) == 0 { setBands(&trading, &random) }
    let rate: Int64 = regime == .ordinary ? [1, 60, 600, 3_600][Int(random.below(4))] : 1
    // At the real pace a run lasts minutes: it starts shortly before the first expiry's settlement window, or its end (MARK-1).
    let lead = rate > 1 ? 0 : (seed % 4 < 2 ? 29 : 58) * Duration64.minute
    var genesis = MarketGenesis(
      network: "test", time: start, clockStart: start + lead, clockRate: rate,
      underlyings: [UnderlyingTerms(symbol: "BTC"), UnderlyingTerms(symbol: "ETH")], custodian: cast.custodian,
      listingAuthority: cast.authority, validators: validators, accounts: Array(accounts), risk: risk, fees: fees,
      liquidation: liquidation(&random), trading: trading, custody: random.below(3) == 0 ? custody(&random) : nil)
    if regime == .defaults { prepareDefaults(&genesis, &cast, &random) }
    return (genesis, Digest(words: (1, 2, 3, seed)), cast)
  }

  /// Narrow enough to be met, and auctions short enough to end.
  private static func setBands(_ trading: inout TradingRules, _ random: inout SeededRandom) {
    func some(_ most: Int64) -> Int64 { random.below(2) == 0 ? 0 : Int64(random.below(UInt64(most))) }
    (trading.limitOfMark, trading.limitOfIndex, trading.limitOfVolatility) = (some(50_000), some(10_000), some(100_000))
    (trading.bandOfMark, trading.bandOfIndex, trading.bandOfVolatility) = (some(20_000), some(5_000), some(50_000))
    trading.openingAuction = some(5) * Model.second
    trading.volatilityAuction = some(10) * Model.second
    trading.outageAuction = some(10) * Model.second
  }

  // MARK: Blocks

  /// The next block on top of the model's state.
  public mutating func block(on model: Model) -> BlockInput {
    time = max(time, model.state.timestamp)
    var inputs: [TransactionInput] = []
    var wishes = outageWishes(on: model) ?? ordinaryWishes(on: model)
    wishes = surfaceOutages?.withhold(from: wishes, at: time, on: model) ?? wishes
    if let value = surfaceOutages?.parameter(on: model) { wishes += votes(for: .parameter(value), on: model) }
    for wish in wishes { inputs.append(input(wish, model)) }
    if chance(20), !inputs.isEmpty { inputs.append(inputs[Int(random.below(UInt64(inputs.count)))]) }
    let block: BlockInput = BlockInput(
      height: model.state.height + 1, timestamp: chance(10) ? pick([0, .min, time - Model.second]) : time,
      transactions: inputs, leader: leader(at: model.state.height + 1))
    return sealer?.seal(block, on: model) ?? block
  }

  /// Advances `time`, and returns the commands of a block.
  private mutating func ordinaryWishes(on model: Model) -> [Wish] {
    switch random.below(1_000) {
    case 0..<20: time += Int64(random.below(12_000)) * Duration64.millisecond
    case 20..<24: time += Int64(random.below(80)) * Model.second
    case 24: time += Int64(random.below(300)) * Model.second
    default: time += Int64(random.below(isReckless ? 1_600 : 800)) * Duration64.millisecond
    }
    var wishes = oracle(model)
    disagree(in: &wishes)
    wishes += listings(model)
    for _ in 0..<random.below(isReckless ? 8 : 24) { wishes.append(wish(on: model)) }
    if isReckless || regime == .halts { wishes += gamble(on: model) }
    wishes += exploitDefaults(on: model)
    wishes += motions(on: model)
    wishes += crossingBeyondBand(on: model)
    if hasRogueManager { wishes += measures(on: model) }
    wishes += splitWithdrawal(on: model)
    wishes += governance(on: model)
    if mistypesDeposits { wishes += corrections(on: model) }
    if listsPerpetuals { wishes += perpetuals(on: model) }
    return wishes
  }

  /// Puts a wish into an envelope, now and then a wrong one.
  private mutating func input(_ wish: Wish, _ model: Model) -> TransactionInput {
    nextNonce += 1
    nextHash += 1
    var transaction = Transaction(
      chain: model.chain, signer: wish.signer, account: wish.account, nonce: Nonce.make(time: time, random: nextNonce),
      expiry: time + Int64(random.below(9)) * Model.second, clientID: wish.clientID, mode: wish.mode,
      actions: wish.actions)
    var input = TransactionInput(
      hash: Digest(words: (random.next(), 0, 0, nextHash)), transaction: transaction, signatureValid: true)
    if chance(wrongs) {
      switch random.below(10) {
      case 0: input.signatureValid = false
      case 1: input.transaction = nil
      case 2: transaction.chain = .zero
      case 3: transaction.account = AccountID(pick(cast.traders))
      case 4: transaction.expiry = pick([time - 1, time, .min, .max])
      case 5: transaction.nonce = pick([0, .max, random.next()])
      case 6:
        let edges = [-180_000, -180_001, -179_999, 30_000, 30_001, 29_999] as [Int64]
        transaction.nonce = Nonce.make(time: time + pick(edges) * Duration64.millisecond, random: nextNonce)
      case 7: if let old = sent.last { transaction = old }
      case 8: transaction.actions = []
      default: transaction.actions.append(.observe(Observation(round: 0, prices: [], surfaces: [])))
      }
      if input.transaction != nil { input.transaction = transaction }
    }
    if random.below(8) == 0 { sent = [transaction] }
    return input
  }

  mutating func chance(_ thousandths: UInt64) -> Bool { random.below(1_000) < thousandths }
  mutating func pick<T>(_ values: [T]) -> T { values[Int(random.below(UInt64(values.count)))] }
  mutating func between(_ low: Int64, _ high: Int64) -> Int64 {
    low + Int64(random.below(UInt64(max(1, high - low + 1))))
  }

  mutating func extreme() -> Int64 {
    pick([
      0, 1, -1, .max, .min, .max - 1, 1_000, 10_000, 1_000_000_000_000, 1_000_000_001_000, 100_000_000,
      1_000_000_000_000_000_000, 4_000_000_000_000_000_000, Int64(bitPattern: random.next()),
      Int64(bitPattern: random.next() >> random.below(60)),
    ])
  }

  /// Mostly `value`, sometimes an extreme one.
  mutating func perhaps(_ value: Int64) -> Int64 { chance(extremes) ? extreme() : value }

  // MARK: Prices and listings

  /// What the validators say.
  mutating func oracle(_ model: Model) -> [Wish] {
    if isReckless { drift() }
    for place in prices.indices {
      prices[place] += prices[place] / 10_000 * between(-15, 15)
      if chance(crashes) { prices[place] = prices[place] / 100 * pick([40, 60, 75, 90, 110, 130, 170]) }
      prices[place] = min(max(prices[place], 1_000_000_000), 500_000_000_000)
    }
    if chance(silences) { return [] }
    let market = model.marketTime(time)
    let open = Set(model.state.instruments.keys.compactMap { Terms($0)?.series }).filter { $0.expiry > market }
    let round = UInt64(max(0, time - model.genesis.time) / Model.second)
    let volatility = between(150, 1_200) * 1_000
    var wishes: [Wish] = []
    for validator in cast.validators where !chance(100) {
      var observation = Observation(round: round, prices: [], surfaces: [])
      if chance(30) { observation.round = pick([0, round + 1, round + 2, .max, round &- 1, round &- 3, round &- 4]) }
      for place in prices.indices where !chance(20) {
        observation.prices.append(
          IndexQuote(underlying: UInt8(place), price: perhaps(prices[place] / 10_000 * between(9_990, 10_010))))
      }
      for series in open.sorted() where !chance(20) {
        let smile: [Int64] = [300, 180, 90, 30, 0, 20, 60, 120, 200]
        let spread = between(-20, 20) * 1_000
        let place = Int(series.underlying) % prices.count
        observation.surfaces.append(
          SurfaceQuote(
            underlying: series.underlying, expiry: series.expiry,
            forward: perhaps(prices[place] / 10_000 * between(9_980, 10_040)),
            volatilities: smile.map { perhaps(volatility + spread + $0 * 1_000) }))
      }
      wishes.append(
        Wish(signer: validator, actions: [.observe(observation)], mode: pick([.bestEffort, .allOrNothing])))
    }
    return wishes
  }

  /// The authority keeps some expiries listed.
  private mutating func listings(_ model: Model) -> [Wish] {
    // Markets with sources of money have rules of listing too.
    if model.genesis.custody != nil, chance(40) { return [listingRule()] }
    let market = model.marketTime(time)
    let open = model.state.instruments.keys.filter { ($0.expiry) > market }
    guard open.count < 14 || chance(5) else { return [] }
    let underlying = UInt8(random.below(2))
    let hour = market / Duration64.hour + 1
    let expiry = (hour + Int64(random.below(chance(regime == .ordinary ? 300 : 900) ? 2_000 : 6))) * Duration64.hour
    let step: Int64 = underlying == 0 ? 1_000_000_000 : 50_000_000
    let around = prices[Int(underlying)] / step
    var list: [Listing] = []
    let tick: Price = pick([1_000, 10_000, 500_000])
    for offset in [-10, -3, 0, 2, 9] as [Int64] {
      for kind in [InstrumentKind.call, .put] {
        let strike = max(1, around + offset) * step
        if let id = InstrumentID(underlying: underlying, kind: kind, expiry: expiry, strike: strike), !chance(300) {
          list.append(Listing(instrument: id, tick: perhaps(tick), lot: perhaps(pick([1, 1, 10]))))
        }
      }
    }
    if let id = InstrumentID(underlying: underlying, kind: .future, expiry: expiry, strike: 0) {
      list.append(Listing(instrument: id, tick: 500_000, lot: 1))
    }
    if chance(extremes) { list.append(Listing(instrument: InstrumentID(raw: random.next()), tick: 1_000, lot: 1)) }
    return [Wish(signer: cast.authority, actions: [.list(list)], mode: .bestEffort)]
  }
}
