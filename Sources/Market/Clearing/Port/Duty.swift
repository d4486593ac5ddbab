// DUTY-1: payments that somebody must make by a deadline, and that therefore cannot wait for prices.

public import Primitives

public enum Duty: Hashable, Sendable {
  /// Of a challenge, into escrow.
  case stake
  /// Of a message to a shard, through escrow to the insurance fund.
  case congestionFee
  /// Of a private book, to the house's fees.
  case bookFee
  /// Of a shard's validator, into escrow.
  case bond
  /// By a private book's member or client.
  case topUp(pool: AccountID)

  /// Whether the money can only go to the house or return to its payer, so that an insolvent payer gains nothing by it.
  fileprivate var staysWithHouse: Bool {
    switch self {
    case .stake, .congestionFee, .bookFee: true
    case .bond, .topUp: false
    }
  }

  /// A stake returns to its payer, so the gap allowance judges it like any payment that the house does not keep (GAP-6).
  fileprivate func role(in era: Era) -> SolvencyCheck.Role {
    guard era.boundsExposureByFees else { return .onDuty }
    return self == .stake ? .covered : .onDuty
  }
}

extension HousePort {
  /// DUTY-1: moves cash that the payer can spare, whether or not its prices are fresh. The amount must be positive.
  public mutating func pay(_ amount: Amount, from payer: AccountID, for duty: Duty) throws(Rejection) {
    let account = try number(of: payer)
    if duty.staysWithHouse {
      let role = duty.role(in: market.era)
      try Duty.requireFee(amount, account, as: role, defaults: house.defaults, in: &house.market)
    } else {
      guard !holdsPayouts else { throw Rejection(.tooEarly) }
      try market.payoutDebts.requireNone(of: payer)
      try requireSpare(amount, account)
    }
    let payee = try payee(of: duty)
    guard portfolios.hasRoom(payee) else { throw Rejection(.tooLarge) }
    move(amount, from: account, to: payee)
    if duty == .congestionFee { forfeit(amount) }
  }

  private mutating func payee(of duty: Duty) throws(Rejection) -> AccountIndex {
    switch duty {
    case .stake, .congestionFee, .bond: return try open(.escrow)
    case .bookFee: return .fees
    case .topUp(let pool):
      guard let number = house.poolAccount(pool) else { throw Rejection(.unknownAccount) }
      return number
    }
  }

  /// Free cash (rule 3), or cash that would still be free if everything without a usable price went badly.
  private mutating func requireSpare(_ amount: Amount, _ account: AccountIndex) throws(Rejection) {
    guard market.era.rules.paysDutiesWithoutPrices, !Mutant.has(.dutyNeedsPrices) else {
      return try house.defaults.requireFree(amount, account, in: &house.market)
    }
    do throws(Rejection) {
      try house.defaults.requireFree(amount, account, in: &house.market)
    } catch {
      guard (try? Duty.requireFee(amount, account, defaults: house.defaults, in: &house.market)) != nil
      else { throw error }
      let reserve: Int128 = unpricedRisk(of: account)
      guard Int128(portfolios.requirement(account).free) - reserve >= Int128(amount) else { throw error }
      try market.requireSolvency(of: account, paying: amount)
    }
  }

  /// The whole value of long options, and the notional value of all other positions and orders, that have no usable price.
  private mutating func unpricedRisk(of account: AccountIndex) -> Int128 {
    charge(work: portfolios[account].holdingCount)
    var risk: Int128 = 0
    for number in portfolios.holdings(of: account).map(\.instrument) {
      let holding = portfolios.lots(account, number)
      guard !hasUsablePrice(number) else { continue }
      let isLongOption = holding.quantity > 0 && portfolios.marks[number].kind.isOption
      let notional: Int128 = notional(of: number)
      let perLot: Int128 = isLongOption ? Int128(portfolios.marks[number].mark ?? 0) : notional
      risk += Int128(holding.quantity.magnitude) * perLot + Int128(holding.buys + holding.sells) * notional
    }
    return risk
  }

  private func hasUsablePrice(_ instrument: InstrumentIndex) -> Bool {
    market.pricesPermit(.irreversible, for: portfolios.marks[instrument].id)
      && !portfolios.marks[instrument].isDegraded
  }

  /// Of one lot. A mark in doubt counts twice, because the equity may already contain a false gain of that size.
  private func notional(of instrument: InstrumentIndex) -> Int128 {
    if let combo = portfolios.marks[instrument].combo {
      return combo.legs.reduce(0) { $0 + Int128($1.ratio.magnitude) * notional(of: $1.number) }
    }
    let index = portfolios.marks.index(under: instrument)
    let perLot = max(Int128(index / Limits.pricePerLot), market.notionalPerLot(instrument))
    let standing = market.priceStanding(of: portfolios.marks[instrument].id)
    return standing?.isInDoubt == true ? 2 * perLot : perLot
  }
}

extension Duty {
  /// A fee or stake must leave the initial margin covered at the last marks, however old they are (DUTY-1).
  static func requireFee(
    _ amount: Amount, _ account: AccountIndex, as role: SolvencyCheck.Role = .onDuty, defaults: DefaultManagement,
    in market: inout MarketState
  ) throws(Rejection) {
    guard market.era.rules.paysDutiesWithoutPrices, !Mutant.has(.dutyNeedsPrices) else {
      return try defaults.requireFree(amount, account, in: &market)
    }
    try market.checkFree(account, amount)
    let owes = defaults.owesWaterfall(market.portfolios[account].key)
    guard !owes, market.portfolios.requirement(account).base.excess >= amount else {
      throw Rejection(.insufficientMargin, by: owes ? .debt : .initialMargin)
    }
    try market.requireSolvency(of: account, paying: amount, as: role, withRaise: false)
  }
}
