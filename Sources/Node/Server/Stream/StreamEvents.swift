// A block as server-sent events. Nothing but the block goes in, so every node makes the same bytes of it.

import APIModel
import Clearing
import Consensus
import FoundationEssentials
import Governance
import History
import Node
import Platform
import Primitives
import Replica
import Threshold

/// What a client wants to hear of.
struct StreamTopics: Sendable {
  static let names: Set<String> = [
    "blocks", "trades", "books", "orders", "marks", "settlements", "margin", "liquidations", "certificates", "greeks",
    "sealing", "account", "interchain", "private", "governance",
  ]
  /// Instruments that may be named.
  static let instrumentsMax = 64

  var topics: Set<String>
  /// Trades, books and orders of these alone; empty for all.
  var instruments: [InstrumentID] = []
  /// Whose orders and fills; set with the topic `account`.
  var account: AccountID?
  /// Limits the topics `interchain` and `private` to the events of one account.
  var party: AccountID?

  /// Certificates and greeks have no id, so a stream of nothing else has nothing to resume.
  var isResumable: Bool { !topics.isSubset(of: ["certificates", "greeks"]) }

  func has(_ topic: String) -> Bool { topics.contains(topic) }
  func concerns(_ instrument: InstrumentID) -> Bool { instruments.isEmpty || instruments.contains(instrument) }
}

/// One of the events of a block.
struct StreamEvent {
  var id: String
  var name: String
  /// JSON.
  var data: String

  var text: String { "id: \(id)\nevent: \(name)\ndata: \(data)\n\n" }
}

struct StreamEvents {
  /// A stream can outlast the addition of an underlying.
  let known: @Sendable () -> [UnderlyingTerms]
  let wanted: StreamTopics

  var underlyings: [UnderlyingTerms] { known() }

  /// The events of a block in order, with their ids. `own` is what it did to the wanted account.
  func events(of block: StreamBlock, own: AccountUpdate? = nil) -> [StreamEvent] {
    var list: [StreamEvent] = []
    for event in block.events { add(event, of: block, to: &list) }
    if wanted.has("books") { addBooks(of: block, to: &list) }
    if wanted.has("orders") { addOrders(of: block, to: &list) }
    if let own { add(own, of: block, to: &list) }
    if wanted.has("blocks") {
      add(
        "block", "\(block.height)",
        BlockEventDocument(
          height: block.height, hash: block.hash.hex, stateRoot: block.stateRoot.hex, view: block.header.view,
          leaderBy: LeaderChoice(isElected: block.header.isCandidate), transactions: block.transactions,
          timestamp: ISO8601.format(block.header.timestamp)), to: &list)
    }
    return list
  }

  /// All that a block does before it is final, in one event of a name of its own: nobody takes it for final, and without an id
  /// nobody resumes behind it. Nil where it does nothing that the client wants to hear of.
  func event(of change: SpeculativeReader.Change) -> String? {
    switch change {
    case .executed(let block):
      let events = events(of: StreamBlock(block.hash, block.header, block.executed))
      guard !events.isEmpty else { return nil }
      let list = events.map { "{\"data\":\($0.data),\"event\":\"\($0.name)\"}" }.joined(separator: ",")
      return "event: speculative\n"
        + "data: {\"events\":[\(list)],\"hash\":\"\(block.hash.hex)\",\"height\":\(block.header.height)}\n\n"
    case .undone(let block):
      return "event: undone\ndata: {\"hash\":\"\(block.hash.hex)\",\"height\":\(block.header.height)}\n\n"
    }
  }

  /// Certificates come when they are made, not in their block's place, so they have no id to resume from.
  func event(of certificate: GroupCertificate) -> String {
    let document = CertificateEventDocument(
      height: certificate.height, view: certificate.view, epoch: certificate.epoch,
      headerHash: certificate.headerHash.hex, stateRoot: certificate.stateRoot.hex,
      signature: Hex.encode(certificate.signature.bytes))
    return "event: certificate\ndata: \(JSONText.render(document, pretty: false))\n\n"
  }

  /// Greeks follow from a state and not from a block, so they have no id to resume from either.
  func event(of greeks: InstrumentGreeksDocument) -> String {
    "event: greeks\ndata: \(JSONText.render(greeks, pretty: false))\n\n"
  }

  /// A book as it is after the block of `height`. It has no id: whoever has not had all of them begins anew.
  func snapshot(_ book: BookView, height: Height) -> String {
    var text = ""
    func add(_ name: String, _ value: some Encodable) {
      text += "event: \(name)\ndata: \(JSONText.render(value, pretty: false))\n\n"
    }
    if wanted.has("books") {
      func levels(_ side: [BookLevelView]) -> [BookEventDocument.Level] {
        side.map { .init(price: money($0.price), quantity: lots($0.quantity)) }
      }
      add(
        "bookSnapshot",
        BookEventDocument(
          instrument: name(book.instrument), height: height, sequence: nil, bids: levels(book.bids),
          asks: levels(book.asks)))
    }
    if wanted.has("orders") {
      add("orderSnapshot", OrdersEventDocument(height: height, books: [.init(book, name: name(book.instrument))]))
    }
    return text
  }

  private func add(_ name: String, _ id: String, _ value: some Encodable, to list: inout [StreamEvent]) {
    list.append(StreamEvent(id: id, name: name, data: JSONText.render(value, pretty: false)))
  }

  private func name(_ instrument: InstrumentID) -> String {
    InstrumentName.format(instrument, underlyings: underlyings)
  }
  private func name(_ underlying: UnderlyingID) -> String {
    underlyings.symbol(of: underlying)
  }

  // MARK: Books

  /// What the levels of each book are after the block that changed them in it: one event a book.
  private func addBooks(of block: StreamBlock, to list: inout [StreamEvent]) {
    var order: [InstrumentID] = []
    var changes: [InstrumentID: (bids: [Price: Quantity], asks: [Price: Quantity], sequence: UInt64)] = [:]
    for event in block.events {
      guard case .book(let now) = event.kind, wanted.concerns(now.instrument) else { continue }
      var change = changes[now.instrument] ?? ([:], [:], 0)
      if changes[now.instrument] == nil { order.append(now.instrument) }
      if now.side == .buy { change.bids[now.price] = now.level } else { change.asks[now.price] = now.level }
      change.sequence = event.sequence
      changes[now.instrument] = change
    }
    for instrument in order {
      guard let change = changes[instrument] else { continue }
      func levels(_ side: [Price: Quantity], _ isBetter: (Price, Price) -> Bool) -> [BookEventDocument.Level] {
        side.keys.sorted(by: isBetter).map { .init(price: money($0), quantity: lots(side[$0] ?? 0)) }
      }
      add(
        "book", "\(block.height).\(change.sequence).book",
        BookEventDocument(
          instrument: name(instrument), height: block.height, sequence: change.sequence,
          bids: levels(change.bids, >), asks: levels(change.asks, <)), to: &list)
    }
  }

  /// OB3: what the block left of each order that it touched. There is such an event for every block, so that the heights
  /// tell a client that it has missed none.
  private func addOrders(of block: StreamBlock, to list: inout [StreamEvent]) {
    var latest: [OrderID: BookEvent] = [:]
    var orders: [OrderID] = []
    for event in block.events {
      guard case .book(let now) = event.kind, wanted.concerns(now.instrument) else { continue }
      if latest.updateValue(now, forKey: now.order) == nil { orders.append(now.order) }
    }
    var books: [OrderBookDocument] = []
    var places: [InstrumentID: Int] = [:]
    for now in orders.compactMap({ latest[$0] }) {
      let place = places[now.instrument] ?? books.count
      if place == books.count {
        places[now.instrument] = place
        books.append(OrderBookDocument(instrument: name(now.instrument), bids: [], asks: []))
      }
      let order = BookOrderDocument(now.order, price: now.price, shown: now.shown, priority: now.priority)
      if now.side == .buy { books[place].bids.append(order) } else { books[place].asks.append(order) }
    }
    add("orders", "\(block.height).orders", OrdersEventDocument(height: block.height, books: books), to: &list)
  }

  // MARK: One account

  private func add(_ update: AccountUpdate, of block: StreamBlock, to list: inout [StreamEvent]) {
    guard let account = wanted.account else { return }
    for (place, fill) in update.fills.enumerated()
    where wanted.concerns(fill.instrument) || fill.combo.map(wanted.concerns) == true {
      let document: AccountFillDocument = AccountFillDocument(
        fill, of: account, height: block.height, time: block.header.timestamp, underlyings: underlyings)
      add("fill", "\(block.height).fill.\(place)", document, to: &list)
    }
    for changed in update.orders where wanted.concerns(changed.order.instrument) {
      let document: AccountOrderDocument = AccountOrderDocument(
        changed.order, changes: changed.changes, underlyings: underlyings)
      add("order", "\(block.height).order.\(changed.order.id)", document, to: &list)
    }
  }

  // MARK: Everything else

  private func add(_ event: Event, of block: StreamBlock, to list: inout [StreamEvent]) {
    let id = "\(block.height).\(event.sequence)"
    let height = block.height
    switch event.kind {
    case .trade(let trade) where wanted.has("trades") && wanted.concerns(trade.instrument):
      add(
        "trade", id,
        TradeDocument(trade, height: height, time: block.header.timestamp, underlyings: underlyings), to: &list)
    case .comboTrade(let trade) where wanted.has("trades"):
      let document: ComboTradeDocument = ComboTradeDocument(trade, block: block.header, underlyings: underlyings)
      // Each leg arrives once, so that a client can add up all that it receives.
      if wanted.concerns(trade.combo) { return add("comboTrade", id, document, to: &list) }
      for (place, leg) in trade.legs.enumerated() where wanted.concerns(leg.instrument) {
        add("trade", "\(id).\(place)", document.legs[place], to: &list)
      }
    case .negotiatedTrade(let trade)
    where wanted.has("trades") && trade.legs.contains(where: { wanted.concerns($0.instrument) }):
      add(
        "negotiatedTrade", id, NegotiatedTradeDocument(trade, block: block.header, underlyings: underlyings), to: &list)
    case .price(let underlying, let expiry, let round, let price) where wanted.has("marks"):
      add(
        "price", id,
        PriceEventDocument(
          underlying: name(underlying), expiry: expiry == 0 ? nil : ISO8601.format(expiry), round: round,
          price: money(price), height: height), to: &list)
    case .expirySettled(let underlying, let expiry, let price, _, let positions) where wanted.has("settlements"):
      add(
        "settlement", id,
        SettlementEventDocument(
          underlying: name(underlying), expiry: ISO8601.format(expiry), price: money(price), positions: positions,
          paid: money(Self.paid(underlying, expiry, in: block)), height: height), to: &list)
    case .marginCall(let account, let equity, let maintenance) where wanted.has("margin"):
      add(
        "marginCall", id,
        MarginCallEventDocument(
          account: account.hex, equity: money(equity), maintenance: money(maintenance), height: height), to: &list)
    case .outageAddOn(let underlying, let rate, let next, let time) where wanted.has("margin"):
      add(
        "outageAddOn", id,
        OutageAddOnDocument(
          underlying: name(underlying), addOnPpm: rate, nextAddOnPpm: next, nextAt: ISO8601.format(time),
          height: height), to: &list)
    case .marketChange(let event) where wanted.has("governance") || wanted.has("margin") && event.change.concernsMargin:
      add("marketChange", id, MarketChangeDocument(event, height: height), to: &list)
    case .interchain(let event) where wanted.has("interchain") && (wanted.party ?? event.account) == event.account:
      add("\(event.kind)", id, InterchainEventDocument(event, height: height), to: &list)
    case .privateBook(let event) where wanted.has("private") && (wanted.party ?? event.account) == event.account:
      add(PrivateBookEventDocument.type, id, PrivateBookEventDocument(event, height: height), to: &list)
    default:
      if wanted.has("sealing"), let (name, seal) = SealEventDocument.named(event.kind, height: height) {
        add(name, id, seal, to: &list)
      }
      if wanted.has("liquidations") { addLiquidation(event, id, height, to: &list) }
    }
  }

  private func addLiquidation(_ event: Event, _ id: String, _ height: Height, to list: inout [StreamEvent]) {
    switch event.kind {
    case .liquidation(let liquidation):
      add(
        "liquidation", id, LiquidationEventDocument(liquidation, height: height, underlyings: underlyings), to: &list)
    case .liquidationEnded(let account):
      add("liquidationEnded", id, LiquidationEndedEventDocument(account: account.hex, height: height), to: &list)
    case .positionMoved(let from, let to, let instrument, let quantity, let price, let entry):
      add(
        "positionMoved", id,
        PositionMovedEventDocument(
          from: from.hex, to: to.hex, instrument: name(instrument), quantity: lots(quantity), price: money(price),
          entry: money(entry), height: height), to: &list)
    case .positionsTransferred(let transfer):
      add("positionsTransferred", id, PositionsTransferredEventDocument(transfer, height: height), to: &list)
    case .waterfall(let debtor, let layer, let payer, let amount):
      add(
        "waterfall", id,
        WaterfallEventDocument(
          debtor: debtor.hex, layer: layer, payer: payer.hex, amount: money(amount), height: height), to: &list)
    default: break
    }
  }

  private static func paid(_ underlying: UnderlyingID, _ expiry: Timestamp, in block: StreamBlock) -> Amount {
    block.events.reduce(0) { sum, event in
      guard case .settled(_, let instrument, _, let amount) = event.kind, amount > 0,
        instrument.underlying == underlying, instrument.expiry == expiry
      else { return sum }
      return sum.saturatingAdding(amount)
    }
  }
}

extension MarketChange {
  fileprivate var concernsMargin: Bool {
    guard case .settings(let settings) = self else { return false }
    return settings.contains { [.risk, .liquidation].contains($0.parameter?.section) }
  }
}
