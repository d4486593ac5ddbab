// DEFAULT-5 and DEFAULT-6: whom a tear-up closes, and who pays what the funds cannot. Nothing here reads an entry price,
// because a holder can reset it.

import Ledger
import Primitives

extension ReleasedRules {
  /// A holder before the tear-up, and the stakes of its closed lots.
  private typealias Counterparty = (before: Requirement, staked: Int128)
  /// Holders that one tear-up examines before it leaves further instruments to the next turn.
  private static let holdersMax: Int = 16_384

  /// DEFAULT-6: the most that layer 7 takes for one lot. An option counts for no more than its mark, or the debtor could
  /// pass its debt to whoever sold it worthless ones.
  func stake(_ number: InstrumentIndex) -> Int128 {
    let instrument = self[number]
    let range = indexPerLot(number) * Int128(house.priceRange(instrument.id.underlying)) / Self.million
    return instrument.kind.isOption ? min(range, Int128(instrument.mark ?? 0)) : range
  }

  /// Closes the lots at their marks, and then collects their part of the debt. `stakes` also counts lots that have to wait.
  func deleverage(
    _ debtor: AccountIndex, _ instruments: [InstrumentIndex], lots: [Quantity], debt: Int128, stakes: Int128
  ) {
    var parties: [AccountIndex: Counterparty] = [:]
    let limits = debt > 0 ? haircutLimits(but: debtor) : []
    var examined = 0
    for (place, sides) in otherSides(of: debtor, instruments).enumerated() where examined < Self.holdersMax {
      examined += sides.count
      let number = instruments[place]
      let perLot = stake(number)
      for (side, part) in zip(sides, allocate(lots[place], of: number, among: sides)) where part > 0 {
        var party: Counterparty = parties[side.account] ?? (portfolios.requirement(side.account), 0)
        guard house.exchange(number, lots: part, from: debtor, to: side.account) else { continue }
        party.staked += (Mutant.has(.lossSharedByEntryPrice) ? min(perLot, side.gain) : perLot) * Int128(part)
        parties[side.account] = party
      }
    }
    // The holders of lots that have to wait pay in a later turn.
    let closed: Int128 = parties.values.reduce(0) { $0 + $1.staked }
    let ofClosed = debt - shareOfOpenPositions(in: debt, limitsBefore: limits, but: debtor)
    let shared = min(debt, ofClosed * stakes / max(1, closed))
    var left = shared
    for (account, party) in parties.sorted(by: { $0.key < $1.key }) {
      let after = portfolios.requirement(account)
      var due = min(left, (party.staked * min(shared, stakes) + stakes - 1) / max(1, stakes), Int128(after.equity))
      // A hedged holder has lost on one leg what it gained on the other.
      if after.maintenance > party.before.maintenance {
        due = min(due, Int128(ownMargin(account, party.before)))
      } else if !isCollateralised(account) {
        due = min(due, Int128(party.before.initial))
      }
      collect(due, from: account, for: debtor, &left)
      grantRelief(to: account, since: party.before)
    }
  }

  /// DEFAULT-6: what a tear-up leaves to layer 8, so that moving a position out of its reach saves nothing.
  private func shareOfOpenPositions(
    in debt: Int128, limitsBefore: [(account: AccountIndex, limit: Amount)], but debtor: AccountIndex
  ) -> Int128 {
    let total: Int128 = limitsBefore.reduce(0) { $0 + Int128($1.limit) }
    guard total > 0 else { return 0 }
    let now = Dictionary(haircutLimits(but: debtor).map { ($0.account, $0.limit) }) { first, _ in first }
    let open = Int128(limitsBefore.reduce(Amount(0)) { $0.saturatingAdding(min($1.limit, now[$1.account] ?? 0)) })
    return min(debt, total) * open / total
  }

  /// DEFAULT-5: unhedged lots first and then the others, both pro-rata. Nobody is closed beyond flat (INV-13).
  private func allocate(_ lots: Quantity, of number: InstrumentIndex, among sides: [OtherSide]) -> [Quantity] {
    let lot = lot(number)
    let first = Self.split(lots / lot, over: sides.map { unhedgedLots($0.account, number) / lot })
    let rest = Self.split(lots / lot - first.reduce(0, +), over: zip(sides, first).map { $0.lots / lot - $1 })
    return zip(first, rest).map { ($0 + $1) * lot }
  }

  /// The largest of a position, its half, its quarter and its eighth that can be closed without raising the holder's risk.
  private func unhedgedLots(_ account: AccountIndex, _ number: InstrumentIndex) -> Quantity {
    guard !Mutant.has(.tearUpIgnoresHedges) else { return 0 }
    let (held, underlying) = (heldLots(account, number), self[number].underlying)
    let before = portfolios.margin(account, in: underlying).maintenance
    let mark = self[number].price ?? 0
    for lots in [held, held / 2, held / 4, held / 8] where lots != 0 {
      let fill = Hypothesis(instrument: number, lots: -lots, price: mark, fills: true)
      guard portfolios.margin(account, in: underlying, with: fill).maintenance <= before else { continue }
      // W4: a fully collateralised account must also stay covered.
      if !isCollateralised(account) || portfolios.requirement(account, with: fill).maintenance == 0 {
        return abs(lots)
      }
    }
    return 0
  }

  /// DEFAULT-6: the most that layer 8 takes from each account, in order of accounts.
  func haircutLimits(but debtor: AccountIndex) -> [(account: AccountIndex, limit: Amount)] {
    var claimed: [AccountID: Int128] = [:]
    tables.claims.forEach { _, _, claim in claimed[claim.account, default: 0] += Int128(claim.amount) }
    var found: [(account: AccountIndex, limit: Amount)] = []
    for account in portfolios.all where account != debtor && !isFlat(account) {
      let state = portfolios.requirement(account)
      let uncut = Int128(ownMargin(account, state)) - claimed[self[account].id, default: 0]
      let limit = min(Amount(clamping: uncut), state.equity)
      if limit > 0, hasRoom(account) { found.append((account, limit)) }
    }
    return found
  }
}
