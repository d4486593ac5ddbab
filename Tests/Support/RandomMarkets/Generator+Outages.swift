// Commands that reach DSR-5 to DSR-8: days without prices, several leaders, and accounts at the edge of their add-on.

import Reference
import Clearing
import Governance
import Primitives

extension Generator {
  /// How time passes in a run.
  public enum Regime: Sendable {
    /// A few minutes of trading.
    case ordinary
    /// Trading between halts of about a day, which raise the add-on.
    case halts
    /// Weeks of sparse prices without trading, so that the horizon varies and days leave the window.
    case sparsePrices
    /// Minutes of gaps, defaults and tear-ups (Generator+Bystanders.swift).
    case defaults
  }

  /// Mostly the validators in turn. It draws on its own stream, so the commands of a seed do not depend on it.
  mutating func leader(at height: Height) -> PublicKey? {
    switch leaders.below(10) {
    case 0: leaders.below(2) == 0 ? nil : cast.custodian
    case 1...2: cast.validators[0]
    default: cast.validators[Int(height % UInt64(cast.validators.count))]
    }
  }

  /// The commands of a block that the regime puts in place of an ordinary one, with `time` advanced; nil if it has none.
  mutating func outageWishes(on model: Model) -> [Wish]? {
    switch regime {
    case .ordinary: return nil
    case .sparsePrices: return sparsePrices(on: model)
    case .defaults: return defaultWishes(on: model)
    case .halts:
      let rate: Int64 = model.state.outages.values.map(\.rate).max() ?? 0
      if isInLongGap(model) { return prices(after: pick([1, 1, 5]) * Model.second, on: model) }
      let isLow: Bool = !model.state.outages.isEmpty && rate < min(4_000, model.parameter(.outageMostPpm))
      if chance(isLow ? 500 : 10) { return prices(after: halt(), on: model) }
      return rate > 0 && chance(400) ? squeeze(on: model) : nil
    }
  }

  /// A value for `outageMostPpm`, which may be out of range.
  mutating func cap() -> Int64 { regime == .halts ? pick([-1, 0, 1_500, 2_500, 100_000]) : between(16_000, 25_000) }

  // MARK: Time

  /// By the generator's clock, which a block with a wrong time leaves ahead of the model's.
  private func isInLongGap(_ model: Model) -> Bool {
    model.state.outages.values.contains { time >= model.genesis.time + Int64($0.last + 17) * Model.second }
  }

  private mutating func halt() -> Timestamp {
    let day: Timestamp = Duration64.day
    let toMidnight: Timestamp = day - (time - Self.start) % day
    let lengths: [Timestamp] = [
      day, day, day + Duration64.hour, day - Model.second, toMidnight - Model.second, 2 * day,
    ]
    return chance(10) ? between(28, 32) * day : pick(lengths)
  }

  /// Gaps of up to a length that the seed chooses, and twice as long in the first days.
  private mutating func sparsePrices(on model: Model) -> [Wish] {
    let toMidnight: Timestamp = Duration64.day - (time - Self.start) % Duration64.day
    let isEarly: Bool = time - Self.start < 2 * Duration64.day
    let longest: Timestamp = (isEarly ? 2 : 1) * sparseGap
    var step: Timestamp = isInLongGap(model) ? Model.second : longest - between(30, 60) * Model.second
    if chance(50) { step = between(0, 18_000) * Duration64.millisecond }
    if step > toMidnight, chance(500) { step = max(0, toMidnight + between(-2, 1) * Model.second) }
    return prices(after: step, on: model)
  }

  /// Now and then only some validators report, so that a later block completes an old round.
  private mutating func prices(after step: Timestamp, on model: Model) -> [Wish] {
    time += step
    let observations: [Wish] = oracle(model)
    let isPartial: Bool = chance(300)
    return observations.filter { _ in !isPartial || chance(500) } + motions(on: model)
  }

  // MARK: Admission

  /// At unchanged prices, a trader gives away about all that its add-on leaves free, and then tries small things.
  private mutating func squeeze(on model: Model) -> [Wish]? {
    let charged: [PublicKey] = cast.traders.filter {
      let requirement = model.requirement(model.portfolio(AccountID($0)))
      return requirement.outageAddOn > 0 && requirement.excess > 0
    }
    guard !charged.isEmpty else { return nil }
    time += Duration64.millisecond
    let trader: PublicKey = pick(charged)
    let other: PublicKey = pick(cast.traders.filter { $0 != trader })
    let account: AccountID = AccountID(trader)
    let free: Amount = Amount(clamping: model.requirement(model.portfolio(account)).free)
    let gift: Amount = min(free, model.state.cash(account))
    var wishes: [Wish] = [gift + 1, gift].map { wish(trader, .transfer(to: AccountID(other), amount: $0)) }
    for _ in 0..<6 { wishes += attempt(by: trader, with: other, on: model) }
    // In the next such block these meet an account that has nothing free.
    wishes.append(wish(trader, .quote([smallQuote(account, model)])))
    return wishes
  }

  private mutating func attempt(by trader: PublicKey, with other: PublicKey, on model: Model) -> [Wish] {
    let account: AccountID = AccountID(trader)
    let ordinarySize: Int64 = size
    size = 8
    defer { size = ordinarySize }
    switch random.below(18) {
    case 0: return [wish(trader, pick([.withdraw(amount: between(1, 1_000_000), destination: [1]), .fund(amount: 1)]))]
    case 1: return handOver(from: trader, to: other, on: model)
    case 2: return handOver(from: other, to: trader, on: model)
    case 3, 10: return [negotiate(taker: other, maker: trader, on: model)]
    case 4...5: return closeInCombo(by: trader, with: other, on: model)
    case 6...9: return [wish(trader, strategy(of: trader, account, model))]
    case 11: return [negotiate(taker: trader, maker: other, on: model)]
    case 12: return [wish(trader, amend(account, model))]
    case 13...14: return [wish(trader, entryWithTrigger(account, model))]
    case 15 where chance(200):
      let order: PlaceOrder = order(account, model)
      return [wish(cast.authority, .setState(order.instrument, .auction)), wish(trader, .place(order))]
    default: return [wish(trader, action(of: trader, account, model))]
    }
  }

  private func wish(_ signer: PublicKey, _ action: Action) -> Wish {
    Wish(signer: signer, actions: [action], mode: .bestEffort)
  }

  private mutating func negotiate(taker: PublicKey, maker: PublicKey, on model: Model) -> Wish {
    var use: QuoteUse = uses(by: AccountID(taker), model)[0]
    (use.quote.maker, use.quote.signer) = (AccountID(maker), maker)
    return wish(taker, .negotiate([use]))
  }

  /// An order that may open a position: when a trigger fires, or at once with a trigger that guards it.
  private mutating func entryWithTrigger(_ account: AccountID, _ model: Model) -> Action {
    let entry: PlaceOrder = order(account, model)
    if chance(500) { return .trigger(trigger(account, model, entry)) }
    let exit: PlaceOrder = PlaceOrder(
      instrument: entry.instrument, side: entry.side == .buy ? .sell : .buy, quantity: entry.quantity,
      price: entry.price)
    return .linked(LinkedOrders(kind: .oneTriggersOther, order: entry, triggers: [trigger(account, model, exit)]))
  }

  private mutating func smallQuote(_ account: AccountID, _ model: Model) -> Quote {
    let bid: PlaceOrder = order(account, model)
    let tick: Price = model.state.instruments[bid.instrument]?.tick ?? 1_000
    let lot: Quantity = model.state.instruments[bid.instrument]?.lot ?? 1
    return Quote(
      instrument: bid.instrument, bidPrice: bid.price, bidQuantity: lot, askPrice: bid.price &+ tick &* 9,
      askQuantity: lot)
  }

  /// An agreed transfer of one lot, sometimes with cash.
  private mutating func handOver(from giver: PublicKey, to receiver: PublicKey, on model: Model) -> [Wish] {
    let held: [InstrumentID] = (model.state.positions[AccountID(giver)] ?? [:]).keys.sorted()
    guard !held.isEmpty else { return [] }
    let id: InstrumentID = pick(held)
    let lots: Quantity = model.state.position(AccountID(giver), id).quantity.signum()
    let moved: [MovedPosition] = [
      MovedPosition(instrument: id, quantity: lots * (model.state.instruments[id]?.lot ?? 1))
    ]
    let cash: Amount = chance(500) ? 0 : between(-100, 100) * 1_000_000
    let agreed: PositionTransfer = PositionTransfer(account: AccountID(giver), positions: moved, cash: cash)
    return [
      wish(receiver, .acceptPositions(Acceptance(transfer: agreed, until: time + Model.second))),
      wish(giver, .transferPositions(PositionTransfer(account: AccountID(receiver), positions: moved, cash: cash))),
    ]
  }

  /// An order that closes two of the trader's positions together, or the creation of the combo for it.
  private mutating func closeInCombo(by trader: PublicKey, with other: PublicKey, on model: Model) -> [Wish] {
    let held: [InstrumentID: Position] = model.state.positions[AccountID(trader)] ?? [:]
    let ids: [InstrumentID] = held.keys.sorted()
    guard let (first, second) = zip(ids, ids.dropFirst()).first(where: { $0.underlying == $1.underlying }) else {
      return []
    }
    let signs: [Int64] = [first, second].map { held[$0]?.quantity.signum() ?? 1 }
    let legs: [ComboLeg] = [
      ComboLeg(instrument: first, ratio: 1), ComboLeg(instrument: second, ratio: signs[0] * signs[1]),
    ]
    guard let combo = model.state.combos.first(where: { $0.value.legs == legs })?.key else {
      return [wish(other, .createCombo(legs))]
    }
    var order: PlaceOrder = order(AccountID(trader), model, for: combo)
    (order.side, order.reduceOnly) = (signs[0] > 0 ? .sell : .buy, false)
    return [wish(trader, .place(order))]
  }
}
