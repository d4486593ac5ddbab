// Canonical bytes of the commands.

import Governance
import Primitives
import SealQueue
public import Wire

extension PlaceOrder: WireCodable {
  public func encode(to writer: inout WireWriter) {
    writer.write(instrument)
    writer.write(side)
    writer.write(quantity)
    writer.write(price)
    writer.write(timeInForce)
    if timeInForce.hasEnd { writer.write(goodTill) }
    var flags: UInt8 = postOnly ? 1 : 0
    if reduceOnly { flags |= 2 }
    if display != 0 { flags |= 4 }
    if slides { flags |= 8 }
    if label != 0 { flags |= 16 }
    writer.write(flags)
    writer.write(selfTrade)
    writer.write(clientID != nil)
    if let clientID { writer.write(clientID) }
    if label != 0 { writer.write(label) }
    if display != 0 { writer.write(display) }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    instrument = try InstrumentID(from: &reader)
    side = try Side(from: &reader)
    quantity = try reader.read()
    price = try reader.read()
    timeInForce = try TimeInForce(from: &reader)
    goodTill = timeInForce.hasEnd ? try reader.read() : 0
    let flags: UInt8 = try reader.read()
    guard flags < 32 else { throw reader.invalid("order flags") }
    postOnly = flags & 1 != 0
    slides = flags & 8 != 0
    guard postOnly || !slides else { throw reader.invalid("slide flag without post-only") }
    reduceOnly = flags & 2 != 0
    selfTrade = try SelfTradePrevention(from: &reader)
    clientID = try reader.readBool() ? reader.read() : nil
    label = flags & 16 != 0 ? try reader.read() : 0
    guard label != 0 || flags & 16 == 0 else { throw reader.invalid("zero label") }
    display = flags & 4 != 0 ? try reader.read() : 0
    guard display != 0 || flags & 4 == 0 else { throw reader.invalid("zero display quantity") }
  }
}

extension CancelSelector: WireCodable {
  public func encode(to writer: inout WireWriter) {
    switch self {
    case .order(let id):
      writer.write(UInt8(0))
      writer.write(id)
    case .client(let id):
      writer.write(UInt8(1))
      writer.write(id)
    case .instrument(let id):
      writer.write(UInt8(2))
      writer.write(id)
    case .underlying(let id):
      writer.write(UInt8(3))
      writer.write(id)
    case .all: writer.write(UInt8(4))
    case .expiry(let underlying, let expiry):
      writer.write(UInt8(5))
      writer.write(underlying)
      writer.write(expiry)
    case .side(let side):
      writer.write(UInt8(6))
      writer.write(side)
    case .quotes: writer.write(UInt8(7))
    case .triggers: writer.write(UInt8(30))
    case .label(let label):
      writer.write(UInt8(8))
      writer.write(label)
    case .resting(let scope):
      writer.write(Self.restingByte)
      writer.write(scope.withTriggers)
    }
  }

  /// Stands before another selector, and limits it to resting orders.
  private static var restingByte: UInt8 { 9 }

  public init(from reader: inout WireReader) throws(WireError) {
    let kind: UInt8 = try reader.read()
    guard kind == Self.restingByte else {
      try self.init(kind: kind, from: &reader)
      return
    }
    try reader.require(version: 7)
    let scopeKind: UInt8 = try reader.read()
    guard let scope = RestingScope(try CancelSelector(kind: scopeKind, from: &reader)) else {
      throw reader.invalid("scope of resting orders")
    }
    self = .resting(scope)
  }

  private init(kind: UInt8, from reader: inout WireReader) throws(WireError) {
    switch kind {
    case 0: self = .order(try reader.read())
    case 1: self = .client(try reader.read())
    case 2: self = .instrument(try InstrumentID(from: &reader))
    case 3: self = .underlying(try reader.read())
    case 4: self = .all
    case 5: self = .expiry(try reader.read(), try reader.read())
    case 6: self = .side(try Side(from: &reader))
    case 7: self = .quotes
    case 8:
      self = .label(try reader.read())
      guard self != .label(0) else { throw reader.invalid("zero label") }
    case 30: self = .triggers
    default: throw reader.invalid("cancel selector")
    }
  }
}

extension AmendOrder {
  /// Writes the fields of the action that `tag` names.
  fileprivate func encode(to writer: inout WireWriter) {
    switch order {
    case .order(let id):
      writer.write(UInt8(0))
      writer.write(id)
    case .client(let id):
      writer.write(UInt8(1))
      writer.write(id)
    }
    if let price, level == nil {
      writer.write(quantity)
      writer.write(price)
      return
    }
    writer.write(isTotal)
    writer.write(quantity)
    for term in [price, level] {
      writer.write(term != nil)
      if let term { writer.write(term) }
    }
  }

  fileprivate init(_ tag: ActionTag, from reader: inout WireReader) throws(WireError) {
    let order: OrderReference
    switch try reader.read(UInt8.self) {
    case 0: order = .order(try reader.read())
    case 1: order = .client(try reader.read())
    default: throw reader.invalid("order reference")
    }
    let isNamed = tag == .amendNamed
    let isTotal = isNamed ? try reader.readBool() : tag == .amendToTotal
    let quantity: Quantity = try reader.read()
    let hasPrice = isNamed ? try reader.readBool() : true
    let price = hasPrice ? try reader.read(Price.self) : nil
    let hasLevel = isNamed ? try reader.readBool() : false
    let level = hasLevel ? try reader.read(Price.self) : nil
    if isTotal {
      self.init(order: order, total: quantity, price: price, level: level)
    } else {
      self.init(order: order, quantity: quantity, price: price, level: level)
    }
    guard self.tag == tag else { throw reader.invalid("amendment that has a shorter form") }
  }
}

extension Deposit: WireCodable {
  public func encode(to writer: inout WireWriter) {
    writer.write(account)
    writer.write(amount)
    writer.write(reference)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    account = try reader.readBytes32()
    amount = try reader.read()
    reference = try reader.readBytes32()
  }
}

extension Listing: WireCodable {
  public func encode(to writer: inout WireWriter) {
    writer.write(instrument)
    writer.write(tick)
    writer.write(lot)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    instrument = try InstrumentID(from: &reader)
    tick = try reader.read()
    lot = try reader.read()
  }
}

extension IndexQuote: WireCodable {
  public func encode(to writer: inout WireWriter) {
    writer.write(underlying)
    writer.write(price)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    underlying = try reader.read()
    price = try reader.read()
  }
}

extension SurfaceQuote: WireCodable {
  public func encode(to writer: inout WireWriter) {
    writer.write(underlying)
    writer.write(expiry)
    writer.write(forward)
    writer.write(UInt32(volatilities.count))
    for value in volatilities { writer.write(value) }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    underlying = try reader.read()
    expiry = try reader.read()
    forward = try reader.read()
    guard try reader.readCount(limit: Self.pillars.count) == Self.pillars.count else {
      throw reader.invalid("number of pillars")
    }
    volatilities = []
    volatilities.reserveCapacity(Self.pillars.count)
    for _ in Self.pillars { volatilities.append(try reader.read()) }
  }
}

extension Observation: WireCodable {
  public func encode(to writer: inout WireWriter) {
    writer.write(round)
    writer.write(prices)
    writer.write(surfaces)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    round = try reader.readOrdinal()
    prices = try reader.readArray(limit: Limits.maxUnderlyings)
    surfaces = try reader.readArray(limit: Limits.maxSurfacesPerObservation)
  }
}

extension LiquidationBid: WireCodable {
  public func encode(to writer: inout WireWriter) {
    writer.write(account)
    writer.write(share)
    writer.write(leastReward)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    account = try reader.readBytes32()
    share = try reader.read()
    leastReward = try reader.read()
  }
}

extension Action: WireCodable {
  public func encode(to writer: inout WireWriter) {
    writer.write(tag)
    switch self {
    case .place(let order): writer.write(order)
    case .cancel(let selector): writer.write(selector)
    case .amend(let amend): amend.encode(to: &writer)
    case .deposit(let deposit): writer.write(deposit)
    case .withdraw(let amount, let destination, let source):
      writer.write(amount)
      writer.write(bytes: destination)
      if source != 0 { writer.write(source) }
    case .closeWithdrawal(let number, let paid):
      writer.write(number)
      writer.write(paid)
    case .transfer(let to, let amount):
      writer.write(to)
      writer.write(amount)
    case .observe(let observation): writer.write(observation)
    case .list(let listings): writer.write(listings)
    case .setState(let instrument, let state):
      writer.write(instrument)
      writer.write(state)
    case .bid(let bid): writer.write(bid)
    case .backstop(let limit): writer.write(limit)
    case .fund(let amount): writer.write(amount)
    case .quote(let quotes): writer.write(quotes)
    case .protect(let limits): writer.write(limits)
    case .lease(let span): writer.write(span)
    case .createCombo(let legs): writer.write(legs)
    case .negotiate(let uses): writer.write(uses)
    case .delegate(let terms, let time):
      writer.write(terms)
      if let time { writer.write(time) }
    case .revoke(let key, _): writer.write(key)
    case .proposeChange(let change): writer.write(change)
    case .approveChange(let id): writer.write(id)
    case .withdrawChange(let id): writer.write(id)
    case .standby(let step): writer.write(step)
    case .declareVersion(let version): writer.write(version)
    case .report(let word): writer.write(word)
    case .trigger(let trigger): writer.write(trigger)
    case .linked(let linked): writer.write(linked)
    case .postBond(let amount): writer.write(amount)
    case .releaseBond(let amount): writer.write(amount)
    case .reportEvidence(let report): writer.write(report)
    case .openSubAccount(let number): writer.write(number)
    case .transferPositions(let transfer): writer.write(transfer)
    case .acceptPositions(let acceptance): writer.write(acceptance)
    case .placeInVolatility(let wanted): writer.write(wanted)
    case .setMarginMode(let collateralised): writer.write(collateralised)
    case .cancelWithdrawal(let number): writer.write(number)
    case .attest(let word): writer.write(word)
    case .setListingRule(let rule): writer.write(rule)
    case .measure(let change): writer.write(change)
    case .sealed(let envelope): writer.write(envelope)
    case .port(let request): writer.write(bytes: request.body)
    }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    guard let tag = ActionTag(rawValue: try reader.read()) else { throw reader.invalid("action") }
    try reader.require(version: tag.since)
    switch tag {
    case .place: self = .place(try PlaceOrder(from: &reader))
    case .cancel: self = .cancel(try CancelSelector(from: &reader))
    case .amend: self = .amend(try AmendOrder(.amend, from: &reader))
    case .amendToTotal: self = .amend(try AmendOrder(.amendToTotal, from: &reader))
    case .amendNamed: self = .amend(try AmendOrder(.amendNamed, from: &reader))
    case .deposit: self = .deposit(try Deposit(from: &reader))
    case .withdraw:
      self = .withdraw(amount: try reader.read(), destination: try reader.readBytes(limit: Limits.maxDestination))
    case .closeWithdrawal: self = .closeWithdrawal(number: try reader.read(), paid: try reader.readBool())
    case .transfer: self = .transfer(to: try reader.readBytes32(), amount: try reader.read())
    case .observe: self = .observe(try Observation(from: &reader))
    case .list: self = .list(try reader.readArray(limit: Limits.maxListingsPerAction))
    case .setState: self = .setState(try InstrumentID(from: &reader), try InstrumentState(from: &reader))
    case .bid: self = .bid(try LiquidationBid(from: &reader))
    case .backstop: self = .backstop(limit: try reader.read())
    case .fund: self = .fund(amount: try reader.read())
    case .quote: self = .quote(try reader.readArray(limit: Limits.maxQuotes))
    case .protect: self = .protect(try Protection(from: &reader))
    case .lease: self = .lease(span: try reader.read())
    case .createCombo: self = .createCombo(try reader.readArray(limit: Limits.maxComboLegs))
    case .negotiate: self = .negotiate(try reader.readArray(limit: Limits.maxFirmQuotes))
    case .delegate: self = .delegate(try Delegation(from: &reader))
    case .delegateUntilTime:
      self = .delegate(try Delegation(from: &reader), expiresAt: try reader.read(Timestamp.self))
    case .revoke: self = .revoke(try reader.readBytes32())
    case .revokeAndCancel: self = .revoke(try reader.readBytes32(), cancelsOrders: true)
    case .proposeChange: self = .proposeChange(try ValidatorChange(from: &reader))
    case .approveChange: self = .approveChange(try reader.read())
    case .withdrawChange: self = .withdrawChange(try reader.read())
    case .standby: self = .standby(try StandbyStep(from: &reader))
    case .declareVersion: self = .declareVersion(try reader.read())
    case .report: self = .report(try LatenessReport(from: &reader))
    case .trigger: self = .trigger(try TriggerOrder(from: &reader))
    case .linked: self = .linked(try LinkedOrders(from: &reader))
    case .postBond: self = .postBond(amount: try reader.read())
    case .releaseBond: self = .releaseBond(amount: try reader.read())
    case .reportEvidence: self = .reportEvidence(try EvidenceReport(from: &reader))
    case .openSubAccount: self = .openSubAccount(try reader.read())
    case .transferPositions: self = .transferPositions(try PositionTransfer(from: &reader))
    case .acceptPositions: self = .acceptPositions(try Acceptance(from: &reader))
    case .placeInVolatility: self = .placeInVolatility(try VolatilityOrder(from: &reader))
    case .setMarginMode: self = .setMarginMode(collateralised: try reader.readBool())
    case .withdrawFromSource:
      let (amount, destination) = (try reader.read(Amount.self), try reader.readBytes(limit: Limits.maxDestination))
      let source: SourceID = try reader.read()
      guard source != 0 else { throw reader.invalid("explicit default source") }
      self = .withdraw(amount: amount, destination: destination, source: source)
    case .cancelWithdrawal: self = .cancelWithdrawal(number: try reader.read())
    case .attest: self = .attest(try Attestation(from: &reader))
    case .measure: self = .measure(try MeasureChange(from: &reader))
    case .setListingRule: self = .setListingRule(try ListingRule(from: &reader))
    case .sealed: self = .sealed(try Envelope(from: &reader))
    case .swap: self = .port(try PortRequest(.swap, from: &reader))
    case .link: self = .port(try PortRequest(.link, from: &reader))
    case .shard: self = .port(try PortRequest(.shard, from: &reader))
    case .delivery: self = .port(try PortRequest(.delivery, from: &reader))
    case .book: self = .port(try PortRequest(.book, from: &reader))
    }
  }
}
