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
    let isReduceOnly: Bool
    let seenAt: ContinuousClock.Instant = .now
  }

  /// One of the node's two lists. A read that fails leaves it as it is.
  struct List: Sendable {
    private var wholeReadAt: ContinuousClock.Instant?
    private var rows: [String: (listing: Listing?, readAt: ContinuousClock.Instant)] = [:]

    /// With nil for `name`: whether the whole list is that recent.
    func knows(_ name: String?, since oldest: ContinuousClock.Instant) -> Bool {
      (name.flatMap { rows[$0]?.readAt } ?? wholeReadAt).map { $0 >= oldest } ?? false
    }

    func listing(_ name: String) -> Listing? { rows[name]?.listing }

    mutating func note(_ document: JSONValue?, of name: String) { rows[name] = (document.map(Listing.init), .now) }

    /// Replaces everything, which also forgets expired contracts.
    mutating func noteAll(_ documents: [JSONValue]) {
      wholeReadAt = .now
      rows = [:]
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
  var forwards: MarkedForwards?
  var clientIDs: SignedClientIDs = SignedClientIDs()
  private var orders: [OrderKey: OpenOrder] = [:]
  private var ordersReadAt: [AccountID: ContinuousClock.Instant] = [:]

  func hasForwards(since oldest: ContinuousClock.Instant) -> Bool {
    forwards.map { $0.readAt >= oldest } ?? false
  }

  /// Whether the whole list of the account's orders is that recent.
  func hasOrders(of account: AccountID, since oldest: ContinuousClock.Instant) -> Bool {
    ordersReadAt[account].map { $0 >= oldest } ?? false
  }

  func hasOrder(_ reference: OrderReference, of account: AccountID, since oldest: ContinuousClock.Instant) -> Bool {
    order(reference, of: account).map { $0.seenAt >= oldest } ?? false
  }

  func order(_ reference: OrderReference, of account: AccountID) -> OpenOrder? {
    orders[OrderKey(account: account, reference: reference)]
  }

  mutating func noteAllOrders(_ documents: [JSONValue], of account: AccountID) {
    noteOrders(documents, of: account, mayBeReduceOnly: false)
    ordersReadAt[account] = .now
  }

  /// Takes the `orders` of a receipt or of an account. A receipt gives no flags, so its sender says what they may be.
  mutating func noteOrders(_ documents: [JSONValue], of account: AccountID, mayBeReduceOnly: Bool) {
    if orders.count > Self.ordersMax {
      orders = [:]
      ordersReadAt = [:]
    }
    for document in documents {
      guard let instrument = document["instrument"]?.string, let price = document.price("price"),
        let id = document["id"]?.scalarText.flatMap({ UInt64($0) }),
        // The receipt of an amendment does not give the side.
        let side = document["side"]?.string.flatMap({ Side(name: $0) }) ?? order(.order(id), of: account)?.side
      else { continue }
      let isReduceOnly =
        document["reduceOnly"].map { $0 == .bool(true) } ?? self.order(.order(id), of: account)?.isReduceOnly
      let order = OpenOrder(
        instrument: instrument, side: side, price: price, isReduceOnly: isReduceOnly ?? mayBeReduceOnly)
      orders[OrderKey(account: account, reference: .order(id))] = order
      if let clientID = document["clientId"]?.scalarText.flatMap({ UInt64($0) }) {
        orders[OrderKey(account: account, reference: .client(clientID))] = order
      }
    }
  }
}
