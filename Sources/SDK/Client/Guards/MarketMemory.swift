// The marks and open orders that a `PriceGuard` has seen, so that it need not ask the node about each order.

import ClearingModel
import Platform
import Primitives

struct MarketMemory: Sendable {
  /// What is kept of a contract's or a combo's document.
  struct Listing: Sendable {
    let prices: MarkedPrices?
    let index: Price?
    let tick: Price?
    let bestBid: Price?
    let bestAsk: Price?
    /// Empty for a contract.
    let legs: [(name: String, ratio: Int64)]

    init(_ document: JSONValue) {
      prices = MarkedPrices(contract: document)
      index = document.price("index")
      tick = document.price("tick")
      bestBid = ["bestBid", "impliedBid"].compactMap(document.price).max()
      bestAsk = ["bestAsk", "impliedAsk"].compactMap(document.price).min()
      legs = (document["legs"]?.array ?? []).map { ($0["instrument"]?.string ?? "", $0["ratio"]?.integer ?? 0) }
    }
  }

  struct OpenOrder: Sendable {
    let instrument: String
    let side: Side
    let price: Price
    let remaining: Quantity
  }

  /// One of the node's two lists. A read that failed counts too, so that a silent node is not asked for each order.
  struct List: Sendable {
    private var wholeReadAt: ContinuousClock.Instant?
    private var rows: [String: (listing: Listing?, readAt: ContinuousClock.Instant)] = [:]

    /// With nil for `name`: whether the whole list is that recent.
    func knows(_ name: String?, since oldest: ContinuousClock.Instant) -> Bool {
      (name.flatMap { rows[$0]?.readAt } ?? wholeReadAt).map { $0 >= oldest } ?? false
    }

    func has(_ name: String) -> Bool { rows[name] != nil }

    func listing(_ name: String, since oldest: ContinuousClock.Instant) -> Listing? {
      knows(name, since: oldest) ? rows[name]?.listing : nil
    }

    mutating func note(_ document: JSONValue?, of name: String) { rows[name] = (document.map(Listing.init), .now) }

    /// Replaces everything, which also forgets expired contracts. Those of `wanted` that it lacks are not listed.
    mutating func noteAll(_ documents: [JSONValue], wanted: Set<String>) {
      wholeReadAt = .now
      rows = [:]
      for name in wanted { note(nil, of: name) }
      for document in documents { note(document, of: document["name"]?.string ?? "") }
    }
  }

  private struct OrderKey: Hashable {
    let account: AccountID
    let reference: OrderReference
  }

  /// Nothing reports the end of an order to this type, so it starts again when it is full.
  private static let ordersMax: Int = 50_000

  var contracts: List = List()
  var combos: List = List()
  var volatilities: MarkedVolatilities?
  private var orders: [OrderKey: OpenOrder] = [:]

  func order(_ reference: OrderReference, of account: AccountID) -> OpenOrder? {
    orders[OrderKey(account: account, reference: reference)]
  }

  /// Takes the `orders` of a receipt or of an account.
  mutating func noteOrders(_ documents: [JSONValue], of account: AccountID) {
    if orders.count > Self.ordersMax { orders = [:] }
    for document in documents {
      guard let instrument = document["instrument"]?.string, let price = document.price("price"),
        let id = document["id"]?.scalarText.flatMap({ UInt64($0) }),
        // The receipt of an amendment does not give the side.
        let side = document["side"]?.string.flatMap({ Side(name: $0) }) ?? order(.order(id), of: account)?.side
      else { continue }
      let remaining = document["remaining"]?.string.flatMap { Decimal.parse($0, scale: Decimal.quantityScale) }
      let order = OpenOrder(instrument: instrument, side: side, price: price, remaining: remaining ?? 0)
      orders[OrderKey(account: account, reference: .order(id))] = order
      if let clientID = document["clientId"]?.scalarText.flatMap({ UInt64($0) }) {
        orders[OrderKey(account: account, reference: .client(clientID))] = order
      }
    }
  }
}
