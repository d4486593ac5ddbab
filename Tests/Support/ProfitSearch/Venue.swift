// A clearing house with its clock and price feeds.

import Clearing
import Governance
import Ledger
import Pricing
import Primitives
import SealQueue

struct PriceRound {
  enum Fault { case doubt, silence, doubtOfNearExpiry, silenceOfNearExpiry }

  var seconds: Int64 = 1
  /// Of each underlying, in ppm.
  var moves: [Int64] = [0, 0]
  var volatilityChange: Int64 = 0
  var faults: [Fault?] = [nil, nil]
  /// By how many ppm each underlying's reported prices are wrong. The next round no longer has that error.
  var errors: [Int64] = [0, 0]
  /// How far each expiry's forward moves apart from its index, in ppm, by underlying and expiry.
  var basisMoves: [Int64] = [0, 0, 0, 0]
  var skewChange: Int64 = 0
  /// Whether each underlying's option venues are down from this round on. Nil leaves them as they are.
  var lacksSurfaces: [Bool?] = [nil, nil]
}

/// A transaction.
struct Command {
  var signer: PublicKey
  var account: AccountID
  var actions: [Action]
  var mode: TransactionMode = .bestEffort
  /// What the system behind a port request does.
  var call: PortCall?

  init(_ party: Party, _ actions: [Action]) {
    (signer, account, self.actions) = (party.key, (party == .pool ? .alice : party).id, actions)
  }

  init(role: PublicKey, _ actions: [Action]) { (signer, account, self.actions) = (role, AccountID(role), actions) }

  /// The accounts that it bids for.
  var bidTargets: [AccountID] { actions.compactMap { if case .bid(let bid) = $0 { bid.account } else { nil } } }

  /// In a block each, they make Alice the risk manager.
  static var appointment: [Command] {
    [
      Command(role: Role.validators[0], [.proposeChange(.market(.role(.riskManager, Party.alice.key)))]),
      Command(role: Role.validators[1], [.approveChange(1)]), Referee.divider,
    ]
  }
}

final class Venue {
  static let underlyings: [UnderlyingTerms] = [UnderlyingTerms(symbol: "BTC"), UnderlyingTerms(symbol: "ETH")]
  static let tick: Price = 10_000
  /// The contracts of each expiry, with strikes in thousandths of the first index.
  static let series: [(kind: InstrumentKind, strike: Int64)] = [
    (.future, 0), (.call, 950), (.call, 1_020), (.call, 1_021), (.put, 800), (.put, 1_000), (.put, 1_045),
    (.put, 1_100),
  ]
  /// In their place, calls and puts that share strikes, as conversions and boxes need.
  static let pairedSeries: [(kind: InstrumentKind, strike: Int64)] = [
    (.future, 0), (.call, 950), (.call, 1_000), (.call, 1_100), (.put, 800), (.put, 950), (.put, 1_000), (.put, 1_100),
  ]
  /// It is not among the `contracts`, and only a `FundingRun` lists it.
  static let perpetual: InstrumentID = InstrumentID(perpetualOf: 0)
  static let firstIndices: [Price] = [usd(100_000), usd(4_000)]
  private static let basisMaxPpm: Int64 = 100_000
  private static let nearExpiry: Timestamp = 1_767_600_000 * Duration64.second

  var house: ClearingHouse
  /// By underlying, expiry and series.
  let contracts: [InstrumentID]
  let lot: Quantity
  private(set) var indices: [Price] = firstIndices
  private(set) var volatility: Int64
  /// What the volatility gains for each standard deviation below the forward, in ppm of itself.
  private(set) var skew: Int64
  /// How far each forward is above its index, in ppm, by underlying and expiry.
  private(set) var bases: [Int64]
  /// By underlying. Its volatilities and bases go on moving, but the validators report only its index.
  private(set) var lacksSurfaces: [Bool] = [false, false]
  private(set) var feedLog: FeedLog
  /// How long a surface is carried before it is overdue (CARRY-4).
  let overdueSeconds: Int64
  /// The index of the round in which each forward was last reported, or had to be carried.
  private(set) var quotedIndices: [Price] = [0, 0, 0, 0]
  private(set) var time: Timestamp
  private(set) var height: Height = 0
  private var serial: UInt64 = 0

  init(_ plan: Plan, hasGrace: Bool = true, listsPerpetual: Bool = false) {
    var contracts: [InstrumentID] = []
    for (underlying, index) in indices.enumerated() {
      for days in [0, plan.has(.farExpiryInAMonth) ? 30 : 1] as [Int64] {
        contracts += (plan.has(.pairedStrikes) ? Self.pairedSeries : Self.series).compactMap {
          InstrumentID(
            underlying: UnderlyingID(underlying), kind: $0.kind, expiry: Self.nearExpiry + days * Duration64.day,
            strike: index / 1_000 * $0.strike)
        }
      }
    }
    let lot: Quantity = plan.has(.largeLots) ? 100 : 1
    let nearSeconds: Int64 = plan.has(.expiryInSeconds) ? 8 : plan.has(.expiryNearWindow) ? 1_805 : 7_200
    // The carry ignores the expiries of the next week (PERP-5).
    let seconds = listsPerpetual ? 30 * 86_400 : plan.has(.distantExpiries) ? 7 * 86_400 : nearSeconds
    (self.contracts, self.lot) = (contracts, lot)
    time = Self.nearExpiry - seconds * Duration64.second
    volatility = plan.has(.highVolatility) ? 900_000 : 400_000
    skew = plan.has(.skewedSmiles) ? 60_000 : 0
    bases = plan.has(.distantExpiries) ? [4_000, 15_000, 4_000, 15_000] : [0, 0, 0, 0]
    let listed = contracts + (listsPerpetual ? [Self.perpetual] : [])
    var genesis = Self.genesis(plan, at: time, listed.map { Listing(instrument: $0, tick: Self.tick, lot: lot) })
    if !hasGrace { genesis.liquidation.grace = 0 }
    var parameters = [ParameterValue(.sealing, 1), ParameterValue(.sealingWindowMilliseconds, 0)]
    overdueSeconds = plan.has(.defaultTimers) ? 6 * 3_600 : 30
    if !plan.has(.defaultTimers) {
      parameters.append(ParameterValue(.surfaceCarrySeconds, overdueSeconds))
    }
    feedLog = FeedLog(
      expiries: contracts.filter { $0.kind == .future }.map(\.expiry),
      overdueAfter: overdueSeconds * Duration64.second, grace: genesis.liquidation.grace, at: time)
    house = ClearingHouse(genesis: genesis, chain: .zero, version: newestProtocolVersion, parameters: parameters)
    if plan.has(.smallWorkLimits) { house.workLimits = WorkLimits(reviewsPerBlock: 1...1) }
    var changes: [RecordChange] = []
    house.sealGenesis(into: &changes)
    var pool = Command(.alice, [.port(PortRequest(.book, body: []))])
    pool.call = .openPool
    let commands = [
      Command(.alice, [.openSubAccount(1)]), Command(.collateralised, [.setMarginMode(collateralised: true)]),
      Command(role: Role.authority, [.transfer(to: Party.aliceSub.id, amount: Party.aliceSub.capital)]), pool,
    ]
    apply(commands, in: PriceRound())
  }

  init(copying other: Venue) {
    house = other.house
    (contracts, lot, indices, volatility) = (other.contracts, other.lot, other.indices, other.volatility)
    (time, height, serial) = (other.time, other.height, other.serial)
    (skew, bases, quotedIndices) = (other.skew, other.bases, other.quotedIndices)
    (lacksSurfaces, feedLog, overdueSeconds) = (other.lacksSurfaces, other.feedLog, other.overdueSeconds)
  }

  private static func genesis(_ plan: Plan, at time: Timestamp, _ listings: [Listing]) -> MarketGenesis {
    var genesis = MarketGenesis(
      network: plan.has(.mainNetwork) ? "main" : "test", time: time, underlyings: underlyings, listings: listings,
      custodian: Role.authority, listingAuthority: Role.authority, validators: Role.validators)
    genesis.accounts = Party.all.filter { $0.id == AccountID($0.key) }.map {
      FundedAccount(account: $0.id, amount: $0.capital)
    }
    genesis.accounts.append(FundedAccount(account: AccountID(Role.authority), amount: usd(10_000_000_000)))
    genesis.liquidation.insurance = usd(plan.has(.smallFunds) ? 1_000 : 100_000)
    genesis.liquidation.houseCapital = genesis.liquidation.insurance / 20
    if !plan.has(.defaultTimers) {
      (genesis.liquidation.bookTurns, genesis.liquidation.auctionTurns, genesis.liquidation.lastTurns) = (1, 2, 2)
      (genesis.liquidation.grace, genesis.liquidation.fundNotice) = (2 * Duration64.second, 2 * Duration64.second)
    }
    if plan.has(.protected) {
      (genesis.trading.limitOfMark, genesis.trading.limitOfIndex) = (300_000, 50_000)
      (genesis.trading.bandOfMark, genesis.trading.bandOfIndex) = (50_000, 25_000)
      (genesis.trading.volatilityAuction, genesis.trading.outageAuction) = (
        2 * Duration64.second, 3 * Duration64.second
      )
    }
    if plan.has(.newTerms) { genesis.risk = RiskParameters(forNewNetworkUnder: .newest) }
    if plan.has(.checkedSurfaces) { genesis.risk.surfaceMove = 150_000 }
    if plan.has(.attestedCustody) { genesis.custody = CustodyTerms(sources: ["bank", "chain"]) }
    if plan.has(.delayedWithdrawals) {
      var terms = genesis.custody ?? CustodyTerms(sources: [])
      (terms.accountDaily, terms.networkDaily) = (usd(100_000_000), usd(1_000_000_000))
      terms.delay = 30 * Duration64.second
      genesis.custody = terms
    }
    return genesis
  }

  /// Asks the house in place. Calling a method of `house` directly would first copy all of it.
  func read<Value>(_ query: (inout ClearingHouse) -> Value) -> Value { query(&house) }

  /// The future that begins a contract's expiry.
  static func future(of contract: Int) -> Int { contract - contract % series.count }

  /// The number of a contract's expiry, counted over both underlyings.
  static func expiry(of contract: Int) -> Int { contract / series.count }

  /// The house's capital and the insurance fund.
  var funds: Amount { read { $0.market.portfolios.cash(.houseCapital) + $0.market.portfolios.cash(.insurance) } }

  /// What the account has asked to withdraw, and nobody has paid yet.
  func withdrawals(of party: Party) -> (waiting: Amount, authorised: Amount) {
    var sums: (waiting: Amount, authorised: Amount) = (0, 0)
    for (_, record) in read({ $0.withdrawals(from: 0, limit: 1_000) }) where record.account == party.id {
      if record.isAuthorised(at: time) { sums.authorised += record.amount } else { sums.waiting += record.amount }
    }
    return sums
  }

  /// What the validators report.
  var smile: Smile { Smile { volatility - scaled(volatility, by: skew * Smile.pillars[$0] / 10_000) } }

  /// The forward of a contract after a round, or now.
  func forward(of contract: Int, after round: PriceRound? = nil) -> Price {
    let (underlying, expiry) = (Int(contracts[contract].underlying), contract / Self.series.count)
    let index = scaled(indices[underlying], by: 1_000_000 + (round?.moves[underlying] ?? 0))
    let basis = Self.basis(bases[expiry] + (round?.basisMoves[expiry] ?? 0))
    return index + scaled(index, by: basis) / Self.tick * Self.tick
  }

  private static func basis(_ wanted: Int64) -> Int64 { min(basisMaxPpm, max(-basisMaxPpm, wanted)) }

  func isInLiquidation(_ party: Party) -> Bool { house.defaults.liquidations.contains(AccountKey(party.id)) }
  func isCollateralised(_ party: Party) -> Bool {
    house.market.portfolios.tables.accounts[AccountKey(party.id)]?.isCollateralised == true
  }

  /// One block. It opens any sealed batch; a payload is its body, unencrypted.
  @discardableResult func apply(_ commands: [Command], in round: PriceRound? = nil) -> BlockResult {
    let observations = round.map { observe($0) } ?? []
    let inputs = (commands + observations).map { command in
      serial += 1
      let transaction = Transaction(
        chain: .zero, signer: command.signer, account: command.account, nonce: Nonce.make(time: time, random: serial),
        expiry: time + Duration64.minute, mode: command.mode, actions: command.actions)
      return TransactionInput(
        hash: Digest(words: (serial, 0, 0, 0)), transaction: transaction, signatureValid: true, isSealValid: true)
    }
    let bodies = house.market.seals.batch?.envelopes.map(\.payload) ?? []
    height += 1
    let block = BlockInput(
      height: height, timestamp: time, transactions: inputs, leader: Role.validators[Int(height % 2)],
      sealing: SealingInput(key: Role.authority, verdict: .opened(bodies)))
    var result = BlockResult()
    house.apply(block, into: &result) { step, port throws(Rejection) in
      if case .request(_, let sender) = step { try commands.last?.call?.perform(for: sender.account, through: &port) }
      // As a private book does, here one without clients.
      if case .end = step, port.state(ofPool: Party.pool.id).isInLiquidation {
        port.sell(pool: Party.pool.id, reserving: 0)
      }
    }
    house.releaseBlock()
    return result
  }

  private func observe(_ round: PriceRound) -> [Command] {
    time += round.seconds * Duration64.second
    volatility = min(3_000_000, max(100_000, volatility + round.volatilityChange))
    indices = zip(indices, round.moves).map {
      min(usd(500_000), max(usd(100), $0 + scaled($0, by: $1) / Self.tick * Self.tick))
    }
    skew = min(200_000, max(-200_000, skew + round.skewChange))
    bases = zip(bases, round.basisMoves).map { Self.basis($0 + $1) }
    lacksSurfaces = zip(lacksSurfaces, round.lacksSurfaces).map { $1 ?? $0 }
    let smile = smile.volatilities
    let shown = zip(indices, round.errors).map { $0 + scaled($0, by: $1) / Self.tick * Self.tick }
    let commands = Role.validators.enumerated().map { seat, key in
      var observation = Observation(round: read { $0.round(at: time) }, prices: [], surfaces: [])
      for (contract, future) in contracts.enumerated() where future.kind == .future {
        let fault = round.faults[Int(future.underlying)]
        let index = shown[Int(future.underlying)]
        let isNear = future.expiry == Self.nearExpiry
        if fault == .silence || isNear && fault == .silenceOfNearExpiry { continue }
        let isDisputed = fault == .doubt || isNear && fault == .doubtOfNearExpiry
        let dispute = isDisputed ? Int64(seat) * index / 160 : 0
        if !isNear {
          observation.prices.append(IndexQuote(underlying: future.underlying, price: index + dispute))
          feedLog.reportIndex(of: Int(future.underlying), at: time, isDisputed: isDisputed)
        }
        if lacksSurfaces[Int(future.underlying)] { continue }
        feedLog.reportSurface(of: Self.expiry(of: contract), at: time, isDisputed: isDisputed)
        quotedIndices[Self.expiry(of: contract)] = index
        let price = forward(of: contract) + index - indices[Int(future.underlying)] + dispute
        observation.surfaces.append(
          SurfaceQuote(underlying: future.underlying, expiry: future.expiry, forward: price, volatilities: smile))
      }
      return Command(role: key, [.observe(observation)])
    }
    for expiry in quotedIndices.indices where feedLog.origin(of: expiry).isCarried {
      if round.faults[expiry / 2] != .silence { quotedIndices[expiry] = shown[expiry / 2] }
    }
    return commands
  }
}
