// Shorthands for tests of exits. They are Alice's, who is long 10,000 lots of the future unless a test changes that.

import Clearing
import Primitives
import Testing

@testable import EngineFixtures

extension TriggerMarket {
  static let bot: PublicKey = key(50)
  static let otherBot: PublicKey = key(51)

  /// A reduce-only sale below the market. Without a limit it is a market stop, which carries the limit that clients give it.
  static func stopLoss(_ lots: Quantity, level: Int64, limit: Int64? = nil, in id: InstrumentID = future)
    -> TriggerOrder
  {
    var trigger = stop(
      .sell, lots, at: limit ?? level * 99 / 100, level: level, force: limit == nil ? .ioc : .gtc, reduceOnly: true,
      in: id)
    trigger.isMarket = limit == nil
    return trigger
  }

  /// The same above the market.
  static func target(_ lots: Quantity, level: Int64, limit: Int64? = nil, in id: InstrumentID = future) -> TriggerOrder
  {
    var trigger = stopLoss(lots, level: level, limit: limit, in: id)
    trigger.condition = .atOrAbove
    return trigger
  }

  var held: Quantity { position(Market.alice) }
  /// The lots of each of Alice's triggers, and of each of her resting orders, oldest first.
  var guarded: [Quantity] { triggers().map(\.order.quantity) }
  var resting: [Quantity] { orders.map(\.remaining) }
  var orders: [OrderView] { (market.account(Market.alice)?.orders ?? []).sorted { $0.id < $1.id } }

  /// The triggers whose terms the last block has changed, or that wait again.
  var changed: [OrderID] {
    market.result.events.compactMap { if case .triggerChanged(let id, _, _, _) = $0.kind { id } else { nil } }
  }

  /// Places a group, and returns the numbers of its parts.
  @discardableResult func link(_ kind: LinkKind, _ order: PlaceOrder?, _ triggers: TriggerOrder...) -> [OrderID] {
    let outcome = market.act(Market.alice, .linked(LinkedOrders(kind: kind, order: order, triggers: triggers)))
    #expect(outcome.rejection == nil)
    return outcome.orders.map(\.id)
  }

  func limit(_ side: Side, _ lots: Quantity, at dollars: Int64, reduceOnly: Bool = false) -> PlaceOrder {
    PlaceOrder(instrument: future, side: side, quantity: lots, price: usd(dollars), reduceOnly: reduceOnly)
  }

  func bid(_ lots: Quantity, at dollars: Int64, in id: InstrumentID = future) {
    #expect(market.order(Market.carol, .buy, id, lots, at: dollars)?.error == nil)
  }

  /// Alice takes signed lots from Bob with a plain order.
  func trade(_ lots: Quantity, at dollars: Int64 = 100_000, in id: InstrumentID = future) {
    let side: Side = lots > 0 ? .buy : .sell
    market.order(Market.bob, side.opposite, id, abs(lots), at: dollars)
    #expect(market.order(Market.alice, side, id, abs(lots), at: dollars)?.state == .filled)
  }

  func prices(_ rounds: Int, at dollars: Int64 = 100_000) {
    for _ in 0..<rounds { market.price(dollars) }
  }

  func delegate(_ key: PublicKey, _ scope: DelegationScope = .trade) {
    #expect(market.act(Market.alice, .delegate(Delegation(key: key, scope: scope, until: 10_000))).rejection == nil)
  }

  /// A key acts in Alice's account.
  @discardableResult func act(as key: PublicKey, _ actions: Action...) -> TransactionOutcome {
    var transaction = market.transaction(key, actions)
    transaction.account = AccountID(Market.alice)
    market.submit(transaction)
    return market.result.outcomes[0]
  }
}
