// What an instrument is worth, now and in the forty scenarios: rules 18 and 21 of the rulebook.

package import Clearing
package import Primitives

/// Underlying and expiry; expiry 0 is the index.
package struct Series: Hashable, Comparable {
  package var underlying: UnderlyingID
  package var expiry: Timestamp = 0

  /// PERP-1
  var isPerpetual: Bool { expiry == (1 << 21) * 3_600_000_000_000 }

  package static func < (a: Self, b: Self) -> Bool { (a.underlying, a.expiry) < (b.underlying, b.expiry) }
}

/// Prices of a completed round.
struct Feed: Equatable {
  var round: Round
  var time: Timestamp
  var marketTime: Timestamp
  var price: Price
  var volatilities: [Int64] = []
  /// Parts per million.
  var confidence: Int64 = 0
}

/// MARK-1: the expected settlement price, the present index, and the weight of what is not fixed yet in parts per million.
package struct Expectation: Equatable {
  var price: Price
  var index: Price
  var exact: Int128

  var open: Int128 { max(50_000, exact) }

  /// Volatility counts by the open weight, so time does by its square.
  func time(_ left: Int64) -> Int64 { Int64(Int128(left) * open * open / 1_000_000_000_000) }
}

/// The terms of a contract, read from its number.
package struct Terms {
  var underlying: UnderlyingID
  package var kind: InstrumentKind
  var expiry: Timestamp
  var strike: Price

  /// Nil where the number is no contract.
  package init?(_ id: InstrumentID) {
    guard let kind = InstrumentKind(rawValue: UInt8(id.raw >> 54 & 3)) else { return nil }
    let hours = id.raw >> 32 & 0x3f_ffff
    let strike = Int64(id.raw & 0xffff_ffff) * 1_000
    guard hours < 1 << 21 || hours == 1 << 21 && kind == .future, strike <= 1_000_000_000_000,
      (kind == .future) == (strike == 0)
    else { return nil }
    underlying = UInt8(id.raw >> 56)
    self.kind = kind
    expiry = Int64(hours) * 3_600_000_000_000
    self.strike = strike
  }

  package var series: Series { Series(underlying: underlying, expiry: expiry) }
}

/// One lot's mark, delta in 1e-6 of a contract, and change of value in each scenario.
package struct Valuation: Sendable {
  package var mark: Int64 = 0
  var delta: Int64 = 0
  var changes: [Int64] = Array(repeating: 0, count: 40)
  /// Z1 and Z2: weighed changes with the forward a quarter of the range down and up, and with a point of volatility more.
  var down: Int64 = 0
  var up: Int64 = 0
  var vega: Int64 = 0
  /// MARGIN-8: the part of its shock that each of the five knots has.
  var knots: [Int128] = [0, 0, 0, 0, 0]
  /// Z3.
  var haircut: Int64 = 0
  /// With a point of volatility more, as it is.
  var point: Int64 = 0
  /// Nil for a combo.
  var curve: LotCurve?
}

/// One round's prices of an expiry, with what all its instruments share.
struct Outlook {
  let forward: Price
  let volatilities: [Int64]
  /// Square roots of the years to expiry, and with a day less.
  let root: Int128
  let rootTomorrow: Int128
  /// g of the volatility shock in units of 2^-32.
  let term: Int128
  /// Z1, in parts per million.
  let basis: Int128
  /// Units of 2^-32: change of a volatility two standard deviations up when the surface tilts, and part of the way to its shock
  /// when expiries move apart, positive for short ones.
  let skew: Int128
  let apart: Int128
  /// Z3, in parts per million.
  let haircut: Int64
  /// Forwards of the scenarios with logarithms and weights.
  var forwards: [(price: Price, ln: Int128, weight: Int64)] = []
  /// The underlying in the scenarios: the same as the forwards, but for MARK-1.
  var spots: [Price] = []
  let nodes: Nodes

  static let year: Int128 = 365 * 24 * 3_600 * 1_000_000_000

  init(_ source: Source, expiry: Timestamp, risk: RiskParameters) {
    let (feed, range, expectation) = (source.feed, source.range, source.expectation)
    forward = expectation?.price ?? feed.price
    volatilities = feed.volatilities
    // PERP-7
    let calendar = Series(underlying: 0, expiry: expiry).isPerpetual ? 0 : max(0, expiry - feed.marketTime)
    let left = expectation?.time(calendar) ?? calendar
    root = Self.rootYears(left)
    rootTomorrow = Self.rootYears(max(0, left - 86_400_000_000_000))
    // g = (30 days / days)^p, in whole hours, at least a day.
    let hours = max(24, left / 3_600_000_000_000)
    let power: Int128 = hours <= 720 ? 30 : 13
    term = (Exact.exp((Exact.ln(720) - Exact.ln(hours)) * power / 100) + (1 << 79)) >> 80
    basis = min(1_000_000, Int128(risk.basis) * (Self.year + 4 * Int128(calendar)) / Self.year)
    let shrinking = (1 << 56) - Int128(Self.total(400_000_000, root))
    skew = (Int128(risk.skew) * max((1 << 56) / 5, shrinking) / 1_000_000) >> 24
    apart = (Int128(risk.term) << 32) * Int128(max(-720, 720 - left / 3_600_000_000_000)) / 720_000_000
    haircut = feed.confidence < 550_000 && calendar <= 1_800_000_000_000 ? 1_000_000 : risk.haircut
    func spot(_ move: Int64) -> Price {
      Int64(Int128(expectation?.index ?? feed.price) * Int128(1_000_000 + move) / 1_000_000)
    }
    func moved(_ move: Int64) -> Price {
      guard let expectation else { return spot(source.movingShare == 0 ? 0 : move) }
      let change = Int128(expectation.index) * Int128(move) * (source.movingShare ?? expectation.open)
      return max(1_000, expectation.price + Int64(change / 1_000_000_000_000))
    }
    func gapped(_ move: Int64) -> Price {
      guard let index = source.gapIndex, expectation == nil, source.movingShare != 0 else { return moved(move) }
      let perLot = Int64((Int128(index) * Int128(move.magnitude) + 500_000_000) / 1_000_000_000)
      return max(1_000, feed.price + (move < 0 ? -perLot : perLot) * 1_000)
    }
    let gaps: [Int64] = [-5, -6, -7, -8, 5, 6, 7, 8]
    nodes = Nodes(low: moved(-range), high: moved(range), gaps: gaps.map { gapped($0 * 1_000_000 / 24) })
    for slot in 0..<40 {
      let (move, weight) = Self.scenario(slot, range: range)
      spots.append(spot(move))
      forwards.append((moved(move), nodes.ln(moved(move)), weight))
    }
  }

  static func rootYears(_ nanoseconds: Int64) -> Int128 {
    guard nanoseconds > 0 else { return 0 }
    let product = UInt128(nanoseconds).multipliedFullWidth(by: UInt128(1) << 112)
    return Exact.squareRoot(Int128(UInt128(year).dividingFullWidth(product).quotient))
  }

  /// Move of the forward and weight of the loss, in 1e-6.
  static func scenario(_ slot: Int, range: Int64) -> (move: Int64, weight: Int64) {
    let tails: [(Int64, Int64)] = [
      (-66, 210), (-33, 420), (50, 277), (100, 139), (200, 69), (300, 46), (400, 35), (500, 28),
    ]
    switch slot {
    case 0..<27: return (Int64(slot / 3 - 4) * range / 4, 1_000_000)
    case 27..<35:
      let (percent, thousandths) = tails[slot - 27]
      return (percent * 10_000, min(1_000_000, thousandths * 1_000 * range / 180_000))
    default: return (0, 1_000_000)
    }
  }

  /// sigma sqrt(t) of a volatility in 1e-9, to the nearest 2^-56.
  static func total(_ volatility: Int64, _ root: Int128) -> Int64 {
    let product = (root >> 32) * Int128(volatility) / 1_000_000_000
    return Int64(clamping: (product + (1 << 23)) >> 24)
  }

  /// Where a strike is, in 1e-4 standard deviations, cut towards zero; nil without time.
  private func place(of strike: Price) -> Int128? {
    let middle = Int128(Self.total(volatilities[4] * 1_000, root))
    guard middle > 0 else { return nil }
    let moneyness = nodes.ln(strike) - nodes.ln(forward)
    let size = (abs(moneyness) >> 16) * 10_000 / (middle << 40)
    return moneyness < 0 ? -size : size
  }

  /// The volatility at a strike in 1e-9, rounded down.
  func volatility(at strike: Price) -> Int64 {
    let places: [Int128] = [-30_000, -20_000, -12_816, -6_745, 0, 6_745, 12_816, 20_000, 30_000]
    guard let place = place(of: strike) else { return 0 }
    return Exact.integerRoot(smoothVariance(at: place, places) * 1_000_000)
  }

  /// SURF-1, in 1e-12. The cubic is written in Hermite's basis.
  private func smoothVariance(at place: Int128, _ places: [Int128]) -> Int128 {
    let variances: [Int128] = volatilities.map { Int128($0) * Int128($0) }
    let widths: [Int128] = (0..<8).map { places[$0 + 1] - places[$0] }
    let secants: [Int128] = (0..<8).map { (variances[$0 + 1] - variances[$0]) * 10_000 / widths[$0] }
    let inner: [Int128] = (1..<8).map { (pillar: Int) -> Int128 in
      let sum: Int128 = widths[pillar] * secants[pillar - 1] + widths[pillar - 1] * secants[pillar]
      return sum / (widths[pillar - 1] + widths[pillar])
    }
    let (first, last): (Int128, Int128) = ((3 * secants[0] - inner[0]) / 2, (3 * secants[7] - inner[6]) / 2)
    let slopes: [Int128] = [first] + inner + [last]
    let variance: Int128
    if let cell = (0..<8).first(where: { places[$0] <= place && place < places[$0 + 1] }) {
      let (left, right): (Int128, Int128) = (place - places[cell], places[cell + 1] - place)
      let ends: Int128 = left * right * (slopes[cell] * right - slopes[cell + 1] * left)
      let rise: Int128 = secants[cell] * left * left * (left + 3 * right)
      variance = variances[cell] + (ends + rise) / (widths[cell] * widths[cell] * 10_000)
    } else {
      let end: Int = place < 0 ? 0 : 8
      variance = variances[end] + max(0, slopes[end] * (place - places[end]) / 10_000)
    }
    return min(max(variance, (variances.min() ?? 0) / 4), 10_000_000_000_000_000)
  }

  /// Phi(d1) and Phi(d2) in units of 2^-80, for a positive total volatility.
  static func odds(moneyness: Int128, total: Int64) -> (gain: Int128, cost: Int128) {
    let s = Int128(total)
    var (whole, rest) = (moneyness / s, moneyness % s)
    if abs(whole) > 64 << 56 { (whole, rest) = (whole.signum() * (64 << 56), 0) }
    let ratio = (whole << 56) + (rest << 56) / s
    return (Exact.normal(ratio + (s << 55)) >> 32, Exact.normal(ratio - (s << 55)) >> 32)
  }

  /// Black-76 in 1e-6 USD, to the nearest; `total` in 2^-56.
  static func black(
    _ kind: InstrumentKind, _ forward: (price: Price, ln: Int128, weight: Int64), _ strike: Price,
    lnStrike: Int128, total: Int64
  ) -> Price {
    let intrinsic = max(0, forward.price - strike)
    var call = intrinsic
    if total > 0 {
      let (gain, cost) = odds(moneyness: forward.ln - lnStrike, total: total)
      call = Int64((Int128(forward.price) * gain - Int128(strike) * cost + (1 << 79)) >> 80)
      call = min(max(call, intrinsic), forward.price)
    }
    return kind == .call ? call : call - forward.price + strike
  }

  /// Nil for an option where there are no volatilities.
  func value(_ terms: Terms) -> Valuation? {
    let values: [Int64]
    var levels: [Int64] = []
    if terms.kind == .future {
      values = forwards.map { Self.perLot($0.price) }
    } else {
      guard volatilities.count == 9 else { return nil }
      (values, levels) = optionValues(terms)
    }
    let mark = values[13]
    let rise = Self.perLot(spots[16]) - Self.perLot(spots[10])
    let delta = rise > 0 ? Int64(Int128(values[16] - values[10]) * 1_000_000 / Int128(rise)) : 0
    var changes: [Int64] = []
    for slot in 0..<40 {
      // Losses are rounded up.
      let product = Int128(values[slot] - mark) * Int128(forwards[slot].weight)
      changes.append(Int64((product < 0 ? product - 999_999 : product) / 1_000_000))
    }
    var result = Valuation(mark: mark, delta: delta, changes: changes)
    result.curve = LotCurve(terms, nodes: nodes, totals: levels, basis: basis)
    func weighed(_ change: Int64) -> Int64 {
      let product = Int128(change) * basis
      return Int64((product < 0 ? product - 999_999 : product) / 1_000_000)
    }
    result.down = weighed(values[10] - mark)
    result.up = weighed(values[16] - mark)
    if terms.kind != .future {
      result.point = valueOfMore(terms) - mark
      result.vega = Int64((Int128(result.point) * term) >> 32)
      result.knots = knots(of: terms.strike)
      result.haircut = (mark * haircut + 999_999) / 1_000_000
    }
    return result
  }

  /// MARGIN-8, from the vega of a whole call.
  private func knots(of strike: Price) -> [Int128] {
    let volatility = volatility(at: strike)
    let prices = [volatility, volatility + 10_000_000].map {
      Self.black(.call, forwards[13], strike, lnStrike: nodes.ln(strike), total: Self.total($0, root))
    }
    let vega = Int128(max(0, prices[1] - prices[0])) * term / (1 << 32)
    let shock = vega * Int128(volatility) * 16 / 100 / 10_000_000 / 1_000
    let places: [Int128] = [-20_000, -6_745, 0, 6_745, 20_000]
    let place = place(of: strike) ?? 0
    // What lies with each knot or a higher one. A knot's own part is the step to the next.
    var fromHere = [shock]
    for (low, high) in zip(places, places.dropFirst()) {
      fromHere.append(place <= low ? 0 : place >= high ? shock : shock * (place - low) / (high - low))
    }
    return zip(fromHere, fromHere.dropFirst() + [0]).map { $0 - $1 }
  }

  /// The mark with one more point of volatility.
  private func valueOfMore(_ terms: Terms) -> Int64 {
    let total = Self.total(volatility(at: terms.strike) + 10_000_000, root)
    return Self.perLot(
      Self.black(terms.kind, forwards[13], terms.strike, lnStrike: nodes.ln(terms.strike), total: total))
  }

  private func optionValues(_ terms: Terms) -> (values: [Int64], levels: [Int64]) {
    let volatility = volatility(at: terms.strike)
    let flat = Self.total(volatility, root)
    let up = max(Int64(clamping: (Int128(flat) * ((2 << 32) + term)) >> 33), Self.total(450_000_000, root))
    let down = Int64((Int128(flat) * max((1 << 32) / 20, (1 << 32) - term * 275 / 1_000)) >> 32)
    let tilt = skew * min(max(place(of: terms.strike) ?? 0, -20_000), 20_000) / 20_000
    func tilted(_ change: Int128) -> Int64 { Int64(clamping: (Int128(flat) * ((1 << 32) + change)) >> 32) }
    func towards(_ shocked: Int64) -> Int64 { flat + Int64((Int128(shocked - flat) * abs(apart)) >> 32) }
    let lnStrike = nodes.ln(terms.strike)
    let values: [Int64] = (0..<40).map { slot in
      let total =
        switch slot {
        case 0..<27: [down, flat, up][slot % 3]
        case 27..<35: up
        case 35: tilted(tilt)
        case 36: tilted(-tilt)
        case 37: towards(apart > 0 ? up : down)
        case 38: towards(apart > 0 ? down : up)
        default: Self.total(volatility, rootTomorrow)
        }
      let price = Self.black(terms.kind, forwards[slot], terms.strike, lnStrike: lnStrike, total: total)
      return Self.perLot(price)
    }
    return (values, [down, flat, up, Self.total(volatility, rootTomorrow)])
  }

  /// To the nearest 0.001 USD.
  static func perLot(_ price: Price) -> Int64 { (price + 500) / 1_000 }
}
