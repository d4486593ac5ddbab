// The one check that every change to an account's cash or positions has to pass (COVER-2).
//
// Each party must pass two tests. The first is its margin: afterwards it covers its initial margin or, where its role
// allows that, is no worse covered than before. The second is the gap allowance: it may not add to its gap debt where
// the allowance is full, unless the change makes it safer (GAP-3, GAP-5).

public import Primitives

/// The check of one change, such as a fill, a transfer or a payment.
///
/// First `include` each party. Then either make the change, or leave it supposed in the `fills` and `payment` that came
/// with the party. Finally ask for the `failure`, and roll back a change that was made and has failed.
public struct SolvencyCheck {
  /// What a party must show of its margin.
  public enum Role {
    /// It must cover its initial margin afterwards. If it comes with fills, the caller knows that its margin has allowed
    /// for their orders.
    case covered
    /// It must cover its initial margin afterwards, or be no worse covered. If it comes with fills, only the latter counts.
    case uncovered
    /// It is like `covered`, but pays for a timed duty. That money stays with the house, so the gap allowance does not
    /// apply (DUTY-1).
    case onDuty
    /// The house closes or empties it. It is not judged, and others may take over its part of the allowance.
    case forced
  }

  public typealias Failure = (account: AccountIndex, code: RejectionCode)

  private struct Party {
    let account: AccountIndex
    let role: Role
    /// The fills and the payment that are only supposed.
    let fills: [Hypothesis]
    let payment: Amount
    let countsPrice: Bool
    /// Its gap risk before the change. It is nil for supposed fills, since the account itself then still shows that risk.
    var risk: GapRisk?
    /// How it stood before the change. It is nil for supposed fills too, and where only the initial margin will do.
    var before: (cover: Cover, stepEquity: Amount)?
  }

  private var parties: [Party] = []
  private var isForced: Bool { parties.contains { $0.role == .forced } }
  private let allowsRaise: Bool
  /// Whether the initial margin includes its raise. A raise must not hinder a forced sale (RAISE-3).
  private var countsRaise: Bool { allowsRaise && !isForced }

  public init(withRaise: Bool = true) { allowsRaise = withRaise }

  /// Adds a party before the change is made. An account that is included twice keeps its first role.
  ///
  /// - Parameter countsPrice: Whether what is filled has no trusted mark, so that the fill's gain against the mark belongs
  ///   to an open step (CHARGE-1).
  public mutating func include(
    _ account: AccountIndex, as role: Role, fills: [Hypothesis] = [], countsPrice: Bool = false, payment: Amount = 0,
    in all: inout Portfolios
  ) {
    guard all.marks.era.checksSolvency else { return }
    guard !parties.contains(where: { $0.account == account }) else { return }
    var party = Party(account: account, role: role, fills: fills, payment: payment, countsPrice: countsPrice)
    if fills.isEmpty, all.marks.countsGaps { party.risk = risk(of: account, &all) }
    if fills.isEmpty, role == .uncovered {
      party.before = (all.cover(account).reserving(all.openGain(account)), all.stepEquity(account))
    }
    parties.append(party)
  }

  /// The first party that lacks margin, or else the first that goes beyond an allowance.
  public func failure(in all: inout Portfolios) -> Failure? { marginFailure(in: &all) ?? gapFailure(in: &all) }

  // MARK: Margin

  /// The first party that lacks margin. The code is `stalePrice` if it fails only because its open gain is no collateral.
  public func marginFailure(in all: inout Portfolios) -> Failure? {
    for party in parties where party.role != .forced {
      let gain = all.openGain(party.account)
      if coversInitial(party, and: max(0, gain), &all) || isNoWorse(party, reserving: gain, &all) { continue }
      return (party.account, gain > 0 && coversInitial(party, and: 0, &all) ? .stalePrice : .insufficientMargin)
    }
    return nil
  }

  /// Whether a party is no worse covered after the change, if its open `gain` is no collateral (CHARGE-2).
  private func isNoWorse(_ party: Party, reserving gain: Amount, _ all: inout Portfolios) -> Bool {
    if let (cover, stepEquity) = party.before {
      return all.cover(party.account).reserving(gain).isNoWorse(than: cover, withRaise: countsRaise)
        && all.stepEquity(party.account) >= min(0, stepEquity)
    }
    // Among supposed changes, only a single fill of a contract can pass in this way.
    guard party.fills.count == 1, let fill = party.fills.first, !all.marks.lots[fill.instrument].isCombo else {
      return false
    }
    // Without a trusted mark, a good price is an open gain, so it cannot pay the fee.
    let edge = party.countsPrice ? fill.lots &* all.marks.lots[fill.instrument].edge(over: fill.price) : 0
    guard !party.countsPrice || all.marks.cost(of: fill) &+ edge <= max(0, all.stepEquity(party.account)) else {
      return false
    }
    func coverIfNoWorse(findsStop: Bool) -> Cover? {
      let before = all.cover(party.account, findsStop: findsStop).reserving(gain)
      let after = all.cover(party.account, filling: fill, findsStop: findsStop).reserving(gain.saturatingAdding(edge))
      return after.isNoWorse(than: before, withRaise: countsRaise) ? after : nil
    }
    // The stop level is costly to find, and matters only to an account below its maintenance margin.
    guard let after = coverIfNoWorse(findsStop: false) else { return false }
    return after.equity >= after.maintenance || coverIfNoWorse(findsStop: true) != nil
  }

  /// Whether a party covers its initial margin after the change, with `gain` to spare.
  private func coversInitial(_ party: Party, and gain: Amount, _ all: inout Portfolios) -> Bool {
    func excess(_ state: Requirement) -> Amount { countsRaise ? state.excess : state.base.excess }
    guard !party.fills.isEmpty else {
      let needed = gain.saturatingAdding(party.payment)
      guard needed == 0 else { return excess(all.requirement(party.account)) >= needed }
      return countsRaise ? all.isCovered(party.account) : all.coversBase(party.account)
    }
    guard party.role == .covered else { return false }
    // The margin has allowed for the fills as resting orders, but not for setting an open gain aside.
    for var order in party.fills where gain > 0 {
      order.fills = false
      if excess(all.requirement(party.account, with: order)) < gain { return false }
    }
    return true
  }

  // MARK: The gap allowance

  /// The first party that adds to its gap debt in a direction in which the allowance has no room (GAP-3).
  public func gapFailure(in all: inout Portfolios) -> Failure? {
    guard all.marks.countsGaps, !Mutant.has(.gapAllowanceIgnored) else { return nil }
    all.recordGapDebts()
    let results = parties.map {
      (party: $0, before: $0.risk ?? risk(of: $0.account, &all), after: risk(of: $0.account, after: $0, &all))
    }
    for (party, before, after) in results where party.role == .covered || party.role == .uncovered {
      if Self.passesAsSafer(from: before, to: after, in: all.marks.era) { continue }
      for underlying in after.losses.indices where after.debts(underlying).worst > 0 {
        // These are the exposures after the change, and what all its parties together add to them.
        var exposure = all.tables.gaps[underlying]
        var change = GapSums()
        for (other, former, result) in results {
          exposure.replace(all.tables.gaps[all[other.account].id, underlying], by: result.debts(underlying))
          change.replace(former.debts(underlying), by: result.debts(underlying))
        }
        let allowance = Int128(all.gapAllowance(of: underlying))
        let isBarred = Self.barredDirections(
          underlying, from: before, to: after, exposure, allowance: allowance, in: all.marks.era)

        // A buyer in a forced sale may take over the seller's part of the exposure.
        let debts = after.debts(underlying)
        let failsOnFall = isBarred.fall && debts.fall > 0 && (change.fall > 0 || !isForced)
        let failsOnRise = isBarred.rise && debts.rise > 0 && (change.rise > 0 || !isForced)
        if failsOnFall || failsOnRise { return (party.account, .insufficientMargin) }
      }
    }
    return nil
  }

  /// Whether a party passes however full the allowance is, because the change makes it safer. Others may have filled the
  /// allowance, and that must not stop a trader from closing or hedging (GAP-5).
  private static func passesAsSafer(from before: GapRisk, to after: GapRisk, in era: Era) -> Bool {
    guard era.protectsBystanders else { return false }
    return after.isSafer(than: before)
  }

  /// The directions in which a party needs room in an underlying's allowance, and there is none (GAP-3, GAP-5).
  private static func barredDirections(
    _ underlying: Int, from before: GapRisk, to after: GapRisk, _ exposure: GapSums, allowance: Int128, in era: Era
  ) -> GapDirections {
    guard era.protectsBystanders else {
      return EarlierRules.barredDirections(underlying, from: before, to: after, exposure, allowance: allowance)
    }
    let isFull = exposure.directionsBeyond(allowance)
    let needsRoom = after.directionsNeedingRoom(underlying, since: before)
    return (fall: isFull.fall && needsRoom.fall, rise: isFull.rise && needsRoom.rise)
  }

  /// An account's gap risk as it is, or after a party's supposed fills and payment. A forced sale is judged before fees.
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
  /// The cover without an open gain, which is no collateral (CHARGE-2). An open loss still counts.
  fileprivate func reserving(_ gain: Amount) -> Cover {
    var firm = self
    firm.equity = equity.saturatingAdding(-max(0, gain))
    return firm
  }
}

extension Portfolios {
  /// A shortcut for the usual fill, which allocates nothing. If each of so many covered `parties` has one fill, and this
  /// holds for all of them, then a `SolvencyCheck` would pass. Otherwise that check has to decide.
  public mutating func isClearlySolvent(_ account: AccountIndex, after fill: Hypothesis, parties: Int) -> Bool {
    guard marks.countsGaps else { return true }
    guard openGain(account) <= 0 else { return false }
    // The equity after the fill, less the most that the filled lots can lose in a gap.
    var equity = cash(account) &- marks.cost(of: fill) &- abs(fill.lots) &* marks.lots[fill.instrument].swing
    var lossBound: Amount = 0
    for underlying in marks.rates.indices {
      let sums = sums(account, underlying)
      equity &+= sums.value
      lossBound = joining(lossBound, sums.gapBound)
    }
    return lossBound <= equity || hasGapRoom(account, equity: equity, parties: parties)
  }

  /// Whether every allowance would have room if each party added as much gap debt as this account can have.
  ///
  /// The bound differs between nodes, so the exact losses decide here. Every node then records gap debts at the same moments.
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
