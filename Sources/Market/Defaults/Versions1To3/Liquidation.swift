// Liquidation (STAGE-1 to STAGE-9): who is in it, when the house may act, and which stage it is at.
//
// The house acts at the beginning of a block, on the prices that the block before ended with: they stand in a certified
// state, so everybody can check the decision afterwards. Work in one block is bounded by `Limits.maxLiquidation...`.

import Ledger
import Primitives

/// What liquidation may still do in the open block.
struct LiquidationWork {
  var turns = Limits.maxLiquidationTurns
  var cancels = Limits.maxLiquidationCancels
  var tearUps = Limits.maxTearUps
  /// Accounts of the backstop whose prices are fresh, with their limits; nil until they are needed.
  var backstop: [(account: AccountIndex, limit: Amount)]?
}

extension ReleasedRules {
  /// LIQ-1: below the maintenance margin in two rounds, or far below in one, an account is liquidated.
  func review(_ number: AccountIndex, _ state: Requirement) {
    guard terms.liquidation.isOn else { return }
    let key = self[number].key
    let now = house.round
    let record = tables.liquidations[key]
    reviewRelief(number, state)
    if Mutant.has(.liquidationSpreadsToPools), key.id.isPool, record == nil, tables.liquidations.count > 0 {
      var begun = LiquidationRecord(found: now)
      (begun.stage, begun.turns) = (.book, 1)
      tables.liquidations.put(begun, for: key)
    }
    guard state.equity < state.maintenance else {
      if record?.stage == .warned { tables.liquidations.remove(key) }
      // LIQ-9: what others paid for it goes back before anything else can take it from the account.
      if let record, record.covered > 0, isCured(state), house.pricesPermit(.irreversible, account: number) {
        end(number, key, state)
      }
      return
    }
    let waits = hasTimeToHedge(number, state)
    let certain = !waits && isBelow(state, terms.liquidation.certainBelow)
    guard let record else {
      var record = LiquidationRecord(found: now)
      if certain { record.stage = .book }
      tables.liquidations.put(record, for: key)
      return
    }
    guard record.stage == .warned, !waits, certain || now > record.found else { return }
    tables.liquidations.update(key) { $0.stage = .book }
  }

  func isBelow(_ state: Requirement, _ share: Int64) -> Bool {
    Int128(state.equity) * Self.million < Int128(state.maintenance) * Int128(share)
  }

  func isCured(_ state: Requirement) -> Bool {
    !state.isOnSale && state.equity >= 0 && !isBelow(state, terms.liquidation.buffer)
  }

  /// One turn for each account in liquidation whose prices are fresh, those that waited longest first.
  func liquidate() {
    guard terms.liquidation.isOn else { return }
    payClaims()
    guard tables.liquidations.count > 0 || tables.poolSales.count > 0 else { return }
    let now = house.round
    var work = LiquidationWork()
    for account in due(now) where work.turns > 0 && house.fills.count < Limits.maxLiquidationFills {
      if awaitsItsBook(account) { continue }
      if tables.poolSales.contains(self[account].key) {
        sell(pool: account, now, &work)
      } else {
        turn(account, now, &work)
      }
    }
  }

  /// DOUBT-6: a book fixes its seats at the end of a block, so its pool has no turn in the block that ends a grace.
  private func awaitsItsBook(_ account: AccountIndex) -> Bool {
    guard self[account].id.isPool, let held = portfolios.holdings(of: account).first else { return false }
    return rules.awaitsOutageGrace && house.wasInGrace(self[held.instrument].id.underlying)
  }

  private func due(_ now: Round) -> [AccountIndex] {
    var waiting: [(acted: Round, account: AccountIndex)] = []
    tables.liquidations.forEach { key, _, record in
      guard record.stage != .warned, record.acted < now, !tables.poolSales.contains(key),
        let number = find(key.id)
      else { return }
      waiting.append((record.acted, number))
    }
    tables.poolSales.forEach { key, _, sale in
      if sale.progress.acted < now, let number = find(key.id) { waiting.append((sale.progress.acted, number)) }
    }
    waiting.sort { $0 < $1 }
    return waiting.map(\.account)
  }

  /// By underlying.
  private var indexes: [PriceStanding?] { rates.indices.map { house.priceStanding(of: FeedKey(UnderlyingID($0))) } }

  /// DOUBT-4: whether a position's mark is in doubt. Never before version 3.
  func holdsPriceInDoubt(_ account: AccountIndex) -> Bool {
    rules.refusesDoubt && positions(of: account).contains { house.priceStanding(of: $0.instrument)?.isInDoubt == true }
  }

  /// DOUBT-4: whether an index is in doubt or in its grace. One that has stopped does not count, since it may never return.
  var isAnyIndexContested: Bool {
    let (now, known) = (totals.timestamp, indexes.compactMap { $0 })
    return known.contains { now - $0.time <= Limits.haltAfter && $0.isContested(at: now, under: rules) }
  }

  /// LIQ-2: whether the house may act on a debtor. Prices that are old or in doubt do not protect it as long as more
  /// equity is missing than what it holds on them loses in its worst scenario; an index has to be fresh. A mark in
  /// doubt can be further off than any scenario, so DOUBT-4 also credits such a position with what it may be off by.
  func isCertain(_ account: AccountIndex) -> Bool {
    guard !isFlat(account) else { return true }
    let isFresh = indexes.map(mayAct)
    var isPriced = false
    var credit: Int128 = 0
    // By underlying, and in one scenario after the other: what is hedged loses little in any of them.
    var changes: [[Int128]] = isFresh.map { _ in [] }
    for held in positions(of: account) {
      let (number, lots, underlying) = (held.instrument, held.quantity, self[held.instrument].underlying)
      if house.record(of: number).state.hasExpired { return false }
      let standing = house.priceStanding(of: number)
      if isFresh[underlying] {
        isPriced = true
        if mayAct(on: standing) { continue }
      }
      if rules.refusesDoubt, standing?.isInDoubt == true {
        credit += Int128(lots.magnitude) * (isFresh[underlying] ? errorPerLot(number) : house.notionalPerLot(number))
      }
      if changes[underlying].isEmpty { changes[underlying] = Array(repeating: 0, count: Marks.scenarios) }
      for slot in 0..<Marks.scenarios {
        changes[underlying][slot] += Int128(lots) * Int128(change(of: number, in: slot))
      }
    }
    guard isPriced, changes.contains(where: { !$0.isEmpty }) else { return isPriced }
    let state = portfolios.requirement(account)
    // Others pay only for a debt that is certain.
    if state.equity < 0, Int128(state.equity) + credit >= 0 { return false }
    var missing = Int128(state.maintenance) - Int128(state.equity) - credit
    for (underlying, changes) in changes.enumerated() {
      guard let worst = changes.min() else { continue }
      missing += min(0, worst)
      // Without an index nobody knows what its positions need: what counts is what is missing for the others.
      guard !isFresh[underlying] else { continue }
      missing -= portfolios.margin(account, in: underlying).maintenance
    }
    return missing > 0
  }

  /// DOUBT-4, where only the expiry's feed is in doubt. The notional would let cheap options shield any shortfall.
  private func errorPerLot(_ number: InstrumentIndex) -> Int128 {
    let (id, mark) = (self[number].id, self[number].mark ?? 0)
    let index = rates[self[number].underlying].price
    guard id.kind != .future else { return Int128(abs(mark - index / Limits.pricePerLot)) }
    return Int128(max(mark, (id.kind == .call ? index - id.strike : id.strike - index) / Limits.pricePerLot))
  }

  /// LIQ-1: who was below the margin in rounds that were in doubt, and is not, is none to act on.
  func isSpared(_ account: AccountIndex, _ record: LiquidationRecord, _ state: Requirement) -> Bool {
    record.turns == 0 && record.insolventTurns == 0
      && (state.equity >= state.maintenance || hasTimeToHedge(account, state))
  }

  func turn(_ account: AccountIndex, _ now: Round, _ work: inout LiquidationWork) {
    let key = self[account].key
    // Without room for its orders nothing is added up: many may wait with thousands of them.
    guard let record = tables.liquidations[key], self[account].openOrders <= work.cancels,
      isCertain(account)
    else { return }
    // Orders are no part of it: who has paid in or closed enough since keeps them.
    let state = portfolios.requirement(account)
    let isOver = isCured(state) || isSpared(account, record, state)
    guard isOver || strip(account, &work) else { return }
    work.turns -= min(Limits.maxSliceCandidates, 1 + self[account].holdingCount)
    guard !isOver else { return end(account, key, state) }
    var stage = stage(record, state, flat: isFlat(account))
    if stage == .tearUp, defersTearUp(account, after: record.stage) {
      stage = state.equity < 0 ? .insolvent : .backstop
    }
    tables.liquidations.update(key) {
      $0.stage = stage
      $0.acted = now
      if state.equity < 0 { $0.insolventTurns &+= 1 } else { $0.turns &+= 1 }
    }
    if record.turns == 0, record.insolventTurns == 0 { totals.liquidations &+= 1 }
    beginCloseOutTurn(account)
    house.emit(.liquidation(evidence(account, stage, state)))
    act(account, stage, state, &work)
    let after = portfolios.requirement(account)
    if isCured(after) { end(account, key, after) }
  }

  /// LIQ-3: by the turns so far and what is left of the equity.
  func stage(_ record: LiquidationRecord, _ state: Requirement, flat: Bool) -> LiquidationStage {
    let rules = terms.liquidation
    if flat { return .debt }
    // Whom others have paid for is torn up to the end, also where that takes several turns.
    if state.equity < 0 || record.covered > 0 {
      return Int64(record.insolventTurns) >= rules.lastTurns ? .tearUp : .insolvent
    }
    let turns = Int64(record.turns)
    if turns >= rules.bookTurns + rules.auctionTurns + rules.lastTurns { return .tearUp }
    if turns >= rules.bookTurns + rules.auctionTurns || isBelow(state, rules.backstopBelow) { return .backstop }
    return turns >= rules.bookTurns || isBelow(state, rules.auctionBelow) ? .auction : .book
  }

  private func act(
    _ account: AccountIndex, _ stage: LiquidationStage, _ state: Requirement, _ work: inout LiquidationWork
  ) {
    switch stage {
    case .warned: break
    case .book, .auction: tradeSlices(account)
    case .backstop, .insolvent:
      tradeSlices(account)
      callBackstop(account, &work)
    case .tearUp: tearUp(account, &work)
    case .debt: break
    }
    if isFlat(account), cash(account) < 0 { settleDebt(account, &work) }
  }

  /// STAGE-2: open orders go first. False if the block has no room left for as many.
  private func strip(_ account: AccountIndex, _ work: inout LiquidationWork) -> Bool {
    guard let count = house.cancelAll(of: account, atMost: work.cancels) else { return false }
    work.cancels -= count
    return true
  }

  /// What the waterfall paid comes back as far as there is equity above the buffer.
  private func end(_ account: AccountIndex, _ key: AccountKey, _ state: Requirement) {
    let spare = Int128(state.equity) - Int128(state.maintenance) * Int128(terms.liquidation.buffer) / Self.million
    if let record = tables.liquidations[key], record.covered > 0 {
      let back = min(Int128(record.covered), spare, Int128(max(0, cash(account))))
      moveInLiquidation(Int64(clamping: back), from: account, to: .insurance)
    }
    forgetLiquidation(key)
    house.emit(.liquidationEnded(account: key.id))
  }

  /// LIQ-3, INV-11: the decision with everything that is needed to check it.
  func evidence(_ account: AccountIndex, _ stage: LiquidationStage, _ state: Requirement) -> LiquidationEvent {
    let reward = progress(of: account).map { self.reward(account, $0, state) } ?? 0
    return LiquidationEvent(
      account: self[account].id, stage: stage, equity: state.equity, maintenance: state.maintenance,
      reward: reward, height: house.parentHeight, prices: prices(of: account))
  }
}
