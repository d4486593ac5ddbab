// A clearing house with its clock and price feeds.

import Clearing
import Governance
import Ledger
import Primitives
import SealQueue

struct PriceRound {
  enum Fault { case doubt, silence, doubtOfNearExpiry, silenceOfNearExpiry }

  var seconds: Int64 = 1
  /// Of each underlying, in ppm.
  var moves: [Int64] = [0, 0]
  var volatilityChange: Int64 = 0
  var faults: [Fault?] = [nil, nil]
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
  private static let nearExpiry: Timestamp = 1_767_600_000 * Duration64.second

  var house: ClearingHouse
  /// By underlying, expiry and series.
  let contracts: [InstrumentID]
  let lot: Quantity
  private(set) var indices: [Price] = [usd(100_000), usd(4_000)]
  private(set) var volatility: Int64
  private(set) var time: Timestamp
  private(set) var height: Height = 0
  private var serial: UInt64 = 0

  init(_ plan: Plan, version: ProtocolVersion) {
    var contracts: [InstrumentID] = []
    for (underlying, index) in indices.enumerated() {
      for days in [0, plan.has(.farExpiryInAMonth) ? 30 : 1] as [Int64] {
        contracts += Self.series.compactMap {
          InstrumentID(
            underlying: UnderlyingID(underlying), kind: $0.kind, expiry: Self.nearExpiry + days * Duration64.day,
            strike: index / 1_000 * $0.strike)
        }
      }
    }
    let lot: Quantity = plan.has(.largeLots) ? 100 : 1
    let seconds: Int64 = plan.has(.expiryInSeconds) ? 8 : plan.has(.expiryNearWindow) ? 1_805 : 7_200
    (self.contracts, self.lot) = (contracts, lot)
    time = Self.nearExpiry - seconds * Duration64.second
    volatility = plan.has(.highVolatility) ? 900_000 : 400_000
    house = ClearingHouse(
      genesis: Self.genesis(plan, at: time, contracts.map { Listing(instrument: $0, tick: Self.tick, lot: lot) }),
      chain: .zero, version: version,
      parameters: [ParameterValue(.sealing, 1), ParameterValue(.sealingWindowMilliseconds, 0)])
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
    if plan.has(.checkedSurfaces) { genesis.risk.surfaceMove = 150_000 }
    if plan.has(.attestedCustody) { genesis.custody = CustodyTerms(sources: ["bank", "chain"]) }
    return genesis
  }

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
      if case .request(_, let sender) = step { try commands.last?.call?.perform(for: sender.account, through: port) }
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
    let smile = SurfaceQuote.pillars.map { _ in volatility }
    return Role.validators.enumerated().map { seat, key in
      var observation = Observation(round: house.round(at: time), prices: [], surfaces: [])
      for future in contracts where future.kind == .future {
        let (index, fault) = (indices[Int(future.underlying)], round.faults[Int(future.underlying)])
        let (disputed, isNear) = (index + Int64(seat) * index / 160, future.expiry == Self.nearExpiry)
        if fault == .silence || isNear && fault == .silenceOfNearExpiry { continue }
        let price = fault == .doubt || isNear && fault == .doubtOfNearExpiry ? disputed : index
        if !isNear { observation.prices.append(IndexQuote(underlying: future.underlying, price: price)) }
        observation.surfaces.append(
          SurfaceQuote(underlying: future.underlying, expiry: future.expiry, forward: price, volatilities: smile))
      }
      return Command(role: key, [.observe(observation)])
    }
  }
}
