// DUTY-1: payments that somebody must make by a deadline, and that therefore cannot wait for prices.

import Ledger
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
}

extension HousePort {
  /// DUTY-1: moves cash that the payer can spare, whether or not its prices are fresh. The amount must be positive.
  public func pay(_ amount: Amount, from payer: AccountID, for duty: Duty) throws(Rejection) {
    let account = try number(of: payer)
    if duty.staysWithHouse {
      try house.requireDutyFee(amount, account)
    } else {
      guard !holdsPayouts else { throw Rejection(.tooEarly) }
      try house.tables.payoutDebts.requireNone(of: payer)
      try requireSpare(amount, account)
    }
    let payee = try payee(of: duty)
    guard house.portfolios.hasRoom(payee) else { throw Rejection(.tooLarge) }
    move(amount, from: account, to: payee)
    if duty == .congestionFee { forfeit(amount) }
  }

  private func payee(of duty: Duty) throws(Rejection) -> AccountIndex {
    switch duty {
    case .stake, .congestionFee, .bond: return try open(.escrow)
    case .bookFee: return .fees
    case .topUp(let pool):
      guard let number = house.poolAccount(pool) else { throw Rejection(.unknownAccount) }
      return number
    }
  }

  /// Free cash (rule 3), or cash that would still be free if everything without a usable price went badly.
  private func requireSpare(_ amount: Amount, _ account: AccountIndex) throws(Rejection) {
    do throws(Rejection) {
      try house.requireFree(amount, account)
    } catch {
      guard house.waivesPricesForDuties, (try? house.requireDutyFee(amount, account)) != nil else { throw error }
      let reserve: Int128 = unpricedRisk(of: account)
      guard Int128(house.portfolios.requirement(account).free) - reserve >= Int128(amount) else { throw error }
      try house.requireSolvency(of: account, paying: amount)
    }
  }

  /// The whole value of long options, and the notional value of all other positions and orders, that have no usable price.
  private func unpricedRisk(of account: AccountIndex) -> Int128 {
    charge(work: house.portfolios[account].holdingCount)
    var risk: Int128 = 0
    for number in house.portfolios.holdings(of: account).map(\.instrument) {
      let holding = house.portfolios.lots(account, number)
      guard !hasUsablePrice(number) else { continue }
      let isLongOption = holding.quantity > 0 && house.marks[number].kind.isOption
      let notional: Int128 = notional(of: number)
      let perLot: Int128 = isLongOption ? Int128(house.marks[number].mark ?? 0) : notional
      risk += Int128(holding.quantity.magnitude) * perLot + Int128(holding.buys + holding.sells) * notional
    }
    return risk
  }

  private func hasUsablePrice(_ instrument: InstrumentIndex) -> Bool {
    house.pricesPermit(.irreversible, for: house.marks[instrument].id)
      && !house.marks[instrument].isDegraded
  }

  /// Of one lot. A mark in doubt counts twice, because the equity may already contain a false gain of that size.
  private func notional(of instrument: InstrumentIndex) -> Int128 {
    if let combo = house.marks[instrument].combo {
      return combo.legs.reduce(0) { $0 + Int128($1.ratio.magnitude) * notional(of: $1.number) }
    }
    let index = house.marks.index(under: instrument)
    let perLot = max(Int128(index / Limits.pricePerLot), house.notionalPerLot(instrument))
    let standing = house.priceStanding(of: house.marks[instrument].id)
    return standing?.isInDoubt == true ? 2 * perLot : perLot
  }
}

extension ClearingHouse {
  fileprivate var waivesPricesForDuties: Bool { rules.paysDutiesWithoutPrices && !Mutant.has(.dutyNeedsPrices) }

  /// DUTY-1: a fee or stake must leave the initial margin covered at the last marks, however old they are.
  mutating func requireDutyFee(_ amount: Amount, _ account: AccountIndex) throws(Rejection) {
    guard waivesPricesForDuties else { return try requireFree(amount, account) }
    try checkFree(account, amount)
    let owes = tables.defaults.owesWaterfall(portfolios[account].key)
    guard !owes, portfolios.requirement(account).base.excess >= amount else { throw Rejection(.insufficientMargin) }
    try requireSolvency(of: account, paying: amount, as: .onDuty, withRaise: false)
  }
}
