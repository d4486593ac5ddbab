// COVER-2, GAP-3, GAP-5: the one check that every change to an account's cash or positions has to pass, from version 4.

public import Primitives

/// Include each party before the change. Then make the change, or leave that to the `fills` and `payment` that came with the
/// party, and ask for the `failure`.
public struct SolvencyCheck {
  public enum Role {
    /// It covers its initial margin afterwards. With fills: that margin has allowed for their orders.
    case covered
    /// The same, or its positions are no worse covered. With fills: only the latter.
    case uncovered
    /// DUTY-1: like `covered`, but the money stays with the house, so that GAP-3 does not apply.
    case onDuty
    /// The house closes or empties it. It is not judged, and others may take over its part of the allowance.
    case forced
  }

  public typealias Failure = (account: AccountIndex, code: RejectionCode)

  private struct Party {
    let account: AccountIndex
    let role: Role
    let fills: [Hypothesis]
    let payment: Amount
    let countsPrice: Bool
    /// Nil where the change is only supposed, so that the account still shows it.
    var risk: GapRisk?
    /// Nil there too, and where only the initial margin will do.
    var before: (cover: Cover, stepEquity: Amount)?
  }

  private var parties: [Party] = []
  private var isForced: Bool { parties.contains { $0.role == .forced } }
  private let allowsRaise: Bool
  /// RAISE-3
  private var countsRaise: Bool { allowsRaise && !isForced }

  public init(withRaise: Bool = true) { allowsRaise = withRaise }

  /// `countsPrice`: what is filled has no trusted mark, so the fill's price is part of the step (CHARGE-1).
  public mutating func include(
    _ account: AccountIndex, as role: Role, fills: [Hypothesis] = [], countsPrice: Bool = false, payment: Amount = 0,
    in all: inout Portfolios
  ) {
    guard all.marks.era.checksSolvency, !parties.contains(where: { $0.account == account }) else { return }
    var party = Party(account: account, role: role, fills: fills, payment: payment, countsPrice: countsPrice)
    if fills.isEmpty, all.marks.countsGaps { party.risk = risk(of: account, &all) }
    if fills.isEmpty, role == .uncovered {
      party.before = (all.cover(account).reserving(all.openGain(account)), all.stepEquity(account))
    }
    parties.append(party)
  }

  /// The first party that lacks margin, or else the first that goes beyond an allowance.
  public func failure(in all: inout Portfolios) -> Failure? { marginFailure(in: &all) ?? gapFailure(in: &all) }

  public func marginFailure(in all: inout Portfolios) -> Failure? {
    for party in parties where party.role != .forced {
      let gain = all.openGain(party.account)
      if coversInitial(party, and: max(0, gain), &all) || isNoWorse(party, reserving: gain, &all) { continue }
      return (party.account, gain > 0 && coversInitial(party, and: 0, &all) ? .stalePrice : .insufficientMargin)
    }
    return nil
  }

  /// CHARGE-2: a good price in an open step cannot pay the fee.
  private func isNoWorse(_ party: Party, reserving gain: Amount, _ all: inout Portfolios) -> Bool {
    if let (cover, stepEquity) = party.before {
      return all.cover(party.account).reserving(gain).isNoWorse(than: cover, withRaise: countsRaise)
        && all.stepEquity(party.account) >= min(0, stepEquity)
    }
    guard party.fills.count == 1, let fill = party.fills.first, !all.marks.lots[fill.instrument].isCombo else {
      return false
    }
    let edge = party.countsPrice ? fill.lots &* all.marks.lots[fill.instrument].edge(over: fill.price) : 0
    guard !party.countsPrice || all.marks.cost(of: fill) &+ edge <= max(0, all.stepEquity(party.account)) else {
      return false
    }
    func outcome(findsStop: Bool) -> Cover? {
      let before = all.cover(party.account, findsStop: findsStop).reserving(gain)
      let after = all.cover(party.account, filling: fill, findsStop: findsStop).reserving(gain.saturatingAdding(edge))
      return after.isNoWorse(than: before, withRaise: countsRaise) ? after : nil
    }
    guard let after = outcome(findsStop: false) else { return false }
    return after.equity >= after.maintenance || outcome(findsStop: true) != nil
  }

  private func coversInitial(_ party: Party, and gain: Amount, _ all: inout Portfolios) -> Bool {
    func excess(_ state: Requirement) -> Amount { countsRaise ? state.excess : state.base.excess }
    guard !party.fills.isEmpty else {
      let needed = gain.saturatingAdding(party.payment)
      guard needed == 0 else { return excess(all.requirement(party.account)) >= needed }
      return countsRaise ? all.isCovered(party.account) : all.coversBase(party.account)
    }
    guard party.role == .covered else { return false }
    for var order in party.fills where gain > 0 {
      order.fills = false
      if excess(all.requirement(party.account, with: order)) < gain { return false }
    }
    return true
  }

  public func gapFailure(in all: inout Portfolios) -> Failure? {
    guard all.marks.countsGaps, !Mutant.has(.gapAllowanceIgnored) else { return nil }
    all.recordGapDebts()
    let results = parties.map {
      (party: $0, before: $0.risk ?? risk(of: $0.account, &all), after: risk(of: $0.account, after: $0, &all))
    }
    for (party, before, after) in results where party.role == .covered || party.role == .uncovered {
      if all.marks.era.protectsBystanders, after.isSafer(than: before) { continue }
      for underlying in after.losses.indices where after.debts(underlying).worst > 0 {
        var exposure = all.tables.gaps[underlying]
        var change = GapSums()
        for (other, former, result) in results {
          exposure.replace(all.tables.gaps[all[other.account].id, underlying], by: result.debts(underlying))
          change.replace(former.debts(underlying), by: result.debts(underlying))
        }
        let allowance = Int128(all.gapAllowance(of: underlying))
        let isBarred: GapDirections
        if all.marks.era.protectsBystanders {
          let isFull = exposure.directionsBeyond(allowance)
          let needsRoom = after.directionsNeedingRoom(underlying, since: before)
          isBarred = (fall: isFull.fall && needsRoom.fall, rise: isFull.rise && needsRoom.rise)
        } else {
          isBarred = Self.barredInVersion4(underlying, from: before, to: after, exposure, allowance: allowance)
        }

        // A buyer in a forced sale may take over the seller's part of the exposure.
        let debts = after.debts(underlying)
        let failsOnFall = isBarred.fall && debts.fall > 0 && (change.fall > 0 || !isForced)
        let failsOnRise = isBarred.rise && debts.rise > 0 && (change.rise > 0 || !isForced)
        if failsOnFall || failsOnRise { return (party.account, .insufficientMargin) }
      }
    }
    return nil
  }

  /// The directions that are above the allowance, and in which the party's debt has risen by more than closing may cost (GAP-3).
  private static func barredInVersion4(
    _ underlying: Int, from before: GapRisk, to after: GapRisk, _ exposure: GapSums, allowance: Int128
  ) -> GapDirections {
    var slack = before.closingCost - after.closingCost
    if after.losses[underlying].worst > before.losses[underlying].worst { slack = min(0, slack) }
    let old = before.debts(underlying)
    let new = after.debts(underlying)
    return (
      fall: exposure.fall > allowance && Int128(new.fall - old.fall) > slack,
      rise: exposure.rise > allowance && Int128(new.rise - old.rise) > slack
    )
  }

  private func risk(of account: AccountIndex, after change: Party? = nil, _ all: inout Portfolios) -> GapRisk {
    var equity = all.equity(account) &- (change?.payment ?? 0)
    let fills = change?.fills ?? []
    for fill in fills {
      equity &+=
        isForced ? fill.lots &* all.marks.lots[fill.instrument].edge(over: fill.price) : 0 &- all.marks.cost(of: fill)
    }
    return all.gapRisk(of: account, equity: equity, after: fills)
  }
}

extension Cover {
  /// CHARGE-2: the gain of an open step is no collateral.
  fileprivate func reserving(_ gain: Amount) -> Cover {
    var firm = self
    firm.equity = equity.saturatingAdding(-max(0, gain))
    return firm
  }
}

extension Portfolios {
  /// A shortcut without allocations: `SolvencyCheck` passes if this holds for the one fill of each of so many covered parties.
  public mutating func isClearlySolvent(_ account: AccountIndex, after fill: Hypothesis, parties: Int) -> Bool {
    guard marks.countsGaps else { return true }
    guard openGain(account) <= 0 else { return false }
    var (left, bound) = (
      cash(account) &- marks.cost(of: fill) &- abs(fill.lots) &* marks.lots[fill.instrument].swing, Amount(0)
    )
    for underlying in marks.rates.indices {
      let sums = sums(account, underlying)
      (left, bound) = (left &+ sums.value, joining(bound, sums.gapBound))
    }
    return bound <= left || hasGapRoom(account, equity: left, parties: parties)
  }

  /// The exact losses decide, so that every node records gap debts at the same moments.
  @inline(never) private mutating func hasGapRoom(_ account: AccountIndex, equity: Amount, parties: Int) -> Bool {
    let debt = Int128(worstGapLoss(account)) - Int128(equity)
    guard debt > 0 else { return true }
    recordGapDebts()
    for underlying in marks.rates.indices {
      let sum = tables.gaps[underlying]
      if max(sum.fall, sum.rise) > Int128(gapAllowance(of: underlying)) - debt * Int128(parties) { return false }
    }
    return true
  }
}
