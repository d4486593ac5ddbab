// A small market for scripted scenarios: one underlying, two calls, three traders and one block per step.

import Clearing
import Governance
import Ledger
import Primitives

/// An expectation of a scenario that did not hold.
struct ScenarioFailure: Error {
  let expectation: String
}

func require(_ condition: Bool, _ expectation: String) throws(ScenarioFailure) {
  guard condition else { throw ScenarioFailure(expectation: expectation) }
}

func usd(_ dollars: Int64) -> Int64 { dollars * 1_000_000 }

final class ScriptedMarket {
  static let alice: PublicKey = key(10)
  static let bob: PublicKey = key(11)
  static let carol: PublicKey = key(12)
  static let authority: PublicKey = key(2)
  static let tick: Price = usd(10)
  /// At the money: marked at about 2,500 USD.
  static let call: InstrumentID = option(strike: 100_000)
  static let otherCall: InstrumentID = option(strike: 110_000)

  private static let validators: [PublicKey] = (100..<104).map { key($0) }
  private static let chain: Digest = Digest(words: (1, 2, 3, 4))
  /// Monday, 5 January 2026, 08:00 UTC.
  private static let start: Timestamp = 1_767_600_000 * Duration64.second
  private static let expiry: Timestamp = start + 4 * Duration64.day

  private static func key(_ number: UInt64) -> PublicKey { PublicKey(words: (0xabcd, 0, 1, number)) }

  private static func option(strike: Int64) -> InstrumentID {
    InstrumentID(underlying: 0, kind: .call, expiry: expiry, strike: usd(strike)) ?? InstrumentID(raw: 0)
  }

  private(set) var house: ClearingHouse
  private var result: BlockResult = BlockResult()
  private var time: Timestamp = ScriptedMarket.start
  private var height: Height = 0
  private var nonces: UInt64 = 0
  var detectsOutages: Bool = false

  /// A market with fresh prices, in which each trader holds `funds` USD.
  init(
    funds: Int64 = 10_000_000, version: ProtocolVersion = newestProtocolVersion,
    configure: (inout MarketGenesis) -> Void = { _ in }
  ) {
    var genesis: MarketGenesis = MarketGenesis(
      network: "test", time: Self.start, clockRate: 1, underlyings: [UnderlyingTerms(symbol: "BTC")],
      listings: [Self.call, Self.otherCall].map { Listing(instrument: $0, tick: Self.tick, lot: 1) },
      custodian: Self.key(1), listingAuthority: Self.authority, validators: Self.validators,
      accounts: [Self.alice, Self.bob, Self.carol].map { FundedAccount(account: AccountID($0), amount: usd(funds)) },
      liquidation: .off, trading: TradingRules())
    configure(&genesis)
    house = ClearingHouse(genesis: genesis, chain: Self.chain, version: version)
    var changes: [RecordChange] = []
    house.sealGenesis(into: &changes)
    publishPrices(volatility: 600_000)
  }

  /// Completes a price round one second later. `volatility` is at the money, in parts per million.
  func publishPrices(volatility: Int64, index: Int64 = 100_000, basis: Int64 = 0, isFlat: Bool = false) {
    time += Duration64.second
    let smile: [Int64] = [300_000, 180_000, 90_000, 30_000, 0, 20_000, 60_000, 120_000, 200_000]
    let surfaces = Set(house.genesis.listings.map(\.instrument.expiry)).sorted().map {
      SurfaceQuote(
        underlying: 0, expiry: $0, forward: usd(index + basis),
        volatilities: smile.map { volatility + (isFlat ? 0 : $0) })
    }
    let observation: Observation = Observation(
      round: house.round(at: time), prices: [IndexQuote(underlying: 0, price: usd(index))], surfaces: surfaces)
    applyBlock(Self.validators.map { input($0, [.observe(observation)]) })
  }

  /// Completes a round of the index alone, one second later.
  func publishIndex(_ price: Price) {
    time += Duration64.second
    let observation = Observation(
      round: house.round(at: time), prices: [IndexQuote(underlying: 0, price: price)], surfaces: [])
    applyBlock(Self.validators.map { input($0, [.observe(observation)]) })
  }

  /// No block for this long, then two, of which the second has prices.
  func halt(for span: Timestamp, index: Int64 = 100_000) {
    time += span
    applyBlock()
    publishPrices(volatility: 600_000, index: index)
  }

  /// A quorum sets `outageMostPpm` to zero.
  func turnAddOnOff() { decide(.parameter(ParameterValue(.outageMostPpm, 0))) }

  /// A quorum approves the market's first change.
  func decide(_ change: ValidatorChange) {
    submit(Self.validators[0], [.proposeChange(change)])
    for validator in Self.validators[1...2] { submit(validator, [.approveChange(1)]) }
    applyBlock()
  }

  func margin(of trader: PublicKey) -> MarginView? { house.account(AccountID(trader))?.margin }

  /// Applies a block that holds one transaction.
  @discardableResult func submit(_ signer: PublicKey, _ actions: [Action]) -> TransactionOutcome {
    applyBlock([input(signer, actions)])
    return result.outcomes[0]
  }

  @discardableResult func place(
    _ signer: PublicKey, _ side: Side, _ lots: Quantity, at price: Price,
    selfTrade: SelfTradePrevention = .cancelMaker
  ) -> OrderOutcome? {
    let order: PlaceOrder = PlaceOrder(
      instrument: Self.call, side: side, quantity: lots, price: price, selfTrade: selfTrade)
    return submit(signer, [.place(order)]).orders.first
  }

  /// The taker trades `call` in full on a firm quote from the maker. Returns nil if the trade is accepted.
  func negotiate(maker: PublicKey, _ side: Side, _ lots: Quantity, at price: Price, taker: PublicKey) -> RejectionCode?
  {
    let quote: FirmQuote = FirmQuote(
      chain: Self.chain, signer: maker, taker: AccountID(taker), legs: [ComboLeg(instrument: Self.call, ratio: 1)],
      side: side, price: price, quantity: lots, number: nextNonce(), expiry: time + Duration64.minute)
    return submit(taker, [.negotiate([QuoteUse(quote: quote, quantity: lots)])]).rejection
  }

  func applyBlock(_ transactions: [TransactionInput] = []) {
    height += 1
    let leader: PublicKey = Self.validators[Int(height) % Self.validators.count]
    house.apply(
      BlockInput(
        height: height, timestamp: time, transactions: transactions, leader: leader, detectsOutages: detectsOutages),
      into: &result)
    house.releaseBlock()
  }

  /// The trader's position in `call`.
  func position(of trader: PublicKey) -> Quantity {
    house.account(AccountID(trader))?.positions.first { $0.instrument == Self.call }?.quantity ?? 0
  }

  private func nextNonce() -> UInt64 {
    nonces += 1
    return Nonce.make(time: time, random: nonces)
  }

  private func input(_ signer: PublicKey, _ actions: [Action]) -> TransactionInput {
    let transaction: Transaction = Transaction(
      chain: Self.chain, signer: signer, nonce: nextNonce(), expiry: time + Duration64.minute, clientID: nil,
      mode: .bestEffort, actions: actions)
    return TransactionInput(hash: Digest(words: (nonces, 0, 0, 0)), transaction: transaction, signatureValid: true)
  }
}
