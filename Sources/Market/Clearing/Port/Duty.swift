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
    let account: Int32 = try number(of: payer)
    if duty.staysWithHouse {
      try house.pointee.requireDutyFee(amount, account)
    } else {
      try requireSpare(amount, account)
    }
    let payee: Int32 = try payee(of: duty)
    guard house.pointee.hasRoom(payee) else { throw Rejection(.tooLarge) }
    move(amount, from: account, to: payee)
    if duty == .congestionFee { forfeit(amount) }
  }

  private func payee(of duty: Duty) throws(Rejection) -> Int32 {
    switch duty {
    case .stake, .congestionFee, .bond: return try open(.escrow)
    case .bookFee: return house.pointee.number(of: .fees)
    case .topUp(let pool):
      guard let number = house.pointee.poolAccount(pool) else { throw Rejection(.unknownAccount) }
      return number
    }
  }

  /// Free cash (rule 3), or cash that would still be free if everything without a usable price went badly.
  private func requireSpare(_ amount: Amount, _ account: Int32) throws(Rejection) {
    do throws(Rejection) {
      try house.pointee.requireFree(amount, account)
    } catch {
      guard house.pointee.waivesPricesForDuties, (try? house.pointee.requireDutyFee(amount, account)) != nil else {
        throw error
      }
      let reserve: Int128 = unpricedRisk(of: account)
      guard Int128(house.pointee.requirement(account).free) - reserve >= Int128(amount) else { throw error }
    }
  }

  /// The whole value of long options, and the notional value of all other positions and orders, that have no usable price.
  private func unpricedRisk(of account: Int32) -> Int128 {
    let places: HoldingPlaces = house.pointee.live.accounts[Int(account)].holdings
    charge(work: places.count)
    var risk: Int128 = 0
    for place in places {
      let holding: Holding = house.pointee.live.holdings[Int(place)]
      let number = Int(holding.instrument)
      guard !hasUsablePrice(number) else { continue }
      let isLongOption: Bool = holding.quantity > 0 && house.pointee.live.instruments[number].kind.isOption
      let notional: Int128 = notional(of: number)
      let perLot: Int128 = isLongOption ? Int128(house.pointee.live.instruments[number].mark ?? 0) : notional
      risk += Int128(holding.quantity.magnitude) * perLot + Int128(holding.buyLots + holding.sellLots) * notional
    }
    return risk
  }

  private func hasUsablePrice(_ instrument: Int) -> Bool {
    house.pointee.pricesPermit(.irreversible, for: house.pointee.live.instruments[instrument].id)
      && !house.pointee.live.instruments[instrument].isDegraded
  }

  /// Of one lot. A mark in doubt counts twice, because the equity may already contain a false gain of that size.
  private func notional(of instrument: Int) -> Int128 {
    if let combo = house.pointee.live.instruments[instrument].combo {
      return combo.legs.reduce(0) { $0 + Int128($1.ratio.magnitude) * notional(of: Int($1.number)) }
    }
    let index: Price = house.pointee.live.index[house.pointee.live.instruments[instrument].underlying]
    let perLot = max(Int128(index / Limits.pricePerLot), house.pointee.notionalPerLot(instrument))
    let standing = house.pointee.priceStanding(of: house.pointee.live.instruments[instrument].id)
    return standing?.isInDoubt == true ? 2 * perLot : perLot
  }
}

extension ClearingHouse {
  fileprivate var waivesPricesForDuties: Bool { rules.paysDutiesWithoutPrices && !Mutant.has(.dutyNeedsPrices) }

  /// DUTY-1: a fee or stake must leave the initial margin covered at the last marks, however old they are.
  mutating func requireDutyFee(_ amount: Amount, _ account: Int32) throws(Rejection) {
    guard waivesPricesForDuties else { return try requireFree(amount, account) }
    try checkFree(account, amount)
    let debt: Amount = tables.liquidations[AccountKey(live.accounts[Int(account)].id)]?.covered ?? 0
    guard debt <= 0, requirement(account).excess >= amount else { throw Rejection(.insufficientMargin) }
  }
}
