// The gap check of versions 4 and 5. In version 5 a change passed if it made the account safer (GAP-3, GAP-5).

/// A yes or no for each direction of a gap.
typealias GapDirections = (fall: Bool, rise: Bool)

extension EarlierRules {
  /// The first party that adds to its gap debt in a direction in which the allowance has no room (GAP-3).
  static func firstWithoutGapRoom(of check: SolvencyCheck, in all: inout Portfolios) -> AccountIndex? {
    let isForced = check.isForced
    let results = check.parties.map {
      (
        party: $0, before: $0.risk ?? risk(of: $0.account, isForced: isForced, &all),
        after: risk(of: $0.account, after: $0, isForced: isForced, &all)
      )
    }
    for (party, before, after) in results where party.role == .covered || party.role == .uncovered {
      if all.marks.era.protectsBystanders, after.isSafer(than: before) { continue }
      for underlying in after.parts.indices where after.debts(underlying).worst > 0 {
        // These are the exposures after the change, and what all its parties together add to them.
        var exposure = all.tables.gaps[underlying]
        var change = GapSums()
        for (other, former, result) in results {
          exposure.replace(all.tables.gaps[all[other.account].id, underlying], by: result.debts(underlying))
          change.replace(former.debts(underlying), by: result.debts(underlying))
        }
        let allowance = Int128(all.gapAllowance(of: underlying))
        let isBarred = barredDirections(
          underlying, from: before, to: after, exposure, allowance: allowance, in: all.marks.era)

        // A buyer in a forced sale may take over the seller's part of the exposure.
        let debts = after.debts(underlying)
        let failsOnFall = isBarred.fall && debts.fall > 0 && (change.fall > 0 || !isForced)
        let failsOnRise = isBarred.rise && debts.rise > 0 && (change.rise > 0 || !isForced)
        if failsOnFall || failsOnRise { return party.account }
      }
    }
    return nil
  }

  /// The directions in which a party needs room in an underlying's allowance, and there is none (GAP-3, GAP-5).
  private static func barredDirections(
    _ underlying: Int, from before: GapRisk, to after: GapRisk, _ exposure: GapSums, allowance: Int128, in era: Era
  ) -> GapDirections {
    guard era.protectsBystanders else {
      return barredDirections(underlying, from: before, to: after, exposure, allowance: allowance)
    }
    let isFull = exposure.directionsBeyond(allowance)
    let needsRoom = after.directionsNeedingRoom(underlying, since: before)
    return (fall: isFull.fall && needsRoom.fall, rise: isFull.rise && needsRoom.rise)
  }

  /// An account's gap risk as it is, or after a party's supposed fills and payment. A forced sale is judged before fees.
  private static func risk(
    of account: AccountIndex, after change: SolvencyCheck.Party? = nil, isForced: Bool, _ all: inout Portfolios
  ) -> GapRisk {
    var equity = all.equity(account) &- (change?.payment ?? 0)
    let fills = change?.fills ?? []
    for fill in fills {
      equity &+=
        isForced ? fill.lots &* all.marks.lots[fill.instrument].edge(over: fill.price) : 0 &- all.marks.cost(of: fill)
    }
    return all.gapRisk(of: account, equity: equity, after: fills)
  }
}

extension GapSums {
  /// The directions in which the allowance has no room (GAP-5).
  ///
  /// A trade that makes an account safer can turn its debt from one direction to the other, whatever the allowance. The room
  /// that this frees must not be filled and turned again, so both directions together have a limit too.
  fileprivate func directionsBeyond(_ allowance: Int128) -> GapDirections {
    let areBothBeyond = fall + rise > 2 * allowance
    return (fall: fall > allowance || areBothBeyond, rise: rise > allowance || areBothBeyond)
  }
}

extension GapRisk {
  /// A change may cost this percentage of the gap loss that it removes, so that closing and hedging can pay a spread.
  private static var closingCostPercent: Int128 { 3 }

  /// What the worst gap of all underlyings would cost now, with every hedge still in place.
  private var presentLoss: Int128 { parts.reduce(0) { $0 + Int128($1.ladder.present.worst) } }

  /// Whether the account is at least as safe as `before`, so that no allowance stands in its way (GAP-5).
  ///
  /// What it would owe in the worst gap, plus 3 % of its present gap loss, must not have risen.
  fileprivate func isSafer(than before: GapRisk) -> Bool {
    // A change in several underlyings could otherwise move debt from one that has room into one that has none.
    let mayOffset = parts.indices.count { parts[$0].losses != before.parts[$0].losses } <= 1
    var growth: Int128 = 0
    for underlying in parts.indices {
      let change = Int128(debts(underlying).worst) - Int128(before.debts(underlying).worst)
      growth += mayOffset ? change : max(0, change)
    }
    return growth * 100 <= credit(since: before)
  }

  /// The directions in which a change that is not safer needs room: those whose debt has risen, or has not fallen by 3 % of what
  /// the change adds to the present gap loss. Giving up a hedge thus takes back what buying it was allowed to cost (GAP-5).
  fileprivate func directionsNeedingRoom(_ underlying: Int, since before: GapRisk) -> GapDirections {
    let old = before.debts(underlying)
    let new = debts(underlying)
    let changeMax = min(0, credit(since: before))
    return (fall: Int128(new.fall - old.fall) * 100 > changeMax, rise: Int128(new.rise - old.rise) * 100 > changeMax)
  }

  /// What a change may cost for the present gap loss that it removes, in hundredths of a unit. It is negative if that loss has risen.
  private func credit(since before: GapRisk) -> Int128 { (before.presentLoss - presentLoss) * Self.closingCostPercent }
}
