// The marks and open orders that a `PriceGuard` has seen, so that it need not ask the node about each order.

import APIModel
import ClearingModel
import Primitives

struct MarketMemory: Sendable {
  /// What is kept of a contract's or a combo's document.
  struct Listing: Sendable {
    let name: String
    let prices: MarkedPrices?
    let index: Price?
    let tick: Price?
    let bestBid: Price?
    let bestAsk: Price?
    /// Empty for a contract.
    let legs: [(name: String, ratio: Int64)]

    init(_ contract: InstrumentDocument) {
      name = contract.name
      index = Price(usd: contract.index)
      tick = Price(usd: contract.tick)
      prices = MarkedPrices(mark: Price(usd: contract.markPrice), index: index, tick: tick)
      bestBid = Price(usd: contract.bestBid)
      bestAsk = Price(usd: contract.bestAsk)
      legs = []
    }

    /// Its best prices are those of its own book or of its legs' books, whichever are better.
    init(_ combo: ComboDocument) {
      name = combo.name
      index = nil
      tick = Price(usd: combo.tick)
      prices = MarkedPrices(mark: Price(usd: combo.markPrice), index: nil, tick: tick)
      bestBid = [combo.bestBid, combo.impliedBid].compactMap(Price.init(usd:)).max()
      bestAsk = [combo.bestAsk, combo.impliedAsk].compactMap(Price.init(usd:)).min()
      legs = combo.legs.map { ($0.instrument, $0.ratio) }
    }
  }

  struct OpenOrder: Sendable {
    let instrument: String
    let side: Side
    let price: Price
    let isReduceOnly: Bool
    /// Nil for an order in the book.
    var waiting: GuardedTrigger?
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

    mutating func note(_ listing: Listing?, of name: String) { rows[name] = (listing, .now) }

    /// Replaces everything, which also forgets expired contracts.
    mutating func noteAll(_ listings: [Listing]) {
      wholeReadAt = .now
      rows = [:]
      for listing in listings { note(listing, of: listing.name) }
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

  mutating func noteAllOrders(in whole: AccountDocument?, of account: AccountID, underlyings: [UnderlyingTerms]) {
    forgetOrdersIfFull()
    let resting = whole?.orders ?? []
    for document in resting {
      guard let id = UInt64(document.id), let price = Price(usd: document.price), let side = Side(name: document.side)
      else { continue }
      let order = OpenOrder(
        instrument: document.instrument, side: side, price: price, isReduceOnly: document.reduceOnly)
      note(order, id: id, clientID: document.clientId, of: account)
    }
    for document in whole?.triggers ?? [] {
      guard let id = UInt64(document.id),
        let waiting = GuardedTrigger(document, beside: resting, underlyings: underlyings)
      else { continue }
      let terms = waiting.trigger.order
      let order = OpenOrder(
        instrument: document.instrument, side: terms.side, price: terms.price, isReduceOnly: terms.reduceOnly,
        waiting: waiting)
      note(order, id: id, clientID: document.clientId, of: account)
    }
    ordersReadAt[account] = .now
  }

  /// A receipt gives no flags, so its sender says what they may be.
  mutating func noteOrders(in receipt: ReceiptDocument, of account: AccountID, mayBeReduceOnly: Bool) {
    forgetOrdersIfFull()
    for document in receipt.orders {
      guard let id = UInt64(document.id) else { continue }
      // A receipt does not give a trigger's new terms, so the next amendment reads them.
      if document.state == "waiting" { note(nil, id: id, clientID: document.clientId, of: account) }
      guard document.state != "waiting", let price = Price(usd: document.price) else { continue }
      let known = order(.order(id), of: account)
      // The receipt of an amendment does not give the side.
      guard let side = document.side.flatMap({ Side(name: $0) }) ?? known?.side else { continue }
      let order = OpenOrder(
        instrument: document.instrument, side: side, price: price, isReduceOnly: known?.isReduceOnly ?? mayBeReduceOnly)
      note(order, id: id, clientID: document.clientId, of: account)
    }
  }

  private mutating func note(_ order: OpenOrder?, id: OrderID, clientID: String?, of account: AccountID) {
    orders[OrderKey(account: account, reference: .order(id))] = order
    guard let clientID = clientID.flatMap({ UInt64($0) }) else { return }
    orders[OrderKey(account: account, reference: .client(clientID))] = order
  }

  private mutating func forgetOrdersIfFull() {
    guard orders.count > Self.ordersMax else { return }
    orders = [:]
    ordersReadAt = [:]
  }
}
