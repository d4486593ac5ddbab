// Takeovers: a bidder or a backstop provider takes the same share of every transferable position, at the mark. Its reward is
// the part of the offer that the freed margin earns (STOP-7).

import Ledger
import Primitives
import Trading

extension ForcedSale {
  struct Takeover {
    let taker: AccountIndex
    /// The share that is wanted. It is rounded up to each instrument's lot size.
    let sharePpm: Int128
    /// The share that the taker can carry. It is rounded down.
    var shareMaxPpm: Int128 = Ppm.million
    /// The takeover fails if it would earn less.
    var leastReward: Amount = 0
  }

  /// Asks the backstop providers, oldest account first, to take what ends the shortfall in proportion to their capacities. What
  /// one fails to take falls to those after it (LIQ-8).
  mutating func callBackstop(defaults: inout DefaultManagement, trading: inout Trading, in market: inout MarketState) {
    guard offer > 0, defaults.backstops.count > 0, defaults.budget.moves > 0, hasShortfall(in: &market) else { return }
    let offers = defaults.backstopOffers(in: market).filter { $0.account != account }
    let providers = DefaultManagement.capacities(of: offers, in: &market)
    var capacityLeft = providers.reduce(Int128(0)) { $0 + Int128($1.capacity) }
    defaults.budget.moves -= providers.count

    for provider in providers where hasShortfall(in: &market) {
      let capacity = Int128(provider.capacity)
      invariant(capacity > 0 && capacity <= capacityLeft, "a provider's capacity is not part of the total")
      let neededPpm = curingSharePpm(paying: offer, in: &market)
      let sharePpm = (neededPpm * capacity + capacityLeft - 1) / capacityLeft
      let margin = Int128(max(1, cover(in: &market).maintenance))
      let takeover = Takeover(taker: provider.account, sharePpm: sharePpm, shareMaxPpm: capacity * Ppm.million / margin)
      try? transfer(takeover, budget: &defaults.budget, trading: &trading, in: &market)
      capacityLeft -= capacity
    }
  }

  /// Executes a takeover in full, or not at all. A failure still counts against the block's budget and the taker's rollbacks.
  mutating func transfer(
    _ takeover: Takeover, budget: inout DefaultBudget, trading: inout Trading, in market: inout MarketState
  ) throws(Rejection) {
    invariant(takeover.taker != account, "an account takes over its own positions")
    let legs = firm.transferable(trading: trading, in: market)
    guard !legs.isEmpty else { throw Rejection(.instrumentNotOpen) }
    guard budget.moves > 0, market.mayTakeBack(takeover.taker) else { throw Rejection(.limitReached) }

    let point = trading.savepoint(in: &market)
    budget.moves -= firm.usable.count
    do {
      let reward = try execute(takeover, of: legs, trading: &trading, in: &market)
      costs.countPayment(reward)
    } catch {
      trading.takeBack(to: point, of: takeover.taker, with: [], in: &market)
      throw error
    }
  }

  /// Moves the positions, pays the reward, checks both parties and returns the reward. The caller undoes a failure.
  private func execute(
    _ takeover: Takeover, of legs: [InstrumentIndex], trading: inout Trading, in market: inout MarketState
  ) throws(Rejection) -> Amount {
    let before = firm.cover(.exact, in: &market)
    var check = SolvencyCheck()
    check.include(account, as: .forced, in: &market.portfolios)
    if !Mutant.has(.bidderUnchecked) { check.include(takeover.taker, as: .covered, in: &market.portfolios) }

    for number in legs { try move(takeover, of: number, trading: &trading, in: &market) }

    // Rounding to lot sizes can move all of a hedge and little of what it hedges, and so leave the account worse off.
    let after = firm.cover(.exact, in: &market)
    let reward = costs.offer(freeing: before.maintenance - after.maintenance)
    guard after.maintenance < before.maintenance, cause.isCure || after.paying(reward).isNoWorse(than: before) else {
      throw Rejection(.badQuantity)
    }
    guard reward >= takeover.leastReward else { throw Rejection(.badPrice) }
    market.moveInLiquidation(reward, from: account, to: takeover.taker)
    try market.require(check)
    return reward
  }

  /// Moves the takeover's share of one leg.
  private func move(
    _ takeover: Takeover, of number: InstrumentIndex, trading: inout Trading, in market: inout MarketState
  ) throws(Rejection) {
    let taker = takeover.taker
    try market.portfolios.requireMayHold(market.marks[number].id, taker)
    let held = Int128(market.portfolios.held(account, number).magnitude)
    let bearable = Quantity(clamping: held * takeover.shareMaxPpm / Ppm.million)
    let wanted = lots(forShare: takeover.sharePpm, of: number, trading: trading, in: market)
    let lotSize = trading.lotSize(of: number, in: market)
    let lots = min(wanted, bearable - bearable % lotSize)
    guard market.portfolios[taker].grossLots + lots <= Limits.maxAccountLots,
      market.portfolios[taker].holdingCount < Limits.maxPositionsPerAccount,
      trading.exchange(number, lots: lots, from: account, to: taker, in: &market)
    else { throw Rejection(.tooLarge) }
  }
}
