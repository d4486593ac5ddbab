// An adversary for the rules that spare bystanders: a market in which somebody defaults every few seconds, at the cost of hedged holders.
//
// Gamblers put money aside in waiting withdrawals and bonds, and stake the rest. Their counterparties hedge with the bank, into
// conversions, boxes and calendar spreads. Then the prices gap, often with a jump of the smile, after an outage, or onto resting
// orders from which a debtor recovers money. The smiles are flat, because the model repairs none.

import Clearing
import Governance
import Primitives
import Reference

extension Generator {
  private typealias Leg = (id: InstrumentID, lots: Quantity)

  private static let usd: Amount = 1_000_000
  /// So far apart that no two of the volatilities below make a calendar arbitrage.
  private static let expiries: [Timestamp] = [4, 90].map { start + $0 * Duration64.day }
  private static let volatilities: [Int64] = [300_000, 450_000, 600_000, 900_000]
  /// For each underlying. The prices begin at the higher strike, and keep returning to it.
  private static let strikes: [[Price]] = [[90_000 * usd, 100_000 * usd], [3_600 * usd, 4_000 * usd]]

  private var bank: PublicKey { cast.traders[0] }
  private var maker: PublicKey { cast.traders[1] }
  private var holders: [PublicKey] { Array(cast.traders[2..<5]) }
  private var gamblers: [PublicKey] { Array(cast.traders[5...]) }

  // MARK: The market

  /// Gives a random market the traders, contracts and terms of the regime `defaults`. Its fees stay as they are.
  static func prepareDefaults(_ genesis: inout MarketGenesis, _ cast: inout Cast, _ random: inout SeededRandom) {
    cast.traders = (10..<18).map { PublicKey(words: (0xabcd, 0, 1, $0)) }
    genesis.accounts = cast.traders.enumerated().map { place, trader in
      FundedAccount(account: AccountID(trader), amount: (place < 2 ? 1_000_000_000 : 300_000) * usd)
    }
    genesis.risk = RiskParameters()
    genesis.risk.surfaceMove = 100_000
    genesis.trading = TradingRules()
    while !genesis.liquidation.isOn { genesis.liquidation = liquidation(&random) }
    genesis.liquidation.insurance = min(genesis.liquidation.insurance, 20_000 * usd)
    genesis.liquidation.grace = Int64(2 + random.below(6)) * Model.second

    var custody = CustodyTerms(sources: [])
    custody.largeFrom = 1_000 * usd
    custody.delay = Int64(5 + random.below(30)) * Model.second
    genesis.custody = custody

    // Unequal lot sizes keep matching legs from being closed exactly.
    let putLot: Quantity = random.below(3) == 0 ? 10 : 1
    for underlying in 0..<2 as Range<UnderlyingID> {
      for expiry in expiries {
        genesis.listings.append(Listing(instrument: contract(.future, underlying, expiry), tick: 1_000, lot: 1))
        for strike in strikes[Int(underlying)] {
          genesis.listings.append(Listing(instrument: contract(.call, underlying, expiry, strike), tick: 1_000, lot: 1))
          genesis.listings.append(
            Listing(instrument: contract(.put, underlying, expiry, strike), tick: 1_000, lot: putLot))
        }
      }
    }
  }

  private static func contract(
    _ kind: InstrumentKind, _ underlying: UnderlyingID, _ expiry: Timestamp, _ strike: Price = 0
  ) -> InstrumentID {
    InstrumentID(underlying: underlying, kind: kind, expiry: expiry, strike: strike) ?? InstrumentID(raw: 0)
  }

  // MARK: Blocks

  /// Advances `time`, and returns the commands of a block.
  mutating func defaultWishes(on model: Model) -> [Wish] {
    let isOutage = chance(25)
    time += isOutage ? 12 * Model.second : pick([400, 1_000, 1_000]) * Duration64.millisecond
    let isGap = chance(isOutage ? 500 : 70)
    var wishes = observations(isGap: isGap, on: model)
    if !isGap, chance(500) { wishes += stake(on: model) }
    if chance(250) { wishes += quote(on: model) }
    if chance(400) { wishes += manageMoney(on: model) }
    if chance(100) { wishes.append(replenishFunds()) }
    if chance(200) { wishes += changeRisk(on: model) }
    if !model.state.liquidations.isEmpty, chance(200) { wishes.append(Self.wish(bid(model), by: maker)) }
    if chance(300) { wishes += exploitDefaults(on: model) }
    if hasRogueManager { wishes += measures(on: model) }
    if surfaceOutages != nil, chance(150) { wishes += stakeOnFirmQuote(on: model) }
    return wishes + changeRules(on: model)
  }

  private static func wish(_ action: Action, by signer: PublicKey) -> Wish {
    Wish(signer: signer, actions: [action], mode: .bestEffort)
  }

  /// Every validator reports the same, unless they are in dispute. Both coins often gap together (GAP-4).
  private mutating func observations(isGap: Bool, on model: Model) -> [Wish] {
    let percent = between(8, 40)
    var observation = Observation(
      round: Round((time - model.genesis.time) / Model.second), prices: [], surfaces: [])
    drift()
    for place in prices.indices {
      if isGap, chance(750) {
        let isHigh = prices[place] > Self.strikes[place][1] / 100 * between(80, 120)
        prices[place] = prices[place] / 100 * (isHigh ? 100 - percent : 100 + percent)
      }
      if chance(isGap ? 400 : 30) { volatilities[place] = pick(Self.volatilities) }
      let underlying = UnderlyingID(place)
      observation.prices.append(IndexQuote(underlying: underlying, price: prices[place]))
      for expiry in Self.expiries {
        let smile = [Int64](repeating: volatilities[place], count: 9)
        observation.surfaces.append(
          SurfaceQuote(underlying: underlying, expiry: expiry, forward: prices[place], volatilities: smile))
      }
    }
    var wishes = cast.validators.map { Self.wish(.observe(observation), by: $0) }
    disagree(in: &wishes)
    return wishes
  }

  /// The allowances are mostly wide open, and at times so low that others can hardly add to a gap debt (GAP-6).
  private mutating func changeRules(on model: Model) -> [Wish] {
    guard model.state.motions.isEmpty else { return [] }
    if let upgrade = upgrade(on: model) { return votes(for: upgrade, on: model) }
    let wide = 1_000_000_000 * Self.usd
    let isWide = model.inForce.gapAllowance(of: 0) == wide
    guard chance(isWide ? 20 : 100) else { return [] }
    let value = isWide ? pick([MarketParameter.funds, 0, between(1, 100_000) * Self.usd]) : wide
    return votes(for: .market(.settings([128, 129].map { MarketSetting(code: $0, value: .number(value)) })), on: model)
  }

  // MARK: Trades

  private func free(_ trader: PublicKey, _ model: Model) -> Amount {
    Amount(clamping: max(0, model.requirement(model.portfolio(AccountID(trader))).excess))
  }

  /// An order for signed lots that ends after a few seconds. Its price is worse than the mark by `discountPpm` of it.
  private func order(_ leg: Leg, by trader: PublicKey, discountPpm: Int64 = 0, seconds: Int64, on model: Model) -> Wish
  {
    let mark = model.state.values[leg.id]?.mark ?? 0
    let price = max(1, mark - leg.lots.signum() * mark * discountPpm / 1_000_000) * 1_000
    var order = PlaceOrder(
      instrument: leg.id, side: leg.lots > 0 ? .buy : .sell, quantity: abs(leg.lots), price: price,
      timeInForce: seconds > 0 ? .gtt : .ioc)
    if seconds > 0 { order.goodTill = time + seconds * Model.second }
    return Self.wish(.place(order), by: trader)
  }

  private func trade(_ leg: Leg, of trader: PublicKey, with other: PublicKey, on model: Model) -> [Wish] {
    [order((leg.id, -leg.lots), by: other, seconds: 1, on: model), order(leg, by: trader, seconds: 0, on: model)]
  }

  /// A gambler stakes most of its free margin on one leg, and the holder on the other side hedges that (STOP-16).
  private mutating func stake(on model: Model) -> [Wish] {
    let (gambler, holder) = (pick(gamblers), pick(holders))
    let (underlying, expiry) = (UnderlyingID(between(0, 1)), pick(Self.expiries))
    let strikes = Self.strikes[Int(underlying)]
    func synthetic(_ strike: Price, _ sign: Quantity) -> [Leg] {
      [
        (Self.contract(.call, underlying, expiry, strike), sign),
        (Self.contract(.put, underlying, expiry, strike), -sign),
      ]
    }
    let future = Self.contract(.future, underlying, expiry)
    let otherFuture = Self.contract(.future, underlying, Self.expiries[expiry == Self.expiries[0] ? 1 : 0])
    let conversion = [(future, -1)] + synthetic(pick(strikes), 1)
    let box = synthetic(strikes[0], -1) + synthetic(strikes[1], 1)
    let calendar: [Leg] = [(future, -1), (otherFuture, 1)]
    // The last gambler deals only in options, so that a pending smile can leave nothing to close (STOP-12).
    let legs = gambler == gamblers.last ? box : pick([conversion, conversion, conversion, box, calendar, calendar])

    // A lot needs about a fifth of its value as margin.
    let marginPerLot = prices[Int(underlying)] / 5_000
    let size = min(free(gambler, model), 200_000 * Self.usd) / marginPerLot * pick([45, 90, 90]) / 1_000 * 10
    guard size > 0 else { return [] }
    // The gambler sells the option, or takes either side of the future.
    let lots = legs[0].id == future ? pick([size, -size]) : -size
    let partner = chance(300) ? pick(holders.filter { $0 != holder }) : bank
    return trade((legs[0].id, -legs[0].lots * lots), of: gambler, with: holder, on: model)
      + legs.dropFirst().flatMap { trade(($0.id, $0.lots * lots), of: holder, with: partner, on: model) }
  }

  /// A gambler sells calls on the bank's firm quote, for about as much margin as it has free (CARRY-3, CARRY-4).
  private mutating func stakeOnFirmQuote(on model: Model) -> [Wish] {
    let gambler = pick(gamblers)
    let call = Self.contract(.call, 0, pick(Self.expiries), Self.strikes[0][0])
    let lots = free(gambler, model) / (prices[0] / 5_000) * between(50, 150) / 100
    guard lots > 0, let mark = model.state.values[call]?.mark else { return [] }
    nextNonce += 1
    let quote = FirmQuote(
      chain: model.chain, signer: bank, taker: AccountID(gambler), legs: [ComboLeg(instrument: call, ratio: 1)],
      side: .buy, price: max(1, mark) * 1_000, quantity: lots, number: Nonce.make(time: time, random: nextNonce),
      expiry: time + Model.second)
    return [Self.wish(.negotiate([QuoteUse(quote: quote, quantity: lots)]), by: gambler)]
  }

  private mutating func position(of trader: PublicKey, on model: Model) -> Leg? {
    let held = model.state.positions[AccountID(trader)] ?? [:]
    guard !held.isEmpty else { return nil }
    let id = pick(held.keys.sorted())
    return (id, held[id]?.quantity ?? 0)
  }

  /// The maker offers to take somebody's position. After a gap, such an order lets a debtor recover money (CHARGE-8).
  private mutating func quote(on model: Model) -> [Wish] {
    guard let (id, lots) = position(of: pick(gamblers + holders), on: model) else { return [] }
    let part = lots / pick([1, 1, 3]) / 10 * 10
    let discountPpm: Int64 = pick([0, 100, 3_000, 50_000, 200_000])
    return [order((id, part), by: maker, discountPpm: discountPpm, seconds: between(1, 12), on: model)]
  }

  /// A gambler closes a leg or hedges it with an option of the first expiry (GAP-6). A holder closes whatever carries risk, so
  /// that it can be riskless again.
  private mutating func changeRisk(on model: Model) -> [Wish] {
    let trader = pick(gamblers + holders)
    guard let (id, lots) = position(of: trader, on: model) else { return [] }
    if holders.contains(trader) {
      let account = AccountID(trader)
      let risky = (model.state.positions[account] ?? [:]).filter { !model.isRiskless(account, in: $0.key.series) }
      return risky.sorted { $0.key < $1.key }.flatMap { trade(($0, -$1.quantity), of: trader, with: maker, on: model) }
    }
    let strike = pick(Self.strikes[Int(id.underlying)])
    let hedge = Self.contract(lots > 0 ? .put : .call, id.underlying, Self.expiries[0], strike)
    let part = lots / pick([1, 2, 10]) / 10 * 10
    return trade(pick([(id, -part), (hedge, abs(part))]), of: trader, with: maker, on: model)
  }

  // MARK: Money

  /// Every layer of the waterfall gets a little, so that a debt often goes through all of them.
  private mutating func replenishFunds() -> Wish {
    let amount = between(1, 20_000) * Self.usd
    guard chance(500) else { return Self.wish(.fund(amount: amount), by: pick([maker, pick(holders)])) }
    return Self.wish(.transfer(to: pick([SystemAccount.insurance, .houseCapital]).id, amount: amount), by: bank)
  }

  /// The bank keeps the others supplied, and gamblers put money aside (CHARGE-7).
  private mutating func manageMoney(on model: Model) -> [Wish] {
    let trader = pick(gamblers + gamblers + holders)
    let account = AccountID(trader)
    let free = free(trader, model)
    if model.state.positions[account]?.isEmpty ?? true, free < 100_000 * Self.usd || holders.contains(trader) {
      return [Self.wish(.transfer(to: account, amount: between(50_000, 200_000) * Self.usd), by: bank)]
    }
    let amount = min(free, model.state.cash(account)) / pick([1, 2, 10, 50])
    let small = between(1, 5_000) * Self.usd
    switch random.below(11) {
    case 0...3: return [Self.wish(.withdraw(amount: amount, destination: [1]), by: trader)]
    case 4...5: return [Self.wish(.postBond(amount: amount), by: trader)]
    case 6: return [Self.wish(.releaseBond(amount: model.state.bonds[account] ?? small), by: trader)]
    case 7: return [Self.wish(.fund(amount: small), by: trader)]
    case 8: return [Self.wish(.backstop(limit: pick([0, 0, 20 * small])), by: maker)]
    case 9: return [Self.wish(.transfer(to: account, amount: 20 * small), by: bank)]
    default:
      // An owner can have only so many open withdrawals.
      return model.state.withdrawals.keys.sorted().prefix(4).map {
        Self.wish(.closeWithdrawal(number: $0, paid: true), by: cast.custodian)
      }
    }
  }
}
