// Invariants of what happened, from the events of a block: what a follower of the feed can check as well.

import Clearing
import Ledger
import Primitives

/// It checks what several parts did together, and restates each rule without using the code that applies it.
struct BlockAudit {
  // These are the parts as the block left them. The audit only reads them.
  let market: MarketState
  let trading: Trading
  let defaults: DefaultManagement
  let progress: BlockProgress

  /// Checks the payments of the waterfall.
  func checkLossSharing(_ events: [Event]) -> [Violation] {
    guard market.era.checksSolvency else { return EarlierRules.checkLossSharing(events, by: self) }
    return checkCharges(events)
  }

  /// Checks each trade, liquidation and haircut by itself.
  func checkSingleEvents(_ events: [Event]) -> [Violation] {
    var found: [Violation] = []
    func note(_ invariant: Int, _ event: Event, _ fault: String?) {
      if let fault { found.append(Violation(invariant: invariant, detail: "event \(event.sequence): \(fault)")) }
    }
    // One that gave way to another after it had traded is not known any more.
    let retired = Set(events.compactMap { if case .comboRetired(let combo) = $0.kind { combo } else { nil } })
    let movers = Set(events.flatMap { Self.moves($0).map(\.key.account) })
    // What happened before new terms cannot be held against them.
    let amended = events.last { $0.kind.tag == .marketChange }?.sequence ?? 0
    for event in events where event.sequence > amended {
      switch event.kind {
      case .trade(let trade): note(18, event, feeFault(trade))
      case .comboTrade(let trade):
        if !retired.contains(trade.combo) { note(8, event, fault(trade)) }
        for leg in trade.legs { note(18, event, feeFault(leg)) }
      case .negotiatedTrade(let trade):
        for part in trade.parts {
          note(8, event, fault(part.trades, of: trade.legs, part.quantity, trade.takerSide, net: part.price))
        }
        for leg in trade.trades { note(18, event, feeFault(leg)) }
      case .liquidation(let decision): note(11, event, fault(decision))
      case .waterfall(_, let layer, let payer, _):
        // Who holds nothing, and has not closed anything since, had no gain that could be cut.
        let holds = market.portfolios.find(payer).map { !market.portfolios.isFlat($0) } ?? false
        if layer == 8, !holds, !movers.contains(payer) { note(14, event, "\(payer) holds nothing and pays") }
      default: break
      }
    }
    return found
  }

  /// INV-18: the house never pays for a trade, and the premium's cap holds.
  private func feeFault(_ trade: TradeEvent) -> String? {
    let premium = Int128(trade.price) * Int128(trade.quantity) / Int128(Limits.pricePerLot)
    let cap = premium * Int128(market.terms.fees.premiumCap) / 1_000_000
    if Int128(trade.takerFee) + Int128(trade.makerFee) < 0 { return "trade \(trade.trade) costs the house" }
    guard trade.instrument.kind?.isOption == true, Int128(max(trade.takerFee, trade.makerFee)) > cap else { return nil }
    return "the fee of trade \(trade.trade) is above the cap"
  }

  /// INV-8: every leg in its ratio, on its side, at one price; the prices add up to the combo's.
  private func fault(_ trade: ComboTradeEvent) -> String? {
    guard let legs = trading.tables.combos[trade.combo]?.legs else { return "no such combo" }
    return fault(trade.legs, of: legs, trade.quantity, trade.takerSide, net: trade.price)
  }

  private func fault(
    _ trades: [TradeEvent], of legs: [ComboLeg], _ quantity: Quantity, _ takerSide: Side, net price: Price
  ) -> String? {
    var net: Int128 = 0
    var parts = 0
    for leg in legs {
      let mine = trades.filter { $0.instrument == leg.instrument }
      guard let one = mine.first?.price, mine.allSatisfy({ $0.price == one }) else {
        return "leg \(leg.instrument.raw) is missing or has two prices"
      }
      let lots = mine.reduce(Int128(0)) { $0 + Int128($1.quantity) }
      if lots != Int128(quantity) * Int128(leg.ratio.magnitude) {
        return "leg \(leg.instrument.raw) traded \(lots) lots"
      }
      if !mine.allSatisfy({ $0.takerSide == takerSide.ofLeg(leg.ratio) }) {
        return "leg \(leg.instrument.raw) was traded on the wrong side"
      }
      net += Int128(leg.ratio) * Int128(one)
      parts += mine.count
    }
    if parts != trades.count { return "something else traded with it" }
    return net == Int128(price) ? nil : "the legs cost \(net)"
  }

  /// INV-11: whom the house acted on was short of margin or on sale (POOL-4), on a fresh index, in the state that the event names.
  private func fault(_ decision: LiquidationEvent) -> String? {
    guard market.era.checksSolvency else { return EarlierRules.fault(decision, by: self) }
    if decision.height != market.height { return "a liquidation on the state of height \(decision.height)" }
    // STOP-1, STOP-5: the event shows neither W2, nor the legs of a package that have just been sold, nor a sale that has ended.
    let isCure = decision.stage.rawValue >= LiquidationStage.backstop.rawValue
    let isCollateralised = market.portfolios.tables.accounts[AccountKey(decision.account)]?.isCollateralised == true
    let wasOnSale =
      decision.account.isPool && market.portfolios.find(decision.account).map { market.portfolios.isFlat($0) } != false
    let isHidden = isCure && isCollateralised || decision.stage == .tearUp || wasOnSale
    // STOP-5: a debtor keeps no position, whatever credit its unpriced ones get.
    let isDebtor = defaults.owesWaterfall(AccountKey(decision.account))
    if !isShortOfMarginOrOnSale(decision), !isHidden, !isDebtor {
      return "\(decision.account) was liquidated with enough equity"
    }
    // CHARGE-3: a settlement can leave a debt beside positions without a usable price.
    guard !hasFreshIndex(decision), decision.stage != .debt, decision.stage != .insolvent else { return nil }
    return "\(decision.account) was liquidated on old prices"
  }

  /// Whether the event shows less equity than ends a liquidation, or names a pool that is being sold.
  func isShortOfMarginOrOnSale(_ decision: LiquidationEvent) -> Bool {
    let buffer = Int128(decision.maintenance) * Int128(market.terms.liquidation.buffer)
    return Int128(decision.equity) * 1_000_000 < max(0, buffer)
      || defaults.poolSales.contains(AccountKey(decision.account))
  }

  func hasFreshIndex(_ decision: LiquidationEvent) -> Bool {
    decision.prices.contains { $0.expiry == 0 && market.now - $0.time <= Limits.freshFor }
  }

  // MARK: Positions

  /// INV-10: orders that may only reduce never enlarge or turn a position. INV-11, INV-13: nor does the house, of a debtor, and
  /// when it tears up, of the other sides. What was held at each event follows from what is held now, backwards.
  func checkMoves(_ events: [Event], reducing: Set<OrderID>) -> [Violation] {
    let shrinking = shrinkingMoves(events)
    guard !shrinking.isEmpty || !reducing.isEmpty else { return [] }
    var found: [Violation] = []
    var held: [PositionKey: Quantity] = [:]
    for event in events.reversed() {
      for move in Self.moves(event).reversed() {
        let after = held[move.key] ?? market.portfolios.tables.positions[move.key]?.quantity ?? 0
        let before = after - move.lots
        held[move.key] = before
        let reduces = before.signum() == -move.lots.signum() && after.signum() != -before.signum()
        if !reduces, reducing.contains(move.order) {
          found.append(Violation(invariant: 10, detail: "event \(event.sequence): order \(move.order) does not reduce"))
        }
        if !reduces, move.lots != 0, let invariant = shrinking[event.sequence]?[move.key.account] {
          let detail = "event \(event.sequence): \(move.key.account) is beyond flat"
          found.append(Violation(invariant: invariant, detail: detail))
        }
      }
    }
    return found
  }

  /// INV-17: whoever withdrew, and neither traded nor ordered afterwards, has its initial margin.
  static func checkWithdrawn(_ events: [Event], in house: inout ClearingHouse) -> [Violation] {
    var found: [Violation] = []
    var active: Set<AccountID> = []
    for event in events.reversed() {
      if case .withdrawalRequested(let request, let id, _) = event.kind, !active.contains(id),
        house.lacksInitialMargin(id)
      {
        found.append(Violation(invariant: 17, detail: "withdrawal \(request) took margin of \(id)"))
      }
      if case .book(let change) = event.kind, let order = house.trading.tables.orders[OrderKey(change.order)] {
        active.insert(order.account)
      }
      for move in moves(event) { active.insert(move.key.account) }
    }
    return found
  }

  typealias Move = (key: PositionKey, lots: Quantity, order: OrderID)

  static func moves(_ event: Event) -> [Move] {
    switch event.kind {
    case .trade(let trade): moves(trade)
    case .comboTrade(let trade): trade.legs.flatMap(moves)
    case .negotiatedTrade(let trade): trade.trades.flatMap(moves)
    case .positionMoved(let from, let to, let instrument, let lots, _, _):
      [(PositionKey(from, instrument), -lots, 0), (PositionKey(to, instrument), lots, 0)]
    case .settled(let account, let instrument, let lots, _): [(PositionKey(account, instrument), -lots, 0)]
    default: []
    }
  }

  private static func moves(_ trade: TradeEvent) -> [Move] {
    let lots = trade.takerSide.sign * trade.quantity
    return [
      (PositionKey(trade.taker, trade.instrument), lots, trade.takerOrder),
      (PositionKey(trade.maker, trade.instrument), -lots, trade.makerOrder),
    ]
  }
}
