// Bounds on a lot's value at every forward in the price range, and not only in the scenarios (MARGIN-1, MARGIN-2).
//
// An option's value is convex in the forward. It therefore lies below each *chord*, the straight line between two of
// its points, and above each *tangent*. Short positions count with chords and long ones with tangents, so neither is
// ever valued too kindly. Both are straight between two nodes, so a portfolio's bound is lowest at a node, and the
// margin need look nowhere else. PriceInterval.swift defines intervals, nodes and bands.

package import Pricing
public import Primitives

/// A lot's value as a function of its forward. It holds only what is needed to price the contract later.
public struct ValueCurve: Hashable, Sendable {
  /// A strike's total volatilities in Q56: lowered, unchanged and raised as in the grid, and one day later.
  package struct Volatilities: Hashable, Sendable {
    package var down: Int64 = 0
    package var unchanged: Int64 = 0
    package var up: Int64 = 0
    package var tomorrow: Int64 = 0

    package var lowest: Int64 { min(down, tomorrow) }
  }

  /// The kind of an option, or nil for a future.
  package private(set) var kind: OptionKind?
  package private(set) var strike: Price = 0
  /// The forward at the two ends of the price range.
  package private(set) var low: Price = 0
  package private(set) var high: Price = 0
  package private(set) var volatilities: Volatilities = Volatilities()
  /// The weight of the contract's gains when its forward moves by itself, in 1e-6 (Z1).
  private(set) var basisWeight: Int64 = 0
  /// The *sag* bounds how far a lot's value can lie below the chord between two scenarios, today or tomorrow
  /// (MARGIN-2). An account whose equity also covers the sag of its long options needs no node priced. A future has no
  /// sag.
  public private(set) var sag: Amount = 0

  /// The curve of an instrument that has no mark.
  init() {}

  /// `prices` are those of the contract's strike, or nil for a future.
  init(_ id: InstrumentID, _ prices: StrikePrices?, market: borrowing ExpiryMarket) {
    low = market.shocked[ScenarioSlot.lowestAndVolatile]
    high = market.shocked[ScenarioSlot.highestAndVolatile]
    basisWeight = market.basisWeight
    guard let prices else { return }
    kind = id.kind == .put ? .put : .call
    strike = id.strike
    volatilities = prices.volatilities

    // Over a width w, a curve lies at most gamma w² / 8 below its chord. Gamma is at most 0.4 / (F s) at the lowest
    // forward F and the lowered total volatility s, which gives w² / (20 F s). Even a kink lies at most w / 4 below.
    let width = Int128(high - low) / Int128(PriceInterval.count) + 1
    let deviation = (Int128(low) * Int128(volatilities.down)) >> 56
    let bend = width * width / max(20 * deviation, 4 * width)
    // A day lowers the total volatility, and each unit of that costs at most 0.4 times the lesser of forward and
    // strike.
    let volatilityLost = volatilities.unchanged - volatilities.tomorrow
    let decay = ((Int128(min(strike, high)) * Int128(volatilityLost)) >> 56) * 2 / 5
    // A call and its put sag equally, and neither by more than its highest value.
    let highestCall = prices.calls[ScenarioSlot.highestAndVolatile]
    let highestPut = prices.calls[ScenarioSlot.lowestAndVolatile] - (low - strike)
    sag = min(Price(clamping: bend + decay), min(highestCall, highestPut)) / Limits.pricePerLot + 1
  }

  /// Whether this is an option that has no time value left tomorrow.
  var expiresWithinDay: Bool { kind != nil && volatilities.tomorrow == 0 }

  /// What a long and a short lot count for at the nodes of an interval.
  public func band(in interval: PriceInterval) -> ValueBand {
    let steps = PriceInterval.steps
    let volatility = totalVolatilities(at: interval.level)
    let longPricer = pricer(volatility.long)
    let shortPricer = pricer(volatility.short)
    func forward(at node: Int) -> Price {
      self.forward(Int(interval.number) * steps + node, of: PriceInterval.count * steps)
    }

    let prices = InlineArray<9, Price> { node in longPricer.price(at: forward(at: node)) }
    // Each node's tangent, as its heights at the node below and the node above.
    let tangents = InlineArray<9, (low: Price, high: Price)> { node in
      let neighbours = (forward(at: max(0, node - 1)), forward(at: min(steps, node + 1)))
      return longPricer.tangent(at: forward(at: node), ends: neighbours)
    }
    // For each step, how far below its chord the tangents at its two ends meet. MARGIN-1 calls this the step's gap.
    let dips = InlineArray<8, Amount> { step in
      let left = max(0, prices[step] - tangents[step + 1].low)
      let right = max(0, prices[step + 1] - tangents[step].high)
      return Valuation.perLot(Price(Int128(left) * Int128(right) / Int128(max(1, left + right))))
    }

    var band = ValueBand()
    for node in 0...steps {
      let value = Valuation.perLot(prices[node])
      // The first lower bound is the value less the larger dip of the steps beside the node.
      band.long[node] = value - max(dips[max(0, node - 1)], dips[min(steps - 1, node)])

      // The second is the tangent from the neighbour at which the option is cheaper.
      let secondBound = node + steps + 1
      var fromCheaper = prices[node]
      if kind == .call, node > 0 { fromCheaper = tangents[node - 1].high }
      if kind == .put, node < steps { fromCheaper = tangents[node + 1].low }
      band.long[secondBound] = min(value, Valuation.perLot(fromCheaper))

      var shortValue = value
      if volatility.short != volatility.long {
        shortValue = max(value, Valuation.perLot(shortPricer.price(at: forward(at: node))))
      }
      band.short[node] = shortValue
      band.short[secondBound] = shortValue
    }
    return band
  }

  /// The total volatilities at which a long and a short lot are priced. They differ where a level spans a stretch of
  /// time, because each side counts with the moment that is worst for it.
  @inline(__always) private func totalVolatilities(at level: PriceInterval.Level) -> (long: Int64, short: Int64) {
    switch level {
    case .down: (volatilities.down, volatilities.down)
    case .unchanged: (volatilities.unchanged, volatilities.unchanged)
    case .up: (volatilities.up, volatilities.up)
    case .tomorrow: (volatilities.tomorrow, volatilities.tomorrow)
    case .fromExpiry: (volatilities.tomorrow, expiresWithinDay ? 0 : volatilities.unchanged)
    case .fromNow: (volatilities.tomorrow, volatilities.unchanged)
    }
  }

  /// The forward after `step` of `steps` equal steps across the price range.
  package func forward(_ step: Int, of steps: Int) -> Price { low + (high - low) * Int64(step) / Int64(steps) }

  package func pricer(_ totalVolatility: Int64) -> Pricer {
    Pricer(
      kind: kind, strike: strike, lnStrike: kind == nil ? 0 : FixedMath.lnQ56(strike),
      volatility: VolatilityState(total: totalVolatility))
  }

  /// Prices the contract at any forward, for one total volatility. Its prices are for a whole contract.
  package struct Pricer {
    fileprivate let kind: OptionKind?
    fileprivate let strike: Price
    fileprivate let lnStrike: Int64
    fileprivate let volatility: VolatilityState

    package func price(at forward: Price) -> Price {
      guard let kind else { return forward }
      return Black76.price(
        kind, forward: forward, strike: strike, lnForward: FixedMath.lnQ56(forward), lnStrike: lnStrike,
        volatility: volatility)
    }

    /// The heights, at the two forwards `ends`, of the tangent that touches the price at `forward`.
    func tangent(at forward: Price, ends: (Price, Price)) -> (low: Price, high: Price) {
      guard let kind else { return ends }
      return Black76.tangent(kind, at: forward, strike: strike, lnStrike: lnStrike, volatility: volatility, ends: ends)
    }

    /// The ends of a line that stays below the price between two forwards, and does not round to a negative value. A
    /// private book's sheet values long lots with it (MARGIN-6). It is the tangent at the middle, or else the first
    /// that will do as the point moves by eighths towards the end at which the option is cheaper.
    package func support(from low: Price, to high: Price) -> (low: Price, high: Price) {
      for eighths: Int64 in [4, 3, 2, 1, 0] {
        let fromCheaperEnd = (high - low) * eighths / 8
        let line = tangent(at: kind == .put ? high - fromCheaperEnd : low + fromCheaperEnd, ends: (low, high))
        if min(line.low, line.high) >= -Limits.pricePerLot / 2 { return line }
      }
      return (0, 0)
    }
  }
}
