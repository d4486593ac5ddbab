// A clearing house with one underlying, one trader and one market maker, which answers questions about portfolios.
//
// It has the default risk parameters. Surfaces are not checked (SURF-2 to SURF-5), so a change of volatilities arrives
// whole and in one round. The funds are so large that the gap allowance never binds. Each question is played on a copy,
// so none of them changes the answer to another.

import Clearing
import Governance
import Ledger
import Primitives

struct ProbedHouse {
  private static let validator: PublicKey = key(1)
  private static let maker: PublicKey = key(2)
  private static let trader: PublicKey = key(3)
  /// What the maker, the trader and the insurance fund each begin with: 100 billion USD.
  private static let capital: Amount = 100_000_000_000_000_000
  /// The scenarios in which the price falls and rises by a quarter of the range, at unchanged volatility.
  private static let quarterMoveSlots: [Int] = [10, 16]

  private var house: ClearingHouse
  private let contracts: [InstrumentID]
  private var time: Timestamp
  private var transactionCount: UInt64 = 0

  init(surface: Surface, contracts listed: [Contract]) throws {
    contracts = try listed.map(Self.instrument)
    time = (surface.time - 1) * Duration64.second
    var genesis = MarketGenesis(
      network: "test", time: time, underlyings: [UnderlyingTerms(symbol: surface.symbol)],
      listings: contracts.map { Listing(instrument: $0, tick: Limits.pricePerLot, lot: 1) }, custodian: Self.key(4),
      listingAuthority: Self.key(4), validators: [Self.validator],
      accounts: [Self.maker, Self.trader].map { FundedAccount(account: AccountID($0), amount: Self.capital) })
    genesis.liquidation.insurance = Self.capital
    if let fault = genesis.fault() { throw ProbeFailure(fault) }

    house = ClearingHouse(genesis: genesis, chain: .zero, version: newestProtocolVersion)
    var changes: [RecordChange] = []
    house.sealGenesis(into: &changes)
    try report(surface)
  }

  private static func key(_ number: UInt64) -> PublicKey { PublicKey(words: (0xabcd, 0, 1, number)) }

  private static func instrument(_ contract: Contract) throws -> InstrumentID {
    let kinds: [String: InstrumentKind] = ["future": .future, "call": .call, "put": .put]
    guard let kind = kinds[contract.kind],
      let id = InstrumentID(
        underlying: 0, kind: kind, expiry: contract.expiry * Duration64.second, strike: price(contract.strike))
    else { throw ProbeFailure("\(contract) cannot be listed") }
    return id
  }

  /// Every price is a whole number of units for one lot.
  private static func price(_ dollars: Double) -> Price {
    Int64(millionthsOf: dollars / Double(Limits.pricePerLot)) * Limits.pricePerLot
  }

  // MARK: Questions

  /// The engine's own figures for each contract.
  func risks() -> [ContractRisk] {
    let marks = house.market.marks
    let risk = house.terms.risk
    let index = marks.rates[0].price.units
    return contracts.compactMap { marks.numbers[$0] }.map { number in
      let delta = marks[number].delta.units
      let scenarios = (0..<Marks.scenarios).map { marks.lots.change(of: number, in: $0).perContract }
      let weight = basisWeight(of: marks[number].id)
      return ContractRisk(
        scenarios: scenarios, forward: Self.quarterMoveSlots.map { scenarios[$0] * weight },
        smile: marks.lots.knotGains(of: number).map(\.perContract),
        longCharge: marks.lots[number].bought.haircut.perContract,
        shortCharge: marks[number].kind.isOption ? index * risk.shortOption.units : 0,
        deltaCharge: delta * index * risk.delta.units)
    }
  }

  /// The weight of what a contract loses when its forward moves by itself (Z1). The engine does not show it.
  private func basisWeight(of id: InstrumentID) -> Double {
    let years = Double(id.expiry - time) / Double(365 * Duration64.day)
    return min(1, house.terms.risk.basis.units * (1 + 4 * years))
  }

  /// What each contract gains if the next round reports `surface`.
  func gains(on surface: Surface) throws -> [Double] {
    var moved = self
    try moved.report(surface)
    return contracts.map { (moved.mark(of: $0) - mark(of: $0)).perContract }
  }

  /// The trader opens a portfolio and takes out all the cash that the house lets go. Then the prices move to `surface`.
  func trial(of portfolio: [Leg], on surface: Surface) throws -> Trial {
    var played = self
    try played.open(portfolio)
    let before = try played.traderAccount()
    let spare = min(before.cash, before.margin.excess)
    try played.apply([(Self.trader, .transfer(to: AccountID(Self.maker), amount: spare))])

    var paidByOthers: Amount = 0
    for event in try played.report(surface).events {
      if case .waterfall(let debtor, _, let payer, let amount) = event.kind, payer != debtor { paidByOthers += amount }
    }
    let owed = max(0, -(try played.traderAccount().margin.equity))
    let loss = try positions(of: portfolio).reduce(0) { $0 + $1.lots * (mark(of: $1.id) - played.mark(of: $1.id)) }
    return Trial(margin: before.margin.initial.units, loss: loss.units, debt: (paidByOthers + owed).units)
  }

  // MARK: Reading

  private func mark(of id: InstrumentID) -> Amount {
    house.market.marks.numbers[id].flatMap { house.market.marks[$0].mark } ?? 0
  }

  private mutating func traderAccount() throws -> AccountView {
    guard let account = house.account(AccountID(Self.trader)) else { throw ProbeFailure("the trader has no account") }
    return account
  }

  /// The legs in whole lots, without those that are rounded to nothing.
  private func positions(of portfolio: [Leg]) throws -> [(id: InstrumentID, lots: Quantity)] {
    try portfolio.compactMap { leg in
      guard contracts.indices.contains(leg.contract) else { throw ProbeFailure("there is no contract \(leg.contract)") }
      let lots = Quantity((leg.quantity * Double(Limits.lotsPerContract)).rounded())
      return lots == 0 ? nil : (contracts[leg.contract], lots)
    }
  }

  // MARK: Acting

  /// The trader buys each leg from the maker, or sells it to the maker, at its mark.
  private mutating func open(_ portfolio: [Leg]) throws {
    let actions = try positions(of: portfolio).flatMap { id, lots in
      let price = max(1, mark(of: id)) * Limits.pricePerLot
      let side: Side = lots > 0 ? .buy : .sell
      let quote = PlaceOrder(instrument: id, side: side.opposite, quantity: abs(lots), price: price)
      let order = PlaceOrder(instrument: id, side: side, quantity: abs(lots), price: price, timeInForce: .ioc)
      return [(Self.maker, Action.place(quote)), (Self.trader, Action.place(order))]
    }
    try apply(actions)
  }

  /// A price round, one second after the last. The surface's own time is ignored, so hardly any time value decays.
  @discardableResult private mutating func report(_ surface: Surface) throws -> BlockResult {
    time += Duration64.second
    let quotes = surface.slices.map { slice in
      SurfaceQuote(
        underlying: 0, expiry: slice.expiry * Duration64.second, forward: Self.price(slice.forward),
        volatilities: slice.volatilities.map { Int64(millionthsOf: $0) })
    }
    let index = IndexQuote(underlying: 0, price: Self.price(surface.index))
    let observation = Observation(round: house.round(at: time), prices: [index], surfaces: quotes)
    return try apply([(Self.validator, .observe(observation))])
  }

  /// A block with one transaction for each action. It throws if the engine refuses any of them.
  @discardableResult private mutating func apply(_ actions: [(signer: PublicKey, action: Action)]) throws -> BlockResult
  {
    let inputs = actions.map { signer, action in
      transactionCount += 1
      let transaction = Transaction(
        chain: house.chain, signer: signer, nonce: Nonce.make(time: time, random: transactionCount),
        expiry: time + Duration64.minute, actions: [action])
      let hash = Digest(words: (transactionCount, 0, 0, 0))
      return TransactionInput(hash: hash, transaction: transaction, signatureValid: true)
    }
    var result = BlockResult()
    house.apply(BlockInput(height: house.height + 1, timestamp: time, transactions: inputs), into: &result)
    house.releaseBlock()
    if let refusal = result.outcomes.flatMap(\.errors).first {
      throw ProbeFailure("the engine has refused an action: \(refusal.code)")
    }
    return result
  }
}
