// The backstop stage (STAGE-5): providers take over a debtor's positions, as they have offered to in advance (LIQ-8).
//
// Amounts of positions are measured here by their maintenance margin.

import Ledger
import Primitives
import Trading

extension EarlierRules {
  /// The providers are asked three times, in this order.
  private enum BackstopPass: CaseIterable {
    /// Each takes its part, in proportion to its capacity.
    case share
    /// Whoever can take more takes what is left.
    case rest
    /// What cures the account is seldom a whole number of lots, so somebody who can takes one more.
    case lastLot
  }

  /// The reward for all positions, and their margin when the call began. Each takeover is paid at this ratio.
  private struct BackstopRate {
    let reward: Int128
    let margin: Int128
  }

  /// Each provider takes in proportion to what it can, for the highest reward or for what the insurance fund offers. What does
  /// not divide into whole lots goes to the first who can take it.
  static func callBackstop(
    for debtor: AccountIndex, _ work: inout LiquidationWork, defaults: inout DefaultManagement, trading: inout Trading,
    in market: inout MarketState
  ) {
    let state = standing(of: debtor, defaults: defaults, in: &market)
    guard !isCured(state, in: market), state.maintenance > 0, !isExcused(debtor, state, in: market) else { return }
    if work.backstop == nil { work.backstop = defaults.backstopOffers(in: market) }
    let offers = (work.backstop ?? []).filter { $0.account != debtor }
    var providers = DefaultManagement.capacities(of: offers, in: &market)
    let totalCapacity = providers.reduce(Int128(0)) { $0 + Int128($1.capacity) }
    guard totalCapacity > 0, let reward = backstopReward(for: debtor, state, defaults: defaults, in: market) else {
      return
    }
    let rate = BackstopRate(reward: Int128(reward), margin: Int128(state.maintenance))
    let wanted = marginToPlace(of: state, reward: reward, defaults: defaults, in: market)
    var left = wanted
    let leastShare = leastMovableShare(of: debtor, trading: trading, in: market)

    for pass in BackstopPass.allCases {
      let isLastLot = pass == .lastLot
      for place in providers.indices where defaults.budget.moves > 0 && left > 0 {
        let current = standing(of: debtor, defaults: defaults, in: &market)
        guard current.maintenance > 0, !isCured(current, in: market) else { return }
        let capacity = Int128(providers[place].capacity)
        // A debtor without equity is rid of everything, and so of whole lots.
        if isLastLot, state.equity < 0 || capacity < left { continue }
        let part = pass == .share ? wanted * capacity / max(totalCapacity, wanted) : min(capacity, left)
        var share = part * Ppm.million / Int128(current.maintenance)
        // Where lots are rounded down, one more millionth keeps the division from losing a whole lot.
        if !isLastLot { share += 1 }
        guard part > 0, isLastLot || share >= leastShare else { continue }
        let taken = takeOver(
          Int64(clamping: min(Ppm.million, share)), of: debtor, current, by: providers[place].account,
          roundedUpWithin: isLastLot ? capacity : nil, at: rate, defaults: &defaults, trading: &trading, in: &market)
        left -= taken
        providers[place].capacity = Amount(clamping: capacity - taken)
      }
    }
  }

  /// What the providers get for all positions, or nil if they are not called.
  private static func backstopReward(
    for debtor: AccountIndex, _ state: Requirement, defaults: DefaultManagement, in market: MarketState
  ) -> Amount? {
    guard state.equity < 0 else {
      let margin = Int128(ownMargin(of: debtor, state, in: market))
      let highest = margin * Int128(market.terms.liquidation.discountEnd) / Ppm.million
      return Amount(clamping: min(Int128(state.equity), highest))
    }
    // The insurance fund pays providers no more than bidders. Whoever owns both sides of a default could otherwise empty it.
    let key = market.portfolios[debtor].key
    var offer: Amount = 0
    if let record = defaults.liquidations[key] {
      offer = takeoverReward(for: debtor, record, state, defaults: defaults, in: market)
    }
    if offer == 0, market.era.rules.boundsDefaultCosts { return nil }
    return offer
  }

  /// As much as cures the debtor. If it is insolvent, no more than the insurance fund can still pay for in this block.
  private static func marginToPlace(
    of state: Requirement, reward: Amount, defaults: DefaultManagement, in market: MarketState
  ) -> Int128 {
    let margin = Int128(state.maintenance)
    let curing = margin * Int128(curingShare(state, reward: reward, in: market)) / Ppm.million
    guard state.equity < 0 else { return curing }
    let drawable = Int128(drawableInsurance(defaults: defaults, in: market))
    return min(curing, drawable * margin / Int128(max(1, reward)))
  }

  /// In parts per million. A smaller share is less than one lot of every position.
  private static func leastMovableShare(of debtor: AccountIndex, trading: Trading, in market: MarketState) -> Int128 {
    let shares = instrumentsClosableNow(of: debtor, trading: trading, in: market).map { number in
      let lotSize = Int128(trading.lotSize(of: number, in: market))
      return lotSize * Ppm.million / Int128(market.portfolios.held(debtor, number).magnitude)
    }
    return shares.min() ?? 0
  }

  /// Has a provider take whole lots of a share of every position, and pays it for the margin that this frees. With a `limit` on
  /// that margin the lots are rounded up, and otherwise down.
  ///
  /// Returns the margin freed. It is 0, and everything is undone, if nothing fits, cannot be carried, or would not be paid.
  private static func takeOver(
    _ share: Int64, of debtor: AccountIndex, _ state: Requirement, by taker: AccountIndex,
    roundedUpWithin limit: Int128?, at rate: BackstopRate, defaults: inout DefaultManagement, trading: inout Trading,
    in market: inout MarketState
  ) -> Int128 {
    guard let point = defaults.savepoint(for: taker, trading: &trading, in: &market) else { return 0 }
    let roundedUp = limit != nil
    if moveShare(
      share, from: debtor, to: taker, roundedUp: roundedUp, defaults: &defaults, trading: &trading, in: &market)
    {
      let freed = Int128(state.maintenance) - Int128(market.portfolios.requirement(debtor).maintenance)
      let reward = Amount(clamping: rate.reward * freed / rate.margin)
      let isInsolvent = state.equity < 0
      let isFunded = !isInsolvent || reward <= drawableInsurance(defaults: defaults, in: market)
      if freed > 0, freed <= (limit ?? freed), isFunded {
        payReward(reward, to: taker, for: debtor, isInsolvent: isInsolvent, defaults: &defaults, in: &market)
        if market.portfolios.requirement(taker).excess >= 0 { return freed }
      }
    }
    defaults.takeBack(to: point, trading: &trading, in: &market)
    return 0
  }
}
