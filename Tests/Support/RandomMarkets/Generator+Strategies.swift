// What only some traders ask for: combos, quotes on request, triggers, orders in volatility, leases and keys for others.

import Reference
import Clearing
import Primitives

extension Generator {
  mutating func strategy(of signer: PublicKey, _ account: AccountID, _ model: Model) -> Action {
    switch random.below(28) {
    case 0...1: return combo(model).map { .createCombo($0) } ?? .place(order(account, model))
    case 2...5, 24...27: return .place(order(account, model, for: anyCombo(model)))
    case 6...9: return .negotiate(uses(by: account, model))
    case 10...13: return .trigger(trigger(account, model))
    case 14...17: return .linked(linked(account, model))
    case 18...20:
      var order = order(account, model)
      let options = model.state.values.keys.filter { Terms($0)?.kind != .future }.sorted()
      if !options.isEmpty, !chance(50) { order.instrument = pick(options) }
      return .placeInVolatility(VolatilityOrder(order: order, volatility: perhaps(between(100, 1_400) * 1_000)))
    case 21: return .lease(span: perhaps(chance(200) ? 0 : between(1, 20) * Model.second))
    case 22: return .revoke(pick(bots))
    default: return .delegate(delegation(model))
    }
  }

  // MARK: Keys of others

  /// Robots, and somebody who trades for himself too.
  private var bots: [PublicKey] {
    [PublicKey(words: (0xabcd, 0, 3, 1)), PublicKey(words: (0xabcd, 0, 3, 2)), cast.traders[0]]
  }

  mutating func delegation(_ model: Model) -> Delegation {
    let scopes: [DelegationScope] = [.trade, .trade, .trade, .cancel, [.trade, .transfer], [.cancel, .withdraw], []]
    let height = Int64(clamping: model.state.height)
    return Delegation(
      key: pick(bots), scope: pick(scopes), until: UInt64(max(0, height + between(-1, 200))),
      underlyings: pick([[], [], [0], [1], [0, 1], [1, 0], [7]]),
      orderNotional: chance(500) ? 0 : perhaps(between(0, 500) * size * 100_000))
  }

  /// The owner, or now and then a key that the account may have been lent to.
  mutating func signer(for account: AccountID, of owner: PublicKey, _ model: Model) -> PublicKey {
    let lent = (model.state.delegations[account] ?? [:]).keys.sorted()
    if !lent.isEmpty, chance(300) { return pick(lent) }
    return chance(5) ? pick(bots) : owner
  }

  // MARK: Combos

  /// New legs, as long as there are few combos; sometimes wrong ones.
  private mutating func combo(_ model: Model) -> [ComboLeg]? {
    let isWrong = chance(100)
    guard model.state.combos.count < 4 || isWrong else { return nil }
    let wanted = UInt8(random.below(4) / 3)
    let open = model.state.instruments.keys.filter {
      model.state.combos[$0] == nil && model.underlying($0) == wanted && model.state.instruments[$0]?.state == .open
    }
    guard open.count > 2 else { return nil }
    // Of those that are traded most.
    let sorted = Array(open.sorted().prefix(6))
    let chosen = Set((0..<2 + random.below(3)).map { _ in pick(sorted) }).sorted()
    var legs = chosen.map { ComboLeg(instrument: $0, ratio: pick([1, -1, -1, 2, -2, 3, -10])) }
    legs[0].ratio = 1
    if isWrong {
      switch random.below(4) {
      case 0: legs.reverse()
      case 1: legs[0].ratio = pick([0, -1, 2, 11, .min])
      case 2: legs[0].instrument = InstrumentID(raw: random.next())
      default: if let old = model.state.combos.values.first { legs = old.legs }
      }
    }
    return legs
  }

  mutating func anyCombo(_ model: Model) -> InstrumentID? {
    let combos = model.state.combos.keys.sorted()
    return combos.isEmpty ? nil : pick(combos)
  }

  // MARK: Quotes on request

  /// Answers of one to three others for the same legs, mostly good ones.
  mutating func uses(by taker: AccountID, _ model: Model) -> [QuoteUse] {
    if !quotes.isEmpty, chance(60) { return [QuoteUse(quote: pick(quotes), quantity: 10)] }
    var legs = [ComboLeg(instrument: instrument(model), ratio: 1)]
    if random.below(2) == 0, let combo = anyCombo(model) { legs = model.legs(combo) }
    if chance(30), let wrong = combo(model) { legs = wrong }
    let side: Side = pick([.buy, .sell])
    let mark = legs.reduce(0) {
      $0 + ($1.ratio.magnitude <= 10 ? $1.ratio : 0) * (model.state.values[$1.instrument]?.mark ?? 1)
    }
    let lot = legs.compactMap { model.state.instruments[$0.instrument]?.lot }.max() ?? 1
    return (0..<(chance(20) ? 9 : 1 + random.below(3))).map { _ in
      let trader = pick(cast.traders)
      let maker = ownAccount(of: trader, model)
      let quantity = between(1, max(1, size / lot / 4)) * lot
      nextNonce += 1
      var quote = FirmQuote(
        chain: model.chain, maker: maker, signer: signer(for: maker, of: trader, model), taker: taker, legs: legs,
        side: side, price: perhaps((mark + abs(mark) / 1_000 * between(-20, 20) + between(-2, 2)) * 1_000),
        quantity: quantity, number: Nonce.make(time: time, random: nextNonce),
        expiry: time + between(0, 30) * Model.second)
      if chance(wrongs) {
        switch random.below(5) {
        case 0: quote.chain = .zero
        case 1: quote.taker = AccountID(pick(cast.traders))
        case 2: quote.number = pick([0, .max, quote.number | 1 << 63])
        case 3: quote.side = .buy
        default: quote.expiry = time - 1
        }
      }
      if chance(100) { quotes = quotes.suffix(7) + [quote] }
      return QuoteUse(quote: quote, quantity: perhaps(chance(500) ? quantity : quantity / lot / 2 * lot))
    }
  }

  // MARK: Triggers

  /// A little beyond the price of now, so that it fires soon.
  mutating func trigger(_ account: AccountID, _ model: Model, _ order: PlaceOrder? = nil) -> TriggerOrder {
    let order = order ?? closing(account, model) ?? self.order(account, model)
    let source: TriggerSource = pick([.mark, .mark, .index])
    let mark = (model.state.values[order.instrument]?.mark ?? 1) * 1_000
    let now = source == .mark ? mark : model.index(model.underlying(order.instrument))
    let condition: TriggerCondition = pick([.atOrAbove, .atOrBelow])
    let beyond = condition == .atOrAbove ? between(0, 30) : between(-30, 0)
    let level = perhaps(now / 10_000 * (10_000 + beyond) + (chance(100) ? 0 : beyond.signum()))
    return TriggerOrder(order: order, source: source, condition: condition, level: level, isMarket: chance(600))
  }

  /// Names any of a trigger's quantity, limit and level (AMEND-2).
  mutating func amend(trigger old: (id: OrderID, terms: TriggerOrder), _ model: Model) -> Action {
    let order = old.terms.order
    let instrument = model.state.instruments[order.instrument]
    let reference = order.clientID.flatMap { chance(500) ? OrderReference.client($0) : nil } ?? .order(old.id)
    let lots = chance(500) ? 0 : perhaps(order.quantity + (instrument?.lot ?? 1) * between(-5, 5))
    let price = chance(600) ? nil : perhaps(order.price + (instrument?.tick ?? 1) * between(-20, 20))
    let level = chance(500) ? nil : perhaps(old.terms.level + old.terms.level / 10_000 * between(-30, 30))
    if chance(250) { return .amend(AmendOrder(order: reference, total: lots, price: price, level: level)) }
    return .amend(AmendOrder(order: reference, quantity: lots, price: price, level: level))
  }

  private mutating func linked(_ account: AccountID, _ model: Model) -> LinkedOrders {
    let order = closing(account, model) ?? order(account, model)
    let kind: LinkKind = pick([.oneCancelsOther, .oneTriggersOther])
    let isPair = kind == .oneCancelsOther && random.below(2) == 0
    var triggers: [TriggerOrder] = []
    for _ in 0..<(isPair ? 2 : kind == .oneCancelsOther ? 1 : 1 + random.below(2)) {
      var exit = order
      exit.clientID = chance(500) ? nil : random.below(60)
      if kind == .oneTriggersOther { exit.side = order.side == .buy ? .sell : .buy }
      exit.reduceOnly = random.below(2) == 0
      (exit.timeInForce, exit.goodTill) = (pick([.gtc, .ioc, .fok]), 0)
      // An exit cannot be fill-or-kill, and too many groups would be refused (REDUCE-2).
      if model.state.hasExitRules, exit.timeInForce == .fok, !chance(200) { exit.timeInForce = .gtc }
      exit.display = 0
      (exit.postOnly, exit.slides) = (false, false)
      triggers.append(trigger(account, model, exit))
    }
    if chance(30) { triggers.append(trigger(account, model)) }
    return LinkedOrders(kind: kind, order: isPair ? nil : order, triggers: triggers)
  }
}
