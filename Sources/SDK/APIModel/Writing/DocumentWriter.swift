// Writes the most requested documents straight from the engine's values. The bytes equal those of the `Codable`
// documents with sorted keys, which remain the definition; `DocumentWriterTests` compares the two.
//
// `JSONEncoder` builds a tree of strings for every document and sorts its keys. With it in this writer's place, `novation bench`
// gives 16 % fewer single orders and 76 % fewer reads for each core (medians of three alternating rounds).

public import ChainModel
public import ClearingModel
public import Primitives
import SealQueue

/// The state that a read saw; `ReadPoint` without its strings.
public struct StatePoint: Sendable {
  public var height: Height
  public var root: Digest
  public var consistency: ReadConsistency

  public init(height: Height, root: Digest, consistency: ReadConsistency) {
    self.height = height
    self.root = root
    self.consistency = consistency
  }
}

public enum ReadConsistency: String, Sendable, CaseIterable { case linearizable, causal, local, speculative }

extension ReadPoint {
  public init(_ point: StatePoint) {
    self.init(height: point.height, stateRoot: point.root.hex, consistency: point.consistency.rawValue)
  }
}

/// Holds one document at a time: each `write` replaces the one before.
public struct DocumentWriter: ~Copyable {
  public var underlyings: [UnderlyingTerms] {
    get { names.underlyings }
    set { names.underlyings = newValue }
  }
  private var json: JSONBuffer = JSONBuffer()
  private var names: InstrumentNames

  public init(underlyings: [UnderlyingTerms]) { names = InstrumentNames(underlyings: underlyings) }

  public func withBytes<R>(_ body: (UnsafeRawBufferPointer) -> R) -> R { body(json.bytes) }

  // MARK: Receipts

  /// A `ReceiptDocument` without a proof.
  public mutating func write(_ receipt: Receipt, of transaction: Transaction?, restingSides: [OrderID: Side] = [:]) {
    let outcome: TransactionOutcome = receipt.outcome
    json.removeAll()
    json.open("{")
    if !outcome.combos.isEmpty { list("combos", outcome.combos) { $0.name($1) } }
    if let first = outcome.duplicateOf {
      json.key("duplicateOf")
      json.hex(first)
    }
    json.key("error")
    if let code = outcome.reportedError { detail(code, noting: outcome.reportedNote) } else { json.literal("null") }
    json.key("fee")
    json.money(outcome.tradingFee)
    list("fills", outcome.fills) { $0.append($1) }
    json.key("height")
    json.number(receipt.height)
    json.key("index")
    json.number(UInt64(receipt.index))
    var requests: RequestedOrders = RequestedOrders(transaction)
    list("orders", outcome.orders) {
      let side = requests.side(of: $1, fills: outcome.fills) ?? $1.side(among: restingSides)
      $0.append($1, side: side, filled: $1.filled(by: outcome.fills))
    }
    json.key("proof")
    json.literal("null")
    if outcome.status == .executed, !outcome.errors.isEmpty { list("refused", outcome.errors) { $0.append($1) } }
    if let sealed = outcome.sealed {
      json.key("sealed")
      append(sealed)
    }
    json.key("stateRoot")
    json.hex(receipt.stateRoot)
    json.key("status")
    json.word(outcome.status == .executed ? "final" : "rejected")
    json.key("transaction")
    json.hex(receipt.transaction)
    if !outcome.withdrawals.isEmpty { list("withdrawals", outcome.withdrawals) { $0.json.number($1) } }
    json.close("}")
  }

  private mutating func append(_ sealed: SealOutcome) {
    json.open("{")
    json.key("closedHeight")
    json.number(sealed.closedHeight)
    json.key("fee")
    json.money(sealed.fee)
    json.key("openedHeight")
    json.number(sealed.openedHeight)
    json.key("queuedHeight")
    json.number(sealed.queuedHeight)
    json.key("state")
    json.string(SealedReceiptDocument.State(sealed.state).rawValue)
    json.close("}")
  }

  private mutating func append(_ order: OrderOutcome, side: Side?, filled: Quantity) {
    json.open("{")
    if let client = order.clientID {
      json.key("clientId")
      json.identifier(client)
    }
    append(deposit: order.note.deposit)
    json.key("error")
    json.string(order.error?.name)
    json.key("filled")
    json.lots(filled)
    json.key("id")
    json.identifier(order.id)
    json.key("instrument")
    name(order.instrument)
    json.key("price")
    json.money(order.price)
    json.key("remaining")
    json.lots(order.remaining)
    append(order.note.rule)
    if let side {
      json.key("side")
      json.word(side == .buy ? "buy" : "sell")
    }
    json.key("state")
    json.word(order.state.word)
    json.close("}")
  }

  private mutating func append(_ fill: FillOutcome) {
    json.open("{")
    json.key("fee")
    json.money(fill.fee)
    json.key("instrument")
    name(fill.instrument)
    json.key("maker")
    json.hex(fill.maker)
    if fill.order != 0 {
      json.key("order")
      json.identifier(fill.order)
    }
    json.key("price")
    json.money(fill.price)
    json.key("quantity")
    json.lots(fill.quantity)
    json.key("side")
    json.word(fill.side == .buy ? "buy" : "sell")
    json.key("trade")
    json.number(fill.trade)
    json.close("}")
  }

  private mutating func append(_ error: ActionError) {
    json.open("{")
    json.key("action")
    json.number(UInt64(error.action))
    json.key("error")
    detail(error.code, noting: error.note)
    json.close("}")
  }

  private mutating func detail(_ code: RejectionCode, noting note: RuleNote) {
    let wording = code.wording(under: note.rule, deposit: note.deposit)
    json.open("{")
    json.key("code")
    json.string(code.name)
    append(deposit: note.deposit)
    json.key("hint")
    json.string(wording?.hint ?? code.generalHint)
    json.key("message")
    json.string(wording?.message ?? code.message)
    append(note.rule)
    json.close("}")
  }

  private mutating func append(deposit: Amount?) {
    guard let deposit else { return }
    json.key("deposit")
    json.money(deposit)
  }

  private mutating func append(_ rule: BindingRule?) {
    guard let rule else { return }
    json.key("rule")
    json.string(rule.rawValue)
  }

  // MARK: Accounts and orders

  /// An `AccountDocument` without a proof.
  public mutating func write(_ view: AccountView, at point: StatePoint, totals: [OrderID: Quantity] = [:]) {
    let terms: [UnderlyingTerms] = underlyings
    json.removeAll()
    json.open("{")
    list("acceptances", view.acceptances) { $0.json.encode(AcceptanceDocument($1, underlyings: terms)) }
    json.key("account")
    json.hex(view.account)
    json.key("balances")
    json.open("{")
    json.key("USD")
    json.money(view.cash)
    json.close("}")
    json.key("consistency")
    json.string(point.consistency.rawValue)
    list("delegations", view.delegations) {
      $0.json.encode(DelegationDocument($1, expiresAt: view.keyExpiries[$1.key], underlyings: terms))
    }
    json.key("fees")
    append(view.fees)
    json.key("height")
    json.number(point.height)
    json.key("lease")
    if let lease = view.lease { json.encode(LeaseDocument(lease)) } else { json.literal("null") }
    list("leases", view.leases) { $0.json.encode(LeaseDocument($1)) }
    json.key("margin")
    append(view.margin, view.limits)
    list("orders", view.orders) { $0.append($1, total: totals[$1.id]) }
    json.key("owner")
    json.hex(view.owner)
    list("positions", view.positions) { $0.append($1) }
    list("protections", view.protections) { $0.json.encode(ProtectionDocument($1, underlyings: terms)) }
    json.key("stateRoot")
    json.hex(point.root)
    json.key("subAccount")
    json.number(view.subAccount.map { UInt64($0) })
    list("subAccounts", view.subAccounts) { $0.json.encode(SubAccountDocument($1, of: view.account)) }
    list("triggers", view.triggers) { $0.json.encode(TriggerDocument($1, underlyings: terms)) }
    json.close("}")
  }

  /// An `OrderReadDocument` without a proof.
  public mutating func write(_ view: OrderView, at point: StatePoint, totals: [OrderID: Quantity] = [:]) {
    json.removeAll()
    json.open("{")
    json.key("account")
    json.hex(view.account)
    json.key("consistency")
    json.string(point.consistency.rawValue)
    json.key("height")
    json.number(point.height)
    json.key("order")
    append(view, total: totals[view.id])
    json.key("stateRoot")
    json.hex(point.root)
    json.close("}")
  }

  private mutating func append(_ fees: FeeView) {
    json.open("{")
    json.key("makerPpm")
    json.number(signed: fees.rates.maker)
    json.key("takerPpm")
    json.number(signed: fees.rates.taker)
    json.key("tier")
    json.number(signed: Int64(fees.tier))
    json.key("turnover")
    json.money(fees.turnover)
    json.key("turnoverToday")
    json.money(fees.today)
    json.close("}")
  }

  private mutating func append(_ margin: MarginView, _ limits: AccountLimits?) {
    json.open("{")
    if let announced = margin.announcedMaintenance {
      json.key("announcedMaintenance")
      json.money(announced)
    }
    json.key("equity")
    json.money(margin.equity)
    json.key("excess")
    json.money(margin.excess)
    if let limits { list("gaps", limits.gaps) { $0.append($1) } }
    json.key("initial")
    json.money(margin.initial)
    json.key("maintenance")
    json.money(margin.maintenance)
    json.key("mode")
    json.string(margin.mode.rawValue)
    if let end = margin.noticeEnd {
      json.key("noticeEnd")
      json.string(ISO8601.format(end))
    }
    json.key("outageAddOn")
    json.money(margin.outageAddOn)
    if let level = margin.stopLevel {
      json.key("stopLevel")
      json.money(level)
    }
    if let limits {
      json.key("withdrawable")
      json.money(limits.withdrawable)
      json.key("withdrawableLimitedBy")
      json.string(limits.limitedBy.rawValue)
    }
    json.close("}")
  }

  private mutating func append(_ gap: AccountLimits.Gap) {
    let symbol = underlyings.symbol(of: gap.underlying)
    json.open("{")
    json.key("allowance")
    json.money(gap.allowance)
    json.key("fallDebt")
    json.money(gap.fallDebt)
    json.key("fallRoom")
    json.money(gap.fallRoom)
    json.key("riseDebt")
    json.money(gap.riseDebt)
    json.key("riseRoom")
    json.money(gap.riseRoom)
    json.key("underlying")
    json.string(symbol)
    json.close("}")
  }

  private mutating func append(_ position: PositionView) {
    json.open("{")
    json.key("averagePrice")
    json.money(position.averagePrice)
    json.key("instrument")
    name(position.instrument)
    json.key("markPrice")
    if let mark = position.markPrice { json.money(mark) } else { json.word("") }
    json.key("quantity")
    json.lots(position.quantity)
    json.close("}")
  }

  private mutating func append(_ order: OrderView, total: Quantity?) {
    json.open("{")
    json.key("clientId")
    json.identifier(order.clientID)
    json.key("filled")
    json.lots(order.filled)
    json.key("goodTill")
    json.string(order.timeInForce.time(order.goodTill))
    json.key("id")
    json.identifier(order.id)
    json.key("instrument")
    name(order.instrument)
    json.key("label")
    json.number(order.label == 0 ? nil : UInt64(order.label))
    json.key("postOnly")
    json.bool(order.postOnly)
    json.key("price")
    json.money(order.price)
    json.key("quantity")
    json.lots(order.quantity)
    json.key("reduceOnly")
    json.bool(order.reduceOnly)
    json.key("remaining")
    json.lots(order.remaining)
    json.key("shown")
    json.lots(order.shown)
    json.key("side")
    json.word(order.side == .buy ? "buy" : "sell")
    json.key("state")
    json.word("open")
    json.key("timeInForce")
    json.word(order.timeInForce.word)
    if let total {
      json.key("totalFilled")
      json.lots(total)
    }
    json.key("untilHeight")
    json.number(order.timeInForce.height(order.goodTill))
    json.key("volatility")
    json.money(order.volatility)
    json.close("}")
  }

  // MARK: Parts

  @inline(__always) private mutating func list<Element>(
    _ key: StaticString, _ elements: [Element], _ append: (inout DocumentWriter, Element) -> Void
  ) {
    json.key(key)
    json.open("[")
    for element in elements { append(&self, element) }
    json.close("]")
  }

  private mutating func name(_ id: InstrumentID) { json.literal(encoded: names.quoted(id)) }
}

extension OrderOutcomeState {
  fileprivate var word: StaticString {
    switch self {
    case .open: "open"
    case .filled: "filled"
    case .cancelled: "cancelled"
    case .rejected: "rejected"
    case .waiting: "waiting"
    }
  }
}

extension TimeInForce {
  fileprivate var word: StaticString {
    switch self {
    case .gtc: "gtc"
    case .ioc: "ioc"
    case .fok: "fok"
    case .gtt: "gtt"
    case .auctionOnly: "auctionOnly"
    case .gth: "gth"
    }
  }
}
