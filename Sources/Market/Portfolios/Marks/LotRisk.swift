// What the margin knows of one lot of an instrument, apart from its gains in the scenarios.
//
// Every margin check reads these small values, so they are kept apart from the large ones in `LotRisks`.

public import Primitives

/// What lots count for in the margin beside their scenarios. It describes one lot on one side, or the sum of many.
public struct LotCharge: Equatable, Sendable {
  /// Hours of expiry are counted modulo this, which keeps their squares small. Expiries within one day stay distinct.
  private static var hourCycle: Int64 { 1_024 }

  /// The number of short lots of options, on which the short-option charge is levied. `LotRisk.init` decides which lots
  /// count, and Portfolios.swift lists what else a change of that charge touches.
  var short: Quantity = 0
  /// The part of the value of long options that is no collateral (Z3).
  public var haircut: Amount = 0
  /// The most that long options lose between two scenarios beyond what they lose in them. See `ValueCurve.sag`.
  var sag: Amount = 0
  /// The number of lots of futures, long or short.
  var futures: Quantity = 0
  /// The number of lots of options that expire within a day, long or short.
  private var expiring: Quantity = 0
  /// The sums over those lots of their hours of expiry, and of the squares. Unlike a set of expiries, sums can be kept
  /// up by adding and subtracting.
  private var hours: Int64 = 0
  private var squaredHours: Int64 = 0

  /// The number of different expiries within a day among the options: 0, 1, or 2 for two or more.
  var expiriesWithinDay: Int {
    guard expiring != 0 else { return 0 }
    // The variance of the hours is zero exactly if all of them are equal.
    let expireTogether = Int128(expiring) * Int128(squaredHours) == Int128(hours) * Int128(hours)
    return expireTogether ? 1 : 2
  }

  /// Makes this the charge of one lot of an option that expires within a day.
  mutating func noteExpiry(at expiry: Timestamp) {
    let hour = expiry / Duration64.hour % Self.hourCycle
    expiring = 1
    hours = hour
    squaredHours = hour * hour
  }

  /// Adds the charge of so many lots, or takes it away if `lots` is negative.
  @inline(__always)
  mutating func add(_ other: LotCharge, times lots: Quantity) {
    short &+= lots &* other.short
    haircut &+= lots &* other.haircut
    sag &+= lots &* other.sag
    futures &+= lots &* other.futures
    guard other.expiring != 0 else { return }
    expiring &+= lots &* other.expiring
    hours &+= lots &* other.hours
    squaredHours &+= lots &* other.squaredHours
  }
}

/// The mark, the delta and the charges of one lot of an instrument.
public struct LotRisk: Sendable {
  let underlying: Int
  let isOption: Bool
  let isCombo: Bool
  /// The number of contracts in one unit of the instrument, which is 1 unless it is a combo.
  var weight: Int64 = 1
  /// The mark of one lot, or zero while it has none.
  var mark: Amount = 0
  /// The funding total of a perpetual. It is zero for all else, also for a combo, which nobody holds.
  var funding: FundingTotal = .zero
  /// The delta, in 1e-6.
  var delta: Int64 = 0
  /// What a contract does when its expiry moves apart from the others. The expiries are called the *term* structure. A
  /// combo has one such part for each expiry, in `LotRisks.parts`.
  var term: TermPart
  /// The charges of a long lot and of a short lot.
  public var bought: LotCharge = LotCharge()
  var sold: LotCharge = LotCharge()
  /// The most that a lot's value changes, in either direction, in any gap (GAP-1).
  var swing: Amount = 0

  /// The risk of an instrument that has no prices yet. The charges of a combo come from its legs when it is marked.
  init(_ id: InstrumentID) {
    underlying = Int(id.underlying)
    isOption = id.kind?.isOption == true
    isCombo = id.isCombo
    term = TermPart(expiry: id.expiry)
    if isOption {
      sold.short = 1
    } else if !isCombo {
      bought.futures = 1
      sold.futures = 1
    }
  }

  func charge(_ side: Side) -> LotCharge { side == .buy ? bought : sold }

  /// The *edge* is what a lot is worth above an order's price. A buyer gains it by the fill, and a seller loses it.
  public func edge(over price: Price) -> Amount { mark &- price / Limits.pricePerLot }

  /// The mark at which positions are valued (PERP-3).
  var bookedMark: BookedPrice { funding.book(mark) }

  /// What signed lots add to an account's equity. An option's premium has left the cash already, but nobody pays for a
  /// future, so the value `paid` at which it was entered is subtracted here.
  func value(of lots: Quantity, paid: Amount) -> Amount { isOption ? lots &* mark : bookedMark.value(of: lots) &- paid }
}
