// Whose turn it is (STOP-8, STOP-15).
//
// Cures come first: those of debtors, and then the others, each beginning with the account that is furthest below its stop level.
// Next are the repairs that an earlier block had no work left for. The repairs that wait for a price follow, and then the turns above
// the stop level, each beginning with the account that has waited longest.
// The older account wins a tie. Last come the victims of this block's tear-ups.

import Ledger
import Primitives
import Trading

struct TurnQueue {
  private typealias Cure = (rank: Int, aboveStop: Int128, account: AccountIndex)

  /// So many turns above the stop level are listed at a time.
  private static let slicesListedMax: Int = 64

  private var cures: ArraySlice<AccountIndex> = []
  private var retries: ArraySlice<AccountIndex> = []
  private var slices: ArraySlice<AccountIndex> = []
  private var victims: ArraySlice<AccountIndex> = []
  /// Where the listing of the traders' slices goes on. Nil once it has reached the end.
  private var unlisted: RankedAccount?
  /// Nil if nobody can have a cure or a turn above the stop level.
  private var contracts: ClosableContracts?
  /// Turns above the stop level end when the budget's work for them has fallen to this.
  private var sliceWorkFloor: Int = 0

  /// The turns of either the pools or the traders.
  init(ofPools: Bool, defaults: inout DefaultManagement, trading: borrowing Trading, in market: inout MarketState) {
    defaults.indexLiquidations(in: &market)
    if !ofPools, defaults.worklists.slicesPassedOver != nil {
      defaults.worklists.validate(trading: trading, in: &market)
    }
    let candidates = ofPools ? defaults.worklists.liquidations.pools : defaults.worklists.liquidations.cures
    let longestWaiting = defaults.worklists.liquidations.slices.first()
    let hasSlices = !ofPools && longestWaiting?.rank ?? .max < market.currentRound
    let repairs = ofPools ? (untried: [], waiting: []) : defaults.repairs.listDue(in: market)
    retries = repairs.waiting[...]
    guard !candidates.isEmpty || hasSlices || !repairs.untried.isEmpty || defaults.lostHedges.count > 0 else { return }
    let contracts = ClosableContracts(trading: trading, in: market)
    self.contracts = contracts

    if ofPools {
      sliceWorkFloor = Self.sliceWorkFloorOfPools(workLeft: defaults.budget.slices, in: market)
      listPools(candidates, among: contracts, defaults: defaults, trading: trading, in: &market)
      return
    }
    listCures(candidates, among: contracts, defaults: &defaults, trading: trading, in: &market)
    EarlierRules.listUnwindings(into: &cures, among: contracts, defaults: defaults, in: market)
    cures += repairs.untried
    guard hasSlices, contracts.allowSlices else { return }
    unlisted = Self.passOver(among: contracts, defaults: &defaults, trading: trading, in: &market)
    listSlices(defaults: defaults, in: market)
  }

  /// Takes the next turn for which the budget has work left. The index must not have followed the table since `init`.
  mutating func next(defaults: DefaultManagement, in market: MarketState)
    -> (isCure: Bool, account: AccountIndex)?
  {
    if let account = cures.popFirst() { return (true, account) }
    if defaults.budget.retries > 0, let account = retries.popFirst() { return (true, account) }
    if defaults.budget.slices > sliceWorkFloor {
      if slices.isEmpty { listSlices(defaults: defaults, in: market) }
      if let account = slices.popFirst() { return (false, account) }
    }
    return victims.popFirst().map { (true, $0) }
  }

  mutating func append(victim: AccountIndex) { victims.append(victim) }

  /// The pools come last, and would get nothing for as long as the traders use up every block's work. So they may overdraw it by
  /// what they lack of their least share (STOP-15).
  private static func sliceWorkFloorOfPools(workLeft: Int, in market: borrowing MarketState) -> Int {
    guard market.era.protectsBystanders, !Mutant.has(.tradersStarvePools) else { return 0 }
    return min(0, workLeft - DefaultBudget.poolSliceWorkMin)
  }

  // MARK: Listing

  private mutating func listCures(
    _ candidates: Set<AccountIndex>, among contracts: ClosableContracts, defaults: inout DefaultManagement,
    trading: Trading, in market: inout MarketState
  ) {
    guard !candidates.isEmpty else { return }
    defaults.worklists.validate(trading: trading, in: &market)
    var due: [Cure] = []
    for account in candidates {
      guard let record = defaults.worklists.liquidations[account],
        Self.mayAct(on: account, record, among: contracts, in: market)
      else { continue }
      // A deep crash leaves more cures than a block can do, so their figures are kept for the next.
      if defaults.worklists.aboveStop[account] == nil {
        let cover = FirmAccount(account, trading: trading, defaults: defaults, in: &market).cover(in: &market)
        market.portfolios.leaveCells(of: account)
        defaults.worklists.aboveStop[account] = Int128(cover.equity) - Int128(cover.stop)
      }
      due.append((Self.rank(of: record, in: market), defaults.worklists.aboveStop[account] ?? 0, account))
    }
    cures = due.sorted { $0 < $1 }.map(\.account)[...]
  }

  /// A pool's book may have closed since its review, which changes the equity that counts. So each is valued anew.
  private mutating func listPools(
    _ pools: Set<AccountIndex>, among contracts: ClosableContracts, defaults: DefaultManagement, trading: Trading,
    in market: inout MarketState
  ) {
    var dueCures: [Cure] = []
    var dueSlices: [RankedAccount] = []
    for pool in pools {
      guard let record = defaults.worklists.liquidations[pool],
        Self.mayAct(on: pool, record, among: contracts, in: market)
      else { continue }
      let firm = FirmAccount(pool, trading: trading, defaults: defaults, in: &market)
      let cover = firm.cover(in: &market)
      if record.isUrgent || firm.mustStop(cover) {
        dueCures.append((Self.rank(of: record, in: market), Int128(cover.equity) - Int128(cover.stop), pool))
      } else if record.acted < market.currentRound, !contracts.awaitsGraces(pool, in: market) {
        dueSlices.append(RankedAccount(rank: record.acted, account: pool))
      }
    }
    cures = dueCures.sorted { $0 < $1 }.map(\.account)[...]
    slices = dueSlices.sorted().map(\.account)[...]
  }

  /// Lists the next traders that have had no turn in this round, and hold something that such a turn may sell.
  private mutating func listSlices(defaults: DefaultManagement, in market: MarketState) {
    guard let contracts else { return }
    let countMax = Self.slicesListedAtOnce(in: market)
    let now = market.currentRound
    while slices.count < countMax, let bound = unlisted {
      guard let next = defaults.worklists.liquidations.slices.first(from: bound), next.rank < now else {
        unlisted = nil
        return
      }
      unlisted = next.successor
      if contracts.canSellSlice(of: next.account, in: market) { slices.append(next.account) }
    }
  }

  /// A block has work for only a few of the accounts that wait in a crash, so it lists them in portions.
  private static func slicesListedAtOnce(in market: borrowing MarketState) -> Int {
    guard market.era.protectsBystanders else { return .max }
    return slicesListedMax
  }

  /// Returns the place behind the accounts at the head of the queue that have nothing to sell. If they are many, it is remembered,
  /// so that they are read once for each new price and not in every block.
  private static func passOver(
    among contracts: ClosableContracts, defaults: inout DefaultManagement, trading: Trading,
    in market: inout MarketState
  ) -> RankedAccount {
    var bound = defaults.worklists.slicesPassedOver ?? .first
    var passed = 0
    while let next = defaults.worklists.liquidations.slices.first(from: bound),
      !contracts.canSellSlice(of: next.account, in: market)
    {
      bound = next.successor
      passed += 1
    }
    if passed > slicesListedMax {
      defaults.worklists.validate(trading: trading, in: &market)
      defaults.worklists.slicesPassedOver = bound
    }
    return bound
  }

  /// The lower rank is cured first. Debtors lead, so that a winner has its refund before it is judged (CHARGE-8).
  private static func rank(of record: LiquidationRecord, in market: MarketState) -> Int {
    guard market.era.protectsBystanders else { return 1 }
    return record.covered > 0 ? 0 : 1
  }

  private static func mayAct(
    on account: AccountIndex, _ record: LiquidationRecord, among contracts: ClosableContracts, in market: MarketState
  ) -> Bool {
    guard contracts.canClosePosition(of: account, in: market) else { return false }
    return !isCureExhausted(of: account, record, among: contracts, in: market)
  }

  /// Whether a cure has done what it can in this round, and the rest waits for a smile. Another turn would only use up the work of
  /// those that can do more (STOP-12).
  private static func isCureExhausted(
    of account: AccountIndex, _ record: LiquidationRecord, among contracts: ClosableContracts, in market: MarketState
  ) -> Bool {
    guard market.era.protectsBystanders else { return false }
    // A victim's turns are not counted, so only `acted` shows them, and only after the round in which it was found.
    let hasHadTurn = (record.hasBegun || record.acted > record.found) && record.acted >= market.currentRound
    return record.isUrgent && hasHadTurn && contracts.awaitsSmile(account, in: market)
  }
}
