import Clearing
import Ledger
import Primitives
import Testing
import Wire

/// A market in which Alice is long ten futures from 100,000 and Bob short; Carol makes prices.
final class TriggerMarket {
  static let future = Market.future()
  let market: Market
  var future: InstrumentID { Self.future }

  init(
    funds: Int64 = 1_000_000, liquidation: LiquidationParameters = .off, trading: TradingRules = TradingRules(),
    version: ProtocolVersion = newestProtocolVersion
  ) {
    market = Market(Market.genesis(funds: funds, liquidation: liquidation, trading: trading), version: version)
    market.order(Market.bob, .sell, Self.future, 10_000, at: 100_000)
    market.order(Market.alice, .buy, Self.future, 10_000, at: 100_000)
  }

  static func stop(
    _ side: Side, _ quantity: Quantity, at price: Int64, level: Int64, _ condition: TriggerCondition? = nil,
    _ source: TriggerSource = .mark, force: TimeInForce = .ioc, reduceOnly: Bool = false, client: UInt64? = nil,
    in instrument: InstrumentID = future
  ) -> TriggerOrder {
    TriggerOrder(
      order: PlaceOrder(
        instrument: instrument, side: side, quantity: quantity, price: usd(price), timeInForce: force,
        reduceOnly: reduceOnly, clientID: client),
      source: source, condition: condition ?? (side == .sell ? .atOrBelow : .atOrAbove), level: usd(level))
  }

  /// Places it; its number.
  @discardableResult func place(_ trigger: TriggerOrder, by signer: PublicKey = Market.alice) -> OrderID {
    let outcome = market.act(signer, .trigger(trigger))
    #expect(outcome.orders.map(\.state) == [.waiting], "\(outcome)")
    return outcome.orders.first?.id ?? 0
  }

  func triggers(_ signer: PublicKey = Market.alice) -> [TriggerView] { market.house.triggers(of: AccountID(signer)) }
  func position(_ signer: PublicKey) -> Quantity { market.position(signer, future) }

  var fired: [OrderID] {
    market.result.events.compactMap { if case .triggerFired(let id, _, _, _) = $0.kind { id } else { nil } }
  }
  var rejected: [RejectionCode] {
    market.result.events.compactMap { if case .triggerRejected(_, _, _, let code) = $0.kind { code } else { nil } }
  }
  var cancelled: [CancelReason] {
    market.result.events.compactMap { if case .triggerCancelled(_, _, _, let reason) = $0.kind { reason } else { nil } }
  }
}
