// The parts of a transaction that have a price.

import ClearingModel
import Primitives

struct PricedRequest {
  let account: AccountID
  /// Those of the amendments and volatility orders are missing, because they follow from what a node knows.
  private(set) var limits: [PriceLimit] = []
  /// Those that name a price or a level, of orders that this transaction does not place.
  private(set) var amendments: [AmendOrder] = []
  private(set) var volatilityOrders: [VolatilityOrder] = []
  private(set) var quotes: [Quote] = []
  private(set) var triggers: [GuardedTrigger] = []
  /// All new orders, with those of triggers.
  private(set) var orders: [PlaceOrder] = []

  /// `signer` is the key that owns the account, if the actions move positions.
  init(_ actions: [Action], of account: AccountID, signer: PublicKey? = nil) {
    self.account = account
    for action in actions {
      switch action {
      case .place(let order): add(order)
      case .trigger(let trigger): add(GuardedTrigger(trigger: trigger), beside: [])
      case .linked(let linked):
        if let order = linked.order { add(order) }
        let entry = linked.kind == .oneTriggersOther ? linked.order : nil
        for trigger in linked.triggers { add(GuardedTrigger(trigger: trigger, entry: entry), beside: linked.triggers) }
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
    guard amendment.price != nil || amendment.level != nil else { return }
    guard let placed = orders.last(where: { $0.clientID.map(OrderReference.client) == amendment.order }) else {
      return amendments.append(amendment)
    }
    if let amended = triggers.last(where: { $0.trigger.order == placed })?.amended(by: amendment) {
      add(amended, beside: [])
    } else if let price = amendment.price {
      limits.append(PriceLimit(placed, at: price))
    }
  }

  private mutating func add(_ guarded: GuardedTrigger, beside linked: [TriggerOrder]) {
    triggers.append(guarded)
    limits.append(PriceLimit(guarded.trigger, beside: linked))
    orders.append(guarded.trigger.order)
  }

  private mutating func add(_ quote: Quote) {
    if quote.bidQuantity > 0 { limits.append(PriceLimit(quote.instrument, .buy, quote.bidPrice, .resting)) }
    if quote.askQuantity > 0 { limits.append(PriceLimit(quote.instrument, .sell, quote.askPrice, .resting)) }
    quotes.append(quote)
  }
}
