// Default management from protocol version 4 (docs/spec/market/clearing/defaults.md): who is in liquidation, and whose turn it is.
//
// A record's stage says what is due. `book` and `auction` get a turn in each round, and the later ones are cured at once:
// `tearUp` after another's default, and the others through their own.

import Ledger
import Primitives

struct StopRules: DefaultRules {
  let access: HouseAccess

  /// A block that waits for a sealed batch can activate the version, and leaves the market under the old rules.
  var areInForce: Bool { read { $0.marks.stopStage != .scenarios } }

  func perform(_ step: DefaultStep) throws(Rejection) {
    switch step {
    case .liquidate:
      payClaims()
      for key in tables.closeOuts.sortedKeys() { tables.closeOuts.remove(key) }
      for key in tables.reliefs.sortedKeys() where tables.reliefs[key]?.until ?? 0 <= totals.timestamp {
        tables.reliefs.remove(key)
      }
    case .review(let account, _): if terms.liquidation.isOn { review(FirmAccount(account, self)) }
    case .payDebts(let uncovered, let gains): payDebts(among: uncovered, from: gains)
    case .takeTurns(let ofPools): takeTurns(ofPools: ofPools)
    case .bid(let offer, let account): try bid(offer, by: account)
    default: try performShared(step)
    }
  }

  func view(of account: AccountIndex) -> LiquidationView? {
    let firm = FirmAccount(account, self)
    guard let record = tables.liquidations[firm.key] else { return nil }
    let cover = firm.isComplete || firm.isOnSale ? firm.cover() : portfolios.cover(account)
    return LiquidationView(
      account: firm.key.id, stage: record.stage, found: record.found, equity: cover.equity,
      maintenance: cover.maintenance, reward: ForcedSale(of: firm, .gradual(turns: record.turns)).offer)
  }

  // MARK: Entry and exit (STOP-3)

  private func review(_ firm: FirmAccount) {
    guard !finish(firm) else { return }
    let (cover, known) = (firm.cover(), tables.liquidations[firm.key])
    var record = known ?? LiquidationRecord(found: house.round)
    if record.stage == .warned, tables.reliefs[firm.key]?.excuses(portfolios.statement(firm.account)) == true {
      // STOP-9: it keeps its time to hedge.
    } else if firm.mustStop(cover) {
      if !record.isUrgent { record.stage = .backstop }
    } else if record.stage == .warned {
      record.confirm(cover, in: house.round, certainBelow: terms.liquidation.certainBelow)
    }
    if record != known { tables.liquidations.put(record, for: firm.key) }
  }

  /// Repays what others paid for the account (CHARGE-5), and ends its liquidation unless it still lacks margin.
  private func finish(_ firm: FirmAccount) -> Bool {
    let record = tables.liquidations[firm.key]
    if let covered = record?.covered, covered > 0, hasRoom(.insurance) {
      let back = min(covered, firm.means)
      moveInLiquidation(back, from: firm.account, to: .insurance)
      if back > 0 { tables.liquidations.update(firm.key) { $0.covered -= back } }
      guard back == covered || firm.isComplete else { return false }
    }
    if let record, record.stage != .debt, isFlat(firm.account), firm.cover().debt > 0 {
      tables.liquidations.update(firm.key) { $0.stage = .debt }
    }
    let share = record?.hasBegun == true ? terms.liquidation.buffer : 1_000_000
    guard !firm.isOnSale, firm.cover(findsStop: false).shortfall(to: share) == 0,
      firm.isComplete || portfolios.cover(firm.account).shortfall(to: share) == 0
    else { return false }
    if tables.isInLiquidation(firm.key) { house.emit(.liquidationEnded(account: firm.key.id)) }
    forgetLiquidation(firm.key)
    tables.poolSales.remove(firm.key)
    return true
  }

  /// STOP-6: whether another's default has left the account in need of a cure.
  private func isHit(_ account: AccountIndex) -> Bool {
    defer { portfolios.leaveCells(of: account) }
    let firm = FirmAccount(account, self)
    var record = tables.liquidations[firm.key] ?? LiquidationRecord(found: house.round)
    guard !record.isUrgent, !Mutant.has(.tornHolderUncured),
      record.stage == .warned ? firm.cover().isBelowMaintenance : firm.mustStop(firm.cover())
    else { return false }
    record.stage = .tearUp
    tables.liquidations.put(record, for: firm.key)
    return true
  }

  /// Those in liquidation, oldest first.
  private var flatAccounts: [AccountIndex] {
    var found: [AccountIndex] = []
    tables.liquidations.forEach { key, _, _ in if let account = find(key.id), isFlat(account) { found.append(account) }
    }
    return found.sorted()
  }

  private func payDebts(among uncovered: [AccountIndex], from steps: StepGains) {
    var gains = steps
    LossSharing(access: access).releaseDeferrals(into: &gains)
    var (debts, hidden): ([LossSharing.Part], [LossSharing.Part]) = ([], [])
    for account in portfolios.debtors(among: uncovered, after: gains) {
      let firm = FirmAccount(account, self)
      // Marks that were in doubt at the activation count as firm, so beside an open step only a new loss is certain.
      let most = firm.isComplete ? .max : read { $0.loss(of: account, in: gains) }
      let missing = min(most, 0 &- portfolios.stepEquity(account))
      let debt = tables.liquidations[firm.key]?.isUrgent == true ? min(firm.cover().debt, missing) : 0
      if missing > debt { hidden.append((account, missing - debt)) }
      guard debt > 0 else { continue }
      announce(isFlat(firm.account) ? .debt : .insolvent, of: firm, reward: 0)
      debts.append((firm.account, debt))
      budget.debts[firm.account] = debt
    }
    var loss = LossSharing(access: access, debts: debts)
    loss.drawOnFunds()
    for payer in loss.charge(gains, deferring: hidden) { _ = isHit(payer) }
    for account in flatAccounts { _ = finish(FirmAccount(account, self)) }
  }

  // MARK: Turns (STOP-5, STOP-8)

  private func takeTurns(ofPools: Bool) {
    for key in tables.poolSales.sortedKeys() where !tables.isInLiquidation(key) {
      if let sale = tables.poolSales[key] { tables.liquidations.put(sale.progress, for: key) }
    }
    var queue = dueTurns(ofPools: ofPools)[...]
    var holders = HolderQueues(access: access)
    while min(budget.cures, budget.fills, budget.cancels) > 0, let (isUrgent, account) = queue.popFirst() {
      guard isUrgent || budget.slices > 0 else { continue }
      turn(of: FirmAccount(account, self), &holders)
      portfolios.leaveCells(of: account)
      for holder in holders.takeClosed() where isHit(holder) && (ofPools || !self[holder].id.isPool) {
        queue.append((true, holder))
      }
    }
  }

  /// Cures by what is missing to the stop level, and then those who have waited longest.
  private func dueTurns(ofPools: Bool) -> [(isUrgent: Bool, account: AccountIndex)] {
    let now = house.round
    var records: [(AccountIndex, LiquidationRecord)] = []
    tables.liquidations.forEach { key, _, record in
      guard key.id.isPool == ofPools, record.stage != .warned, record.isUrgent || record.acted < now || ofPools,
        let account = find(key.id)
      else { return }
      records.append((account, record))
    }
    guard !records.isEmpty else { return [] }
    var isUsable = [Bool](repeating: false, count: read { $0.marks.instruments.count })
    for number in read({ $0.marks.groups.flatMap(\.instruments) }) where house.record(of: number).openInterest > 0 {
      isUsable[number.offset] = house.isUsable(number)
    }
    var (cures, slices): ([(Int128, AccountIndex)], [(Round, AccountIndex)]) = ([], [])
    for (account, record) in records where read({ $0.holdsAny(account, of: isUsable) }) {
      if record.isUrgent || ofPools, case let firm = FirmAccount(account, self), case let cover = firm.cover(),
        record.isUrgent || firm.mustStop(cover)
      {
        cures.append((Int128(cover.equity) - Int128(cover.stop), account))
      } else if record.acted < now {
        slices.append((record.acted, account))
      }
    }
    return cures.sorted { $0 < $1 }.map { (true, $1) } + slices.sorted { $0 < $1 }.map { (false, $1) }
  }

  private func turn(of firm: FirmAccount, _ holders: inout HolderQueues) {
    guard tables.isInLiquidation(firm.key), !finish(firm), var record = tables.liquidations[firm.key] else { return }
    let (cover, isVictim) = (firm.cover(), record.stage == .tearUp && record.covered == 0)
    let isUrgent = firm.mustStop(cover) || isVictim && cover.isBelowMaintenance
    guard !firm.usable.isEmpty, isUrgent || record.acted < house.round && firm.shortfall(cover) > 0 else {
      if record.isUrgent { tables.liquidations.update(firm.key) { $0.stage = .book } }
      return
    }
    budget.cancels -= house.cancelAll(of: firm.account, atMost: .max) ?? 0
    if !record.hasBegun, !firm.isOnSale { totals.liquidations &+= 1 }
    let debt = budget.debts.removeValue(forKey: firm.account) ?? (record.insolventTurns == 0 ? record.covered : 0)
    let (rules, turns) = (terms.liquidation, record.turns)
    record.stage = turns >= rules.bookTurns || cover.shortfall(to: rules.auctionBelow) > 0 ? .auction : .book
    record.acted = house.round
    let waits = firm.isMostlyRestricted || turns >= rules.bookTurns && firm.isUnderUnconfirmedRaise
    let raisesOffer = !isVictim && (turns == 0 || !waits)
    if debt > 0 { record.insolventTurns &+= 1 } else if raisesOffer { record.turns &+= 1 }
    tables.liquidations.put(record, for: firm.key)
    if !isUrgent {
      budget.slices -= 8 + firm.usable.count
      var sale = ForcedSale(of: firm, .gradual(turns: record.turns))
      announce(record.stage, of: firm, reward: sale.offer)
      // The sums for the stop level would be kept up through every trial of the sale.
      portfolios.leaveCells(of: firm.account)
      sale.sellOnBook()
      if turns >= rules.bookTurns + rules.auctionTurns { sale.callBackstop() }
    }
    if isUrgent || firm.mustStop(firm.cover()) {
      cure(firm, debt > 0 ? .debt(debt) : isVictim ? .victim : .stop, &holders)
    }
    _ = finish(FirmAccount(firm.account, self))
  }

  private func cure(_ firm: FirmAccount, _ cause: ForcedSale.Cause, _ holders: inout HolderQueues) {
    budget.cures -= 8 + firm.usable.count
    var sale = ForcedSale(of: firm, cause)
    let owed = firm.cover().debt
    announce(.backstop, of: firm, reward: sale.offer)
    sale.sellOnBook()
    sale.callBackstop()
    // Costs and whole lots can spoil a package, so the third is everything.
    for attempt in 1...3 {
      let cover = firm.cover()
      guard firm.mustClose || firm.mustStop(cover) || cause == .victim && cover.isBelowMaintenance else { break }
      var isAnnounced = false
      for part in sale.sellPackage(isWhole: attempt == 3 || firm.mustClose || cover.equity <= 0) {
        guard case let lots = sale.sellLast(part.lots, of: part.of), lots > 0 else { continue }
        if !isAnnounced { announce(.tearUp, of: firm, reward: 0) }
        isAnnounced = true
        holders.tearUp((lots, part.of), of: firm.account)
      }
      if firm.mustClose { break }
    }
    var costs = LossSharing(access: access, debts: [(firm.account, firm.cover().debt - owed)])
    costs.drawOnFunds()
  }

  /// LIQ-3: the decision with all that is needed to check it.
  private func announce(_ stage: LiquidationStage, of firm: FirmAccount, reward: Amount) {
    let cover = firm.cover()
    let event = LiquidationEvent(
      account: firm.key.id, stage: stage, equity: cover.equity, maintenance: cover.maintenance, reward: reward,
      height: totals.height, prices: prices(of: firm.account))
    house.emit(.liquidation(event))
  }

  /// STOP-7
  private func bid(_ bid: LiquidationBid, by bidder: AccountIndex) throws(Rejection) {
    guard let debtor = find(bid.account), debtor != bidder, let record = tables.liquidations[self[debtor].key],
      record.stage == .auction, !isFlat(debtor)
    else { throw Rejection(.notInLiquidation) }
    guard (1...1_000_000).contains(bid.share) else { throw Rejection(.badQuantity) }
    let owner = self[bidder].owner
    guard budget.bidAttempts[owner, default: 0] < Limits.maxBidsOfOwner else { throw Rejection(.limitReached) }
    budget.bidAttempts[owner, default: 0] += 1
    let firm = FirmAccount(debtor, self)
    guard !firm.usable.isEmpty, isFresh(bidder) else { throw Rejection(.stalePrice) }
    var sale = ForcedSale(of: firm, .gradual(turns: record.turns))
    let (cover, share) = (firm.cover(), min(Int128(bid.share), sale.curingShare))
    guard firm.shortfall(cover) > 0 else { throw Rejection(.notInLiquidation) }
    guard sale.offer >= bid.leastReward else { throw Rejection(.badPrice) }
    let needed = Int128(cover.maintenance) * share / Self.million
    guard portfolios.requirement(bidder).base.excess >= needed || Mutant.has(.bidderUnchecked) else {
      throw Rejection(.insufficientMargin)
    }
    guard budget.bids > 0 else { throw Rejection(.limitReached) }
    budget.bids -= 1
    try sale.transfer(share, to: bidder, leastReward: bid.leastReward)
  }
}

extension LiquidationRecord {
  public var isUrgent: Bool { stage.rawValue >= LiquidationStage.backstop.rawValue }
  var hasBegun: Bool { turns | insolventTurns != 0 }

  /// STOP-3: a warning becomes a liquidation in a later round, or at once if the shortfall is large.
  mutating func confirm(_ cover: Cover, in round: Round, certainBelow: Int64) {
    if cover.shortfall(to: round > found ? 1_000_000 : certainBelow) > 0 { stage = .book }
  }
}
