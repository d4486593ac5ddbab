// A scripted market for defaults: one underlying, numbered traders, and a round a second. Amounts are in 1e-6 USD.

import Audits
public import Clearing
public import Governance
import Ledger
public import Primitives
import Reference

public final class DefaultMarket {
  public static let usd: Amount = 1_000_000
  /// It takes the money that other traders do not need.
  public static let bank: Int = 0
  private static let start: Timestamp = 1_767_600_000 * Duration64.second
  static let validators: Range<Int> = 100..<104
  static let custodian: Int = 98
  static let authority: Int = 99

  public private(set) var engine: ClearingHouse
  public private(set) var index: Price
  public private(set) var events: [EventKind] = []
  /// The first broken invariant, difference from the model, or failed expectation.
  public private(set) var fault: String?
  private var model: Model?
  private var time: Timestamp = DefaultMarket.start
  private var nonces: UInt64 = 0
  private let expiry: Timestamp
  private var days: Set<Int64> = [0]
  /// The expiries that nobody reports, in days after the first.
  public var silentDays: Set<Int64> = []
  /// For whom each delegated key signs.
  var principals: [Int: AccountID] = [:]

  /// Each trader has 100 million USD, and the insurance fund 105,000. With `hasModel`, the engine also rolls every block back
  /// once, and is compared with the model.
  public init(
    traders: Int = 6, index: Price = 100_000 * usd, hours: Int64 = 96, hasModel: Bool = true,
    trading: TradingRules = TradingRules(),
    custody: CustodyTerms? = nil, version: ProtocolVersion = newestProtocolVersion,
    configure: (inout LiquidationParameters) -> Void = { _ in }
  ) {
    var rules = LiquidationParameters()
    rules.insurance = 105_000 * Self.usd
    configure(&rules)
    let genesis = MarketGenesis(
      network: "test", time: Self.start, clockRate: 1, underlyings: [UnderlyingTerms(symbol: "BTC")], listings: [],
      custodian: Self.key(Self.custodian), listingAuthority: Self.key(Self.authority),
      validators: Self.validators.map(Self.key),
      accounts: (0..<traders).map { FundedAccount(account: Self.id($0), amount: 100_000_000 * Self.usd) },
      liquidation: rules, trading: trading, custody: custody)
    self.index = index
    expiry = Self.start + hours * Duration64.hour
    engine = ClearingHouse(genesis: genesis, chain: .zero, version: version)
    model = hasModel ? Model(genesis: genesis, chain: .zero, version: version) : nil
    var changes: [RecordChange] = []
    engine.sealGenesis(into: &changes)
  }

  static func key(_ trader: Int) -> PublicKey { PublicKey(words: (0xabcd, 0, 3, UInt64(trader))) }
  public static func id(_ trader: Int) -> AccountID { AccountID(key(trader)) }

  func expect(_ condition: Bool, _ expectation: String) {
    if !condition { fault = fault ?? "expected: \(expectation)" }
  }

  // MARK: Reading

  public func equity(_ trader: Int) -> Amount { engine.account(Self.id(trader))?.margin.equity ?? 0 }
  public func maintenance(_ trader: Int) -> Amount { engine.account(Self.id(trader))?.margin.maintenance ?? 0 }
  public func mark(_ id: InstrumentID) -> Price { engine.instrument(id)?.markPrice ?? 0 }

  public func lots(_ trader: Int, _ id: InstrumentID) -> Quantity {
    engine.market.portfolios.tables.positions[PositionKey(Self.id(trader), id)]?.quantity ?? 0
  }

  /// What the insurance fund has lost.
  public var cost: Amount { engine.genesis.liquidation.insurance - engine.funds(required: 0).insurance }

  // MARK: Acting

  /// Lists and prices the instrument if it is new.
  public func instrument(_ kind: InstrumentKind, strike: Price = 0, day: Int64 = 0) -> InstrumentID {
    days.insert(day)
    let id =
      InstrumentID(underlying: 0, kind: kind, expiry: expiry + day * Duration64.day, strike: strike)
      ?? InstrumentID(raw: 0)
    if !engine.trading.tables.instruments.contains(id) {
      act(Self.authority, .list([Listing(instrument: id, tick: 1_000, lot: 1)]))
      run(1)
    }
    return id
  }

  @discardableResult public func act(_ trader: Int, _ action: Action) -> RejectionCode? { apply([(trader, action)]) }

  /// An order for signed lots, at this distance above the mark.
  @discardableResult public func order(_ trader: Int, _ lots: Quantity, _ id: InstrumentID, above: Price = 0)
    -> RejectionCode?
  {
    let price = max(1, (mark(id) + above) / 1_000) * 1_000
    return act(
      trader, .place(PlaceOrder(instrument: id, side: lots > 0 ? .buy : .sell, quantity: abs(lots), price: price)))
  }

  public func trade(_ trader: Int, _ lots: Quantity, _ id: InstrumentID, with other: Int) {
    expect(order(other, -lots, id) == nil && order(trader, lots, id) == nil, "a trade at the mark")
  }

  public func bid(_ trader: Int, for debtor: Int, share: Int64 = 1_000_000) {
    act(trader, .bid(LiquidationBid(account: Self.id(debtor), share: share, leastReward: 0)))
  }

  /// Sends the bank as much as the engine allows, down to this equity.
  public func withdraw(_ trader: Int, leaving equity: Amount = 0) {
    guard let account = engine.account(Self.id(trader)) else { return }
    let amount = min(account.cash, account.margin.excess, account.margin.equity - equity)
    expect(act(trader, .transfer(to: Self.id(Self.bank), amount: amount)) == nil, "a transfer of free cash")
  }

  /// It takes three blocks.
  public func decide(_ change: ValidatorChange) {
    let id = engine.statistics.nextChange
    apply(Self.validators.map { ($0, $0 == Self.validators.first ? .proposeChange(change) : .approveChange(id)) })
    for _ in 0..<2 { apply([]) }
  }

  /// GAP-2: lets accounts take as much leverage as their margin allows.
  public func liftGapAllowance() {
    decide(.market(.settings([MarketSetting(code: 128, value: .number(1_000_000_000 * Self.usd))])))
  }

  // MARK: Time

  /// The next second begins, and the house takes its turns at the present marks.
  public func tick() {
    time += Duration64.second
    apply([])
  }

  /// This second's round, at a volatility of 40 %.
  public func publish(_ price: Price) {
    index = price
    let surfaces = days.subtracting(silentDays).sorted().map {
      SurfaceQuote(
        underlying: 0, expiry: expiry + $0 * Duration64.day, forward: price,
        volatilities: Array(repeating: 400_000, count: 9))
    }
    let observation = Observation(
      round: engine.round(at: time), prices: [IndexQuote(underlying: 0, price: price)], surfaces: surfaces)
    apply(Self.validators.map { ($0, .observe(observation)) })
  }

  /// Rounds of one block each.
  public func run(_ rounds: Int, at price: Price? = nil, every seconds: Int64 = 1) {
    for _ in 0..<rounds {
      time += seconds * Duration64.second
      publish(price ?? index)
    }
  }

  /// Returns the rejection of the first transaction.
  @discardableResult func apply(_ actions: [(trader: Int, action: Action)]) -> RejectionCode? {
    let inputs = actions.map { trader, action in
      nonces += 1
      let transaction = Transaction(
        chain: .zero, signer: Self.key(trader), account: principals[trader],
        nonce: Nonce.make(time: time, random: nonces), expiry: time,
        clientID: nil,
        mode: .bestEffort, actions: [action])
      return TransactionInput(hash: Digest(words: (nonces, 0, 0, 0)), transaction: transaction, signatureValid: true)
    }
    let block = BlockInput(height: engine.height + 1, timestamp: time, transactions: inputs)
    var result = BlockResult()
    engine.apply(block, into: &result)
    if let outcomes = model?.apply(block) {
      engine.rollbackBlock(into: &result.changes)
      engine.apply(block, into: &result)
      fault = fault ?? model?.difference(outcomes, from: result) ?? model?.difference(from: &engine)
    }
    engine.releaseBlock()
    fault = fault ?? (engine.checkInvariants() + engine.checkEvents(result.events)).first.map { "\($0)" }
    events += result.events.map(\.kind)
    return result.outcomes.first?.rejection
  }
}
