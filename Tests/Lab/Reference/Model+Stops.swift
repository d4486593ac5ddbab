// Liquidation: entry and exit, turns and tear-ups (STOP-3, STOP-5, STOP-6). The work limits of STOP-8 and STOP-15 are not modelled.

import Clearing
import Primitives

extension Liquidation {
  /// It waits for a cure. The stage `tearUp` says that another's default caused that.
  var isUrgent: Bool { ![.warned, .book, .auction].contains(stage) }
}

/// STOP-6: a block's tear-ups go on in each queue where the last one stopped.
struct Queues {
  /// The positions by which the queues are ordered.
  var positions: [AccountID: [InstrumentID: Position]] = [:]
  /// By instrument and sign, over all three passes.
  var asked: [InstrumentID: [Int64: Int]] = [:]
  /// The holders that have lost lots in this turn.
  var closed: Set<AccountID> = []
  /// STOP-16: the signed lots that they have lost in it.
  var lost: [AccountID: Lots] = [:]
  /// WATCH-4: whether each account lacked margin before its latest loss of lots.
  var wasInBreach: [AccountID: Bool] = [:]
  /// STOP-16: the holders that have been repaired in this block.
  var repaired: Set<AccountID> = []
}

extension Model {
  private var rules: LiquidationParameters { inForce.liquidation }

  func isFlat(_ id: AccountID) -> Bool { state.positions[id]?.isEmpty ?? true }

  private func entry(_ id: AccountID) -> Liquidation {
    // WATCH-4: a warning in a block without prices counts from the next round.
    let round = currentRound + (earlierPrices == nil ? 0 : 1)
    return state.liquidations[id] ?? Liquidation(found: round, acted: currentRound)
  }

  // MARK: STOP-3

  mutating func review(_ id: AccountID) {
    guard rules.isOn, !finish(firm(id)) else { return }
    var entry = entry(id)
    let (cover, share) = (cover(firm(id)), earlierPrices ?? currentRound > entry.found ? 1_000_000 : rules.certainBelow)
    if cover.isBelowStop, !entry.isUrgent { entry.stage = .backstop }
    if entry.stage == .warned, cover.shortfall(to: share) > 0 {
      let isConfirmed = self.cover(outsideGraces(firm(id))).shortfall(to: share) > 0
      if isConfirmed { entry.stage = .book } else { reach(.warningKeptInGrace) }
    }
    state.liquidations[id] = entry
  }

  /// CHARGE-5, and the end of the liquidation unless margin is still missing.
  mutating func finish(_ firm: Firm) -> Bool {
    let (id, entry) = (firm.id, entry(firm.id))
    if entry.covered > 0, hasRoom(SystemAccount.insurance.id) {
      let back = min(Int128(entry.covered), means(firm))
      pay(back, from: id, to: SystemAccount.insurance.id)
      state.recovered += back
      state.liquidations[id]?.covered -= Int64(back)
      guard back == entry.covered || firm.isComplete && firm.lockedGain == 0 else { return false }
    }
    if isFlat(id), cover(firm).debt > 0 { state.liquidations[id]?.stage = .debt }
    let share = entry.turns > 0 || entry.insolventTurns > 0 ? rules.buffer : 1_000_000
    guard cover(firm).shortfall(to: share) == 0, cover(held(by: id)).shortfall(to: share) == 0 else { return false }
    if entry.stage != .warned { state.emit(.liquidationEnded(account: id)) }
    setOffDebt(of: id)
    state.liquidations[id] = nil
    return true
  }

  /// STOP-6: whether a tear-up or a charge has left it in need of a cure.
  mutating func isHit(_ id: AccountID, wasInBreach: Bool) -> Bool {
    let (entry, cover) = (entry(id), cover(firm(id)))
    let lacksMargin = entry.stage == .warned && !wasInBreach && self.cover(outsideGraces(firm(id))).isBelowMaintenance
    guard !entry.isUrgent, cover.isBelowStop || lacksMargin else { return false }
    state.liquidations[id, default: entry].stage = .tearUp
    return true
  }

  mutating func announce(_ stage: LiquidationStage, _ firm: Firm, reward: Int128 = 0) {
    let cover = cover(firm)
    let event = LiquidationEvent(
      account: firm.id, stage: stage, equity: Int64(clamping: cover.equity),
      maintenance: Int64(clamping: cover.maintenance), reward: Int64(clamping: reward), height: state.height,
      prices: prices(of: firm.id))
    state.emit(.liquidation(event))
  }

  // MARK: STOP-5

  /// Cures first, by what is missing to the stop level; then repairs from earlier blocks; then whoever has waited longest.
  /// The debtors are the first of the cures, and everybody else has its refund before its turn (CHARGE-8).
  mutating func takeTurns() {
    var due: [(rank: (Int, Int128, Int), id: AccountID)] = []
    for (age, id) in inOrder(state.liquidations.keys).enumerated() where !firm(id).usable.isEmpty {
      let hasBegun = entry(id).turns > 0 || entry(id).insolventTurns > 0 || entry(id).acted > entry(id).found
      let hasHadTurn = hasBegun && entry(id).acted >= currentRound
      if closable(firm(id)).isEmpty || entry(id).isUrgent && hasHadTurn && awaitsSmile(firm(id)) {
        if entry(id).isUrgent { reach(.cureAwaitsSmile) }
      } else if entry(id).isUrgent, case let cover = cover(firm(id)) {
        due.append(((owesWaterfall(id) ? -1 : 0, cover.equity - cover.stop, age), id))
      } else if entry(id).stage != .warned, entry(id).acted < currentRound {
        if outsideGraces(firm(id)).usable.isEmpty {
          reach(.sliceSkippedInGrace)
        } else {
          due.append(((2, Int128(entry(id).acted), age), id))
        }
      }
    }
    for (place, id) in waitingRepairs().enumerated() { due.append(((1, 0, place), id)) }
    var (waiting, queues) = (due.sorted { $0.rank < $1.rank }.map(\.id), Queues())
    while !waiting.isEmpty {
      let id = waiting.removeFirst()
      if !owesWaterfall(id) { payRefunds() }
      (queues.closed, queues.lost) = ([], [:])
      repair(id, &queues)
      let positions = (state.positions[id] ?? [:]).mapValues(\.quantity)
      takeTurn(firm(id), &queues)
      if resumeRepairs(of: id, whoHeld: positions) { waiting.append(id) }
      for holder in inOrder(queues.closed) {
        let needsRepair = noteTearUps(of: queues.lost[holder] ?? [:], from: holder)
        if isHit(holder, wasInBreach: queues.wasInBreach[holder] == true) || needsRepair { waiting.append(holder) }
      }
    }
    finishRefunds()
  }

  private mutating func takeTurn(_ firm: Firm, _ queues: inout Queues) {
    guard entry(firm.id).stage != .warned, !finish(firm) else { return }
    if awaitsSmile(firm), closable(firm).isEmpty { return }
    let (id, old, now) = (firm.id, entry(firm.id), cover(firm))
    let isVictim = old.stage == .tearUp && old.covered == 0
    let isUrgent = now.isBelowStop || isVictim && now.isBelowMaintenance
    let gradual = outsideGraces(firm)
    let isSliceDue = old.acted < currentRound && !gradual.usable.isEmpty && shortfall(gradual) > 0
    guard !firm.usable.isEmpty, isUrgent || isSliceDue else {
      if old.isUrgent { state.liquidations[id]?.stage = .book }
      return
    }
    cancelForLiquidation(id)
    // STOP-11: a debtor's later cures have the limit of the smallest debt.
    let laterDebt = min(1, old.covered)
    let debt = newDebts.removeValue(forKey: id) ?? Int128(old.insolventTurns == 0 ? old.covered : laterDebt)
    var entry = old
    entry.stage = old.turns >= rules.bookTurns || now.shortfall(to: rules.auctionBelow) > 0 ? .auction : .book
    entry.acted = currentRound
    if debt > 0 {
      entry.insolventTurns += 1
    } else if !isVictim, old.turns == 0 || !isMostlyRestricted(firm) {
      entry.turns += 1
    }
    state.liquidations[id] = entry
    if !isUrgent {
      var sale = sale(gradual, .gradual)
      announce(entry.stage, gradual, reward: sale.offer)
      sellOnBook(&sale)
      if old.turns >= rules.bookTurns + rules.auctionTurns { callBackstop(&sale) }
    }
    if isUrgent || cover(firm).isBelowStop { cure(firm, debt > 0 ? .debt(debt) : isVictim ? .victim : .stop, &queues) }
    _ = finish(self.firm(id))
    guard awaitsSmile(self.firm(id)) else { return }
    let left = cover(self.firm(id))
    if left.isBelowStop || isVictim && left.isBelowMaintenance {
      state.liquidations[id]?.stage = isVictim ? .tearUp : .backstop
    }
  }

  private mutating func cure(_ firm: Firm, _ cause: Sale.Cause, _ queues: inout Queues) {
    // STOP-16
    let waiting = (state.tearUps[firm.id] ?? [:]).filter { cause == .victim && !$0.value.former.isEmpty }
    let repair = waiting.min { $0.key < $1.key }
    var sale = sale(firm, cause, costMax: repair.map { max(0, means(firm) / 100 - $0.value.cost) } ?? .max)
    let (owed, isDebtor) = (cover(firm).debt, owesWaterfall(firm.id))
    if outsideGraces(firm).usable != firm.usable { reach(.cureInGrace) }
    if awaitsSmile(firm) { reach(.cureBesideSmile) }
    if case .debt(let debt) = cause, sale.limit > debt { reach(.smallDebtLimit) }
    announce(.backstop, firm, reward: sale.offer)
    sellOnBook(&sale)
    callBackstop(&sale)
    for attempt in isDebtor ? [3] : [1, 2, 3] {
      let now = cover(firm)
      guard isDebtor || now.isBelowStop || cause == .victim && now.isBelowMaintenance else { break }
      // CARRY-5
      let holdsCarriedOption = firm.usable.contains { isCarriedOption($0) && state.position(firm.id, $0).quantity != 0 }
      if holdsCarriedOption, !isDebtor, !now.isBelowStop {
        reach(carry: .victimSpared)
        break
      }
      var isAnnounced = false
      for (id, unsold) in sellPackage(&sale, isWhole: attempt == 3 || now.equity <= 0) {
        guard case let lots = sellLast(unsold, of: id, &sale), lots > 0 else { continue }
        if !isAnnounced { announce(.tearUp, firm) }
        isAnnounced = true
        if isCarriedOption(id) { reach(carry: .optionTornUp) }
        tearUp(lots, of: id, firm.id, &queues)
      }
    }
    if let repair { state.tearUps[firm.id]?[repair.key]?.cost += sale.spent }
    _ = drawOnFunds([(firm.id, cover(firm).debt - owed)])
  }

  // MARK: STOP-6

  /// If the queue runs out, the holders are listed anew.
  mutating func tearUp(_ lots: Quantity, of id: InstrumentID, _ debtor: AccountID, _ queues: inout Queues) {
    guard case let left = askHolders(lots, of: id, debtor, &queues), left > 0 else { return }
    (queues.positions, queues.asked) = (state.positions, [:])
    _ = askHolders(left, of: id, debtor, &queues)
  }

  /// Returns the lots for which the queue had no holder.
  private mutating func askHolders(_ lots: Quantity, of id: InstrumentID, _ debtor: AccountID, _ queues: inout Queues)
    -> Quantity
  {
    let sign = state.position(debtor, id).quantity.signum()
    let sizes = queues.positions.mapValues { -sign * ($0[id]?.quantity ?? 0) }.filter { $0.value > 0 }
    let holders = inOrder(sizes.keys).sorted { sizes[$0, default: 0] > sizes[$1, default: 0] }
    var left = lots
    while left > 0, case let index = queues.asked[id]?[sign] ?? 0, index < 6 * holders.count {
      let (holder, pass) = (holders[index % holders.count], index / holders.count % 3)
      let most = min(left, -sign * state.position(holder, id).quantity)
      var given = pass == 2 ? most : spare(most, of: id, holder, mayRaiseMargin: pass == 1)
      // STOP-16: a holder that has been repaired in this block gives nothing in the second pass.
      if pass == 1, queues.repaired.contains(holder) { given = 0 }
      // STOP-16: whoever could not be repaired now gives nothing in the first three passes.
      if given > 0, index < 3 * holders.count, wouldWait(holder, losing: -sign * given, of: id) {
        given = 0
        reach(.holderAskedLast)
      }
      if given > 0, !queues.closed.contains(holder) { queues.wasInBreach[holder] = isInBreachDuringBacklog(holder) }
      if given > 0, handOver(id, sign * given, from: debtor, to: holder) {
        queues.closed.insert(holder)
        queues.lost[holder, default: [:]][id, default: 0] -= sign * given
        left -= given
      }
      if left > 0 { queues.asked[id, default: [:]][sign] = index + 1 }
    }
    return left
  }

  /// All, a half, a quarter or an eighth of the lots, or none.
  private func spare(_ most: Quantity, of id: InstrumentID, _ holder: AccountID, mayRaiseMargin: Bool) -> Quantity {
    let old = cover(held(by: holder))
    for part: Int64 in [1, 2, 4, 8] {
      guard case let lots = most / part / lot(id) * lot(id), lots > 0 else { break }
      let new = cover(held(by: holder), after: closing(lots, of: id, holder))
      if new.maintenance <= old.maintenance, new.uncovered <= old.uncovered { return lots }
      if mayRaiseMargin, new.collateral == nil ? new.equity >= new.initial : new.uncovered == 0 { return lots }
    }
    return 0
  }
}
