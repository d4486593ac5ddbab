// STOP-6: whose positions a tear-up closes. The holders are listed once for all of a block's tear-ups.

import Ledger
import Primitives

struct HolderQueues: DefaultRules {
  /// What a holder gives up the first, second and third time that it is asked.
  private enum Pass: Int, CaseIterable { case unhedged, affordable, any }

  let access: HouseAccess
  /// As in `Portfolios.holders`.
  private var holders: [[(lots: Quantity, account: AccountIndex)]] = []
  /// Of each sorted list: how many requests were not met in full, over all passes.
  private var asked: [Int: Int] = [:]
  private var closed: Set<AccountIndex> = []

  init(access: HouseAccess) { self.access = access }

  /// The holders that have lost lots since the last call, oldest first.
  mutating func takeClosed() -> [AccountIndex] {
    defer { closed = [] }
    return closed.sorted()
  }

  mutating func tearUp(_ part: Portfolios.Lots, of debtor: AccountIndex) {
    let left = close(part.lots, of: part.of, for: debtor)
    guard left > 0 else { return }
    // There is no list yet, or sales have made new holders since.
    (holders, asked) = (read { $0.holders }, [:])
    budget.cures -= min(4_096, holders.reduce(0) { $0 + $1.count } / 64)
    _ = close(left, of: part.of, for: debtor)
  }

  /// Returns the lots for which the list had no holder.
  private mutating func close(_ lots: Quantity, of number: InstrumentIndex, for debtor: AccountIndex) -> Quantity {
    let sign = -heldLots(debtor, number).signum()
    let side = 2 * number.offset + (sign > 0 ? 1 : 0)
    guard side < holders.count, !holders[side].isEmpty else { return lots }
    if asked[side] == nil { holders[side].sort { ($1.lots, $0.account) < ($0.lots, $1.account) } }
    let list = holders[side]
    var (left, index) = (lots, asked[side] ?? 0)
    while left > 0, let pass = Pass(rawValue: index / list.count) {
      let holder = list[index % list.count].account
      let given = self.lots(upTo: min(left, sign * heldLots(holder, number)), of: number, from: holder, pass)
      if given > 0, house.exchange(number, lots: given, from: debtor, to: holder) {
        closed.insert(holder)
        left -= given
      }
      if left > 0 { index += 1 }
      budget.cures -= 1
    }
    asked[side] = index
    return left
  }

  private func lots(upTo most: Quantity, of number: InstrumentIndex, from holder: AccountIndex, _ pass: Pass)
    -> Quantity
  {
    guard most > 0, pass != .any else { return most }
    defer { portfolios.leaveCells(of: holder) }
    let (before, sign, step) = (portfolios.cover(holder), heldLots(holder, number).signum(), lot(number))
    for lots in [1, 2, 4, 8].map({ most / $0 / step * step }) where lots > 0 {
      let after = portfolios.cover(holder, after: (-sign * lots, number))
      let isUnhedged = after.maintenance <= before.maintenance && after.uncovered <= before.uncovered
      if isUnhedged || pass == .affordable && after.coversInitial { return lots }
    }
    return 0
  }
}
