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
  /// So many turns above the stop level are listed at a time.
  private static let slicesListedMax: Int = 64

  /// Where the traders' cures and the untried repairs go on in their indices. Nil if this queue has none of them.
  private var nextCure: SortedSet<DueCure>.Cursor?
  private var nextRepair: SortedSet<UntriedRepair>.Cursor?
  /// The cures that no index holds: those of pools, and the unwindings of earlier versions.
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
    if !ofPools {
      retries = defaults.repairs.listDue(entriesRead: &defaults.budget.entriesRead, in: market)[...]
      if !defaults.repairs.untried.isEmpty { nextRepair = .start }
    }
    guard !candidates.isEmpty || hasSlices || nextRepair != nil || defaults.lostHedges.count > 0 else { return }
    let contracts = ClosableContracts(trading: trading, in: market)
    self.contracts = contracts

    if ofPools {
      sliceWorkFloor = Self.sliceWorkFloorOfPools(workLeft: defaults.budget.slices, in: market)
      listPools(candidates, among: contracts, defaults: defaults, trading: trading, in: &market)
      return
    }
    listCures(candidates, among: contracts, defaults: &defaults, trading: trading, in: &market)
    EarlierRules.listUnwindings(into: &cures, among: contracts, defaults: defaults, in: market)
    guard hasSlices, contracts.allowSlices else { return }
    unlisted = Self.passOver(among: contracts, defaults: &defaults, trading: trading, in: &market)
    listSlices(defaults: defaults, in: market)
  }

  /// Takes the next turn for which the budget has work left. No index may have followed its table since `init`.
  mutating func next(defaults: DefaultManagement, in market: MarketState)
    -> (isCure: Bool, account: AccountIndex)?
  {
    if let cure = defaults.worklists.cures.order.next(at: &nextCure) { return (true, cure.account) }
    if let account = cures.popFirst() { return (true, account) }
    if let repair = defaults.repairs.untried.next(at: &nextRepair) { return (true, repair.holder) }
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
    let changed = defaults.worklists.cures.removeChanged(in: market.currentRound)
    // Accounts that are read in their order lie side by side in memory.
    let accounts = changed?.filter(candidates.contains).sorted() ?? candidates.sorted()
    defaults.budget.entriesRead += changed?.count ?? accounts.count

    var due: [DueCure] = []
    for account in accounts {
      guard let record = defaults.worklists.liquidations[account], contracts.canClosePosition(of: account, in: market)
      else { continue }
      if Self.isCureExhausted(of: account, record, among: contracts, in: market) {
        defaults.worklists.cures.noteExhaustedCure(in: market.currentRound)
        continue
      }
      let cover = FirmAccount(account, trading: trading, defaults: defaults, in: &market).cover(in: &market)
      market.portfolios.leaveCells(of: account)
      due.append(Self.dueCure(of: account, record, cover, in: market))
    }
    defaults.worklists.cures.insert(due)
    nextCure = .start
  }

  /// A pool's book may have closed since its review, which changes the equity that counts. So each is valued anew.
  private mutating func listPools(
    _ pools: Set<AccountIndex>, among contracts: ClosableContracts, defaults: DefaultManagement, trading: Trading,
    in market: inout MarketState
  ) {
    var dueCures: [DueCure] = []
    var dueSlices: [RankedAccount] = []
    for pool in pools {
      guard let record = defaults.worklists.liquidations[pool], contracts.canClosePosition(of: pool, in: market),
        !Self.isCureExhausted(of: pool, record, among: contracts, in: market)
      else { continue }
      let firm = FirmAccount(pool, trading: trading, defaults: defaults, in: &market)
      let cover = firm.cover(in: &market)
      if record.isUrgent || firm.mustStop(cover) {
        dueCures.append(Self.dueCure(of: pool, record, cover, in: market))
      } else if record.acted < market.currentRound, !contracts.awaitsGraces(pool, in: market) {
        dueSlices.append(RankedAccount(rank: record.acted, account: pool))
      }
    }
    cures = dueCures.sorted().map(\.account)[...]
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

  private static func dueCure(
    of account: AccountIndex, _ record: LiquidationRecord, _ cover: Cover, in market: MarketState
  ) -> DueCure {
    let aboveStop = Int128(cover.equity) - Int128(cover.stop)
    return DueCure(aboveStop: aboveStop, isLeading: isCuredFirst(record, in: market), account: account)
  }

  private static func isCuredFirst(_ record: LiquidationRecord, in market: MarketState) -> Bool {
    guard market.era.protectsBystanders else { return false }
    return record.covered > 0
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
