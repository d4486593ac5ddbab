// The last offers to the book before a tear-up (STOP-5).
//
// A package is the set of lots whose closing ends the shortfall. Its legs can free margin together that none frees alone, as
// the two sides of a spread do. So the book is offered the package as a whole, and then each leg once more.

import Primitives
import Trading

extension ForcedSale {
  /// The lots of each leg are positive, whichever side the account holds.
  private typealias Package = (legs: [Portfolios.Lots], freed: Amount)

  /// Chooses a package and offers it to the book. The fills stand only if they are affordable together. Returns what is left
  /// of its legs.
  ///
  /// - Parameter isWhole: Whether the package is every usable position.
  mutating func sellPackage(
    isWhole: Bool, budget: inout DefaultBudget, trading: inout Trading, in market: inout MarketState
  ) -> [Portfolios.Lots] {
    let package = choosePackage(isWhole: isWhole, budget: budget, trading: &trading, in: &market)
    let marginBefore = cover(in: &market).maintenance
    let costsBefore = costs

    let point = trading.savepoint(in: &market)
    let unsold = fill(package, budget: &budget, trading: &trading, in: &market)
    // The book may have taken only some legs, which free less. They are judged by the limit as it was before them.
    let freed = max(0, marginBefore - cover(in: &market).maintenance)
    if costs.spent - costsBefore.spent <= costsBefore.offer(freeing: freed) { return unsold }
    trading.restore(point, in: &market)
    costs = costsBefore
    return package.legs
  }

  /// Finds the lots whose closing at the mark ends the shortfall, and the margin that they free. It closes them on trial,
  /// against the rounding account, and undoes that.
  private func choosePackage(
    isWhole: Bool, budget: DefaultBudget, trading: inout Trading, in market: inout MarketState
  ) -> Package {
    var legs: [Portfolios.Lots] = []
    legs.reserveCapacity(firm.closable.count)
    for number in firm.closable { legs.append((abs(market.portfolios.held(account, number)), number)) }
    let marginBefore = cover(in: &market).maintenance
    let point = trading.savepoint(in: &market)

    // Single legs go first while they help, because they disturb the fewest holders. A share of everything does the rest.
    var sharePpm = Ppm.million
    if firm.awaitsSmile {
      // Beside an option that cannot be closed yet, a share of the rest could take its hedge (STOP-12).
      closeUsefulLegsOnTrial(budget: budget, trading: &trading, in: &market)
      sharePpm = 0
    } else if !isWhole {
      closeUsefulLegsOnTrial(budget: budget, trading: &trading, in: &market)
      sharePpm = hasShortfall(in: &market) ? curingSharePpm(paying: 0, in: &market) : 0
    }
    for number in firm.closable {
      let lots = lots(forShare: sharePpm, of: number, trading: trading, in: market)
      closeOnTrial(lots, of: number, trading: &trading, in: &market)
    }

    for index in legs.indices {
      let kept = abs(market.portfolios.held(account, legs[index].of))
      legs[index].lots -= kept
    }
    let freed = max(0, marginBefore - cover(in: &market).maintenance)
    trading.restore(point, in: &market)
    return (legs.filter { $0.lots > 0 }, freed)
  }

  private func closeUsefulLegsOnTrial(budget: DefaultBudget, trading: inout Trading, in market: inout MarketState) {
    for _ in 0..<Self.passesMax {
      for number in usefulLegs(onBook: false, budget: budget, trading: trading, in: &market) {
        let held = abs(market.portfolios.held(account, number))
        let lots = usefulLots(of: number, upTo: held, at: nil, trading: trading, in: &market)
        closeOnTrial(lots, of: number, trading: &trading, in: &market)
      }
    }
  }

  private func closeOnTrial(
    _ lots: Quantity, of number: InstrumentIndex, trading: inout Trading, in market: inout MarketState
  ) {
    _ = trading.exchange(number, lots: lots, from: account, to: AccountIndex(SystemAccount.rounding), in: &market)
  }

  /// Trades the legs of a package with the book, and returns what is left of each. The package's part of the offer is spread
  /// over its lots by their risk, so a lot may cost
  ///
  ///     allowance * risk of the lot / risk of all lots.
  private mutating func fill(
    _ package: Package, budget: inout DefaultBudget, trading: inout Trading, in market: inout MarketState
  ) -> [Portfolios.Lots] {
    let risks = Self.risksPerLot(of: package.legs, in: market)
    var totalRisk: Int128 = 0
    for (leg, risk) in zip(package.legs, risks) { totalRisk += Int128(leg.lots) * risk }
    let allowance = Int128(costs.offer(freeing: package.freed))

    var unsold = package.legs
    for index in unsold.indices {
      let number = unsold[index].of
      while unsold[index].lots > 0, let best = bestFill(of: number, budget: budget, trading: trading, in: market) {
        let cost = Int128(Self.costPerLot(of: best, in: market))
        guard cost * totalRisk <= allowance * risks[index] else { break }
        let lots = min(unsold[index].lots, abs(best.lots))
        unsold[index].lots -= take(lots, of: best, budget: &budget, trading: &trading, in: &market)
      }
    }
    return unsold
  }

  /// The risk of a lot is the largest change of its value in any margin scenario, and at least one unit.
  static func risksPerLot(of legs: [Portfolios.Lots], in market: MarketState) -> [Int128] {
    legs.map { leg in
      var risk: Amount = 1
      for scenario in 0..<Marks.scenarios { risk = max(risk, abs(market.marks.lots.change(of: leg.of, in: scenario))) }
      return Int128(risk)
    }
  }

  /// Offers one leg to the book just before it is torn up, and returns the lots that are left.
  ///
  /// The legs before it have changed the account's margin and equity, so each fill is judged by a limit of its own moment. The
  /// sale as a whole still stays below its ceiling. A debtor may instead use what the funds have left for it.
  mutating func sellBeforeTearUp(
    _ lots: Quantity, of number: InstrumentIndex, budget: inout DefaultBudget, trading: inout Trading,
    in market: inout MarketState
  ) -> Quantity {
    var left = lots
    while left > 0, let best = bestFill(of: number, budget: budget, trading: trading, in: market) {
      let lotSize = trading.lotSize(of: number, in: market)
      let affordable = affordableLots(of: best, upTo: left, lotSize: lotSize, in: &market)
      guard affordable > 0 else { break }
      invariant(affordable <= left, "a sale closes more than its package")
      left -= take(affordable, of: best, budget: &budget, trading: &trading, in: &market)
    }
    return left
  }

  private func affordableLots(
    of best: Hypothesis, upTo lotsMax: Quantity, lotSize: Quantity, in market: inout MarketState
  ) -> Quantity {
    let presentCosts = CostLimit(of: firm, cause == .victim || cause == .matching ? cause : .stop, in: &market)
    let marginBefore = cover(in: &market).maintenance
    let costPerLot = Self.costPerLot(of: best, in: market)
    let unitsMax = min(lotsMax, abs(best.lots)) / lotSize
    let units = Self.greatest(in: 0...unitsMax) { units in
      let signedLots = best.lots.signum() * units * lotSize
      let freed = max(0, marginBefore - cover(after: (signedLots, best.instrument), in: &market).maintenance)
      var fromFunds: Amount = 0
      if case .debt = cause { fromFunds = costs.offer(freeing: freed) }
      let fromEquity = min(costs.roomBelowCeiling, presentCosts.offer(freeing: freed))
      return costPerLot * units * lotSize <= max(fromFunds, fromEquity)
    }
    return units * lotSize
  }

  /// What each lot of a fill costs against the mark, with any taker fee.
  static func costPerLot(of fill: Hypothesis, in market: MarketState) -> Amount {
    Trading.cost(ofForced: fill, in: market) / max(1, abs(fill.lots))
  }
}
