// A market in which one trader takes positions by real trades, and whose buffer a test can then set.

import Clearing
import Foundation
import Ledger
import Primitives
import Survival
import Testing

let second = Duration64.second
let millisecond = Duration64.millisecond

func usd(_ dollars: Double) -> Amount { Amount((dollars * 1e6).rounded()) }
func key(_ number: UInt64) -> PublicKey { PublicKey(words: (0xabcd, 0, 1, number)) }

extension SeededRandom {
  mutating func between(_ low: Int64, _ high: Int64) -> Int64 { low + Int64(below(UInt64(high - low + 1))) }
}

struct Leg {
  var kind: InstrumentKind
  var strike: Double
  var contracts: Double
  var underlying: UnderlyingID = 0
  var life: Int64 = 30 * Duration64.day
  var isPerpetual: Bool = false

  static func perpetual(_ contracts: Double) -> Leg {
    Leg(kind: .future, strike: 0, contracts: contracts, isPerpetual: true)
  }

  static func future(_ contracts: Double, underlying: UnderlyingID = 0) -> Leg {
    Leg(kind: .future, strike: 0, contracts: contracts, underlying: underlying)
  }

  static func call(_ strike: Double, _ contracts: Double, life: Int64 = 30 * Duration64.day) -> Leg {
    Leg(kind: .call, strike: strike, contracts: contracts, life: life)
  }

  static func put(_ strike: Double, _ contracts: Double, life: Int64 = 30 * Duration64.day) -> Leg {
    Leg(kind: .put, strike: strike, contracts: contracts, life: life)
  }

  var id: InstrumentID {
    guard !isPerpetual else { return InstrumentID(perpetualOf: underlying) }
    return InstrumentID(underlying: underlying, kind: kind, expiry: Venue.start + life, strike: usd(strike))
      ?? InstrumentID(raw: 0)
  }
}

final class Venue {
  /// 2026-01-05 08:00 UTC.
  static let start: Timestamp = 1_767_600_000 * second
  static let indices: [Double] = [100_000, 4_000]
  static let validators = (0..<4).map { key(100 + UInt64($0)) }
  static let (trader, maker) = (key(10), key(11))
  static let smile: [Int64] = [300_000, 180_000, 90_000, 30_000, 0, 20_000, 60_000, 120_000, 200_000]

  var house: ClearingHouse
  var time = start
  let account = AccountID(trader)
  private let legs: [Leg]
  private let volatility: Int64
  private var count: UInt64 = 0

  init(
    _ legs: [Leg], volatility: Int64 = 800_000, clockRate: Int64 = 1, risk: RiskParameters = RiskParameters(),
    liquidation: LiquidationParameters = LiquidationParameters(), isCollateralised: Bool = false,
    version: ProtocolVersion = newestProtocolVersion
  ) throws {
    (self.legs, self.volatility) = (legs, volatility)
    let genesis = MarketGenesis(
      network: "test", time: Self.start, clockRate: clockRate,
      underlyings: [UnderlyingTerms(symbol: "BTC"), UnderlyingTerms(symbol: "ETH")],
      listings: Set(legs.map(\.id)).sorted().map { Listing(instrument: $0, tick: 10_000, lot: 1) }, custodian: key(1),
      listingAuthority: key(2), validators: Self.validators,
      accounts: [Self.trader, Self.maker].map { FundedAccount(account: AccountID($0), amount: usd(1e9)) }, risk: risk,
      liquidation: liquidation)
    try #require(genesis.fault() == nil)
    house = ClearingHouse(genesis: genesis, chain: Digest(words: (1, 2, 3, 4)), version: version)
    var changes: [RecordChange] = []
    house.sealGenesis(into: &changes)
    publish()
    if isCollateralised { block([(Self.trader, .setMarginMode(collateralised: true))]) }
    for leg in legs {
      let price = max(10_000, try #require(house.instrument(leg.id)?.markPrice) / 10_000 * 10_000)
      let lots = Int64((abs(leg.contracts) * 1_000).rounded())
      for (signer, buys) in [(Self.maker, leg.contracts < 0), (Self.trader, leg.contracts > 0)] {
        block([
          (signer, .place(PlaceOrder(instrument: leg.id, side: buys ? .buy : .sell, quantity: lots, price: price)))
        ])
      }
    }
    let view = try house.whatIf(account, WhatIf()).before
    try #require(view.orders.isEmpty && view.positions.count == legs.count)
  }

  func block(_ actions: [(PublicKey, Action)]) {
    let inputs = actions.map { signer, action in
      count += 1
      let transaction = Transaction(
        chain: house.chain, signer: signer, nonce: Nonce.make(time: time, random: count), expiry: time + 30 * second,
        clientID: nil, mode: .bestEffort, actions: [action])
      return TransactionInput(hash: Digest(words: (count, 0, 0, 0)), transaction: transaction, signatureValid: true)
    }
    var result = BlockResult()
    house.apply(BlockInput(height: house.height + 1, timestamp: time, transactions: inputs), into: &result)
    house.releaseBlock()
  }

  /// A round on which all validators agree.
  func publish(after pause: Int64 = second, underlyings: [UnderlyingID] = [0, 1], indices: [Double] = Venue.indices) {
    time += pause
    let surfaces = house.openExpiries(at: house.marketTime(at: time)).filter { underlyings.contains($0.underlying) }.map
    {
      SurfaceQuote(
        underlying: $0.underlying, expiry: $0.expiry, forward: usd(indices[Int($0.underlying)]),
        volatilities: Self.smile.map { volatility + $0 })
    }
    let observation = Observation(
      round: house.round(at: time),
      prices: underlyings.map { IndexQuote(underlying: $0, price: usd(indices[Int($0)])) }, surfaces: surfaces)
    block(Self.validators.map { ($0, .observe(observation)) })
  }

  /// By a what-if query, after a log move of one underlying.
  func margin(after move: Double = 0, of underlying: UnderlyingID = 0) throws -> MarginView {
    var question = WhatIf()
    if move != 0 { question.moves = [WhatIf.Move(underlying: underlying, spot: Int64((expm1(move) * 1e6).rounded()))] }
    return try house.whatIf(account, question).after.margin
  }

  /// In USD.
  func buffer(_ level: TestLevel, after move: Double = 0, of underlying: UnderlyingID = 0) throws -> Double {
    let margin = try margin(after: move, of: underlying)
    return Double(margin.equity - (level == .hedge ? margin.maintenance : 0)) / 1e6
  }

  /// Changes the account's cash, as earlier losses would have.
  func setBuffer(_ level: TestLevel, to dollars: Double) throws {
    var visitor = CashChange(account: AccountKey(account), amount: usd(dollars - (try buffer(level))))
    house.visitTables(&visitor)
    house.rebuildIndices()
  }

  func estimate(waits: [Int64] = [5 * millisecond], reaction: Int64 = second, after pause: Int64 = 0) throws
    -> SurvivalEstimate
  {
    try SurvivalEstimate(
      try #require(house.portfolio(of: account)), waits: try #require(WaitDistribution(waits)), reaction: reaction,
      now: time + pause)
  }
}

enum TestLevel: CaseIterable {
  case hedge, liquidation

  func figure(_ estimate: SurvivalEstimate) throws -> SurvivalFigure {
    self == .hedge ? estimate.hedge : try #require(estimate.liquidation)
  }
}

private struct CashChange: TableVisitor {
  let account: AccountKey
  let amount: Amount

  mutating func visit<Key, Record>(_ table: inout Table<Key, Record>) {
    guard var accounts = table as? Table<AccountKey, AccountRecord> else { return }
    accounts.update(account) { $0.cash += amount }
    if let changed = accounts as? Table<Key, Record> { table = changed }
  }
}
