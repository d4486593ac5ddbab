// The formulas of the initial and the maintenance margin (rules 22 and 23).
//
// Purpose. The *initial margin* is the equity that an account needs to add risk or to withdraw, and the lower
// *maintenance margin* is what it needs to avoid a margin call. Each is the worst scenario loss, or a share of it, plus
// *charges* for what the scenarios miss. This file turns the sums over one cell into both. It sums nothing itself.
//
// Example. An account is long one future at 100,000. Its worst scenario loses 18,000, and its delta charge is 1,000
// with a slope of 50, so its initial margin is 19,050. Its maintenance margin is 80 % of the loss and half of the
// charge, which is 14,925.
//
// Changing a charge. `margin` is the rule, but other code bounds it or repeats it. A bound that falls below the rule
// lets an order pass or an account go unchecked, on some nodes and not on others. The overview in Portfolios.swift
// lists those places, for the example of the short-option charge.

public import Primitives

/// The index and the margin rates in force for one underlying.
public struct MarginRates: Equatable, Sendable {
  /// The value of a net delta, 20 million USD, at which the concentration slope reaches its full rate of a tenth.
  private static var fullSlopeExposure: Int128 { 20_000_000_000_000 }
  /// No lot needs more than this. Real prices stay far below it, and it leaves room to add an order's edge in 64 bits.
  private static var needMax: Int128 { 1 << 62 }

  let risk: RiskParameters
  /// The index price, or 0 before the first round.
  public let price: Price
  /// The value of one lot at the index.
  public let index: Amount
  /// The fee that an open order reserves for each lot. It is that of a taker without a tier, rounded up (F3).
  public let takerFee: Amount
  /// The rate of the outage add-on, in 1e-6 (DSR-7).
  public let outageRate: Int64
  /// The largest share of an option's premium that its fee may take, in 1e-6 (rule 16).
  let premiumCap: Int64
  /// Whether the network liquidates accounts that lack margin.
  let hasLiquidation: Bool
  /// The share of the maintenance margin at which a liquidation ends (STOP-3). No margin depends on it, but the watch
  /// does.
  let exitLevelPpm: Int64
  /// The most that a gap may leave unpaid in this underlying, or nil if the size of the funds decides that (GAP-2).
  let gapAllowance: Amount?
  /// What a crisis adds to the initial margin, or nil in ordinary times.
  public var raise: MarginRaise?

  public init(of underlying: UnderlyingID, index price: Price, terms: MarketTerms, outageRate: Int64) {
    risk = terms.risk
    self.price = price
    index = price / Limits.pricePerLot
    // The divisor is a million for the rate, times a thousand lots in a contract.
    takerFee = Int64((Int128(price) * Int128(terms.fees.taker) + 999_999_999) / 1_000_000_000)
    self.outageRate = outageRate
    premiumCap = terms.fees.premiumCap
    hasLiquidation = terms.liquidation.isOn
    exitLevelPpm = terms.liquidation.buffer
    gapAllowance = terms.gapAllowance(of: underlying)
  }

  /// The margins of a cell with these sums and this worst loss, before the floor and the limit for long options (rules
  /// 22 and 23). No order or position may add more to the initial margin than `need` says.
  func margin(of sums: CellSums, losing worst: WorstLoss) -> CellMargin {
    // The short-option charge is a share of the index for each option that would be short if all sell orders filled.
    let shortValue = Int128(max(0, sums.charges.short)) * Int128(index)
    let shortCharge = Self.share(shortValue, risk.shortOption)
    // The *exposure* is the value of the largest net delta that the open orders can bring about.
    let largestDelta = max((sums.delta &+ sums.deltaUp).magnitude, (sums.delta &+ sums.deltaDown).magnitude)
    let exposure = Self.share(Int128(largestDelta), index)
    let deltaCharge = deltaCharge(on: exposure)
    // The vega charge is a share of the vega that one expiry offsets in another (Z2).
    let vegaCharge = Self.share(Int128(sums.term.offsetVega), risk.vega)

    let initialRisk = Int128(worst.withOrders) + shortCharge + deltaCharge + vegaCharge
    let maintenanceRisk =
      maintenance(for: worst) + Self.share(shortCharge, risk.maintenanceShortOption) + Self.half(deltaCharge)
      + Self.half(vegaCharge)
    var margin = CellMargin(
      value: Int128(sums.value), risk: initialRisk, haircut: Int128(sums.charges.haircut),
      fees: Int128(sums.orderLots) * Int128(takerFee), maintenance: maintenanceRisk,
      outageAddOn: outageAddOn(on: exposure))

    guard let raise else { return margin }
    margin.announcedRaise = raise.announced(
      loss: Int128(max(0, worst.withOrders)) + Int128(sums.orderGain), short: shortValue, exposure: exposure,
      offsetVega: Int128(sums.term.offsetVega))
    margin.apply(raise, to: sums)
    return margin
  }

  /// The share of the positions' worst loss that the maintenance margin covers.
  func maintenance(for loss: WorstLoss) -> Int128 { Self.share(Int128(max(0, loss.positions)), risk.maintenance) }

  /// The most that one lot at the mark can add to the initial margin and the outage add-on of any cell. `loss` is its
  /// largest loss, and `vega` the sum of its vegas without their signs.
  ///
  /// Orders are accepted on this bound alone (INV-12), so each charge in `margin` needs a term here that is never
  /// smaller than what the lot can add to it.
  func need(of lot: LotRisk, _ side: Side, loss: Int128, vega: Int128) -> Int64 {
    // The concentration slope is steepest just below its full rate, at a fifth of each further dollar. Two more units
    // cover the rounding.
    let exposure = Self.share(Int128(lot.delta.magnitude), index)
    let deltaCharge = Self.share(exposure, risk.delta) + exposure / 5 + 2 + outageAddOn(on: exposure)
    let charge = lot.charge(side)
    let shortValue = Int128(charge.short) * Int128(index)
    let optionCharges = Int128(charge.haircut) + Self.share(shortValue, risk.shortOption)
    let fee = Int128(lot.weight) * Int128(takerFee)

    var need = loss + deltaCharge + optionCharges + fee + Self.share(vega, risk.vega)
    if let raise {
      let announced = raise.announced(loss: loss, short: shortValue, exposure: exposure, offsetVega: vega)
      need += raise.total(on: need, announced: announced)
    }
    return Int64(clamping: min(Self.needMax, need))
  }

  /// The delta charge is a fixed share of the exposure, 1 % by default, plus the *concentration slope*. The slope's
  /// rate grows in proportion to the exposure, up to a tenth. The charge never falls as the exposure grows, so the fill
  /// of an open order never raises it.
  private func deltaCharge(on exposure: Int128) -> Int128 {
    let base = Self.share(exposure, risk.delta)
    let full = Self.fullSlopeExposure
    let slope = exposure >= full ? exposure / 10 : (exposure * exposure + full * 10 - 1) / (full * 10)
    return base + slope
  }

  /// The outage add-on is levied on the same exposure as the delta charge (DSR-7).
  @inline(__always)
  private func outageAddOn(on exposure: Int128) -> Int128 { outageRate > 0 ? Self.share(exposure, outageRate) : 0 }

  /// Half of a charge, rounded up.
  @inline(__always) private static func half(_ charge: Int128) -> Int128 { (charge + 1) >> 1 }

  /// So many millionths of a value that is not negative, rounded up.
  @inline(__always)
  public static func share(_ value: Int128, _ parts: Int64) -> Int128 {
    let product = value * Int128(parts) + 999_999
    // The product nearly always fits in 64 bits, where a division is ten times as fast.
    return product >> 64 == 0 ? Int128(UInt64(truncatingIfNeeded: product) / 1_000_000) : product / 1_000_000
  }
}
