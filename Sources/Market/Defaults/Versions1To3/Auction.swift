// STAGE-4 and STAGE-5: positions change hands whole, at the mark, for a reward: by bids, and by the accounts of the
// backstop.

import Ledger
import Primitives

extension ReleasedRules {
  /// LIQ-6: what taking all positions pays now. With equity left a share of the maintenance margin that grows with the
  /// turns, never more than the equity; without, the insurance fund's offer (DEFAULT-2).
  func reward(_ debtor: AccountIndex, _ record: LiquidationRecord, _ state: Requirement) -> Amount {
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
  func bid(_ bid: LiquidationBid, account: AccountIndex) throws(Rejection) {
    guard terms.liquidation.isOn, let debtor = find(bid.account), debtor != account, let record = progress(of: debtor),
      record.stage.rawValue >= LiquidationStage.auction.rawValue, !isFlat(debtor)
    else { throw Rejection(.notInLiquidation) }
    guard bid.share > 0, bid.share <= 1_000_000 else { throw Rejection(.badQuantity) }
    let owner = self[account].owner
    guard budget.bidAttempts[owner, default: 0] < Limits.maxBidsOfOwner else { throw Rejection(.limitReached) }
    budget.bidAttempts[owner, default: 0] += 1
    guard isCertain(debtor), isFresh(account) else { throw Rejection(.stalePrice) }
    let state = standing(debtor)
    guard !isCured(state) else { throw Rejection(.notInLiquidation) }
    let whole = reward(debtor, record, state)
    guard whole >= bid.leastReward else { throw Rejection(.badPrice) }
    let share = min(bid.share, curingShare(state, reward: whole))
    try checkBidder(account, state, share)
    guard budget.bids > 0, budget.moves > 0, let takeBack = house.savepoint(for: account) else {
      throw Rejection(.limitReached)
    }
    budget.bids -= 1
    do throws(Rejection) {
      guard moveShare(share, from: debtor, to: account, roundedUp: true) else { throw Rejection(.tooLarge) }
      // INV-11: whole lots can be all of a hedge and little of what it hedges.
      let taken = Int128(state.maintenance) - Int128(portfolios.requirement(debtor).maintenance)
      guard taken > 0 else { throw Rejection(.badQuantity) }
      var paid = Int64(clamping: Int128(whole) * taken / Int128(state.maintenance))
      if state.equity < 0 { paid = min(paid, drawable) }
      guard paid >= bid.leastReward else { throw Rejection(.badPrice) }
      pay(paid, to: account, for: debtor, isInsolvent: state.equity < 0)
      guard portfolios.requirement(account).excess >= 0 else { throw Rejection(.insufficientMargin) }
    } catch {
      takeBack()
      throw error
    }
  }

  /// A bidder has the maintenance margin of what it takes free beforehand.
  private func checkBidder(_ account: AccountIndex, _ state: Requirement, _ share: Int64) throws(Rejection) {
    guard !read({ $0.record(account) }).marginCall else { throw Rejection(.marginCall) }
    let needed = Int128(max(0, state.maintenance)) * Int128(share) / Self.million
    guard Int128(portfolios.requirement(account).excess) >= needed else { throw Rejection(.insufficientMargin) }
  }

  /// Moves a share of every position with a fresh price, in whole lots; false if the taker cannot have them: then the caller
  /// undoes it.
  private func moveShare(
    _ share: Int64, from debtor: AccountIndex, to taker: AccountIndex, roundedUp: Bool
  ) -> Bool {
    let positions = closableNow(debtor)
    invariant(budget.moves > 0, "positions moved after the block's budget ran out")
    budget.moves -= positions.count
    for number in positions {
      let held = heldLots(debtor, number)
      let part = Int128(held.magnitude) * Int128(share)
      let (whole, lot) = (Int64(part / Self.million), lot(number))
      let lots = roundedUp ? wholeLots((part + 999_999) / Self.million, number, held) : whole - whole % lot
      guard self[taker].grossLots + lots <= Limits.maxAccountLots,
        self[taker].holdingCount < Limits.maxPositionsPerAccount,
        house.exchange(number, lots: lots, from: debtor, to: taker)
      else { return false }
    }
    return true
  }

  /// LIQ-6: what the insurance fund still pays for positions in this block.
  private var drawable: Amount {
    let limit = Int128(max(0, cash(.insurance))) * Int128(terms.liquidation.drawShare) / Self.million
    return Int64(clamping: max(0, limit - Int128(budget.drawn)))
  }

  /// The account itself pays, or the insurance fund within its limit for one block.
  private func pay(_ amount: Amount, to taker: AccountIndex, for debtor: AccountIndex, isInsolvent: Bool) {
    guard isInsolvent else { return moveInLiquidation(amount, from: debtor, to: taker) }
    let (paid, key) = (min(amount, drawable), self[debtor].key)
    budget.drawn &+= paid
    tables.closeOuts.update(key) { $0.spend(reward: paid) }
    moveInLiquidation(paid, from: .insurance, to: taker)
  }

  /// Instruments of an account whose positions can change hands once their prices are fresh, ascending.
  func closable(_ account: AccountIndex) -> [InstrumentIndex] {
    let held = positions(of: account).map(\.instrument)
    return held.filter { self[$0].mark != nil && !house.record(of: $0).state.hasExpired }.sorted {
      self[$0].id < self[$1].id
    }
  }

  private func closableNow(_ account: AccountIndex) -> [InstrumentIndex] {
    closable(account).filter { hasFreshPrice($0) }
  }

  // MARK: Backstop

  /// LIQ-8: each provider takes in proportion to what it can, for the highest reward or what the insurance fund offers.
  /// What does not divide into whole lots goes to the first who can take it.
  func callBackstop(_ debtor: AccountIndex, _ work: inout LiquidationWork) {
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
        tables.liquidations[self[debtor].key].map { self.reward(debtor, $0, state) } ?? 0
      if reward == 0, self.rules.boundsDefaultCosts { return }
    }
    var wanted = Int128(state.maintenance) * Int128(curingShare(state, reward: reward)) / Self.million
    if state.equity < 0 { wanted = min(wanted, Int128(drawable) * Int128(state.maintenance) / Int128(max(1, reward))) }
    var left = wanted
    let least = leastShare(debtor)
    for pass in BackstopPass.allCases {
      for place in providers.indices where budget.moves > 0 && left > 0 {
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
  private func leastShare(_ debtor: AccountIndex) -> Int128 {
    closableNow(debtor).map { Int128(lot($0)) * Self.million / Int128(heldLots(debtor, $0).magnitude) }.min()
      ?? 0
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
  private func takeOver(
    _ share: Int64, of debtor: AccountIndex, _ now: Requirement, by taker: AccountIndex, upTo limit: Int128?,
    reward: Int128,
    for margin: Int128
  ) -> Int128 {
    guard let takeBack = house.savepoint(for: taker) else { return 0 }
    if moveShare(share, from: debtor, to: taker, roundedUp: limit != nil) {
      let taken = Int128(now.maintenance) - Int128(portfolios.requirement(debtor).maintenance)
      let paid = Int64(clamping: reward * taken / margin)
      if taken > 0, taken <= limit ?? taken, now.equity >= 0 || paid <= drawable {
        pay(paid, to: taker, for: debtor, isInsolvent: now.equity < 0)
        if portfolios.requirement(taker).excess >= 0 { return taken }
      }
    }
    takeBack()
    return 0
  }
}
