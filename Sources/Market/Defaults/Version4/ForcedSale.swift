// STOP-4, STOP-5, STOP-7: the sale of one account's positions in one turn, to the book, the backstop or a bidder, under one limit.

import Ledger
import Primitives

struct ForcedSale: DefaultRules {
  enum Cause: Equatable {
    case gradual(turns: UInt32)
    case stop
    /// Another's default has taken its hedge or its gain.
    case victim
    case debt(Amount)
  }

  /// Closing one leg can make another useful, so a cure goes through them so many times.
  private static let passesMax: Int = 4

  private let firm: FirmAccount
  private let cause: Cause
  /// What freeing all of `margin` may cost: without the liquidation fee, and with it.
  private(set) var offer: Amount = 0
  private var limit: Amount = 0
  /// The limit if equity were plentiful, plus what sales have gained. A leg that is torn up can raise the margin, and must not raise this.
  private var ceiling: Amount = 0
  private let margin: Amount
  private var spent: Amount = 0

  var access: HouseAccess { firm.access }
  private var account: AccountIndex { firm.account }
  private var isUrgent: Bool { if case .gradual = cause { false } else { true } }

  init(of firm: FirmAccount, _ cause: Cause) {
    (self.firm, self.cause, margin) = (firm, cause, firm.cover(findsStop: false).maintenance)
    // POOL-5: until its book has closed, nobody knows how much of a pool's equity is the member's.
    guard firm.isOnSale || !firm.key.id.isPool else { return }
    let (rules, margin) = (terms.liquidation, Int128(margin))
    func share(_ rate: Int64) -> Amount { Amount(margin * Int128(rate) / Self.million) }
    ceiling = share(cause == .victim ? 10_000 : min(300_000, rules.discountEnd))
    limit = min(firm.means, ceiling)
    if case .debt(let debt) = cause {
      limit = min(debt, share(100_000), cash(.houseCapital).saturatingAdding(cash(.insurance)))
    }
    if Mutant.has(.salePriceUnlimited) { limit = self.margin }
    offer = firm.isUnderUnconfirmedRaise ? min(limit, share(rules.discountStart)) : limit
    guard case .gradual(let turns) = cause else { return }
    let turn = min(max(0, Int64(turns) - rules.bookTurns), rules.auctionTurns)
    offer = min(
      offer, share(rules.discountStart + (rules.discountEnd - rules.discountStart) * turn / rules.auctionTurns))
  }

  /// A sale is judged by the maintenance margin alone.
  private func cover(after trade: Portfolios.Lots? = nil) -> Cover { firm.cover(after: trade, findsStop: false) }

  private func part(of whole: Amount, freeing freed: Amount) -> Amount {
    min(limit - min(limit, spent), Amount(clamping: Int128(whole) * Int128(freed) / Int128(max(1, margin))))
  }

  /// The share of every position, in ppm, whose transfer ends the liquidation.
  var curingShare: Int128 { curingShare(paying: offer) }

  private func curingShare(paying whole: Amount) -> Int128 {
    let cover = cover()
    let missing = Int128(firm.shortfall(cover))
    let gained = missing + Int128(cover.equity) - Int128(part(of: whole, freeing: cover.maintenance))
    return firm.mustClose || gained <= missing ? Self.million : (missing * Self.million + gained - 1) / gained
  }

  private func lots(_ share: Int128, of number: InstrumentIndex) -> Quantity {
    let held = heldLots(account, number)
    return wholeLots((Int128(held.magnitude) * share + 999_999) / Self.million, number, held)
  }

  // MARK: Single legs

  /// The shortfall and the liquidation fee after closing so many lots, at a price or else at the mark. Nil if that costs too much.
  private func outcome(closing lots: Quantity, of number: InstrumentIndex, at price: Price?, from now: Cover)
    -> (shortfall: Amount, fee: Amount)?
  {
    let signed = -heldLots(account, number).signum() * lots
    let after = cover(after: (signed, number))
    guard let price else { return (firm.shortfall(after), 0) }
    let freed = now.maintenance - after.maintenance
    let cost = read { $0.marks.cost(of: Hypothesis(instrument: number, lots: signed, price: price, fills: true)) }
    guard freed >= 0, cost <= part(of: offer, freeing: freed) else { return nil }
    var fee: Amount = 0
    if cause == .stop || !isUrgent, hasRoom(.insurance) {
      let whole = liquidationFee(number, lots: lots, premium: Int128(price / Limits.pricePerLot) * Int128(lots))
      fee = min(Amount(clamping: whole), part(of: limit, freeing: freed) - max(0, cost))
    }
    return (firm.shortfall(after.paying(cost + fee)), fee)
  }

  /// The most lots that are affordable, and of which the last still lowers the shortfall. Margin is convex, so bisection finds them.
  private func usefulLots(of number: InstrumentIndex, upTo most: Quantity, at price: Price?) -> Quantity {
    let (now, step) = (cover(), lot(number))
    func shortfall(_ steps: Int64) -> Amount? {
      steps == 0 ? firm.shortfall(now) : outcome(closing: steps * step, of: number, at: price, from: now)?.shortfall
    }
    func isUseful(_ steps: Int64) -> Bool { shortfall(steps).map { $0 < shortfall(steps - 1) ?? .max } ?? false }
    return most >= step && isUseful(1) ? Self.last(in: 1...most / step, where: isUseful) * step : 0
  }

  /// The end of the range if it holds there, and otherwise by bisection. It is taken to hold at the start.
  private static func last(in range: ClosedRange<Int64>, where holds: (Int64) -> Bool) -> Int64 {
    var (low, high) = (holds(range.upperBound) ? range.upperBound : range.lowerBound, range.upperBound)
    while high - low > 1 {
      if holds((low + high) / 2) { low = (low + high) / 2 } else { high = (low + high) / 2 }
    }
    return low
  }

  /// The legs whose first lot lowers the shortfall, the most effective first.
  private func usefulLegs(onBook: Bool) -> [InstrumentIndex] {
    let now = cover()
    var legs: [(gain: Amount, number: InstrumentIndex)] = []
    for number in firm.usable where heldLots(account, number) != 0 && firm.shortfall(now) > 0 {
      let price = onBook ? bestFill(number)?.price : nil
      guard price != nil || !onBook, let after = outcome(closing: lot(number), of: number, at: price, from: now),
        after.shortfall < firm.shortfall(now)
      else { continue }
      legs.append(((firm.shortfall(now) - after.shortfall) / lot(number), number))
    }
    return legs.sorted { ($1.gain, self[$0.number].id) < ($0.gain, self[$1.number].id) }.map(\.number)
  }

  private func bestFill(_ number: InstrumentIndex) -> Hypothesis? {
    guard budget.fills > -Limits.maxLiquidationFills, !(isUrgent && Mutant.has(.tearUpBeforeBook)) else { return nil }
    return house.forcedFill(closing: number, of: account, isUrgent: isUrgent)
  }

  /// Returns the lots that traded. If none did, the order has left the book.
  private mutating func take(_ lots: Quantity, of best: Hypothesis) -> Quantity {
    var fill = best
    fill.lots = best.lots.signum() * lots
    fill.lots = best.lots.signum() * house.force(fill, on: account)
    let cost = read { $0.marks.cost(of: fill) }
    if cost > 0 { spent += cost } else { ceiling = ceiling.saturatingAdding(-cost) }
    budget.fills -= 1
    return abs(fill.lots)
  }

  /// A slice of each useful leg or, in a cure, all that helps.
  mutating func sellOnBook() {
    for _ in 0..<(isUrgent ? Self.passesMax : 1) {
      let legs = usefulLegs(onBook: true)
      guard !legs.isEmpty else { return }
      for number in legs { sell(upTo: isUrgent ? .max : sliceLots(number, heldLots(account, number)), of: number) }
    }
  }

  private mutating func sell(upTo most: Quantity, of number: InstrumentIndex) {
    var left = most
    while let best = bestFill(number),
      case let lots = usefulLots(of: number, upTo: min(left, abs(best.lots)), at: best.price),
      lots > 0, let whole = outcome(closing: lots, of: number, at: best.price, from: cover())?.fee
    {
      let sold = take(lots, of: best)
      let fee = Amount(Int128(whole) * Int128(sold) / Int128(lots))
      moveInLiquidation(fee, from: account, to: .insurance)
      (left, spent) = (left - sold, spent + fee)
    }
  }

  // MARK: Packages

  /// The lots whose closing at the mark ends the shortfall, and the margin that they free.
  private func package(isWhole: Bool) -> (parts: [Portfolios.Lots], freed: Amount) {
    var (parts, freed) = (firm.usable.map { (lots: abs(heldLots(account, $0)), of: $0) }, cover().maintenance)
    house.attempt {
      func close(_ lots: Quantity, _ number: InstrumentIndex) {
        _ = house.exchange(number, lots: lots, from: account, to: AccountIndex(SystemAccount.rounding))
      }
      for _ in 0..<Self.passesMax where !isWhole {
        for number in usefulLegs(onBook: false) {
          close(usefulLots(of: number, upTo: abs(heldLots(account, number)), at: nil), number)
        }
      }
      let share = isWhole ? Self.million : firm.shortfall(cover()) > 0 ? curingShare(paying: 0) : 0
      for number in firm.usable { close(lots(share, of: number), number) }
      for index in parts.indices { parts[index].lots -= abs(heldLots(account, parts[index].of)) }
      freed = max(0, freed - cover().maintenance)
      return false
    }
    return (parts.filter { $0.lots > 0 }, freed)
  }

  /// Offers a package to the book, because legs can free margin together that none frees alone. Each lot may cost a part of the
  /// limit, by its largest change in a scenario. The fills stand if they are affordable together. Returns what is left.
  mutating func sellPackage(isWhole: Bool) -> [Portfolios.Lots] {
    let ((parts, freed), before) = (package(isWhole: isWhole), cover().maintenance)
    let risks = parts.map { leg in Int128((0..<Marks.scenarios).reduce(1) { max($0, abs(change(of: leg.of, in: $1))) })
    }
    let risk: Int128 = zip(parts, risks).reduce(0) { $0 + Int128($1.0.lots) * $1.1 }
    let allowed = Int128(part(of: offer, freeing: freed))
    var (trial, left, isKept) = (self, parts, false)
    house.attempt {
      for index in left.indices {
        while left[index].lots > 0, let best = bestFill(left[index].of),
          Int128(costPerLot(best)) * risk <= allowed * risks[index]
        {
          left[index].lots -= trial.take(min(left[index].lots, abs(best.lots)), of: best)
        }
      }
      isKept = trial.spent - spent <= part(of: offer, freeing: max(0, before - cover().maintenance))
      return isKept
    }
    if isKept { self = trial }
    return isKept ? left : parts
  }

  /// Just before a tear-up, since the legs before it have changed the margin and the share of equity. Returns the lots left.
  mutating func sellLast(_ lots: Quantity, of number: InstrumentIndex) -> Quantity {
    var left = lots
    while left > 0, let best = bestFill(number) {
      let own = ForcedSale(of: firm, cause == .victim ? .victim : .stop)
      let (before, step) = (cover().maintenance, lot(number))
      let steps = Self.last(in: 0...min(left, abs(best.lots)) / step) {
        let freed = max(0, before - cover(after: (best.lots.signum() * $0 * step, number)).maintenance)
        let funded = if case .debt = cause { part(of: offer, freeing: freed) } else { Amount(0) }
        return costPerLot(best) * $0 * step
          <= max(funded, min(ceiling - spent, own.part(of: own.offer, freeing: freed)))
      }
      guard steps > 0 else { break }
      left -= take(steps * step, of: best)
    }
    return left
  }

  private func costPerLot(_ fill: Hypothesis) -> Amount { read { $0.marks.cost(of: fill) } / max(1, abs(fill.lots)) }

  // MARK: Takeovers

  /// Each provider in turn takes its part of what is still needed, for the whole offer.
  mutating func callBackstop() {
    guard offer > 0, tables.backstops.count > 0, budget.moves > 0, firm.shortfall(cover()) > 0 else { return }
    let providers = capacities(of: backstop().filter { $0.account != account })
    var left: Int128 = providers.reduce(0) { $0 + Int128($1.capacity) }
    budget.moves -= providers.count
    for (provider, capacity) in providers where firm.shortfall(cover()) > 0 {
      let wanted = (curingShare * Int128(capacity) + left - 1) / left
      let most = Int128(capacity) * Self.million / Int128(max(1, cover().maintenance))
      try? transfer(wanted, atMost: most, to: provider, leastReward: 0)
      left -= Int128(capacity)
    }
  }

  /// Moves a share of every transferable position at the mark. `share` is rounded up to whole lots, and `most` down.
  mutating func transfer(
    _ share: Int128, atMost most: Int128 = Self.million, to taker: AccountIndex, leastReward: Amount
  )
    throws(Rejection)
  {
    let transferable = firm.transferable
    guard !transferable.isEmpty else { throw Rejection(.instrumentNotOpen) }
    guard budget.moves > 0, let takeBack = house.savepoint(for: taker) else { throw Rejection(.limitReached) }
    budget.moves -= firm.usable.count
    let before = firm.cover(.exact)
    var check = SolvencyCheck()
    check.include(account, as: .forced, in: &portfolios)
    if !Mutant.has(.bidderUnchecked) { check.include(taker, as: .covered, in: &portfolios) }
    do throws(Rejection) {
      for number in transferable {
        let cap = Quantity(clamping: Int128(heldLots(account, number).magnitude) * most / Self.million)
        let lots = min(lots(share, of: number), cap - cap % lot(number))
        guard self[taker].grossLots + lots <= Limits.maxAccountLots,
          self[taker].holdingCount < Limits.maxPositionsPerAccount,
          house.exchange(number, lots: lots, from: account, to: taker)
        else { throw Rejection(.tooLarge) }
      }
      let after = firm.cover(.exact)
      let reward = part(of: offer, freeing: before.maintenance - after.maintenance)
      // Whole lots can be all of a hedge and little of what it hedges.
      guard after.maintenance < before.maintenance, isUrgent || after.paying(reward).isNoWorse(than: before) else {
        throw Rejection(.badQuantity)
      }
      guard reward >= leastReward else { throw Rejection(.badPrice) }
      moveInLiquidation(reward, from: account, to: taker)
      if let failure = check.failure(in: &portfolios) { throw Rejection(failure.code) }
      spent += reward
    } catch {
      takeBack()
      throw error
    }
  }
}
