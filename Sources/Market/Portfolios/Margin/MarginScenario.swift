// Names the scenario from which an initial margin comes, so that a screen can explain the figure. No rule depends on it.

public import Primitives

/// The outcome in which an account's positions, with the worst of its open orders filled, lose most in one underlying.
public struct MarginScenario: Hashable, Sendable {
  public enum Volatility: Hashable, Sendable { case lowered, unchanged, raised }

  /// Moves and weights are in 1e-6.
  public enum Kind: Hashable, Sendable {
    /// One of the nine moves of the price, with one of three volatilities (rule 21).
    case move(Int64, Volatility)
    /// An extreme move with raised volatility, of whose loss only the weight counts.
    case tail(Int64, weight: Int64)
    case skew(highStrikesRise: Bool)
    case termStructure(shortExpiriesRise: Bool)
    case dayPasses
    /// Each expiry's forward moves by itself (Z1).
    case basis
    /// Each part of each smile moves by itself (MARGIN-8).
    case smileShapes
    /// A price between two neighbouring moves loses more than either (MARGIN-1). Without a volatility, a day passes too.
    case between(ClosedRange<Int64>, Volatility?)
    /// There are only long options, which cannot lose more than they are worth (MARGIN-4).
    case premiums
  }

  public let kind: Kind
  /// The loss as it counts in the margin, so after the weight of a tail.
  public let loss: Amount
}

extension MarginScenario.Kind {
  /// All slots, with the plainest first, so that a tie names the plainest. A future loses the same at each volatility, and
  /// its scenario should not claim that volatility moves.
  static let slotsByPlainness: [Int] = (0..<Marks.scenarios).sorted { left, right in
    func rank(_ slot: Int) -> (Int, Int) {
      guard slot < ExpiryMarket.firstTail else { return (.max, slot) }
      let quarters = abs(slot / ScenarioSlot.gridLevels - ScenarioSlot.gridMovesEachWay)
      return (2 * quarters + (slot % ScenarioSlot.gridLevels == 1 ? 0 : 1), slot)
    }
    return rank(left) < rank(right)
  }

  /// `range` is the underlying's price range.
  init(slot: Int, range: Int64) {
    let (move, weight) = ExpiryMarket.move(slot, range: range)
    switch slot {
    case ScenarioSlot.tails: self = .tail(move, weight: weight)
    case ScenarioSlot.skew, ScenarioSlot.oppositeSkew: self = .skew(highStrikesRise: slot == ScenarioSlot.skew)
    case ScenarioSlot.shortExpiriesRise: self = .termStructure(shortExpiriesRise: true)
    case ScenarioSlot.shortExpiriesFall: self = .termStructure(shortExpiriesRise: false)
    case ScenarioSlot.tomorrow: self = .dayPasses
    default: self = .move(move, [.lowered, .unchanged, .raised][slot % ScenarioSlot.gridLevels])
    }
  }

  init(_ interval: PriceInterval, range: Int64) {
    let low = ExpiryMarket.move(interval.slots.low, range: range).move
    let high = ExpiryMarket.move(interval.slots.high, range: range).move
    let volatility: MarginScenario.Volatility? =
      switch interval.level {
      case .down: .lowered
      case .unchanged: .unchanged
      case .up: .raised
      case .tomorrow, .fromExpiry, .fromNow: nil
      }
    self = .between(min(low, high)...max(low, high), volatility)
  }
}

extension RiskCells {
  /// Goes through the same outcomes as `PortfolioMargin.margin`, and keeps the worst. It is nil if none of them loses.
  ///
  /// - Parameter margin: The cell's exact margin, which shows whether the floor or the limit for long options has decided.
  mutating func worstScenario(
    of cell: Int, setting margin: CellMargin, range: Int64, shapes: SmileShapeScope, lines: [MarginLine],
    _ marks: inout Marks
  ) -> MarginScenario? {
    var worst: MarginScenario?
    func consider(_ kind: MarginScenario.Kind, loss: Amount) {
      if loss > worst?.loss ?? 0 { worst = MarginScenario(kind: kind, loss: loss) }
    }
    let sums = sums(of: cell, after: nil, &marks)
    if let premiums = sums.premiumsAtRisk, margin.risk == premiums {
      consider(.premiums, loss: Amount(clamping: premiums))
      return worst
    }
    for slot in MarginScenario.Kind.slotsByPlainness {
      consider(MarginScenario.Kind(slot: slot, range: range), loss: lossWithOrders(of: cell, in: slot))
    }
    consider(.basis, loss: sums.term.worst.withOrders)
    consider(.smileShapes, loss: sums.term.shapeLoss(in: shapes).withOrders)
    guard margin.floorAddition > 0 else { return worst }

    // The floor's candidates are the intervals, and after them the moves of single expiries.
    let intervals = PriceInterval.all(expiring: sums.charges.expiriesWithinDay)
    for candidate in 0...intervals.count {
      let lossSoFar = worst?.loss ?? 0
      let loss = floor(of: cell, sums, after: nil, lines: lines, &marks, among: 1 << candidate) {
        $0.withOrders > lossSoFar
      }
      let kind = candidate < intervals.count ? MarginScenario.Kind(intervals[candidate], range: range) : .basis
      consider(kind, loss: loss?.withOrders ?? 0)
    }
    return worst
  }
}

extension Portfolios {
  /// The scenario that sets an account's initial margin in one underlying, whose price range is `range`. It is nil if no
  /// scenario loses.
  public mutating func marginScenario(_ account: AccountIndex, in underlying: Int, range: Int64) -> MarginScenario? {
    let margin = margin(account, in: underlying)
    return cache.worstScenario(
      of: builtEntry(account, underlying), setting: margin, range: range, shapes: smileShapeScope(of: account, .exact),
      lines: marginLines(account, in: underlying), &marks)
  }
}
