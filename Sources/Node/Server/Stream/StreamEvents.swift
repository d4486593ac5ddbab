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
struct StreamTopics: Hashable, Sendable {
  static let names: Set<String> = [
    "blocks", "trades", "books", "orders", "marks", "settlements", "margin", "liquidations", "certificates", "greeks",
    "sealing", "account", "interchain", "private", "governance", "instruments", "funding",
  ]
  /// The topics that each kind of filter narrows.
  static let byInstrument: [String] = ["trades", "books", "orders", "account", "instruments", "greeks", "funding"]
  static let byAccount: [String] = ["account", "interchain", "private"]
  /// Instruments that may be named.
  static let instrumentsMax = 64

  var topics: Set<String>
  /// Trades, books and orders of these alone; empty for all.
  var instruments: [InstrumentID] = []
  /// Narrows the same topics.
  var filter: InstrumentFilter = InstrumentFilter()
  /// Whose orders and fills; set with the topic `account`.
  var account: AccountID?
  /// Limits the topics `interchain` and `private` to the events of one account.
  var party: AccountID?

  /// Certificates and the Greeks of named instruments have no id, so a stream of nothing else has nothing to resume.
  var isResumable: Bool { hasChainGreeks || !topics.isSubset(of: ["certificates", "greeks"]) }
  var hasChainGreeks: Bool { instruments.isEmpty && has("greeks") }
  /// A chain's newest Greeks replace all that a client has missed.
  var needsEveryBlock: Bool { topics.count > 1 || !hasChainGreeks }
  /// Whether ordinary orders and cancels give it no event.
  var isQuiet: Bool { topics.isSubset(of: ["greeks", "instruments"]) }

  func has(_ topic: String) -> Bool { topics.contains(topic) }
  func concerns(_ instrument: InstrumentID) -> Bool {
    (instruments.isEmpty || instruments.contains(instrument)) && filter.matches(instrument, state: nil)
  }

  /// For what concerns a whole expiry or, without one, a whole underlying.
  func concerns(_ underlying: UnderlyingID, expiry: Timestamp?) -> Bool {
    guard filter.matches(underlying, expiry: expiry) else { return false }
    return instruments.isEmpty
      || instruments.contains { $0.underlying == underlying && $0.expiry == expiry ?? $0.expiry }
  }
}

struct StreamEvents: Sendable {
  /// The events that one stream gets of one block.
  private struct List {
    let block: EncodedBlock
    var events: [StreamEvent] = []
  }

  private static let snapshotInstrumentsMax: Int = 256

  let encoder: StreamEncoder
  let wanted: StreamTopics

  var underlyings: [UnderlyingTerms] { encoder.underlyings }

  /// The events of a block in order, with their ids. `own` is what it did to the wanted account.
  func events(of encoded: EncodedBlock, own: AccountUpdate? = nil) -> [StreamEvent] {
    let block = encoded.block
    var list = List(block: encoded)
    for event in encoded.others { add(event, of: block, to: &list) }
    if wanted.has("books") {
      for (instrument, event) in encoded.books(encoder) where wanted.concerns(instrument) { list.events.append(event) }
    }
    if wanted.has("orders") { list.events.append(orders(of: encoded)) }
    if let own { add(own, of: block, to: &list.events) }
    if wanted.has("blocks") {
      add(
        "block", "\(block.height)",
        BlockEventDocument(
          height: block.height, hash: block.hash.hex, stateRoot: block.stateRoot.hex, view: block.header.view,
          leaderBy: LeaderChoice(isElected: block.header.isCandidate), transactions: block.transactions,
          timestamp: ISO8601.format(block.header.timestamp)), to: &list)
    }
    return list.events
  }

  /// All that a block does before it is final, in one event of a name of its own: nobody takes it for final, and without an id
  /// nobody resumes behind it. Empty where it does nothing that the client wants to hear of.
  func event(of change: SpeculativeReader.Change) -> [UInt8] {
    switch change {
    case .executed(let block):
      let events = events(of: encoder.shared(StreamBlock(block.hash, block.header, block.executed)))
      guard !events.isEmpty else { return [] }
      let list = events.map { Array("{\"data\":".utf8) + $0.data + ",\"event\":\"\($0.name)\"}".utf8 }
      let end = "],\"hash\":\"\(block.hash.hex)\",\"height\":\(block.header.height)}"
      return Self.text("speculative", Self.json("{\"events\":[", list, end))
    case .undone(let block):
      return Self.text("undone", "{\"hash\":\"\(block.hash.hex)\",\"height\":\(block.header.height)}".utf8)
    }
  }

  /// Certificates come when they are made, not in their block's place, so they have no id to resume from.
  func event(of certificate: GroupCertificate) -> [UInt8] {
    let document = CertificateEventDocument(
      height: certificate.height, view: certificate.view, epoch: certificate.epoch,
      headerHash: certificate.headerHash.hex, stateRoot: certificate.stateRoot.hex,
      signature: Hex.encode(certificate.signature.bytes))
    return Self.text("certificate", Self.json(document))
  }

  /// Greeks follow from a state and not from a block, so they have no id to resume from either.
  func event(of greeks: InstrumentGreeksDocument) -> [UInt8] { Self.text("greeks", Self.json(greeks)) }

  /// The state after the block of `height`, to be encoded as the client reads it. The events have no id: whoever has not had all
  /// of them begins anew.
  func pieces(of state: StreamSnapshot, height: Height) -> [@Sendable () -> [UInt8]] {
    var pieces: [@Sendable () -> [UInt8]] = []
    for first in stride(from: 0, to: state.instruments.count, by: Self.snapshotInstrumentsMax) {
      pieces.append { snapshot(state.instruments[first...].prefix(Self.snapshotInstrumentsMax), height: height) }
    }
    if wanted.has("instruments") { pieces.append { snapshot(state.measures, height: height) } }
    for book in state.books { pieces.append { snapshot(book, height: height) } }
    return pieces
  }

  private func snapshot(_ instruments: ArraySlice<InstrumentView>, height: Height) -> [UInt8] {
    func list(ofPerpetuals: Bool) -> [[UInt8]] {
      encoder.write { writer in instruments.filter { $0.id.isPerpetual == ofPerpetuals }.map { writer.instrument($0) } }
    }
    let dated = Self.json("{\"height\":\(height),\"instruments\":[", list(ofPerpetuals: false), "],")
    return Self.text("instrumentSnapshot", dated + Self.json("\"perpetuals\":[", list(ofPerpetuals: true), "]}"))
  }

  private func snapshot(_ measures: [ActiveMeasure], height: Height) -> [UInt8] {
    let list = measures.map { MeasureDocument($0, underlyings: underlyings) }
    return Self.text("measureSnapshot", Self.json(MeasureSnapshotDocument(measures: list, height: height)))
  }

  private func snapshot(_ book: BookView, height: Height) -> [UInt8] {
    var text: [UInt8] = []
    if wanted.has("books") {
      let data = encoder.write { writer in
        writer.book(
          book.instrument, height: height, sequence: nil, bids: book.bids.map { ($0.price, $0.quantity) },
          asks: book.asks.map { ($0.price, $0.quantity) })
      }
      text += Self.text("bookSnapshot", data)
    }
    if wanted.has("orders") {
      let document = OrdersEventDocument(height: height, books: [.init(book, name: name(book.instrument))])
      text += Self.text("orderSnapshot", Self.json(document))
    }
    return text
  }

  /// OB3: there is such an event for every block, so that the heights tell a client that it has missed none.
  private func orders(of encoded: EncodedBlock) -> StreamEvent {
    let (books, height) = (encoded.orders(encoder).filter { wanted.concerns($0.instrument) }, encoded.block.height)
    let data = Self.json("{\"books\":[", books.map(\.json), "],\"height\":\(height)}")
    return StreamEvent(id: "\(height).orders", name: "orders", data: data)
  }

  private static func text(_ name: String, _ data: some Sequence<UInt8>) -> [UInt8] {
    var text: [UInt8] = []
    StreamEvent.append(name: name, data: data, to: &text)
    return text
  }

  private static func json(_ value: some Encodable) -> [UInt8] { Array(JSONText.render(value, pretty: false).utf8) }

  private static func json(_ start: String, _ elements: [[UInt8]], _ end: String) -> [UInt8] {
    var json = Array(start.utf8)
    for (index, element) in elements.enumerated() {
      if index > 0 { json.append(UInt8(ascii: ",")) }
      json += element
    }
    return json + end.utf8
  }

  /// The document is made only if no other stream has had the event.
  private func add(_ name: String, _ id: String, _ value: @autoclosure () -> some Encodable, to list: inout List) {
    list.events.append(list.block.event(name, id, value))
  }

  private func name(_ instrument: InstrumentID) -> String {
    InstrumentName.format(instrument, underlyings: underlyings)
  }
  private func name(_ underlying: UnderlyingID) -> String {
    underlyings.symbol(of: underlying)
  }

  // MARK: One account

  private func add(_ update: AccountUpdate, of block: StreamBlock, to list: inout [StreamEvent]) {
    guard let account = wanted.account else { return }
    for (place, fill) in update.fills.enumerated()
    where wanted.concerns(fill.instrument) || fill.combo.map(wanted.concerns) == true {
      let document: AccountFillDocument = AccountFillDocument(
        fill, of: account, height: block.height, time: block.header.timestamp, underlyings: underlyings)
      list.append(StreamEvent(id: "\(block.height).fill.\(place)", name: "fill", data: Self.json(document)))
    }
    for changed in update.orders where wanted.concerns(changed.order.instrument) {
      let document: AccountOrderDocument = AccountOrderDocument(
        changed.order, changes: changed.changes, underlyings: underlyings)
      list.append(
        StreamEvent(id: "\(block.height).order.\(changed.order.id)", name: "order", data: Self.json(document)))
    }
  }

  // MARK: Everything else

  private func add(_ event: Event, of block: StreamBlock, to list: inout List) {
    var id: String { "\(block.height).\(event.sequence)" }
    let height = block.height
    switch event.kind {
    case .trade(let trade) where wanted.has("trades") && wanted.concerns(trade.instrument):
      add(
        "trade", id,
        TradeDocument(trade, height: height, time: block.header.timestamp, underlyings: underlyings), to: &list)
    case .comboTrade(let trade) where wanted.has("trades"):
      var document: ComboTradeDocument { ComboTradeDocument(trade, block: block.header, underlyings: underlyings) }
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
    case .expirySettled(let underlying, let expiry, let price, _, let positions)
    where wanted.has("settlements") || wanted.has("instruments") && wanted.concerns(underlying, expiry: expiry):
      addSettlement(of: FeedKey(underlying, expiry), price: price, positions: positions, id, to: &list)
    case .funding(let event) where event.change != 0 && wanted.has("funding") && wanted.concerns(event.instrument):
      add("funding", id, FundingEventDocument(event, height: height, underlyings: underlyings), to: &list)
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
      add("marketChange", id, MarketChangeDocument(event, height: height, underlyings: underlyings), to: &list)
    case .validatorChange(let outcome) where wanted.has("governance"):
      add("validatorChange", id, ChangeOutcomeDocument(outcome, underlyings: underlyings), to: &list)
    case .listed(let instrument): add(instrument, became: "listed", id, to: &list)
    case .stateChanged(let instrument, let state): add(instrument, became: "\(state)", id, to: &list)
    case .auctionCalled(let instrument, _, _): add(instrument, became: "auction", id, to: &list)
    case .measure(let event)
    where wanted.has("governance") || wanted.has("margin")
      || wanted.has("instruments") && wanted.concerns(event.entry.measure.underlying, expiry: nil):
      add("measure", id, MeasureDocument(event, height: height, underlyings: underlyings), to: &list)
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

  private func add(
    _ instrument: InstrumentID, became state: @autoclosure () -> String, _ id: String, to list: inout List
  ) {
    guard wanted.has("instruments"), wanted.concerns(instrument), let kind = instrument.kind else { return }
    let height = list.block.block.height
    if instrument.isPerpetual {
      add(
        "perpetual", id, PerpetualEventDocument(instrument, became: state(), height: height, underlyings: underlyings),
        to: &list)
    } else {
      add(
        "instrument", id,
        InstrumentEventDocument(instrument, of: kind, became: state(), height: height, underlyings: underlyings),
        to: &list)
    }
  }

  private func addSettlement(of key: FeedKey, price: Price, positions: UInt32, _ id: String, to list: inout List) {
    let block = list.block.block
    var paid: Amount { Self.paid(key.underlying, key.expiry, in: block) }
    if key.isPerpetual {
      add(
        "perpetualSettlement", id,
        PerpetualSettlementEventDocument(
          of: key.underlying, price: price, positions: positions, paid: paid, height: block.height,
          underlyings: underlyings), to: &list)
    } else {
      add(
        "settlement", id,
        SettlementEventDocument(
          underlying: name(key.underlying), expiry: key.expiry, price: price, positions: positions, paid: paid,
          height: block.height), to: &list)
    }
  }

  private func addLiquidation(_ event: Event, _ id: String, _ height: Height, to list: inout List) {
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
    for case .settlementSpread(underlying, expiry, _, let won) in block.events.lazy.map(\.kind) { return won }
    return block.events.reduce(0) { sum, event in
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
    return settings.contains { [.risk, .ranges, .liquidation].contains($0.parameter?.section) }
  }
}
