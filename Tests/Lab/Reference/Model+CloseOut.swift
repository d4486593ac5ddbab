// The budget of a close-out, deleveraging by risk, and relief: rules DEFAULT-1 to DEFAULT-8.

import Clearing
import Primitives

struct CloseOut: Equatable {
  var peakMargin: Int128 = 0
  var lastMargin: Int128 = 0
  var slippage: Int128 = 0
  var rewards: Int128 = 0
  var isQueued: Bool = false
}

package struct Relief: Equatable {
  var amount: Int128 = 0
  var until: Timestamp = 0
}

extension Model {
  var boundsDefaults: Bool { protocolRules.boundsDefaultCosts }

  // MARK: DEFAULT-1, DEFAULT-2

  func closeOutTurns(_ entry: Liquidation) -> Int64 {
    let rules = inForce.liquidation
    return max(Int64(entry.insolventTurns), Int64(entry.turns) - rules.bookTurns - rules.auctionTurns)
  }

  func closeOutTerms(_ id: AccountID, _ now: Requirement) -> (offer: Int128, limit: Int128) {
    guard let costs = state.closeOuts[id], let entry = state.liquidations[id], costs.peakMargin > 0 else {
      return (0, 0)
    }
    let debt = max(0, -now.equity)
    let budget = [costs.peakMargin / 100, debt - costs.slippage, costs.peakMargin / 10].sorted()[1]
    let funds = [SystemAccount.houseCapital, .insurance, .defaultFund].map { Int128(state.cash($0.id)) }.reduce(0, +)
    let unspent = budget - costs.slippage - costs.rewards
    let limit = max(
      0, min(unspent, budget * now.maintenance / costs.peakMargin, max(funds - debt, now.maintenance / 100)))
    return (min(limit, limit * Int128(closeOutTurns(entry)) / Int128(inForce.liquidation.lastTurns)), limit)
  }

  /// DEFAULT-4.
  func isQueued(_ id: AccountID, _ entry: Liquidation) -> Bool {
    let alike = state.sliced.filter {
      state.position(id, $0.instrument).quantity.signum() == ($0.side == .buy ? -1 : 1)
    }
    let sold = alike.map { Int128($0.quantity) * stake($0.instrument) }.reduce(0, +)
    let held = movable(id).map { Int128(abs(state.position(id, $0).quantity)) * stake($0) }.reduce(0, +)
    return (1...9).contains(closeOutTurns(entry) / inForce.liquidation.lastTurns) && 100 * sold > held
  }

  // MARK: DEFAULT-5, DEFAULT-6

  mutating func deleverage(_ debtor: AccountID, _ torn: [(id: InstrumentID, lots: Quantity)], debt: Int128) {
    let before = self
    let stakes = torn.reduce(0) { $0 + Int128($1.lots) * stake($1.id) }
    var dues: [AccountID: Int128] = [:]
    for (id, lots) in torn where hasFreshPrice(id) {
      let (sign, lot) = (state.position(debtor, id).quantity.signum(), state.instruments[id]?.lot ?? 1)
      let holders = inOrder(state.positions.keys).filter { state.position($0, id).quantity.signum() == -sign }
      let first = Self.divide(Int128(lots / lot), over: holders.map { Int128(unhedged($0, id) / lot) })
      let left = zip(holders, first).map { Int128(abs(state.position($0, id).quantity) / lot) - $1 }
      let second = Self.divide(Int128(lots / lot) - first.reduce(0, +), over: left)
      for (place, holder) in holders.enumerated() {
        let closed = Int64(first[place] + second[place]) * lot
        guard closed > 0, handOver(id, sign * closed, from: debtor, to: holder) else { continue }
        dues[holder, default: 0] += stake(id) * Int128(closed)
      }
    }
    let (former, present) = (before.haircutLimits(but: debtor), haircutLimits(but: debtor))
    let open = former.map { old in min(old.gain, present.first { $0.id == old.id }?.gain ?? 0) }.reduce(0, +)
    let ofClosed = debt - min(open, debt * open / max(1, former.map(\.gain).reduce(0, +)))
    let shared = min(debt, ofClosed * stakes / max(1, dues.values.reduce(0, +)))
    if stakes > shared { dues = dues.mapValues { ($0 * shared + stakes - 1) / stakes } }
    var left = shared
    for holder in inOrder(dues.keys) {
      let (old, new) = (requirement(before.portfolio(holder)), requirement(portfolio(holder)))
      let usual = portfolio(holder).isCollateralised ? debt : old.initial
      let most = new.maintenance > old.maintenance ? before.ownMargin(holder) : usual
      if hasRoom(holder) { payFor(debtor, min(left, dues[holder] ?? 0, new.equity, most), &left, 7, from: holder) }
      relieve(holder, from: old)
    }
  }

  /// LIQ-11: the most that layer 8 takes from each account.
  func haircutLimits(but debtor: AccountID) -> [(id: AccountID, gain: Int128)] {
    var gains: [(id: AccountID, gain: Int128)] = []
    for id in inOrder(state.positions.keys) where id != debtor && hasRoom(id) {
      let gain = (state.positions[id] ?? [:]).reduce(Int128(0)) {
        $0 + Int128($1.value.quantity) * Int128(state.values[$1.key]?.mark ?? 0) - Int128($1.value.entry)
      }
      // What was cut before is no gain any more.
      let claimed = state.claims.values.reduce(Int128(0)) { $1.account == id ? $0 + Int128($1.amount) : $0 }
      // DEFAULT-6: open orders alone are no position.
      let basis = boundsDefaults && state.positions[id]?.isEmpty == false ? ownMargin(id) : gain
      gains.append((id, max(0, min(basis - claimed, requirement(portfolio(id)).equity))))
    }
    return gains
  }

  private func stake(_ id: InstrumentID) -> Int128 {
    let range = Int128(index(underlying(id)) / 1_000) * Int128(priceRange(underlying(id))) / Self.million
    return Terms(id)?.kind == .future ? range : min(range, Int128(state.values[id]?.mark ?? 0))
  }

  private func unhedged(_ holder: AccountID, _ id: InstrumentID) -> Quantity {
    let now = portfolio(holder)
    return [1, 2, 4, 8].map { abs(state.position(holder, id).quantity) / $0 }.first { lots in
      let after = filled(now, closing(lots, of: id, holder), lots)
      return requirement(after, underlying(id)).maintenance <= requirement(now, underlying(id)).maintenance
        && (!now.isCollateralised || requirement(after).maintenance == 0)
    } ?? 0
  }

  // MARK: DEFAULT-7, DEFAULT-8

  mutating func relieve(_ id: AccountID, from old: Requirement) {
    let new = requirement(portfolio(id))
    let lost = (old.equity - old.maintenance) - (new.equity - new.maintenance)
    guard boundsDefaults, lost > 0, new.excess < 0 else { return }
    let known = state.reliefs[id] ?? Relief()
    state.reliefs[id] = Relief(
      amount: known.amount + lost, until: lost < known.amount ? known.until : state.timestamp + 600 * Self.second)
  }

  func ownMargin(_ id: AccountID) -> Int128 {
    max(0, requirement(portfolio(id)).maintenance - (state.reliefs[id]?.amount ?? 0))
  }

  func isExcused(_ id: AccountID, _ now: Requirement) -> Bool {
    state.reliefs[id].map { now.equity >= 0 && now.equity + $0.amount >= now.maintenance } ?? false
  }

  func hasTimeToHedge(_ id: AccountID, _ now: Requirement) -> Bool {
    isExcused(id, now) && state.timestamp < state.reliefs[id]?.until ?? 0
  }

  /// `others` is the account without the lots of the order that fill.
  func restoresHedge(_ order: Order, _ lots: Quantity, beside others: Portfolio) -> Bool {
    state.reliefs[order.account] != nil && state.combos[order.instrument] == nil
      && requirement(filled(others, order, lots)).maintenance < requirement(portfolio(order.account)).maintenance
  }
}
