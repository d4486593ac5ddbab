// Moves a smile that admits arbitrage to a nearby one that does not (SURF-3).
//
// The method is cyclic projection: each violated condition is linearised, and the pillars take the shortest step that satisfies
// it. That finds a near smile quickly but need not converge, so its result is checked, and otherwise mixed with a flat smile
// that is known to pass.

import Primitives

extension ArbitrageChecks {
  /// How readily each pillar moves. Prices depend most on the central ones, and the middle one fixes the places of the others.
  private static let mobility: [Int128] = [64, 8, 2, 1, 0, 1, 2, 8, 64]
  /// These two bound the work of a repair.
  private static let projectionsMax: Int = 96
  private static let bisections: Int = 10

  /// A smile without a defect: `smile` itself if it has none.
  ///
  /// The one exception is a calendar defect that only a volatility beyond `Smile.range` would remove, which remains.
  public func repaired(_ smile: Smile) -> Smile {
    guard defect(of: smile) != nil else { return smile }
    let least: (middle: Int64, flat: Int64) = leastVolatilities
    let flat: Smile = Smile { _ in max(smile.middle, least.flat + least.flat / 64) }
    guard defect(of: flat) == nil else { return withoutCalendar.repaired(smile) }
    let projected: Smile = project(lift(smile, to: least.middle + least.middle / 512))
    if Mutant.has(.repairedSurfaceUnchecked) { return projected }
    return defect(of: projected) == nil ? projected : mix(projected, with: flat)
  }

  /// Makes the pillars proportionate, and the middle one at least `least`. A smile that is scaled up to it has the earlier
  /// expiry's standard deviation, so each pillar must also reach that expiry's.
  private func lift(_ smile: Smile, to least: Int64) -> Smile {
    guard let earlier, smile.middle < least else {
      return Self.proportionate(middle: smile.middle) { smile.volatilities[$0] }
    }
    let level: Int64 = min(least, Smile.range.upperBound)
    return Self.proportionate(middle: level) {
      max(smile.volatilities[$0] * level / smile.middle, earlier.smile.volatilities[$0] * level / earlier.smile.middle)
    }
  }

  private static func proportionate(middle: Int64, volatility: (_ pillar: Int) -> Int64) -> Smile {
    let range: ClosedRange<Int64> = proportionate(to: middle)
    return Smile { min(max(volatility($0), range.lowerBound), range.upperBound) }
  }

  /// Goes round the conditions until all hold or the steps are used up.
  private func project(_ start: Smile) -> Smile {
    let conditions: [Condition] = conditions(middle: start.middle)
    var smile: Smile = start
    var (steps, satisfied, next): (Int, Int, Int) = (0, 0, 0)
    while satisfied < conditions.count, steps < Self.projectionsMax {
      let slack: Int128 = slack(of: conditions[next], in: smile)
      if slack < 0 {
        smile = step(smile, towards: conditions[next], slack: slack)
        (steps, satisfied) = (steps + 1, 0)
      } else {
        satisfied += 1
      }
      next = (next + 1) % conditions.count
    }
    return smile
  }

  /// One Newton step on a violated condition, of at most a quarter of the middle volatility at each pillar.
  private func step(_ smile: Smile, towards condition: Condition, slack: Int128) -> Smile {
    // Aiming slightly past the boundary ends the cycle sooner, and covers the places between two conditions.
    let goal: Int128 = condition.defect == .calendar ? Self.one / 512 : Self.one / 64
    let nudge: Int64 = -smile.middle / 1_024
    let gradient: [Int128] = Self.mobility.indices.map { pillar in
      guard Self.mobility[pillar] > 0 else { return 0 }
      // Downwards, unless that would leave the range.
      let sign: Int64 = smile.volatilities[pillar] + nudge < Smile.range.lowerBound ? -1 : 1
      let nudged: Smile = Smile { smile.volatilities[$0] + ($0 == pillar ? sign * nudge : 0) }
      return (self.slack(of: condition, in: nudged) - slack) * Int128(sign)
    }
    let norm: Int128 = zip(Self.mobility, gradient).reduce(0) { $0 + $1.0 * $1.1 * $1.1 }
    guard norm > 0 else { return smile }
    let moves: [Int128] = zip(Self.mobility, gradient).map { $0 * $1 * (goal - slack) * Int128(nudge) / norm }
    let limit: Int128 = Int128(smile.middle / 4)
    let longest: Int128 = moves.reduce(limit) { max($0, abs($1)) }
    return Self.proportionate(middle: smile.middle) { smile.volatilities[$0] + Int64(moves[$0] * limit / longest) }
  }

  /// Bisects the line from a smile with a defect to one without. Only a mixture that passed the checks is returned.
  private func mix(_ failing: Smile, with passing: Smile) -> Smile {
    var (failing, passing): (Smile, Smile) = (failing, passing)
    for _ in 0..<Self.bisections {
      let half: Smile = Smile { (failing.volatilities[$0] + passing.volatilities[$0]) / 2 }
      if defect(of: half) == nil { passing = half } else { failing = half }
    }
    return passing
  }
}
