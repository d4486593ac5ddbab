// What leads to liquidation and default, and what others make of it.

import Reference
import Clearing
import Primitives

extension Generator {
  /// So few turns that every stage is reached in a minute.
  static func liquidation(_ random: inout SeededRandom) -> LiquidationParameters {
    guard random.below(6) > 0 else { return .off }
    var rules = LiquidationParameters()
    func some(_ most: Int64) -> Int64 { Int64(random.below(UInt64(most) + 1)) }
    (rules.bookTurns, rules.auctionTurns, rules.lastTurns) = (1 + some(2), 1 + some(4), 1 + some(4))
    (rules.grace, rules.fundNotice) = (some(3) * Model.second, some(20) * Model.second)
    let usd: Int64 = 1_000_000
    rules.insurance = [0, 2_000, 1_000_000][Int(some(2))] * usd
    rules.houseCapital = [0, 500, 50_000][Int(some(2))] * usd
    guard random.below(3) == 0 else { return rules }
    rules.buffer = usd + some(usd)
    (rules.certainBelow, rules.auctionBelow, rules.backstopBelow) = (some(usd), some(usd), some(usd))
    rules.discountStart = some(100_000)
    rules.discountEnd = rules.discountStart + some(900_000)
    (rules.sliceShare, rules.sliceAmount) = (1 + some(usd - 1), some(200_000) * usd)
    (rules.bandOfMark, rules.bandOfIndex) = (some(usd), some(50_000))
    (rules.fee, rules.feeCap) = (some(50_000), some(usd))
    (rules.backstopShare, rules.drawShare) = (some(usd), some(usd))
    return rules
  }

  /// Long moves, up or down, in which there is time for every turn: now and then another one, in 1e-4 for each block.
  mutating func drift() {
    for place in prices.indices {
      if chance(25) { trends[place] = chance(500) ? 0 : between(-150, 150) }
      prices[place] += prices[place] / 10_000 * trends[place]
    }
  }

  /// CHARGE-1: now and then the validators' prices lie 1 % apart for some seconds, so that steps stay open.
  mutating func disagree(in wishes: inout [Wish]) {
    if chance(25) { dispute = (pick([0, 1]), chance(500), time + between(1, 6) * Model.second) }
    for index in wishes.indices where time < dispute.until {
      guard case .observe(var seen) = wishes[index].actions[0] else { continue }
      let price = prices[Int(dispute.underlying)] / 100 * Int64(98 + index)
      if dispute.isOfIndex, let quote = seen.prices.firstIndex(where: { $0.underlying == dispute.underlying }) {
        seen.prices[quote].price = price
      } else if let quote = seen.surfaces.firstIndex(where: { $0.underlying == dispute.underlying }) {
        seen.surfaces[quote].forward = price
      }
      wishes[index].actions = [.observe(seen)]
    }
  }

  /// Somebody sells or buys nearly as much as the margin allows, to or from whoever has most.
  mutating func gamble(on model: Model) -> [Wish] {
    let instruments = model.state.instruments.filter { $0.value.state == .open && model.hasFreshPrice($0.key) }
    func free(_ trader: PublicKey) -> Int128 { model.requirement(model.portfolio(AccountID(trader))).excess }
    let traders = cast.traders.filter { free($0) > 0 }.sorted { free($0) < free($1) }
    guard chance(400), !instruments.isEmpty, traders.count > 1 else { return [] }
    let (id, poor, rich) = (
      pick(instruments.keys.sorted()), pick(Array(traders.dropLast())), traders[traders.count - 1]
    )
    guard let (tick, lot) = instruments[id].map({ ($0.tick, $0.lot) }), let mark = model.state.values[id]?.mark else {
      return []
    }
    let side: Side = pick([.buy, .sell])
    // As if each lot needed as much as the first hundred.
    let lots = side == .buy ? 100 * lot : -100 * lot
    var ahead = model
    ahead.movePosition(id, lots, entry: mark * lots, from: AccountID(rich), to: AccountID(poor))
    let need = max(1, free(poor) - ahead.requirement(ahead.portfolio(AccountID(poor))).excess)
    let most = min(Int128(Model.maxQuantity / lot), max(1, free(poor) * 90 / need))
    let price = max(tick, mark * 1_000 / tick * tick)
    return [(rich, side == .buy ? Side.sell : .buy, TimeInForce.gtc), (poor, side, .ioc)].map { trader, side, force in
      let order = PlaceOrder(
        instrument: id, side: side, quantity: Int64(most) * lot, price: price, timeInForce: force)
      return Wish(signer: trader, actions: [.place(order)], mode: .bestEffort)
    }
  }

  /// COVER-3, CHARGE-2: accomplices rest orders just beyond the marks of what debtors hold, and accounts
  /// with an open step or too little margin try to trade.
  mutating func exploitDefaults(on model: Model) -> [Wish] {
    cast.traders.flatMap { trader -> [Wish] in
      let account = AccountID(trader)
      let held = model.state.positions[account] ?? [:]
      let isJudged =
        chance(400)
        && (model.openGain(account) != 0 || model.requirement(model.portfolio(account)).excess < 0)
      guard isJudged || model.state.liquidations[account] != nil, !held.isEmpty, chance(300) else { return [] }
      let id = isJudged && chance(500) ? instrument(model) : pick(held.keys.sorted())
      guard let terms = model.state.instruments[id], let mark = model.state.values[id]?.mark else { return [] }
      let lots = held[id]?.quantity ?? terms.lot * between(-20, 20)
      let price = mark * (1_000 - lots.signum() * between(0, pick([1, 30]))) / terms.tick * terms.tick
      func order(_ signer: PublicKey, buys: Bool) -> Wish {
        let order = PlaceOrder(instrument: id, side: buys ? .buy : .sell, quantity: abs(lots), price: price)
        return Wish(signer: signer, actions: [.place(order)], mode: .bestEffort)
      }
      return [order(pick(cast.traders), buys: lots > 0)]
        + (isJudged && chance(500) ? [order(trader, buys: lots < 0)] : [])
    }
  }

  /// A bid for an account in liquidation, mostly for what can be had.
  mutating func bid(_ model: Model) -> Action {
    let auctioned = model.state.liquidations.filter { $0.value.stage.rawValue >= LiquidationStage.auction.rawValue }
    let debtors = (chance(50) || auctioned.isEmpty ? model.state.liquidations : auctioned).keys.sorted()
    let debtor = debtors.isEmpty ? AccountID(pick(cast.traders)) : pick(debtors)
    let share = perhaps(pick([1, between(1, 1_000_000), 1_000_000]))
    return .bid(
      LiquidationBid(account: debtor, share: share, leastReward: perhaps(chance(800) ? 0 : between(0, 10_000_000_000))))
  }

  /// For those who have something free: into the default fund, or out of it, and behind the backstop.
  mutating func backing(_ account: AccountID, _ model: Model) -> Action {
    let free = Int64(clamping: max(0, model.requirement(model.portfolio(account)).excess))
    if chance(500) { return .backstop(limit: perhaps(chance(200) ? 0 : between(0, free))) }
    let share = model.state.fundShares[account]?.amount ?? 0
    return .fund(amount: perhaps(share > 0 && chance(600) ? -between(1, share) : free / between(2, 100)))
  }
}
