// The marks between two price rounds, and what any holdings are worth and need at them.

import Clearing
import Governance
import Ledger
import Pricing
import Primitives

final class Prices {
  typealias Margin = (initial: Amount, maintenance: Amount, stop: Amount)

  let contracts: [InstrumentID]
  let time: Timestamp
  let feedLog: FeedLog
  /// Whether the house has to carry some surface.
  let carriesAny: Bool
  /// Whether the validators have given the house all that it needs to price each expiry that has not settled.
  private(set) var areAllFed: Bool = true
  /// Of a lot. A settled contract has its payoff.
  private(set) var marks: [Amount] = []
  /// Fresh, not in doubt, and not behind a move of the index, or settled.
  private(set) var isUsable: [Bool] = []
  private(set) var isInGrace: [Bool] = []
  /// Whether the risk manager's raise is in force in some underlying.
  let isRaised: Bool
  /// The marks after falls and after rises of up to a third, for each underlying in turn. A gap moves every forward by
  /// the same amount as its index.
  private lazy var gaps: [[[Amount]]] = (0..<4).map { gap in
    [208_333, 250_000, 291_666, 333_333].map {
      marks(moving: gap / 2, by: gap % 2 == 0 ? -$0 : $0, keepsBases: true)
    }
  }
  /// The expiries that a move of the index can still reach, each with the total volatility of its contracts.
  private lazy var movable: [(market: ExpiryMarket, contracts: [(number: Int, volatility: Int64)])] = findMovable()
  private let feeds: Table<FeedKey, FeedRecord>
  private let smiles: Table<FeedKey, SmileRecord>
  private let quotedIndices: [Price]
  /// A copy, in which an empty account holds the positions in question.
  private var scratch: Portfolios
  private var margins: [[Quantity]: Margin] = [:]
  private var gapLosses: [[Quantity]: (present: [Amount], worst: [Amount])] = [:]

  init(_ venue: Venue) {
    (contracts, time, feeds) = (venue.contracts, venue.time, venue.house.market.oracle.tables.feeds)
    scratch = venue.house.market.portfolios
    (smiles, quotedIndices) = (venue.house.market.oracle.tables.smiles, venue.quotedIndices)
    feedLog = venue.feedLog
    carriesAny = venue.quotedIndices.indices.contains { venue.feedLog.origin(of: $0).isCarried }
    let controls = venue.read { $0.terms.controls }
    isRaised = (0..<2).contains { controls.cooldownEnd(of: .margin, in: $0) != nil }
    var (isTraded, hasGrace) = (false, false)
    for (number, contract) in contracts.enumerated() {
      // An expiry begins with its future, and shares its prices.
      if contract.kind == .future {
        let quoted = quotedIndices[number / Venue.series.count]
        // In the settlement window the mark follows the index itself.
        let isAveraged = scratch.marks.group(FeedKey(contract.underlying, contract.expiry))?.source?.forecast != nil
        isTraded =
          (isAveraged || abs(index(under: contract) - quoted) <= quoted / 200)
          && venue.read { $0.pricesPermit(.trade, for: contract) }
        // A carried price has to be as good as its index, whatever the engine thinks of it (CARRY-2). A measure can doubt
        // an index on which all validators agree (HALT-12).
        if origin(of: number).isCarried {
          let isIndexInDoubt = feeds[FeedKey(contract.underlying)]?.isInDoubt == true
          isTraded = feedLog.isFresh(Venue.expiry(of: number), at: time) && !isIndexInDoubt
        }
        hasGrace = venue.read { $0.priceStanding(of: contract) }?.graceUntil ?? .min > time
      }
      let settlement = venue.house.trading.tables.instruments[contract]?.settlementPrice ?? 0
      let mark = scratch.marks.numbers[contract].flatMap { scratch.marks[$0].mark } ?? 0
      marks.append(settlement > 0 ? Self.value(of: contract, at: settlement) : mark)
      isUsable.append(settlement > 0 || isTraded)
      if contract.kind == .future, settlement == 0 {
        areAllFed = areAllFed && feedLog.isFresh(Venue.expiry(of: number), at: time)
      }
      isInGrace.append(hasGrace)
    }
  }

  func equity(_ holdings: Holdings) -> Amount { holdings.equity(at: marks) }
  func areUsable(for holdings: Holdings) -> Bool { zip(holdings.lots, isUsable).allSatisfy { $0 == 0 || $1 } }

  func index(under id: InstrumentID) -> Price { feeds[FeedKey(id.underlying)]?.price ?? 0 }

  /// At most 4 % at unchanged volatility, between rounds up to 3 s apart. A forward that lags its index may jump by more.
  /// `isReturning`: the step brings what the contract's surface did while it was carried, and only the rest has to be ordinary.
  func isOrdinaryStep(of contract: Int, to next: Prices, isReturning: Bool) -> Bool {
    let id = contracts[contract]
    // A jump in volatility reaches the marks with its second round (Y3).
    guard
      isReturning || volatilities(of: id) == next.volatilities(of: id)
        || next.feeds[FeedKey(id.underlying, id.expiry)] == nil
    else { return false }
    // A carried surface has no rounds of its own, so the index alone decides.
    let keys = [FeedKey(id.underlying)] + (origin(of: contract).isCarried ? [] : [FeedKey(id.underlying, id.expiry)])
    return keys.allSatisfy { key in
      guard let old = feeds[key] else { return false }
      let new = next.feeds[key] ?? old
      let index = key.expiry == 0 ? old.price : quotedIndices[contract / Venue.series.count]
      return new.round <= old.round + 3 && new.volatilities == old.volatilities
        && abs(new.price - old.price) <= old.price / 25 && abs(next.index(under: id) - index) <= index / 25
    }
  }

  /// The future of each expiry.
  var futures: [Int] { Array(stride(from: 0, to: contracts.count, by: Venue.series.count)) }

  /// Where a contract's surface has to come from, given what the validators have reported.
  func origin(of contract: Int) -> SurfaceOrigin { feedLog.origin(of: Venue.expiry(of: contract)) }
  func isCarriedOption(_ contract: Int) -> Bool {
    contracts[contract].kind != .future && origin(of: contract).isCarried
  }
  func holdsCarriedOption(_ holdings: Holdings) -> Bool { carriesAny && holdings.held.contains(where: isCarriedOption) }

  /// Whether the next prices keep this surface's volatilities, and its basis as a share of the index that runs down to the expiry.
  func isCarriedOn(_ future: Int, to next: Prices) -> Bool {
    let id = contracts[future]
    let (key, indexKey) = (FeedKey(id.underlying, id.expiry), FeedKey(id.underlying))
    guard let old = feeds[key], let new = next.feeds[key], let oldIndex = feeds[indexKey],
      let newIndex = next.feeds[indexKey]
    else { return false }
    let moved = scaled(old.price - oldIndex.price, by: newIndex.price, over: oldIndex.price)
    var basis = scaled(moved, by: id.expiry - newIndex.marketTime, over: id.expiry - oldIndex.marketTime)
    // It is also gone by the settlement window, at 10 ppm of the index for each second (BASIS-3).
    let secondsLeft = max(0, id.expiry - Limits.settlementWindow - newIndex.marketTime) / Duration64.second
    basis = basis.signum() * min(abs(basis), scaled(newIndex.price, by: 10 * secondsLeft))
    return new.volatilities == old.volatilities && abs(new.price - newIndex.price - basis) <= Venue.tick
  }

  /// How much more the positions in some expiries would be worth at the next prices, had they kept these smiles and bases.
  func unseenLoss(of holdings: Holdings, in expiries: Set<Int>, to next: Prices) -> Amount {
    let loss: Amount = holdings.held.reduce(0) { sum, contract in
      let id = contracts[contract]
      guard expiries.contains(Venue.expiry(of: contract)), let smile = volatilities(of: id).flatMap(Smile.init),
        let market = next.scratch.marks.group(FeedKey(id.underlying, id.expiry))?.source?.market(expiry: id.expiry)
      else { return sum }
      let keptBasis = scaled(basis(of: contract), by: next.index(under: id), over: index(under: id))
      let forward = market.forward - next.basis(of: contract) + keptBasis
      let value = Self.value(of: id, at: forward, smile: smile, nanoseconds: market.horizon)
      return sum + holdings.lots[contract] * (value - next.marks[contract])
    }
    return max(0, loss)
  }

  /// The most that holdings can lose because their forwards move apart from the index. No contract moves more than its forward.
  func basisRisk(of holdings: Holdings, outside expiries: Set<Int>, to next: Prices) -> Amount {
    holdings.held.reduce(0) { sum, contract in
      if expiries.contains(Venue.expiry(of: contract)) { return sum }
      let index = next.index(under: contracts[contract])
      let moved = abs(
        next.basis(of: contract) - scaled(basis(of: contract), by: index, over: self.index(under: contracts[contract])))
      // Forwards are rounded to the tick.
      return moved <= 2 * Venue.tick ? sum : sum + abs(holdings.lots[contract]) * (moved / Limits.pricePerLot + 1)
    }
  }

  /// How far the forward that marks a contract is above the index. In the settlement window the index itself marks it.
  private func basis(of contract: Int) -> Price {
    let key = FeedKey(contracts[contract].underlying, contracts[contract].expiry)
    guard let feed = feeds[key], scratch.marks.group(key)?.source?.forecast == nil else { return 0 }
    return feed.price - quotedIndices[contract / Venue.series.count]
  }

  /// What a lot of an option is worth on the smile that awaits its confirmation (SURF-4). Nil if there is none.
  func pendingValue(of contract: Int) -> Amount? {
    let id = contracts[contract]
    let key = FeedKey(id.underlying, id.expiry)
    guard id.kind != .future, let smile = smiles[key]?.pending,
      let market = scratch.marks.group(key)?.source?.market(expiry: id.expiry), market.remaining > 0
    else { return nil }
    return Self.value(of: id, at: market.forward, smile: smile, nanoseconds: market.horizon)
  }

  /// With the positions of all other expiries closed at their marks.
  func holdings(_ holdings: Holdings, inExpiryOf contract: Int) -> Holdings {
    var rest = holdings
    for other in holdings.held where Venue.future(of: other) != Venue.future(of: contract) {
      rest.buy(-holdings.lots[other], of: other, at: marks[other] * Limits.pricePerLot)
    }
    return rest
  }

  func hasPendingSmile(inExpiry expiry: Int) -> Bool { pendingValue(of: expiry * Venue.series.count + 1) != nil }
  func awaitsSmile(_ holdings: Holdings) -> Bool { holdings.held.contains { pendingValue(of: $0) != nil } }

  /// Whether the positions in a contract's expiry pay the same at every price.
  func isRiskless(_ holdings: Holdings, inExpiryOf contract: Int) -> Bool {
    let held = holdings.held.filter { Venue.future(of: $0) == Venue.future(of: contract) }
    let payoffs = ([0, Limits.maxPrice] + held.map { contracts[$0].strike }).map { price in
      held.reduce(0) { $0 + holdings.lots[$1] * Self.value(of: contracts[$1], at: price) }
    }
    return payoffs.min() == payoffs.max()
  }

  func isRiskless(_ holdings: Holdings) -> Bool { holdings.held.allSatisfy { isRiskless(holdings, inExpiryOf: $0) } }

  /// An option's fee is capped by its premium, here the higher of the mark and the price.
  func takerFee(for lots: Quantity, of contract: Int, at price: Price, in venue: Venue) -> Amount {
    let fees = venue.house.terms.fees
    let fee = scaled(index(under: contracts[contract]) / Limits.pricePerLot * lots, by: fees.taker)
    guard contracts[contract].kind != .future else { return fee }
    return min(fee, scaled(max(marks[contract], price / Limits.pricePerLot) * lots, by: fees.premiumCap))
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
    guard holdings.grossLots > 0, let account = scratch.find(AccountID(Role.authority)) else { return (0, 0, 0) }
    if let known = margins[holdings.lots] { return known }
    let positions = holdings.held.compactMap { index in
      scratch.marks.numbers[contracts[index]].map { ($0, holdings.lots[index]) }
    }
    for (number, lots) in positions { scratch.setPosition(account, number, lots: lots, entry: 0) }
    let requirement = scratch.statement(account)
    for (number, _) in positions { scratch.setPosition(account, number, lots: 0, entry: 0) }
    // The promises are about the margin without a raise, so that no measure can weaken them.
    let margin: Margin = (requirement.initial - requirement.raise, requirement.maintenance, requirement.stop ?? 0)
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

  /// The same as the house measures it for a fully collateralised account (W2). Cash has to cover the losses up to the highest
  /// strike, and no cash covers a lot whose loss has no limit.
  func uncoveredAmount(_ holdings: Holdings) -> Amount {
    var spare = holdings.cash
    var nakedLots: Quantity = 0
    for future in futures {
      let held = holdings.held.filter { Venue.future(of: $0) == future }
      let values = ([0] + held.map { contracts[$0].strike }).map { price in
        held.reduce(0) { $0 + holdings.lots[$1] * Self.value(of: contracts[$1], at: price) }
      }
      // What an expiry is sure to pay at settlement covers nothing.
      spare += min(values.min() ?? 0, holdings.entries[future] ?? 0)
      nakedLots += max(0, held.reduce(0) { contracts[$1].kind == .put ? $0 : $0 - holdings.lots[$1] })
    }
    return max(0, -spare) + nakedLots * (Limits.maxPrice / Limits.pricePerLot)
  }

  /// The worst loss in a fall and in a rise of each underlying, with the near expiry or without it.
  func gapLosses(_ holdings: Holdings) -> [Amount] { lossesInGaps(holdings).worst }
  /// The same with all expiries, as it would be if the gap came now.
  func presentGapLosses(_ holdings: Holdings) -> [Amount] { lossesInGaps(holdings).present }

  private func lossesInGaps(_ holdings: Holdings) -> (present: [Amount], worst: [Amount]) {
    var losses: (present: [Amount], worst: [Amount]) = ([0, 0, 0, 0], [0, 0, 0, 0])
    guard holdings.grossLots > 0 else { return losses }
    if let known = gapLosses[holdings.lots] { return known }
    let held = holdings.held
    for (gap, moves) in gaps.enumerated() {
      for moved in moves {
        var (all, far): (Amount, Amount) = (0, 0)
        for contract in held {
          let loss = holdings.lots[contract] * (marks[contract] - moved[contract])
          all += loss
          if contracts[contract].expiry > contracts[0].expiry { far += loss }
        }
        losses.present[gap] = max(losses.present[gap], all)
        losses.worst[gap] = max(losses.worst[gap], all, far)
      }
    }
    gapLosses[holdings.lots] = losses
    return losses
  }

  /// The gap debts if each underlying has only its share of the equity, in proportion to its worst loss (GAP-4).
  func sharedGapDebts(_ holdings: Holdings) -> [Amount] {
    let (losses, cover) = (gapLosses(holdings), max(0, equity(holdings)))
    let worst = [max(losses[0], losses[1]), max(losses[2], losses[3])]
    return (0..<4).map { max(0, losses[$0] - scaled(cover, by: worst[$0 / 2], over: worst[0] + worst[1])) }
  }

  /// The same for an account that loses in both directions. If it closes one side, it can owe in the other what it
  /// would now owe after a fall and the opposite rise together, so the house holds that much room for it (GAP-1).
  func reservedGapDebts(_ holdings: Holdings) -> [Amount] {
    var debts = sharedGapDebts(holdings)
    guard debts.contains(where: { $0 > 0 }) else { return debts }
    let losses = gapLosses(holdings)
    for fall in [0, 2] {
      let share = max(losses[fall], losses[fall + 1]) - max(debts[fall], debts[fall + 1])
      var both: Amount = 0
      for (down, up) in zip(gaps[fall], gaps[fall + 1]) {
        let legs = holdings.held.map { ($0, holdings.lots[$0] * (2 * marks[$0] - down[$0] - up[$0])) }
        let far = legs.filter { contracts[$0.0].expiry > contracts[0].expiry }
        both = max(both, legs.reduce(0) { $0 + $1.1 }, far.reduce(0) { $0 + $1.1 })
      }
      for gap in fall...fall + 1 { debts[gap] = max(debts[gap], both - 2 * share) }
    }
    return debts
  }

  /// Whether the house cannot close all of the holdings at a price that it trusts.
  func doubtsAny(of holdings: Holdings) -> Bool {
    !areUsable(for: holdings) || awaitsSmile(holdings) || holdsCarriedOption(holdings)
  }

  func gapDebts(_ holdings: Holdings) -> [Amount] {
    let cover = max(0, equity(holdings))
    return gapLosses(holdings).map { max(0, $0 - cover) }
  }

  /// The equity with which holdings have their initial margin and owe nothing after any gap, with some to spare for fees.
  func fullCover(of holdings: Holdings) -> Amount {
    let losses = gapLosses(holdings)
    let worst = max(losses[0], losses[1]) + max(losses[2], losses[3])
    let gross = holdings.held.reduce(0) { $0 + abs(holdings.lots[$1]) * marks[Venue.future(of: $1)] }
    return max(worst, margin(holdings).initial) + gross / 5
  }

  /// In lots of a future: what holdings gain if the contract's underlying rises a little.
  func delta(of holdings: Holdings, inUnderlyingOf contract: Int) -> Quantity {
    let moved = marks(moving: Int(contracts[contract].underlying), by: 1_000)
    let future = Venue.future(of: contract)
    return (holdings.equity(at: moved) - equity(holdings)) / max(1, moved[future] - marks[future])
  }

  /// A price on the tick, so many ppm away from the contract's mark.
  func price(of contract: Int, movedBy ppm: Int64) -> Price {
    max(Venue.tick, scaled(marks[contract] * Limits.pricePerLot, by: 1_000_000 + ppm) / Venue.tick * Venue.tick)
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

  private func marks(moving underlying: Int, by ppm: Int64, keepsBases: Bool = false) -> [Amount] {
    var moved = marks
    let distance = Valuation.perLot(scaled(feeds[FeedKey(UnderlyingID(underlying))]?.price ?? 0, by: abs(ppm)))
    for (market, members) in movable where contracts[members[0].number].underlying == underlying {
      let forward =
        market.forecast.map { $0.price(afterMove: ppm, share: $0.exactShare) }
        ?? (keepsBases
          ? max(Limits.pricePerLot, market.forward + ppm.signum() * distance * Limits.pricePerLot)
          : scaled(market.forward, by: 1_000_000 + ppm))
      for (number, volatility) in members {
        moved[number] = Self.value(of: contracts[number], at: forward, totalVolatility: volatility)
      }
    }
    return moved
  }

  private func findMovable() -> [(market: ExpiryMarket, contracts: [(number: Int, volatility: Int64)])] {
    stride(from: 0, to: contracts.count, by: Venue.series.count).compactMap { future in
      let key = FeedKey(contracts[future].underlying, contracts[future].expiry)
      // The index cannot move a settlement price once it is past the expiry.
      guard feeds[FeedKey(key.underlying)]?.marketTime ?? 0 < key.expiry,
        let market = scratch.marks.group(key)?.source?.market(expiry: key.expiry)
      else { return nil }
      // Each strike keeps its volatility.
      let options = (future + 1..<future + Venue.series.count).map {
        ($0, market.root.totalVolatility(market.volatility(lnStrike: FixedMath.lnQ56(contracts[$0].strike))))
      }
      return (market, [(future, 0)] + options)
    }
  }

  /// Of a lot, on a smile (SURF-1).
  static func value(of id: InstrumentID, at forward: Price, smile: Smile, nanoseconds: Int64) -> Amount {
    let root = YearRoot(nanoseconds: nanoseconds)
    let middle = root.totalVolatility(smile.middle * 1_000)
    guard id.kind != .future, middle > 0 else { return value(of: id, at: forward) }
    let place = scaled(FixedMath.lnQ56(id.strike) - FixedMath.lnQ56(forward), by: 10_000, over: middle)
    return value(of: id, at: forward, totalVolatility: root.totalVolatility(smile.volatility(at: place)))
  }

  /// Of a lot.
  static func value(of id: InstrumentID, at forward: Price, totalVolatility: Int64 = 0) -> Amount {
    guard id.kind != .future else { return Valuation.perLot(forward) }
    let kind: OptionKind = id.kind == .call ? .call : .put
    if totalVolatility == 0 { return Valuation.perLot(Black76.intrinsic(kind, forward: forward, strike: id.strike)) }
    return Valuation.perLot(Black76.price(kind, forward: forward, strike: id.strike, totalVolatility: totalVolatility))
  }
}
