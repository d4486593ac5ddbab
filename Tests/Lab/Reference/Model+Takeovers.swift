// Positions in liquidation that go to others at the mark, for a reward: rules LIQ-6 to LIQ-8.

import Clearing
import Primitives

extension Model {
  private var rules: LiquidationParameters { inForce.liquidation }

  // MARK: LIQ-6

  /// In millionths of the margin.
  func discount(after turns: UInt32) -> Int128 {
    let turn = min(max(0, Int64(turns) - rules.bookTurns), rules.auctionTurns)
    return Int128(rules.discountStart + (rules.discountEnd - rules.discountStart) * turn / rules.auctionTurns)
  }

  // MARK: LIQ-7

  mutating func bid(_ bid: LiquidationBid, _ bidder: AccountID) throws(Rejection) {
    let debtor = bid.account
    guard rules.isOn, debtor != bidder, let entry = state.liquidations[debtor],
      entry.stage == .auction,
      !(state.positions[debtor] ?? [:]).isEmpty
    else { throw Rejection(.notInLiquidation) }
    guard (1...1_000_000).contains(bid.share) else { throw Rejection(.badQuantity) }
    guard bids[owner(bidder), default: 0] < 8 else { throw Rejection(.limitReached) }
    bids[owner(bidder), default: 0] += 1
    try takeOver(bid, by: bidder)
  }

  /// At the mark, and without a fee. False if a balance has no room.
  mutating func handOver(_ id: InstrumentID, _ lots: Quantity, from giver: AccountID, to taker: AccountID) -> Bool {
    guard hasRoom(giver), hasRoom(taker), hasRoom(SystemAccount.variation.id) else { return false }
    movePosition(id, lots, entry: Int64(bookedMark(id)) * lots, from: giver, to: taker)
    return true
  }

  // MARK: LIQ-8

  mutating func offerBackstop(_ limit: Amount, _ account: AccountID) throws(Rejection) {
    guard (0...1_000_000_000_000_000_000).contains(limit) else { throw Rejection(.badAmount) }
    state.backstops[account] = limit > 0 ? limit : nil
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
