// The sale of one account's positions in one turn or to one bidder, under one cost limit (STOP-4, STOP-5, STOP-7).
//
// A leg is the account's position in one contract. This file sells single legs to the book. ForcedSale+Packages.swift sells
// several legs together, and ForcedSale+Takeovers.swift hands a share of all of them to a bidder or the backstop.

import Primitives
import Trading

struct ForcedSale {
  /// Closing one leg can make another worth closing, so a cure goes through the legs up to so many times.
  static let passesMax: Int = 4

  let firm: FirmAccount
  let cause: SaleCause
  /// Only the waterfall and recoveries change an account's goal, and neither runs during a sale.
  let goal: LiquidationGoal
  var costs: CostLimit

  init(
    of firm: FirmAccount, _ cause: SaleCause, towards otherGoal: LiquidationGoal? = nil,
    defaults: borrowing DefaultManagement, in market: inout MarketState
  ) {
    self.firm = firm
    self.cause = cause
    if let otherGoal { goal = otherGoal } else { goal = firm.goal(defaults: defaults, in: market) }
    costs = CostLimit(of: firm, cause, refundsDue: defaults.budget.recovered, in: &market)
  }

  var account: AccountIndex { firm.account }
  /// What buyers get for freeing all of the margin.
  var offer: Amount { costs.offer }

  /// A sale is judged by the maintenance margin alone, which is cheaper to find than the stop level.
  func cover(after trade: Portfolios.Lots? = nil, in market: inout MarketState) -> Cover {
    firm.cover(after: trade, findsStop: false, in: &market)
  }

  func hasShortfall(in market: inout MarketState) -> Bool { goal.shortfall(cover(in: &market)) > 0 }

  // MARK: Selling to the book

  /// Sells a slice of each useful leg or, in a cure, all that lowers the shortfall within the limit.
  mutating func sellOnBook(budget: inout DefaultBudget, trading: inout Trading, in market: inout MarketState) {
    let passes = cause.isCure ? Self.passesMax : 1
    for _ in 0..<passes {
      let legs = usefulLegs(onBook: true, budget: budget, trading: trading, in: &market)
      guard !legs.isEmpty else { return }
      for number in legs {
        var lotsMax = Quantity.max
        if !cause.isCure {
          let held = market.portfolios.held(account, number)
          lotsMax = trading.sliceLots(of: number, held: held, in: market)
        }
        sell(upTo: lotsMax, of: number, budget: &budget, trading: &trading, in: &market)
      }
    }
  }

  /// Trades one leg with the book's orders, the best first, and pays the liquidation fee on each fill.
  private mutating func sell(
    upTo lotsMax: Quantity, of number: InstrumentIndex, budget: inout DefaultBudget, trading: inout Trading,
    in market: inout MarketState
  ) {
    var left = lotsMax
    while let best = bestFill(of: number, budget: budget, trading: trading, in: market) {
      let available = min(left, abs(best.lots))
      let lotSize = trading.lotSize(of: number, in: market)
      guard available >= lotSize else { return }
      let before = cover(in: &market)
      let lots = usefulLots(of: number, upTo: available, lotSize: lotSize, at: best.price, from: before, in: &market)
      guard lots > 0 else { return }
      guard let planned = outcome(closing: lots, of: number, at: best.price, from: before, in: &market) else { return }

      let sold = take(lots, of: best, budget: &budget, trading: &trading, in: &market)
      let fee = Amount(Int128(planned.fee) * Int128(sold) / Int128(lots))
      market.moveInLiquidation(fee, from: account, to: .insurance)
      costs.countPayment(fee)
      left -= sold
    }
  }

  /// The fill that the best order in a leg's book offers. A turn that has begun may overdraw the block's fills by as many again.
  func bestFill(of number: InstrumentIndex, budget: DefaultBudget, trading: Trading, in market: MarketState)
    -> Hypothesis?
  {
    let isCure = cause.isCure
    guard budget.fills > -Limits.maxLiquidationFills, !(isCure && Mutant.has(.tearUpBeforeBook)) else { return nil }
    return trading.forcedFill(closing: number, of: account, isUrgent: isCure, in: market)
  }

  /// Executes so many lots of `best`, and returns the lots that traded. If none did, its order has left the book.
  mutating func take(
    _ lots: Quantity, of best: Hypothesis, budget: inout DefaultBudget, trading: inout Trading,
    in market: inout MarketState
  ) -> Quantity {
    let direction = best.lots.signum()
    var fill = best
    fill.lots = direction * lots
    let traded = trading.force(fill, on: account, in: &market)
    fill.lots = direction * traded
    costs.countFill(costing: Trading.cost(ofForced: fill, in: market))
    budget.fills -= 1
    return abs(fill.lots)
  }

  // MARK: Choosing legs and lots

  /// The legs whose smallest trade lowers the shortfall, beginning with the one that lowers it most for each lot. They are
  /// judged at the book's best price within the limit, or else at the mark.
  func usefulLegs(onBook: Bool, budget: DefaultBudget, trading: Trading, in market: inout MarketState)
    -> [InstrumentIndex]
  {
    let before = cover(in: &market)
    let shortfall = goal.shortfall(before)
    guard shortfall > 0 else { return [] }
    var legs: [(gainPerLot: Amount, id: InstrumentID, number: InstrumentIndex)] = []
    for number in firm.closable where market.portfolios.held(account, number) != 0 {
      var price: Price?
      if onBook {
        guard let best = bestFill(of: number, budget: budget, trading: trading, in: market) else { continue }
        price = best.price
      }
      let lotSize = trading.lotSize(of: number, in: market)
      guard let after = outcome(closing: lotSize, of: number, at: price, from: before, in: &market),
        after.shortfall < shortfall
      else { continue }
      legs.append(((shortfall - after.shortfall) / lotSize, market.marks[number].id, number))
    }
    legs.sort { $0.gainPerLot != $1.gainPerLot ? $0.gainPerLot > $1.gainPerLot : $0.id < $1.id }
    return legs.map(\.number)
  }

  /// The most lots of a leg that are affordable, and of which the last still lowers the shortfall. Without a price they are
  /// judged at the mark. Margin is convex in the size of a position, so bisection finds them.
  func usefulLots(
    of number: InstrumentIndex, upTo lotsMax: Quantity, at price: Price?, trading: Trading, in market: inout MarketState
  ) -> Quantity {
    let before = cover(in: &market)
    let lotSize = trading.lotSize(of: number, in: market)
    return usefulLots(of: number, upTo: lotsMax, lotSize: lotSize, at: price, from: before, in: &market)
  }

  private func usefulLots(
    of number: InstrumentIndex, upTo lotsMax: Quantity, lotSize: Quantity, at price: Price?, from before: Cover,
    in market: inout MarketState
  ) -> Quantity {
    // A unit is the instrument's lot size.
    func shortfall(closing units: Int64) -> Amount? {
      guard units != 0 else { return goal.shortfall(before) }
      return outcome(closing: units * lotSize, of: number, at: price, from: before, in: &market)?.shortfall
    }
    func isUseful(_ units: Int64) -> Bool {
      let withoutLast = shortfall(closing: units - 1) ?? .max
      // No shortfall is negative, so nothing can lower one of zero.
      guard withoutLast > 0, let withLast = shortfall(closing: units) else { return false }
      return withLast < withoutLast
    }

    guard lotsMax >= lotSize, isUseful(1) else { return 0 }
    let lots = Self.greatest(in: 1...(lotsMax / lotSize), where: isUseful) * lotSize
    invariant(lots > 0 && lots <= lotsMax, "a sale chooses more lots than it may close")
    return lots
  }

  /// The shortfall after closing so many lots, and the liquidation fee that they would pay. Returns nil if they cost more than
  /// the margin that they free allows. Without a price they close at the mark, which costs nothing.
  private func outcome(
    closing lots: Quantity, of number: InstrumentIndex, at price: Price?, from before: Cover,
    in market: inout MarketState
  ) -> (shortfall: Amount, fee: Amount)? {
    let signedLots = -market.portfolios.held(account, number).signum() * lots
    let after = cover(after: (signedLots, number), in: &market)
    guard let price else { return (goal.shortfall(after), fee: 0) }

    let freed = before.maintenance - after.maintenance
    let fill = Hypothesis(instrument: number, lots: signedLots, price: price, fills: true)
    let cost = Trading.cost(ofForced: fill, in: market)
    guard freed >= 0, cost <= costs.offer(freeing: freed) else { return nil }

    // The buyer comes first. The insurance fund gets its fee as far as the limit leaves room.
    var fee: Amount = 0
    if cause.paysLiquidationFee, market.portfolios.hasRoom(.insurance) {
      let premium = Int128(price / Limits.pricePerLot) * Int128(lots)
      let fullFee = market.liquidationFee(number, lots: lots, premium: premium)
      let room = costs.limit(freeing: freed) - max(0, cost)
      fee = min(Amount(clamping: fullFee), room)
    }
    return (goal.shortfall(after.paying(cost + fee)), fee)
  }

  /// The greatest number in a range for which a condition holds, by bisection. The condition is taken to hold at the start of
  /// the range, and never again once it has failed.
  static func greatest(in range: ClosedRange<Int64>, where holds: (Int64) -> Bool) -> Int64 {
    if holds(range.upperBound) { return range.upperBound }
    var holding = range.lowerBound
    var failing = range.upperBound
    while failing - holding > 1 {
      let middle = (holding + failing) / 2
      if holds(middle) { holding = middle } else { failing = middle }
    }
    return holding
  }

  // MARK: Shares of the whole portfolio

  /// The share of every position whose closing ends the shortfall, if closing all of them would cost `price`.
  ///
  /// Closing a share s lowers the level that equity has to reach, and costs equity, both in proportion. The shortfall ends when
  ///
  ///     equity - s * cost = (1 - s) * level,  so  s = (level - equity) / (level - cost).
  ///
  /// With a level of 11,500, an equity of 9,000 and a cost of 200, that is 2,500 / 11,300, or 22.1 %. It is rounded up.
  func curingSharePpm(paying price: Amount, in market: inout MarketState) -> Int128 {
    let cover = cover(in: &market)
    let shortfall = Int128(goal.shortfall(cover))
    let level = shortfall + Int128(cover.equity)
    let gainOfClosingAll = level - Int128(costs.part(of: price, freeing: cover.maintenance))
    guard goal != .flat, gainOfClosingAll > shortfall else { return Ppm.million }
    return (shortfall * Ppm.million + gainOfClosingAll - 1) / gainOfClosingAll
  }

  /// A share of one leg, rounded up to the instrument's lot size.
  func lots(forShare sharePpm: Int128, of number: InstrumentIndex, trading: Trading, in market: MarketState) -> Quantity
  {
    let held = market.portfolios.held(account, number)
    let lots = (Int128(held.magnitude) * sharePpm + Ppm.million - 1) / Ppm.million
    return trading.wholeLots(lots, of: number, held: held, in: market)
  }
}
