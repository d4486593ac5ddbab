// STAGE-8 and STAGE-9: positions that nobody wants are closed against their other sides, and the last of a debt is
// taken from other holders. From version 3, Deleveraging.swift chooses who is closed and who pays.

import Ledger
import Primitives

extension ReleasedRules {
  /// LIQ-10: auto-deleveraging. At the mark while equity or the layers before can pay for it; worse than the mark, by
  /// the same amount of the index everywhere, for what they cannot. `isWhole`: more than would cure it (POOL-6).
  func tearUp(_ debtor: AccountIndex, _ work: inout LiquidationWork, isWhole: Bool = false) {
    guard work.tearUps > 0 else { return }
    work.tearUps -= 1
    cover(debtor)
    let state = portfolios.requirement(debtor)
    let share = isWhole ? 1_000_000 : curingShare(state, reward: 0)
    var instruments: [InstrumentIndex] = []
    var lots: [Quantity] = []
    // Also of what has to wait for the next turn or a fresh price: the holders on the other side all lose the same.
    var weight: Int128 = 0
    for number in closable(debtor) {
      let held = heldLots(debtor, number)
      let torn = wholeLots((Int128(held.magnitude) * Int128(share) + 999_999) / Self.million, number, held)
      weight += Int128(torn) * (rules.boundsDefaultCosts ? stake(number) : indexPerLot(number))
      guard instruments.count < Limits.maxTornInstruments, hasFreshPrice(number) else { continue }
      instruments.append(number)
      lots.append(torn)
    }
    var left = Int128(-min(0, state.equity))
    let debt = left
    if rules.boundsDefaultCosts { return deleverage(debtor, instruments, lots: lots, debt: debt, stakes: weight) }
    let sides = otherSides(of: debtor, instruments)
    for (place, number) in instruments.enumerated() {
      let worse = weight > 0 ? (debt * indexPerLot(number) + weight - 1) / weight : 0
      let part = house.priceRange(self[number].id.underlying)
      let range = indexPerLot(number) * Int128(part) / Self.million
      close(debtor, number, lots[place], against: sides[place], worse: min(worse, range), &left)
    }
  }

  func indexPerLot(_ number: InstrumentIndex) -> Int128 { Int128(rates[self[number].underlying].index) }

  struct OtherSide {
    var account: AccountIndex
    var lots: Quantity
    /// What it has gained on one lot, at the mark.
    var gain: Int128
  }

  /// Everybody who holds the opposite of the debtor's positions, in order of accounts: one pass over all holdings.
  func otherSides(of debtor: AccountIndex, _ instruments: [InstrumentIndex]) -> [[OtherSide]] {
    var sides: [[OtherSide]] = instruments.map { _ in [] }
    for holding in portfolios.positions(in: instruments) {
      guard holding.quantity.signum() != heldLots(debtor, holding.instrument).signum(),
        let place = instruments.firstIndex(of: holding.instrument)
      else { continue }
      let mark = self[holding.instrument].mark ?? 0
      let gain = Int128(holding.quantity) * Int128(mark) - Int128(holding.entry)
      sides[place].append(
        OtherSide(
          account: holding.account, lots: abs(holding.quantity), gain: gain / Int128(holding.quantity.magnitude)))
    }
    return sides.map { $0.sorted { $0.account < $1.account } }
  }

  /// Those with gains first, in proportion to their lots; then the rest. Nobody is closed beyond flat (INV-13).
  private func close(
    _ debtor: AccountIndex, _ number: InstrumentIndex, _ lots: Quantity, against sides: [OtherSide], worse: Int128,
    _ left: inout Int128
  ) {
    var need = lots
    let lot = lot(number)
    for profitable in [true, false] {
      let chosen = sides.filter { ($0.gain > 0) == profitable }
      let parts = Self.split(need / lot, over: chosen.map { $0.lots / lot })
      for (side, part) in zip(chosen, parts) where part > 0 {
        guard house.exchange(number, lots: part * lot, from: debtor, to: side.account) else { continue }
        need -= part * lot
        if profitable { charge(side, part * lot, worse, debtor, &left) }
      }
    }
  }

  /// Layer 7: no more than it gained on what was closed, and no more than its equity.
  private func charge(
    _ side: OtherSide, _ lots: Quantity, _ worse: Int128, _ debtor: AccountIndex, _ left: inout Int128
  ) {
    guard left > 0, worse > 0 else { return }
    let equity = Int128(max(0, portfolios.requirement(side.account).equity))
    collect(min(left, min(worse, side.gain) * Int128(lots), equity), from: side.account, for: debtor, &left)
  }

  /// A payment of layer 7.
  func collect(_ due: Int128, from payer: AccountIndex, for debtor: AccountIndex, _ left: inout Int128) {
    guard due > 0, hasRoom(payer) else { return }
    let amount = Int64(clamping: due)
    portfolios.move(amount, from: payer, to: debtor)
    if Mutant.has(.haircutEmptiesPool), self[payer].id.isPool {
      moveInLiquidation(cash(payer), from: payer, to: .fees)
    }
    left -= Int128(amount)
    house.emit(
      .waterfall(
        debtor: self[debtor].id, layer: 7, payer: self[payer].id, amount: amount))
  }

  // MARK: Gains

  /// LIQ-11, layer 8: a pro-rata haircut. A claim on the insurance fund's income stands for each cut.
  /// Who holds nothing is not touched (INV-14).
  func cutGains(for debtor: AccountIndex) {
    let limits = rules.boundsDefaultCosts ? haircutLimits(but: debtor) : gains(but: debtor)
    let parts = Self.split(-min(0, cash(debtor)), over: limits.map(\.limit))
    for (entry, part) in zip(limits, parts) where part > 0 {
      let before = rules.boundsDefaultCosts ? portfolios.requirement(entry.account) : nil
      portfolios.move(part, from: entry.account, to: debtor)
      if let before { grantRelief(to: entry.account, since: before) }
      let id = self[entry.account].id
      tables.claims.put(ClaimRecord(account: id, amount: part), for: ClaimKey(totals.nextClaim))
      totals.nextClaim &+= 1
      totals.claims &+= part
      house.emit(.waterfall(debtor: self[debtor].id, layer: 8, payer: id, amount: part))
    }
  }

  /// Unrealised gains of each account, without what was cut before, and never more than its equity, in order of accounts.
  private func gains(but debtor: AccountIndex) -> [(account: AccountIndex, limit: Amount)] {
    var sums = portfolios.all.map {
      positions(of: $0).reduce(Int128(0)) {
        $0 + Int128($1.quantity) * Int128(self[$1.instrument].mark ?? 0) - Int128($1.entry)
      }
    }
    tables.claims.forEach { _, _, claim in
      if let number = find(claim.account) { sums[number.offset] -= Int128(claim.amount) }
    }
    var found: [(account: AccountIndex, limit: Amount)] = []
    for (number, sum) in zip(portfolios.all, sums) where sum > 0 && number != debtor {
      let gain = Int64(clamping: min(sum, Int128(max(0, portfolios.requirement(number).equity))))
      if gain > 0, hasRoom(number) { found.append((number, gain)) }
    }
    return found
  }
}
