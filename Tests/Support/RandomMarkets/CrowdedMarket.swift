// A clearing house with a crowd in it, on prices that somebody else brings. After every block all invariants hold, and what the
// house's own accounts have is what the events say that they got.

import Audits
import Reference
public import Clearing
import Ledger
public import Primitives

public struct CrowdedMarket {
  /// What came of it. Amounts in 1e-6 USD.
  public struct Report: Sendable {
    public var blocks = 0
    public var trades = 0
    /// Positions that an expiry paid out.
    public var settled = 0
    /// How far each liquidation went.
    public var stages: [AccountID: LiquidationStage] = [:]
    /// What each layer of the waterfall paid for accounts without equity.
    public var layers: [UInt8: Amount] = [:]
  }

  public private(set) var engine: ClearingHouse
  public private(set) var report = Report()
  private var crowd: Crowd
  private var result = BlockResult()
  private var time: Timestamp
  private var nonce: UInt64 = 0
  /// The house's own accounts by events alone.
  private var own: [AccountID: Amount] = [:]

  private static func key(_ number: UInt64) -> PublicKey { PublicKey(words: (0xabcd, 0, 1, number)) }
  private static let authority = key(2)
  private static let validators = (0..<4).map { key(100 + $0) }
  private static let funds = [SystemAccount.fees, .insurance, .houseCapital, .defaultFund].map(\.id)
  /// 2026-01-01.
  private static let genesisTime: Timestamp = 1_767_225_600 * Duration64.second

  /// Default parameters everywhere. `start` is market time, which runs `rate` times as fast as blocks, one a second.
  public init(seed: UInt64, accounts: Int, symbols: [String], start: Timestamp, rate: Int64) {
    crowd = Crowd(seed: seed, count: accounts)
    time = Self.genesisTime
    let genesis = MarketGenesis(
      network: "test", time: time, clockStart: start, clockRate: rate,
      underlyings: symbols.map { UnderlyingTerms(symbol: $0) }, custodian: Self.key(1),
      listingAuthority: Self.authority, validators: Self.validators,
      accounts: crowd.traders.map { FundedAccount(account: AccountID($0.key), amount: $0.means) })
    engine = ClearingHouse(genesis: genesis, chain: Digest(words: (1, 2, 3, seed)))
    var changes: [RecordChange] = []
    engine.sealGenesis(into: &changes)
  }

  /// Market time of the next block.
  public var nextTime: Timestamp { engine.marketTime(at: time + Duration64.second) }

  /// One block: every validator sees these prices, and the crowd trades on those before. Returns what is wrong afterwards; nil if
  /// nothing is.
  public mutating func step(
    _ prices: [IndexQuote], _ surfaces: [SurfaceQuote], listing listings: [Listing] = []
  ) -> String? {
    time += Duration64.second
    let market = engine.marketTime(at: time)
    let observation = Observation(round: engine.round(at: time), prices: prices, surfaces: surfaces)
    var wishes = Self.validators.map { Wish(signer: $0, actions: [.observe(observation)], mode: .bestEffort) }
    for start in stride(from: 0, to: listings.count, by: Limits.maxListingsPerAction) {
      let part = Array(listings[start..<min(listings.count, start + Limits.maxListingsPerAction)])
      wishes.append(Wish(signer: Self.authority, actions: [.list(part)], mode: .bestEffort))
    }
    if report.blocks == 0 { wishes += crowd.backing }
    wishes += crowd.wishes(on: engine, at: market, engine.liquidations())
    crowd.learn(of: listings)
    crowd.index = prices.map(\.price)
    engine.apply(
      BlockInput(height: engine.height + 1, timestamp: time, transactions: wishes.map { input($0) }), into: &result)
    engine.releaseBlock()
    for event in result.events { count(event) }
    report.blocks += 1
    return fault
  }

  private mutating func input(_ wish: Wish) -> TransactionInput {
    nonce += 1
    let transaction = Transaction(
      chain: engine.chain, signer: wish.signer, nonce: Nonce.make(time: time, random: nonce),
      expiry: time + Duration64.minute, mode: wish.mode, actions: wish.actions)
    return TransactionInput(
      hash: Digest(words: (nonce, 0, 0, 0)), transaction: transaction, signatureValid: true)
  }

  private mutating func count(_ event: Event) {
    switch event.kind {
    case .trade(let trade):
      report.trades += 1
      own[SystemAccount.fees.id, default: 0] += trade.takerFee + trade.makerFee
    case .settled: report.settled += 1
    case .transfer(let from, let to, let amount):
      own[from, default: 0] -= amount
      own[to, default: 0] += amount
    case .liquidation(let decision):
      let before = report.stages[decision.account] ?? .warned
      report.stages[decision.account] = before.rawValue < decision.stage.rawValue ? decision.stage : before
    case .waterfall(_, let layer, let payer, let amount):
      report.layers[layer, default: 0] += amount
      own[payer, default: 0] -= amount
    case .fundShare(_, let change, _): own[SystemAccount.defaultFund.id, default: 0] += change
    default: break
    }
  }

  /// What came of it, in a few words.
  public var summary: String {
    let habits = Habit.allCases.map { habit in "\(crowd.traders.count { $0.habit == habit }) \(habit)" }
    let reached = Set(report.stages.values).sorted { $0.rawValue < $1.rawValue }
    let stages = reached.map { stage in "\(report.stages.values.count { $0 == stage }) \(stage.name)" }
    let layers = report.layers.sorted { $0.key < $1.key }.map { "layer \($0.key) \($0.value)" }
    return
      "\(habits.joined(separator: ", ")); \(report.blocks) blocks, \(report.trades) trades, \(report.settled) settled "
      + "positions, \(report.stages.count) liquidations (\(stages.joined(separator: ", "))); "
      + "paid for others: \(layers.isEmpty ? "nothing" : layers.joined(separator: ", "))"
  }

  // MARK: Checks

  private var fault: String? {
    mutating get {
      if let violation = (engine.checkInvariants() + engine.checkEvents(result.events)).first {
        return "block \(report.blocks), INV-\(violation.invariant): \(violation.detail)"
      }
      for id in Self.funds where cash(id) != own[id, default: 0] {
        return "block \(report.blocks): \(id) has \(cash(id)), and was paid \(own[id, default: 0])"
      }
      return residue == 0 ? nil : "block \(report.blocks): \(residue) are nobody's"
    }
  }

  private func cash(_ id: AccountID) -> Amount { engine.market.portfolios.tables.accounts[AccountKey(id)]?.cash ?? 0 }

  /// What was paid in, less what everybody has at the marks, the house included.
  public var residue: Amount {
    mutating get {
      var left = engine.statistics.deposits - Self.funds.reduce(0) { $0 + cash($1) }
      for trader in crowd.traders { left -= engine.account(AccountID(trader.key))?.margin.equity ?? 0 }
      return left
    }
  }
}
