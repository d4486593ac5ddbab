// The formulas of initial and maintenance margin (rules 22 and 23, MARGIN-1, MARGIN-4), over the sums of one cell.

public import Primitives

/// What an account's holdings in one underlying are worth and need.
public struct CellMargin {
  public var value: Int128
  /// The initial margin without `haircut`, `fees` and `raise`.
  var risk: Int128
  var haircut: Int128
  /// Of open orders.
  var fees: Int128
  public var maintenance: Int128
  var outageAddOn: Int128
  /// MARGIN-1: what losses between scenarios have added to `risk` and `raise`.
  var floorAddition: Int128 = 0
  /// If false, the margins are upper bounds (MARGIN-2).
  var isExact: Bool = true
  /// RAISE-1, and its part for announced parameters.
  var raise: Int128 = 0
  var announcedRaise: Int128 = 0

  var initial: Int128 { risk + raise + haircut + fees }

  /// RAISE-1: again whenever `risk` has changed.
  mutating func apply(_ rates: MarginRaise, to sums: CellSums) {
    raise = rates.total(on: risk + Int128(sums.orderGain), announced: announcedRaise)
  }

  /// MARGIN-4
  mutating func limitToPremiums(of sums: CellSums) {
    guard sums.charges.short | sums.charges.futures == 0, !Mutant.has(.longOptionsUncapped) else { return }
    let most = Int128(sums.optionValue) + Int128(sums.orderPremium)
    risk = min(risk, most)
    raise = min(raise, most - risk)
    outageAddOn = min(outageAddOn, most - risk - raise)
    maintenance = min(maintenance, Int128(sums.optionValue))
  }
}

/// The rates in force for one underlying.
public struct MarginRates: Equatable, Sendable {
  let risk: RiskParameters
  /// The index, and per lot the index and the taker fee; 0 before the first round.
  public let price: Price
  public let index: Amount
  public let takerFee: Amount
  /// DSR-7, in ppm.
  public let outageRate: Int64
  let premiumCap: Int64
  let hasLiquidation: Bool
  /// STOP-3: the share of the maintenance margin at which a liquidation ends. No margin depends on it, but the watch does.
  let exitLevelPpm: Int64
  /// GAP-2: nil for the funds.
  let gapAllowance: Amount?
  public var raise: MarginRaise?

  public init(of underlying: UnderlyingID, index price: Price, terms: MarketTerms, outageRate: Int64) {
    (premiumCap, hasLiquidation) = (terms.fees.premiumCap, terms.liquidation.isOn)
    exitLevelPpm = terms.liquidation.buffer
    gapAllowance = terms.gapAllowance(of: underlying)
    (risk, self.price, index, self.outageRate) = (terms.risk, price, price / Limits.pricePerLot, outageRate)
    // F3: what open orders reserve is the fee of those without a tier, rounded up.
    takerFee = Int64((Int128(price) * Int128(terms.fees.taker) + 999_999_999) / 1_000_000_000)
  }

  /// Rules 22 and 23. Cushions rely on this: an order never adds more than `need` says.
  func margin(of sums: CellSums, losing worst: WorstLoss) -> CellMargin {
    let short = Int128(max(0, sums.charges.short)) * Int128(index)
    let shortCharge = Self.share(short, risk.shortOption)
    // The value of the largest net delta that the open orders can bring about.
    let delta = max((sums.delta &+ sums.deltaUp).magnitude, (sums.delta &+ sums.deltaDown).magnitude)
    let exposure = Self.share(Int128(delta), index)
    let deltaCharge = deltaCharge(exposure)
    let vegaCharge = Self.share(Int128(sums.term.offsetVega), risk.vega)
    var margin = CellMargin(
      value: Int128(sums.value), risk: Int128(worst.withOrders) + shortCharge + deltaCharge + vegaCharge,
      haircut: Int128(sums.charges.haircut), fees: Int128(sums.orderLots) * Int128(takerFee),
      maintenance: maintenance(for: worst) + Self.share(shortCharge, risk.maintenanceShortOption)
        + (deltaCharge + 1) >> 1 + (vegaCharge + 1) >> 1,
      outageAddOn: outageAddOn(on: exposure))
    guard let raise else { return margin }
    margin.announcedRaise = raise.announced(
      loss: Int128(max(0, worst.withOrders)) + Int128(sums.orderGain), short: short, exposure: exposure,
      offsetVega: Int128(sums.term.offsetVega))
    margin.apply(raise, to: sums)
    return margin
  }

  func maintenance(for loss: WorstLoss) -> Int128 { Self.share(Int128(max(0, loss.positions)), risk.maintenance) }

  /// The most that a lot at the mark adds to the initial margin and the add-on, given its largest loss and its gross vega.
  func need(of lot: LotRisk, _ side: Side, loss: Int128, vega: Int128) -> Int64 {
    // The delta charge grows by its share, and at most a fifth of a dollar for each dollar more.
    let dollars = Self.share(Int128(lot.delta.magnitude), index)
    let delta = Self.share(dollars, risk.delta) + dollars / 5 + 2 + outageAddOn(on: dollars)
    let charge = lot.charge(side)
    let options = Int128(charge.haircut) + Self.share(Int128(charge.short) * Int128(index), risk.shortOption)
    let fee = Int128(lot.weight) * Int128(takerFee)
    var need = loss + delta + options + fee + Self.share(vega, risk.vega)
    if let raise {
      let short = Int128(charge.short) * Int128(index)
      need += raise.total(
        on: need, announced: raise.announced(loss: loss, short: short, exposure: dollars, offsetVega: vega))
    }
    // Prices are far below this limit, which leaves room for a sum.
    return Int64(clamping: min(1 << 62, need))
  }

  /// One per cent of the largest net delta that the open orders can bring about, and up to ten per cent more for its
  /// size: 10 % at 20 million USD. Monotone, so that a fill never raises it.
  private func deltaCharge(_ dollars: Int128) -> Int128 {
    let base = Self.share(dollars, risk.delta)
    let limit: Int128 = 20_000_000_000_000
    let slope = dollars >= limit ? dollars / 10 : (dollars * dollars + limit * 10 - 1) / (limit * 10)
    return base + slope
  }

  /// DSR-7: the charge on a net delta of this value.
  @inline(__always)
  private func outageAddOn(on dollars: Int128) -> Int128 { outageRate > 0 ? Self.share(dollars, outageRate) : 0 }

  /// So many millionths of a value that is not negative, rounded up. Nearly always 64 bits are enough, and divided ten times as
  /// fast.
  @inline(__always)
  public static func share(_ value: Int128, _ parts: Int64) -> Int128 {
    let product = value * Int128(parts) + 999_999
    return product >> 64 == 0 ? Int128(UInt64(truncatingIfNeeded: product) / 1_000_000) : product / 1_000_000
  }
}
