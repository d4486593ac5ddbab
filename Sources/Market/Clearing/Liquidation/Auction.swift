// STAGE-4 and STAGE-5: positions change hands whole, at the mark, for a reward: by bids, and by the accounts of the
// backstop.

import Ledger
import Primitives

extension ClearingHouse {
  /// LIQ-6: what taking all positions pays now. With equity left a share of the maintenance margin that grows with the
  /// turns, never more than the equity; without, the insurance fund's offer (DEFAULT-2).
  func reward(_ debtor: Int32, _ record: LiquidationRecord, _ state: Requirement) -> Amount {
    let rules = terms.liquidation
    let margin = Int128(max(0, state.maintenance))
    if isExcused(debtor, state) { return 0 }
    if state.equity < 0 {
      if self.rules.boundsDefaultCosts { return closeOutTerms(debtor, state).offer }
      let turn = min(Int128(record.insolventTurns), Int128(rules.lastTurns))
      return Int64(clamping: margin * turn / Int128(rules.lastTurns))
    }
    let turn = min(max(0, Int128(record.turns) - Int128(rules.bookTurns)), Int128(rules.auctionTurns))
    let rise = Int128(rules.discountEnd - rules.discountStart) * turn / Int128(rules.auctionTurns)
    let own = Int128(ownMargin(debtor, state))
    return Int64(clamping: min(Int128(state.equity), own * (Int128(rules.discountStart) + rise) / Self.million))
  }

  /// The share of the positions, in parts per million, whose sale cures the account: all of them if it has no equity.
  func curingShare(_ state: Requirement, reward: Amount) -> Int64 {
    guard state.equity >= 0, !state.isOnSale else { return 1_000_000 }
    let goal = Int128(state.maintenance) * Int128(terms.liquidation.buffer) / Self.million
    let (missing, gained) = (goal - Int128(state.equity), goal - Int128(reward))
    guard gained > 0 else { return 1_000_000 }
    return Int64(clamping: min(Self.million, max(1, (missing * Self.million + gained - 1) / gained)))
  }

  /// LIQ-7: a bid takes its share at once if the bidder's margin carries it.
  mutating func bid(_ bid: LiquidationBid, account: Int32) throws(Rejection) {
    guard terms.liquidation.isOn, let debtor = accountNumber(bid.account), debtor != account,
      let record = progress(of: debtor),
      record.stage.rawValue >= LiquidationStage.auction.rawValue, !holdsNothing(debtor)
    else { throw Rejection(.notInLiquidation) }
    guard bid.share > 0, bid.share <= 1_000_000 else { throw Rejection(.badQuantity) }
    let owner = owner(account)
    guard block.countBidAttempt(by: owner) else { throw Rejection(.limitReached) }
    guard isCertain(debtor), isFresh(account) else { throw Rejection(.stalePrice) }
    let state = standing(debtor)
    guard !isCured(state) else { throw Rejection(.notInLiquidation) }
    let whole = reward(debtor, record, state)
    guard whole >= bid.leastReward else { throw Rejection(.badPrice) }
    let share = min(bid.share, curingShare(state, reward: whole))
    try checkBidder(account, state, share)
    guard block.hasBidsLeft, block.hasMovesLeft, mayTakeBack(account) else { throw Rejection(.limitReached) }
    block.spendBid()
    let point = savepoint()
    do throws(Rejection) {
      guard moveShare(share, from: debtor, to: account, roundedUp: true) else { throw Rejection(.tooLarge) }
      // INV-11: whole lots can be all of a hedge and little of what it hedges.
      let taken = Int128(state.maintenance) - Int128(requirement(debtor).maintenance)
      guard taken > 0 else { throw Rejection(.badQuantity) }
      var paid = Int64(clamping: Int128(whole) * taken / Int128(state.maintenance))
      if state.equity < 0 { paid = min(paid, drawable) }
      guard paid >= bid.leastReward else { throw Rejection(.badPrice) }
      pay(paid, to: account, for: debtor, isInsolvent: state.equity < 0)
      guard requirement(account).excess >= 0 else { throw Rejection(.insufficientMargin) }
    } catch {
      takeBack(to: point, of: account)
      throw error
    }
  }

  /// A bidder has the maintenance margin of what it takes free beforehand.
  private mutating func checkBidder(_ account: Int32, _ state: Requirement, _ share: Int64) throws(Rejection) {
    let slot = live.accounts[Int(account)].slot
    guard !tables.accounts.read(slot: slot, { $0.marginCall }) else { throw Rejection(.marginCall) }
    let needed = Int128(max(0, state.maintenance)) * Int128(share) / Self.million
    guard Int128(requirement(account).excess) >= needed else { throw Rejection(.insufficientMargin) }
  }

  /// Moves a share of every position with a fresh price, in whole lots; false if the taker cannot have them: then the caller
  /// undoes it.
  private mutating func moveShare(
    _ share: Int64, from debtor: Int32, to taker: Int32, roundedUp: Bool
  ) -> Bool {
    let positions = closableNow(debtor)
    block.spendMoves(positions.count)
    for number in positions {
      let held = heldLots(debtor, number)
      let part = Int128(held.magnitude) * Int128(share)
      let (whole, lot) = (Int64(part / Self.million), lot(number))
      let lots = roundedUp ? wholeLots((part + 999_999) / Self.million, number, held) : whole - whole % lot
      guard live.accounts[Int(taker)].grossLots + lots <= Limits.maxAccountLots,
        live.accounts[Int(taker)].holdings.count < Limits.maxPositionsPerAccount,
        exchange(number, lots: lots, from: debtor, to: taker)
      else { return false }
    }
    return true
  }

  /// LIQ-6: what the insurance fund still pays for positions in this block.
  private var drawable: Amount {
    let limit = Int128(max(0, cash(.insurance))) * Int128(terms.liquidation.drawShare) / Self.million
    return Int64(clamping: max(0, limit - Int128(block.drawn)))
  }

  /// The account itself pays, or the insurance fund within its limit for one block.
  private mutating func pay(_ amount: Amount, to taker: Int32, for debtor: Int32, isInsolvent: Bool) {
    guard isInsolvent else { return moveInLiquidation(amount, from: debtor, to: taker) }
    let (paid, key) = (min(amount, drawable), accountKey(debtor))
    block.drawn &+= paid
    tables.closeOuts.update(key) { $0.spend(reward: paid) }
    moveInLiquidation(paid, from: number(of: .insurance), to: taker)
  }

  /// Fees, rewards and what goes back: money that no other event names.
  mutating func moveInLiquidation(_ amount: Amount, from: Int32, to: Int32) {
    guard amount > 0 else { return }
    move(amount, from: from, to: to)
    emit(.transfer(from: live.accounts[Int(from)].id, to: live.accounts[Int(to)].id, amount: amount))
  }

  /// Instruments of an account whose positions can change hands once their prices are fresh, ascending.
  func closable(_ account: Int32) -> [Int32] {
    var found: [Int32] = []
    for place in live.accounts[Int(account)].holdings where live.holdings[Int(place)].quantity != 0 {
      let number = live.holdings[Int(place)].instrument
      let state = tables.instruments.read(slot: live.instruments[Int(number)].slot) { $0.state }
      if live.instruments[Int(number)].mark != nil, !state.hasExpired { found.append(number) }
    }
    return found.sorted { live.instruments[Int($0)].id < live.instruments[Int($1)].id }
  }

  private func closableNow(_ account: Int32) -> [Int32] { closable(account).filter { hasFreshPrice($0) } }

  /// `lots` of a position go from one account to another at the mark, without a fee. False if a balance has no room.
  /// `keepsEntry` (P1): their entry value goes along, and the taker pays what futures have gained since, in the place of the
  /// house.
  mutating func exchange(
    _ number: Int32, lots: Quantity, from giver: Int32, to taker: Int32, keepsEntry: Bool = false
  ) -> Bool {
    guard lots > 0, let held = holding(giver, number), held.quantity != 0 else { return true }
    guard hasRoom(giver), hasRoom(taker), hasRoom(self.number(of: .variation)) else { return false }
    let sign = held.quantity.signum()
    let mark = live.instruments[Int(number)].mark ?? 0
    let worth = sign * mark * lots
    let entry = keepsEntry ? Int64(Int128(held.entry) * Int128(lots) / Int128(held.quantity.magnitude)) : worth
    exchange(number, signedLots: sign * lots, entry: entry, from: giver, to: taker)
    return true
  }

  /// The taker gets `lots` with this entry value, and pays for them at the mark. The caller has checked the room.
  mutating func exchange(_ number: Int32, signedLots lots: Quantity, entry: Amount, from giver: Int32, to taker: Int32)
  {
    let instrument: LiveInstrument = live.instruments[Int(number)]
    let (mark, premium): (Amount, Amount) = (instrument.mark ?? 0, lots.signum() * entry)
    move(instrument.kind.isOption ? mark * lots : mark * lots - entry, from: taker, to: giver)
    let interest: Quantity =
      changePosition(giver, number, lots: -lots, premium: premium, instrument.kind)
      + changePosition(taker, number, lots: lots, premium: premium, instrument.kind)
    tables.instruments.update(slot: instrument.slot) { $0.openInterest &+= interest }
    live.accounts[Int(giver)].coveredEpoch = 0
    live.accounts[Int(taker)].coveredEpoch = 0
    emit(
      .positionMoved(
        from: live.accounts[Int(giver)].id, to: live.accounts[Int(taker)].id, instrument: instrument.id,
        quantity: lots, price: mark * Limits.pricePerLot, entry: entry))
  }

  // MARK: Backstop

  /// An account offers to take over positions in liquidation; a limit of zero ends the offer.
  mutating func setBackstop(_ limit: Amount, account: Int32) throws(Rejection) {
    guard limit >= 0, limit <= Limits.maxTransfer else { throw Rejection(.badAmount) }
    let key = AccountKey(live.accounts[Int(account)].id)
    guard limit > 0 else {
      tables.backstops.remove(key)
      return
    }
    if !tables.backstops.contains(key), tables.backstops.count >= Limits.maxBackstops { try makeRoom(for: key) }
    tables.backstops.put(BackstopRecord(limit: limit), for: key)
  }

  /// LIQ-8: an offer costs nothing, so the places are for those with the most cash.
  private mutating func makeRoom(for key: AccountKey) throws(Rejection) {
    var least: (cash: Amount, id: AccountID)?
    tables.backstops.forEach { other, _, _ in
      let offer = (cash: tables.accounts[other]?.cash ?? 0, id: other.id)
      if least.map({ offer < $0 }) ?? true { least = offer }
    }
    guard let least, least.cash < tables.accounts[key]?.cash ?? 0 else { throw Rejection(.limitReached) }
    tables.backstops.remove(AccountKey(least.id))
  }

  /// LIQ-8: each provider takes in proportion to what it can, for the highest reward or what the insurance fund offers.
  /// What does not divide into whole lots goes to the first who can take it.
  mutating func callBackstop(_ debtor: Int32, _ work: inout LiquidationWork) {
    let state = standing(debtor)
    guard !isCured(state), state.maintenance > 0, !isExcused(debtor, state) else { return }
    let backstop = work.backstop ?? self.backstop()
    work.backstop = backstop
    var providers = capacities(of: backstop.filter { $0.account != debtor })
    let offered = providers.reduce(Int128(0)) { $0 + Int128($1.capacity) }
    guard offered > 0 else { return }
    let rules = terms.liquidation
    let most = min(Int128(state.equity), Int128(ownMargin(debtor, state)) * Int128(rules.discountEnd) / Self.million)
    var reward = Int64(clamping: most)
    // Without equity the insurance fund pays, to all the same: who owns both sides of a default would empty it otherwise.
    if state.equity < 0 {
      reward =
        tables.liquidations[AccountKey(live.accounts[Int(debtor)].id)].map { self.reward(debtor, $0, state) } ?? 0
      if reward == 0, self.rules.boundsDefaultCosts { return }
    }
    var wanted = Int128(state.maintenance) * Int128(curingShare(state, reward: reward)) / Self.million
    if state.equity < 0 { wanted = min(wanted, Int128(drawable) * Int128(state.maintenance) / Int128(max(1, reward))) }
    var left = wanted
    let least = leastShare(debtor)
    for pass in BackstopPass.allCases {
      for place in providers.indices where block.hasMovesLeft && left > 0 {
        let now = standing(debtor)
        guard now.maintenance > 0, !isCured(now) else { return }
        let capacity = Int128(providers[place].capacity)
        // Whoever has no equity is rid of everything, and so of whole lots.
        guard pass != .lastLot || state.equity >= 0 && capacity >= left else { continue }
        let part = pass == .share ? wanted * capacity / max(offered, wanted) : min(capacity, left)
        // One more millionth, so that a whole lot does not become less by the division.
        let share = part * Self.million / Int128(now.maintenance) + (pass == .lastLot ? 0 : 1)
        guard part > 0, pass == .lastLot || share >= least else { continue }
        let taken = takeOver(
          Int64(clamping: min(Self.million, share)), of: debtor, now, by: providers[place].account,
          upTo: pass == .lastLot ? capacity : nil, reward: Int128(reward), for: Int128(state.maintenance))
        left -= taken
        providers[place].capacity = Int64(clamping: capacity - taken)
      }
    }
  }

  /// A smaller share is less than a lot of every position.
  private func leastShare(_ debtor: Int32) -> Int128 {
    closableNow(debtor).map { Int128(lot($0)) * Self.million / Int128(heldLots(debtor, $0).magnitude) }.min() ?? 0
  }

  private enum BackstopPass: CaseIterable {
    /// In proportion.
    case share
    /// Whoever can take more takes it.
    case rest
    /// What cures the account is seldom a whole number of lots: somebody who can takes one more.
    case lastLot
  }

  /// Takes whole lots of a share of every position over, for as large a part of the reward as of the maintenance margin. Lots
  /// are rounded up where there is a `limit` for what they come to. Returns by how much the margin is less: 0 if nothing
  /// fits, cannot be carried, or would not be paid.
  private mutating func takeOver(
    _ share: Int64, of debtor: Int32, _ now: Requirement, by taker: Int32, upTo limit: Int128?, reward: Int128,
    for margin: Int128
  ) -> Int128 {
    guard mayTakeBack(taker) else { return 0 }
    let point = savepoint()
    if moveShare(share, from: debtor, to: taker, roundedUp: limit != nil) {
      let taken = Int128(now.maintenance) - Int128(requirement(debtor).maintenance)
      let paid = Int64(clamping: reward * taken / margin)
      if taken > 0, taken <= limit ?? taken, now.equity >= 0 || paid <= drawable {
        pay(paid, to: taker, for: debtor, isInsolvent: now.equity < 0)
        if requirement(taker).excess >= 0 { return taken }
      }
    }
    takeBack(to: point, of: taker)
    return 0
  }

  private func backstop() -> [(account: Int32, limit: Amount)] {
    var limits: [(account: Int32, limit: Amount)] = []
    tables.backstops.forEach { key, _, record in
      if let number = accountNumber(key.id), isFresh(number) { limits.append((number, record.limit)) }
    }
    return limits.sorted { $0.account < $1.account }
  }

  /// What each of them can take now.
  private mutating func capacities(
    of backstop: [(account: Int32, limit: Amount)]
  ) -> [(account: Int32, capacity: Amount)] {
    var found: [(account: Int32, capacity: Amount)] = []
    for (account, limit) in backstop {
      let state = requirement(account)
      let called = tables.accounts.read(slot: live.accounts[Int(account)].slot) { $0.marginCall }
      let share = Int128(state.equity) * Int128(terms.liquidation.backstopShare) / Self.million
      let capacity = min(Int128(limit), share, Int128(state.excess))
      if !called, capacity > 0 { found.append((account, Int64(clamping: capacity))) }
    }
    return found
  }
}
