// The one check that every change to an account's cash or positions has to pass (COVER-2).
//
// Each party must pass two tests. The first is its margin: afterwards it covers its initial margin or, where its role
// allows that, is no worse covered than before. The second is the gap allowance: where that is full, the change may
// add to the gap debts no more than twice its fees (GAP-3, GAP-6).

public import Primitives

/// What the two sides of a trade pay. A maker's fee is negative for a rebate.
public typealias TradeFees = (taker: Amount, maker: Amount)

/// The check of one change, such as a fill, a transfer or a payment.
///
/// First `include` each party. Then either make the change, or leave it supposed in the `fills` and `payment` that came
/// with the party, and `count` its fees. Finally ask for the `failure`, and roll back a change that was made and has failed.
public struct SolvencyCheck {
  /// What a party must show of its margin.
  public enum Role {
    /// It must cover its initial margin afterwards. If it comes with fills, the caller knows that its margin has allowed
    /// for their orders.
    case covered
    /// It must cover its initial margin afterwards, or be no worse covered. If it comes with fills, only the latter counts.
    case uncovered
    /// It is like `covered`, but pays the fee for a timed duty. A fee always has room in the gap allowance (DUTY-1).
    case onDuty
    /// The house closes or empties it. It is not judged.
    case forced
  }

  public typealias Failure = (account: AccountIndex, code: RejectionCode)

  /// A cover at the marks, with the open gain that its equity includes.
  typealias Standing = (cover: Cover, gain: Amount)

  struct Party {
    let account: AccountIndex
    let role: Role
    /// The fills and the payment that are only supposed.
    let fills: [Hypothesis]
    let payment: Amount
    let countsPrice: Bool
    /// Its gap risk before the change. It is nil for supposed fills, since the account itself then still shows that risk.
    var risk: GapRisk?
    /// How it stood before the change. It is nil for supposed fills too, and where only the initial margin will do.
    var before: (standing: Standing, stepEquity: Amount)?
    /// Its fees, which are negative for a rebate, and the part of them that the house does not pass on as a rebate.
    var feePaid: Amount = 0
    var feeKept: Amount = 0
  }

  private(set) var parties: [Party] = []
  var isForced: Bool { parties.contains { $0.role == .forced } }
  private let allowsRaise: Bool
  /// Whether the initial margin includes its raise. A raise must not hinder a forced sale (RAISE-3).
  var countsRaise: Bool { allowsRaise && !isForced }

  public init(withRaise: Bool = true) { allowsRaise = withRaise }

  /// Adds a party before the change is made. An account that is included twice keeps its first role.
  ///
  /// - Parameter countsPrice: Whether what is filled has no usable price. Only earlier rules allow such a fill, and read this.
  public mutating func include(
    _ account: AccountIndex, as role: Role, fills: [Hypothesis] = [], countsPrice: Bool = false, payment: Amount = 0,
    in all: inout Portfolios
  ) {
    guard all.marks.era.checksSolvency else { return }
    guard !parties.contains(where: { $0.account == account }) else { return }
    var party = Party(account: account, role: role, fills: fills, payment: payment, countsPrice: countsPrice)
    if fills.isEmpty, all.marks.countsGaps { party.risk = all.gapRisk(of: account, equity: all.equity(account)) }
    if fills.isEmpty, role == .uncovered {
      party.before = ((all.cover(account), all.openGain(account)), all.stepEquity(account))
    }
    parties.append(party)
  }

  /// Notes the fees of one trade between included parties. A maker's rebate comes out of the taker's fee, so only the rest
  /// of that fee makes room in the gap allowance (GAP-6).
  public mutating func count(_ fees: TradeFees, taker: AccountIndex, maker: AccountIndex? = nil) {
    for index in parties.indices {
      let isTaker = parties[index].account == taker
      guard isTaker || parties[index].account == maker else { continue }
      let kept = isTaker ? fees.taker.saturatingAdding(min(0, fees.maker)) : max(0, fees.maker)
      parties[index].feePaid = parties[index].feePaid.saturatingAdding(isTaker ? fees.taker : fees.maker)
      parties[index].feeKept = parties[index].feeKept.saturatingAdding(kept)
    }
  }

  /// The first party that lacks margin, or else the first that goes beyond an allowance.
  public func failure(in all: inout Portfolios) -> Failure? { marginFailure(in: &all) ?? gapFailure(in: &all) }

  // MARK: Margin

  /// The first party that lacks margin. The code is `stalePrice` if it fails only because its open gain is no collateral.
  public func marginFailure(in all: inout Portfolios) -> Failure? {
    guard all.marks.era.rules.tradesOnlyOnUsablePrices, !Mutant.has(.closingOnUnusablePrice) else {
      return EarlierRules.marginFailure(of: self, in: &all)
    }
    for party in parties where party.role != .forced {
      let gain = all.openGain(party.account)
      if coversInitial(party, and: max(0, gain), &all) || isNoWorse(party, reserving: gain, &all) { continue }
      return (party.account, gain > 0 && coversInitial(party, and: 0, &all) ? .stalePrice : .insufficientMargin)
    }
    return nil
  }

  /// Whether a party is no worse covered after the change, if its open `gain` is no collateral (CHARGE-2). No change moves that
  /// gain, because nothing trades in an open step.
  private func isNoWorse(_ party: Party, reserving gain: Amount, _ all: inout Portfolios) -> Bool {
    if let (before, stepEquity) = party.before {
      let after = all.cover(party.account).reserving(gain)
      return after.isNoWorse(than: before.cover.reserving(before.gain), withRaise: countsRaise)
        && all.stepEquity(party.account) >= min(0, stepEquity)
    }
    // Among supposed changes, only a single fill of a contract can pass in this way.
    guard party.fills.count == 1, let fill = party.fills.first, !all.marks.lots[fill.instrument].isCombo else {
      return false
    }
    func coverIfNoWorse(findsStop: Bool) -> Cover? {
      let before = all.cover(party.account, findsStop: findsStop).reserving(gain)
      let after = all.cover(party.account, filling: fill, findsStop: findsStop).reserving(gain)
      return after.isNoWorse(than: before, withRaise: countsRaise) ? after : nil
    }
    // The stop level is costly to find, and matters only to an account below its maintenance margin.
    guard let after = coverIfNoWorse(findsStop: false) else { return false }
    return after.equity >= after.maintenance || coverIfNoWorse(findsStop: true) != nil
  }

  /// Whether a party covers its initial margin after the change, with `gain` to spare.
  func coversInitial(_ party: Party, and gain: Amount, _ all: inout Portfolios) -> Bool {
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
      if excess(all.requirement(party.account, with: order)) < gain { return closesDespiteOrders(party, &all) }
    }
    return true
  }

  /// Resting orders do not stop the closing of a position. Their own fills will have to set the gain aside (REDUCE-1).
  private func closesDespiteOrders(_ party: Party, _ all: inout Portfolios) -> Bool {
    guard all.marks.era.prefersExits else { return false }
    guard party.fills.count == 1, let fill = party.fills.first else { return false }
    let held = all.held(party.account, fill.instrument)
    let closes = held.signum() == -fill.lots.signum() && abs(fill.lots) <= abs(held)
    return closes && all.positionsCoverInitial(party.account, beforeAndAfter: fill)
  }

  // MARK: The gap allowance

  /// The first party for which a gap allowance has no room (GAP-3).
  public func gapFailure(in all: inout Portfolios) -> Failure? {
    guard all.marks.countsGaps, !Mutant.has(.gapAllowanceIgnored) else { return nil }
    all.recordGapDebts()
    return firstWithoutGapRoom(in: &all).map { ($0, .insufficientMargin) }
  }

  /// A deposit into a party's account with which the gap allowances would have room for the change (GAP-6). Ask for it
  /// only after a `gapFailure`.
  public func gapDeposit(for account: AccountIndex, in all: inout Portfolios) -> Amount? {
    guard all.marks.era.boundsExposureByFees else { return nil }
    let check = gapCheck(in: &all)
    return check.deposit(for: account, in: all)
  }

  /// The party that has asked for the change, if it was included before its counterparties.
  public var firstJudged: AccountIndex? { parties.first { $0.role != .forced }?.account }

  private func firstWithoutGapRoom(in all: inout Portfolios) -> AccountIndex? {
    guard all.marks.era.boundsExposureByFees else { return EarlierRules.firstWithoutGapRoom(of: self, in: &all) }
    let check = gapCheck(in: &all)
    return check.firstWithoutRoom(in: all)
  }

  private func gapCheck(in all: inout Portfolios) -> GapCheck {
    var changes: [GapCheck.Party] = []
    changes.reserveCapacity(parties.count)
    for party in parties {
      let equity = all.equity(party.account)
      // A change that has been made is in the equity already, with its fees.
      var equityAfter = equity &- party.payment &- (party.fills.isEmpty ? 0 : party.feePaid)
      for fill in party.fills { equityAfter &+= fill.lots &* all.marks.lots[fill.instrument].edge(over: fill.price) }
      changes.append(
        GapCheck.Party(
          account: party.account, canBeRefused: party.role != .forced,
          before: party.risk ?? all.gapRisk(of: party.account, equity: equity),
          after: all.gapRisk(of: party.account, equity: equityAfter, after: party.fills),
          fee: party.role == .onDuty ? party.payment : party.feeKept))
    }
    return GapCheck(parties: changes)
  }
}

extension Cover {
  /// The cover without an open gain, which is no collateral (CHARGE-2). An open loss still counts.
  func reserving(_ gain: Amount) -> Cover {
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
    let shortfall = Int128(worstGapLoss(account)) - Int128(equity)
    let debt = gapDebtMax(shortfall: shortfall)
    guard debt > 0 else { return true }
    recordGapDebts()
    for underlying in marks.rates.indices {
      let sum = tables.gaps[underlying]
      if max(sum.fall, sum.rise) > Int128(gapAllowance(of: underlying)) - debt * Int128(parties) { return false }
    }
    return true
  }

  /// The largest gap debt of an account whose equity is this much below its worst gap loss. It may lack that much in each
  /// direction, and then both count (GAP-1).
  private func gapDebtMax(shortfall: Int128) -> Int128 {
    guard marks.era.boundsExposureByFees else { return shortfall }
    return 2 * shortfall
  }
}
