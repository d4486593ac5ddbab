// Positions in liquidation that go to others at the mark, for a reward: rules LIQ-6 to LIQ-8.

import Clearing
import Primitives

extension Model {
  private var rules: LiquidationParameters { inForce.liquidation }

  // MARK: LIQ-6

  /// For everything that the account holds.
  func reward(_ id: AccountID, _ entry: Liquidation, _ now: Requirement) -> Int128 {
    if isExcused(id, now) { return 0 }
    if boundsDefaults, now.equity < 0 { return closeOutTerms(id, now).offer }
    guard now.equity >= 0 else {
      return now.maintenance * min(Int128(entry.insolventTurns), Int128(rules.lastTurns)) / Int128(rules.lastTurns)
    }
    let own = max(0, now.maintenance - (state.reliefs[id]?.amount ?? 0))
    return min(now.equity, own * discount(after: entry.turns) / Self.million)
  }

  /// In millionths of the margin.
  func discount(after turns: UInt32) -> Int128 {
    let turn = min(max(0, Int64(turns) - rules.bookTurns), rules.auctionTurns)
    return Int128(rules.discountStart + (rules.discountEnd - rules.discountStart) * turn / rules.auctionTurns)
  }

  /// What the insurance fund still pays in this block.
  private var drawable: Int128 {
    max(0, Int128(state.cash(SystemAccount.insurance.id)) * Int128(rules.drawShare) / Self.million - state.drawn)
  }

  private mutating func payReward(_ amount: Int128, of debtor: AccountID, isInsolvent: Bool, to taker: AccountID) {
    if isInsolvent {
      state.drawn += amount
      state.closeOuts[debtor]?.rewards += amount
    }
    pay(amount, from: isInsolvent ? SystemAccount.insurance.id : debtor, to: taker)
  }

  /// The part of all positions, in millionths, without which the account has its buffer.
  func curingShare(_ now: Requirement, reward: Int128) -> Int128 {
    let buffer = now.maintenance * Int128(rules.buffer) / Self.million
    guard now.equity >= 0, buffer > reward else { return Self.million }
    let (missing, gained) = (buffer - now.equity, buffer - reward)
    return min(Self.million, max(1, (missing * Self.million + gained - 1) / gained))
  }

  // MARK: LIQ-7

  mutating func bid(_ bid: LiquidationBid, _ bidder: AccountID) throws(Rejection) {
    let debtor = bid.account
    guard rules.isOn, debtor != bidder, let entry = state.liquidations[debtor],
      checksSolvency ? entry.stage == .auction : ![.warned, .book].contains(entry.stage),
      !(state.positions[debtor] ?? [:]).isEmpty
    else { throw Rejection(.notInLiquidation) }
    guard (1...1_000_000).contains(bid.share) else { throw Rejection(.badQuantity) }
    guard bids[owner(bidder), default: 0] < 8 else { throw Rejection(.limitReached) }
    bids[owner(bidder), default: 0] += 1
    if checksSolvency { return try takeOver(bid, by: bidder) }
    guard mayAct(on: debtor), (state.positions[bidder] ?? [:]).keys.allSatisfy({ hasFreshPrice($0) }) else {
      throw Rejection(.stalePrice)
    }
    let before = requirement(portfolio(debtor))
    guard !isCured(before) else { throw Rejection(.notInLiquidation) }
    let whole = reward(debtor, entry, before)
    guard whole >= bid.leastReward else { throw Rejection(.badPrice) }
    if state.accounts[bidder]?.isCalled == true { throw Rejection(.marginCall) }
    let share = min(Int128(bid.share), curingShare(before, reward: whole))
    guard requirement(portfolio(bidder)).excess >= before.maintenance * share / Self.million else {
      throw Rejection(.insufficientMargin)
    }
    guard takeShare(share, of: debtor, to: bidder, isRoundedUp: true) else { throw Rejection(.tooLarge) }
    let taken = before.maintenance - requirement(portfolio(debtor)).maintenance
    guard taken > 0 else { throw Rejection(.badQuantity) }
    var paid = whole * taken / before.maintenance
    if before.equity < 0 { paid = min(paid, drawable) }
    guard paid >= bid.leastReward else { throw Rejection(.badPrice) }
    payReward(paid, of: debtor, isInsolvent: before.equity < 0, to: bidder)
    guard isCovered(bidder) else { throw Rejection(.insufficientMargin) }
  }

  /// Positions that can change hands now, or with a fresh price.
  func movable(_ id: AccountID) -> [InstrumentID] {
    (state.positions[id] ?? [:]).keys.filter {
      state.values[$0] != nil && state.instruments[$0]?.state.isOver == false
    }.sorted()
  }

  /// Of every position with a fresh price so many millionths, in whole lots. False if the taker cannot have them.
  private mutating func takeShare(
    _ share: Int128, of debtor: AccountID, to taker: AccountID, isRoundedUp: Bool
  ) -> Bool {
    for id in movable(debtor) where hasFreshPrice(id) {
      let (held, lot) = (state.position(debtor, id).quantity, state.instruments[id]?.lot ?? 1)
      let part = Int128(abs(held)) * share
      let lots =
        isRoundedUp ? wholeLots((part + 999_999) / Self.million, id, held) : Int64(part / Self.million) / lot * lot
      guard gross(portfolio(taker)) + lots <= 1_000_000_000 else { return false }
      guard lots > 0 else { continue }
      guard handOver(id, held.signum() * lots, from: debtor, to: taker) else { return false }
    }
    return true
  }

  /// At the mark, and without a fee. False if a balance has no room.
  mutating func handOver(_ id: InstrumentID, _ lots: Quantity, from giver: AccountID, to taker: AccountID) -> Bool {
    guard hasRoom(giver), hasRoom(taker), hasRoom(SystemAccount.variation.id) else { return false }
    movePosition(id, lots, entry: (state.values[id]?.mark ?? 0) * lots, from: giver, to: taker)
    return true
  }

  // MARK: LIQ-8

  mutating func offerBackstop(_ limit: Amount, _ account: AccountID) throws(Rejection) {
    guard (0...1_000_000_000_000_000_000).contains(limit) else { throw Rejection(.badAmount) }
    state.backstops[account] = limit > 0 ? limit : nil
  }

  /// First in proportion to what each can take, then whoever can takes more, then one takes the last lot.
  mutating func callBackstop(_ debtor: AccountID) {
    let before = requirement(portfolio(debtor))
    guard !isCured(before), before.maintenance > 0 else { return }
    let isInsolvent = before.equity < 0
    let most = min(before.equity, ownMargin(debtor) * Int128(rules.discountEnd) / Self.million)
    let reward = isInsolvent ? state.liquidations[debtor].map { self.reward(debtor, $0, before) } ?? 0 : most
    if isExcused(debtor, before) || boundsDefaults && isInsolvent && reward == 0 { return }
    var wanted = before.maintenance * curingShare(before, reward: reward) / Self.million
    if isInsolvent { wanted = min(wanted, drawable * before.maintenance / max(1, reward)) }
    var providers = providers(but: debtor)
    let offered = providers.reduce(0) { $0 + $1.capacity }
    var left = wanted
    for pass in 0..<3 {
      for place in providers.indices where left > 0 {
        let now = requirement(portfolio(debtor))
        guard now.maintenance > 0, !isCured(now) else { return }
        let (provider, capacity) = providers[place]
        let isLast = pass == 2
        if isLast, isInsolvent || capacity < left { continue }
        let part = pass == 0 ? wanted * capacity / max(offered, wanted) : min(capacity, left)
        guard part > 0 else { continue }
        let saved = state
        // A millionth more, so that the division does not make less of a whole lot.
        let share = min(Self.million, part * Self.million / now.maintenance + (isLast ? 0 : 1))
        let isTaken = takeShare(share, of: debtor, to: provider, isRoundedUp: isLast)
        let taken = now.maintenance - requirement(portfolio(debtor)).maintenance
        let paid = reward * taken / before.maintenance
        if isTaken, taken > 0, !isLast || taken <= capacity, !isInsolvent || paid <= drawable {
          payReward(paid, of: debtor, isInsolvent: isInsolvent, to: provider)
          if isCovered(provider) {
            left -= taken
            providers[place].capacity -= taken
            continue
          }
        }
        state = saved
      }
    }
  }

  func providers(but debtor: AccountID) -> [(id: AccountID, capacity: Int128)] {
    let offers = state.backstops.filter { id, _ in
      id != debtor && state.accounts[id]?.isCalled == false
        && (state.positions[id] ?? [:]).keys.allSatisfy { hasFreshPrice($0) }
    }
    return inOrder(offers.keys).compactMap { id in
      let now = requirement(portfolio(id))
      let share = now.equity * Int128(rules.backstopShare) / Self.million
      let capacity = min(Int128(offers[id] ?? 0), share, now.baseExcess)
      return capacity > 0 ? (id, capacity) : nil
    }
  }

  /// Accounts as they were opened.
  func inOrder(_ ids: some Sequence<AccountID>) -> [AccountID] {
    ids.sorted { (state.accounts[$0]?.number ?? 0) < (state.accounts[$1]?.number ?? 0) }
  }
}
