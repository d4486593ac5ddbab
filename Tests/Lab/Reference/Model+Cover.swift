// How well positions alone are covered, at the marks and at the last usable prices: COVER-1, STOP-1 and STOP-2.

import Clearing
import Primitives

struct Cover {
  var equity: Int128
  var initial: Int128 = 0
  var maintenance: Int128 = 0
  var stop: Int128 = 0
  /// Z3, part of `initial`.
  var haircut: Int128 = 0
  /// RAISE-1, not part of `initial`.
  var raise: Int128 = 0
  /// Of a fully collateralised account: its cash beyond W2 at the strikes, and the lots whose loss has no limit.
  var collateral: (spare: Int128, naked: Int128)?

  var uncovered: Int128 { collateral.map { max(0, -$0.spare) + $0.naked * Int128(Model.maxPrice / 1_000) } ?? 0 }
  var isBelowStop: Bool { collateral != nil ? uncovered > 0 : equity < stop }
  var isBelowMaintenance: Bool { shortfall(to: 1_000_000) > 0 }
  var debt: Int128 { isBelowStop ? max(0, -equity) : 0 }

  /// To so many millionths of the maintenance margin.
  func shortfall(to share: Int64) -> Int128 {
    collateral != nil ? uncovered : max(0, (maintenance * Int128(share) + 999_999) / Model.million - equity)
  }

  func paying(_ amount: Int128) -> Cover {
    var after = self
    after.equity -= amount
    after.collateral?.spare -= amount
    return after
  }

  /// COVER-2
  func isNoWorse(than old: Cover) -> Bool {
    maintenance <= old.maintenance && uncovered <= old.uncovered && initial - equity <= max(0, old.initial - old.equity)
      && initial - haircut - equity <= max(0, old.initial - old.haircut - old.equity)
      && [(maintenance, old.maintenance), (stop, old.stop)].allSatisfy { level, former in
        if equity >= level || equity >= old.equity && level <= former { return true }
        return equity > 0 && former > 0 && equity * former >= old.equity * level
      }
  }
}

/// STOP-2: what the house may close of an account, and what it adds to its equity.
struct Firm {
  let id: AccountID
  var usable: [InstrumentID]
  let openGain: Int128
  /// No open step can change its equity.
  let isComplete: Bool
  var credit: Int128 = 0
  /// CHARGE-5: an open gain that has been realised repays nothing before its step has ended.
  let lockedGain: Int128
}

extension Model {

  func mark(_ id: InstrumentID) -> Int128 { Int128(value(of: id)?.mark ?? 0) }

  /// The portfolio without its orders.
  func held(by id: AccountID) -> Portfolio {
    Portfolio(
      cash: Int128(state.cash(id)), positions: state.positions[id] ?? [:], orders: [],
      isCollateralised: state.accounts[id]?.isCollateralised == true)
  }

  /// At the marks, in either margin mode.
  func equity(_ held: Portfolio) -> Int128 {
    held.positions.reduce(held.cash) {
      $0 + Int128($1.value.quantity) * bookedMark($1.key) - Int128($1.key.kind == .future ? $1.value.entry : 0)
    }
  }

  /// The `trade` counts at the mark and without a fee. Margin counts only in the underlyings of `scope`, if there is one.
  func cover(_ portfolio: Portfolio, after trade: Order? = nil, scope: [InstrumentID]? = nil) -> Cover {
    var held = portfolio
    if var trade {
      trade.price = Int64(mark(trade.instrument)) * 1_000
      held = filled(held, trade, trade.remaining)
      held.cash += Int128(trade.remaining) * feePerLot(trade.instrument.underlying)
    }
    var cover = Cover(equity: equity(held))
    for underlying in Set((scope ?? Array(held.positions.keys)).map(\.underlying)) {
      let part = requirement(held, underlying)
      let stop = nearbyLoss(held, underlying, atLeast: (part.maintenance + 2) / 3)
      cover.initial += part.initial - part.raise
      if !held.isCollateralised { cover.raise += part.raise }
      cover.maintenance += max(part.maintenance, stop)
      cover.haircut += part.haircut
      cover.stop += stop
    }
    guard held.isCollateralised else { return cover }
    cover.collateral = (held.cash, 0)
    for (series, ids) in Dictionary(grouping: held.positions.keys, by: \.series) {
      let values = (ids.map(\.strike) + [0]).map { settled(held, series, Int128($0 / 1_000)) }
      let slope = ids.filter { $0.kind != .put }.reduce(0) { $0 + (held.positions[$1]?.quantity ?? 0) }
      cover.collateral?.spare += values.reduce(0, min)
      cover.collateral?.naked += Int128(max(0, -slope))
    }
    return cover
  }

  /// The requirement as margin calls and readers see it.
  func statement(_ id: AccountID) -> Requirement {
    var result = requirement(portfolio(id))
    let cover = cover(held(by: id))
    let isCovered = cover.collateral != nil && cover.uncovered == 0
    (result.maintenance, result.stop) = isCovered ? (0, 0) : (cover.maintenance, cover.stop)
    return result
  }

  // MARK: STOP-2

  func firm(_ id: AccountID) -> Firm {
    let (positions, open) = (state.positions[id] ?? [:], openGain(id) - max(0, deferred(id)))
    let traded = state.tradingGains[id]?.values.reduce(0, +) ?? 0
    let realised = max(0, min(open, traded))
    let gain = open - realised
    let usable = positions.keys.filter { !isStepOpen($0) }.sorted()
    var firm = Firm(
      id: id, usable: usable, openGain: gain,
      isComplete: usable.count == positions.count && gain == 0 && deferred(id) == 0, lockedGain: realised)
    func excess(_ held: [InstrumentID: Position], _ price: Price) -> Int128 {
      held.reduce(0) {
        $0 + Int128($1.value.quantity) * (Int128(payoff($1.key, price) - funded($1.key)) - firmMark($1.key))
      }
    }
    for underlying in Set(usable.map(\.underlying)) {
      let others = positions.filter {
        $0.key.underlying == underlying && !usable.contains($0.key) && state.instruments[$0.key]?.state.isOver == false
      }
      let gains = [-1, 0, 1].map { (sign: Int64) -> Int128 in
        let price = index(underlying) + sign * index(underlying) * priceRange(underlying) / 1_000_000
        let hedged = positions.filter { $0.key.underlying == underlying && usable.contains($0.key) }
        return min(
          excess(others, price),
          excess(others, index(underlying)) + excess(hedged, index(underlying)) - excess(hedged, price))
      }
      firm.credit += gains.reduce(0, max) - scenarios(others).reduce(0, min)
    }
    return firm
  }

  func cover(_ firm: Firm, after trade: Order? = nil) -> Cover {
    var cover = cover(held(by: firm.id), after: trade, scope: firm.usable)
    cover.equity += firm.credit - firm.openGain
    return cover
  }

  /// The equity that it has at both the firm and the present marks.
  func means(_ firm: Firm) -> Int128 {
    max(0, equity(held(by: firm.id)) - max(0, firm.openGain + max(0, deferred(firm.id))) - firm.lockedGain)
  }

  func owesWaterfall(_ id: AccountID) -> Bool { state.liquidations[id]?.covered ?? 0 > 0 }

  /// STOP-3, as it is or with another cover. A debtor keeps no position.
  func shortfall(_ firm: Firm, _ supposed: Cover? = nil) -> Int128 {
    let cover = supposed ?? cover(firm)
    return owesWaterfall(firm.id) ? cover.maintenance : cover.shortfall(to: inForce.liquidation.buffer)
  }
}
