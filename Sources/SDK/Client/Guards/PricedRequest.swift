// The parts of a transaction that have a price.

import ClearingModel
import Primitives

struct PricedRequest {
  let account: AccountID
  /// Those of the amendments and volatility orders are missing, because they follow from what a node knows.
  private(set) var limits: [PriceLimit] = []
  private(set) var amendments: [AmendOrder] = []
  private(set) var volatilityOrders: [VolatilityOrder] = []
  private(set) var quotes: [Quote] = []
  /// Each with the order whose fills it closes, if they form a bracket.
  private(set) var triggers: [(trigger: TriggerOrder, entry: PlaceOrder?)] = []
  /// All new orders, with those of triggers.
  private(set) var orders: [PlaceOrder] = []

  /// `signer` is the key that owns the account, if the actions move positions.
  init(_ actions: [Action], of account: AccountID, signer: PublicKey? = nil) {
    self.account = account
    for action in actions {
      switch action {
      case .place(let order): add(order)
      case .trigger(let trigger): add(trigger, beside: [], after: nil)
      case .linked(let linked):
        if let order = linked.order { add(order) }
        let entry = linked.kind == .oneTriggersOther ? linked.order : nil
        for trigger in linked.triggers { add(trigger, beside: linked.triggers, after: entry) }
      case .placeInVolatility(let wanted):
        volatilityOrders.append(wanted)
        orders.append(wanted.order)
      case .amend(let amendment): add(amendment)
      case .quote(let quotes): for quote in quotes { add(quote) }
      case .negotiate(let uses):
        limits += uses.map { PriceLimit(binding: $0.quote.side.opposite, legs: $0.quote.legs, at: $0.quote.price) }
      case .transferPositions(let transfer): add(transfer, paying: transfer.cash, sign: -1, signer: signer)
      case .acceptPositions(let acceptance):
        add(acceptance.transfer, paying: -max(acceptance.transfer.cash, -.max), sign: 1, signer: signer)
      default: break
      }
    }
  }

  /// Cash that the signer receives, or that stays with the same owner, is no loss.
  private mutating func add(_ transfer: PositionTransfer, paying cash: Amount, sign: Int64, signer: PublicKey?) {
    guard cash > 0, !transfer.positions.isEmpty else { return }
    if let owner = signer.map({ AccountID($0) }) {
      let own = [owner] + (1...Limits.maxSubAccounts).map { AccountID(subAccount: $0, of: owner) }
      if own.contains(transfer.account) { return }
    }
    limits.append(PriceLimit(paying: cash, beside: transfer.positions, sign: sign))
  }

  private mutating func add(_ order: PlaceOrder) {
    limits.append(PriceLimit(order, at: order.price))
    orders.append(order)
  }

  /// No node knows an order yet that this transaction places.
  private mutating func add(_ amendment: AmendOrder) {
    let placed = orders.last { $0.clientID.map(OrderReference.client) == amendment.order }
    if let placed { limits.append(PriceLimit(placed, at: amendment.price)) } else { amendments.append(amendment) }
  }

  private mutating func add(_ trigger: TriggerOrder, beside linked: [TriggerOrder], after entry: PlaceOrder?) {
    triggers.append((trigger, entry))
    let order = trigger.order
    let isLevelOfContract = trigger.source == .mark || order.instrument.kind == .future
    // A stop and a take-profit can share one limit, which then lies beyond the stop.
    let sharing = linked.filter { $0.order.price == order.price && $0.order.instrument == order.instrument }
      .filter { $0.source == trigger.source || order.instrument.kind == .future }
    let level = sharing.map(\.level).reduce(trigger.level, order.side == .buy ? max : min)
    let use = PriceLimit.Use.triggered(level: isLevelOfContract ? level : nil)
    var limit = PriceLimit(order.instrument, order.side, order.price, use, isReduceOnly: order.reduceOnly)
    limit.indexLevel = isLevelOfContract ? nil : level
    limits.append(limit)
    orders.append(order)
  }

  private mutating func add(_ quote: Quote) {
    if quote.bidQuantity > 0 { limits.append(PriceLimit(quote.instrument, .buy, quote.bidPrice, .resting)) }
    if quote.askQuantity > 0 { limits.append(PriceLimit(quote.instrument, .sell, quote.askPrice, .resting)) }
    quotes.append(quote)
  }
}
