// The marks between two price rounds, and what any holdings are worth and need at them.

import Clearing
import Ledger
import Pricing
import Primitives

final class Prices {
  typealias Margin = (initial: Amount, maintenance: Amount)

  let contracts: [InstrumentID]
  let time: Timestamp
  /// Of a lot. A settled contract has its payoff.
  private(set) var marks: [Amount] = []
  /// Fresh, not in doubt, past the grace and within 0.5 % of the index, or settled.
  private(set) var isUsable: [Bool] = []
  /// Usable but for the grace.
  private(set) var isTrusted: [Bool] = []
  /// The marks after falls and after rises of up to a third, for each underlying in turn.
  private lazy var gaps: [[[Amount]]] = (0..<4).map { gap in
    [208_333, 250_000, 291_666, 333_333].map { marks(moving: gap / 2, by: gap % 2 == 0 ? -$0 : $0) }
  }
  private let feeds: Table<FeedKey, FeedRecord>
  /// A copy, in which an empty account holds the positions in question.
  private var scratch: Portfolios
  private var margins: [[Quantity]: Margin] = [:]

  init(_ venue: Venue) {
    (contracts, time, feeds) = (venue.contracts, venue.time, venue.house.market.oracle.tables.feeds)
    scratch = venue.house.market.portfolios
    let house = venue.house
    var (isFresh, isTraded) = (false, false)
    for contract in contracts {
      // An expiry begins with its future, and shares its prices.
      if contract.kind == .future {
        let forward = feeds[FeedKey(contract.underlying, contract.expiry)]?.price ?? 0
        // In the settlement window the mark follows the index itself.
        let isAveraged = scratch.marks.group(FeedKey(contract.underlying, contract.expiry))?.source?.forecast != nil
        isTraded =
          (isAveraged || abs(index(under: contract) - forward) <= forward / 200)
          && house.pricesPermit(.trade, for: contract)
        isFresh = isTraded && house.pricesPermit(.liquidation, for: contract)
      }
      let settlement = venue.house.trading.tables.instruments[contract]?.settlementPrice ?? 0
      let mark = scratch.marks.numbers[contract].flatMap { scratch.marks[$0].mark } ?? 0
      marks.append(settlement > 0 ? Self.value(of: contract, at: settlement) : mark)
      isUsable.append(settlement > 0 || isFresh)
      isTrusted.append(isTraded)
    }
  }

  func equity(_ holdings: Holdings) -> Amount { holdings.equity(at: marks) }
  func areUsable(for holdings: Holdings) -> Bool { zip(holdings.lots, isUsable).allSatisfy { $0 == 0 || $1 } }

  func index(under id: InstrumentID) -> Price { feeds[FeedKey(id.underlying)]?.price ?? 0 }

  /// At most 4 % at unchanged volatility, between rounds up to 3 s apart. A forward that lags its index may jump by more.
  func isOrdinaryStep(of contract: Int, to next: Prices) -> Bool {
    let id = contracts[contract]
    // A jump in volatility reaches the marks with its second round (Y3).
    guard volatilities(of: id) == next.volatilities(of: id) || next.feeds[FeedKey(id.underlying, id.expiry)] == nil
    else { return false }
    return [FeedKey(id.underlying), FeedKey(id.underlying, id.expiry)].allSatisfy { key in
      guard let old = feeds[key] else { return false }
      let new = next.feeds[key] ?? old
      return new.round <= old.round + 3 && new.volatilities == old.volatilities
        && [new.price, next.index(under: id)].allSatisfy { abs($0 - old.price) <= old.price / 25 }
    }
  }

  /// MARK-1: what hedges in a settlement window fail to gain, because the step itself fixes a part of their average.
  func fadedHedge(of holdings: Holdings, to next: Prices) -> Amount {
    let missed: Amount = holdings.held.reduce(0) { sum, contract in
      let id = contracts[contract]
      guard case let fixed = openShare(of: id) - next.openShare(of: id), fixed > 0,
        holdings.held.contains(where: { contracts[$0].underlying == id.underlying && contracts[$0].expiry > id.expiry })
      else { return sum }
      let forward = next.marks[contract - contract % Venue.series.count] * Limits.pricePerLot
      let moved = forward + scaled(next.index(under: id) - index(under: id), by: fixed)
      return sum + holdings.lots[contract] * (Self.value(of: id, at: moved) - Self.value(of: id, at: forward))
    }
    return max(0, missed)
  }

  private func openShare(of id: InstrumentID) -> Int64 {
    scratch.marks.group(FeedKey(id.underlying, id.expiry))?.source?.movingShare ?? 0
  }

  private func volatilities(of id: InstrumentID) -> [Int64]? {
    scratch.marks.group(FeedKey(id.underlying, id.expiry))?.source?.market(expiry: id.expiry).pillars
  }

  /// Of the positions alone, by the engine's formula, which `MarginSearch` checks.
  func margin(_ holdings: Holdings) -> Margin {
    guard holdings.grossLots > 0, let account = scratch.find(AccountID(Role.authority)) else { return (0, 0) }
    if let known = margins[holdings.lots] { return known }
    let positions = holdings.held.compactMap { index in
      scratch.marks.numbers[contracts[index]].map { ($0, holdings.lots[index]) }
    }
    for (number, lots) in positions { scratch.setPosition(account, number, lots: lots, entry: 0) }
    let requirement = scratch.statement(account)
    for (number, _) in positions { scratch.setPosition(account, number, lots: 0, entry: 0) }
    // The promises are about the margin without a raise, so that no measure can weaken them.
    let margin: Margin = (requirement.initial - requirement.raise, requirement.maintenance)
    margins[holdings.lots] = margin
    return margin
  }

  /// What cash lacks if every expiry settles at its worst price. Negative if it covers that.
  func uncoveredLoss(_ holdings: Holdings) -> Amount {
    stride(from: 0, to: contracts.count, by: Venue.series.count).reduce(-holdings.cash) { sum, first in
      let held = (first..<first + Venue.series.count).filter { holdings.lots[$0] != 0 }
      let values = ([0, Limits.maxPrice] + held.map { contracts[$0].strike }).map { price in
        held.reduce(0) { $0 + holdings.lots[$1] * Self.value(of: contracts[$1], at: price) }
      }
      return sum - (values.min() ?? 0)
    }
  }

  /// The worst loss in a fall and in a rise of each underlying, with the near expiry or without it.
  func gapLosses(_ holdings: Holdings) -> [Amount] {
    let held = holdings.held
    guard !held.isEmpty else { return [0, 0, 0, 0] }
    return gaps.map { moves in
      moves.reduce(0) { worst, moved in
        var (all, far): (Amount, Amount) = (0, 0)
        for contract in held {
          let loss = holdings.lots[contract] * (marks[contract] - moved[contract])
          all += loss
          if contracts[contract].expiry > contracts[0].expiry { far += loss }
        }
        return max(worst, all, far)
      }
    }
  }

  func gapDebts(_ holdings: Holdings) -> [Amount] {
    let cover = max(0, equity(holdings))
    return gapLosses(holdings).map { max(0, $0 - cover) }
  }

  /// The smallest move in ppm, up to a half, that takes the equity down to `target`.
  func move(of underlying: Int, taking holdings: Holdings, to target: Amount) -> Int64? {
    func reaches(_ ppm: Int64) -> Bool { holdings.equity(at: marks(moving: underlying, by: ppm)) <= target }
    guard var far = [-500_000, 500_000].first(where: reaches) else { return nil }
    var near: Int64 = 0
    while abs(far - near) > 100 {
      let middle = (near + far) / 2
      if reaches(middle) { far = middle } else { near = middle }
    }
    return far
  }

  private func marks(moving underlying: Int, by ppm: Int64) -> [Amount] {
    var moved = marks
    for group in scratch.marks.groups where group.key.underlying == underlying {
      guard let market = group.source?.market(expiry: group.key.expiry) else { continue }
      // The index cannot move a settlement price once it is past the expiry.
      guard feeds[FeedKey(group.key.underlying)]?.marketTime ?? 0 < group.key.expiry else { continue }
      let forward =
        market.forecast.map { $0.price(afterMove: ppm, share: $0.exactShare) }
        ?? scaled(market.forward, by: 1_000_000 + ppm)
      for (index, id) in contracts.enumerated() where FeedKey(id.underlying, id.expiry) == group.key {
        moved[index] = Self.value(of: id, at: forward, totalVolatility: market.middle)
      }
    }
    return moved
  }

  /// Of a lot.
  static func value(of id: InstrumentID, at forward: Price, totalVolatility: Int64 = 0) -> Amount {
    guard id.kind != .future else { return Valuation.perLot(forward) }
    let kind: OptionKind = id.kind == .call ? .call : .put
    if totalVolatility == 0 { return Valuation.perLot(Black76.intrinsic(kind, forward: forward, strike: id.strike)) }
    return Valuation.perLot(Black76.price(kind, forward: forward, strike: id.strike, totalVolatility: totalVolatility))
  }
}
