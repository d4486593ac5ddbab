// Canonical bytes of events.

import Governance
import SealQueue
public import Wire

extension Event: WireCodable {
  public func encode(to writer: inout WireWriter) {
    writer.write(sequence)
    writer.write(kind)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    sequence = try reader.readOrdinal()
    kind = try EventKind(from: &reader)
  }
}

extension TradeEvent: WireCodable {
  public func encode(to writer: inout WireWriter) {
    writer.write(atMost: 129) {
      $0.write(trade)
      $0.write(instrument.raw)
      $0.write(price)
      $0.write(quantity)
      $0.write(takerSide.rawValue)
      $0.write(taker)
      $0.write(maker)
      $0.write(takerOrder)
      $0.write(makerOrder)
      $0.write(takerFee)
      $0.write(makerFee)
    }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    trade = try reader.read()
    instrument = try InstrumentID(from: &reader)
    price = try reader.read()
    quantity = try reader.read()
    takerSide = try Side(from: &reader)
    taker = try reader.readBytes32()
    maker = try reader.readBytes32()
    takerOrder = try reader.read()
    makerOrder = try reader.read()
    takerFee = try reader.read()
    makerFee = try reader.read()
  }
}

extension BookEvent: WireCodable {
  public func encode(to writer: inout WireWriter) {
    writer.write(atMost: 49) {
      $0.write(order)
      $0.write(instrument.raw)
      $0.write(side.rawValue)
      $0.write(price)
      $0.write(priority)
      $0.write(shown)
      $0.write(level)
    }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    order = try reader.read()
    instrument = try InstrumentID(from: &reader)
    side = try Side(from: &reader)
    price = try reader.read()
    priority = try reader.read()
    shown = try reader.read()
    level = try reader.read()
  }
}

extension PriceReference: WireCodable {
  public func encode(to writer: inout WireWriter) {
    writer.write(underlying)
    writer.write(expiry)
    writer.write(round)
    writer.write(time)
    writer.write(price)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    underlying = try reader.read()
    expiry = try reader.read()
    round = try reader.readOrdinal()
    time = try reader.read()
    price = try reader.read()
  }
}

extension LiquidationEvent: WireCodable {
  public func encode(to writer: inout WireWriter) {
    writer.write(account)
    writer.write(stage)
    writer.write(equity)
    writer.write(maintenance)
    writer.write(reward)
    writer.write(height)
    writer.write(prices)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    account = try reader.readBytes32()
    stage = try LiquidationStage(from: &reader)
    equity = try reader.read()
    maintenance = try reader.read()
    reward = try reader.read()
    height = try reader.read()
    prices = try reader.readArray(limit: Limits.maxUnderlyings * (Limits.maxExpiriesPerUnderlying + 1))
  }
}

extension EventKind: WireCodable {
  public func encode(to writer: inout WireWriter) {
    writer.write(tag.rawValue)
    switch self {
    case .accountOpened(let account): writer.write(account)
    case .deposit(let account, let amount, let reference):
      writer.write(account)
      writer.write(amount)
      writer.write(reference)
    case .depositWaiting(let account, let amount, let reference, let due):
      writer.write(account)
      writer.write(amount)
      writer.write(reference)
      writer.write(due)
    case .withdrawalRequested(let number, let account, let amount):
      writer.write(number)
      writer.write(account)
      writer.write(amount)
    case .withdrawalClosed(let number, let account, let amount, let paid):
      writer.write(number)
      writer.write(account)
      writer.write(amount)
      writer.write(paid)
    case .transfer(let from, let to, let amount):
      writer.write(from)
      writer.write(to)
      writer.write(amount)
    case .listed(let instrument): writer.write(instrument)
    case .stateChanged(let instrument, let state):
      writer.write(instrument)
      writer.write(state)
    case .trade(let trade): writer.write(trade)
    case .book(let event): writer.write(event)
    case .orderCancelled(let order, let account, let instrument, let remaining, let reason):
      writer.write(atMost: 57) {
        $0.write(order)
        $0.write(account)
        $0.write(instrument.raw)
        $0.write(remaining)
        $0.write(reason.rawValue)
      }
    case .price(let underlying, let expiry, let round, let price):
      writer.write(underlying)
      writer.write(expiry)
      writer.write(round)
      writer.write(price)
    case .expirySettled(let underlying, let expiry, let price, let observations, let positions):
      writer.write(underlying)
      writer.write(expiry)
      writer.write(price)
      writer.write(observations)
      writer.write(positions)
    case .settlementSpread(let underlying, let expiry, let price, let won):
      writer.write(underlying)
      for number in [expiry, price, won] { writer.write(number) }
    case .settled(let account, let instrument, let quantity, let amount):
      writer.write(account)
      writer.write(instrument)
      writer.write(quantity)
      writer.write(amount)
    case .marginCall(let account, let equity, let maintenance):
      writer.write(account)
      writer.write(equity)
      writer.write(maintenance)
    case .marginRestored(let account): writer.write(account)
    case .liquidation(let event): writer.write(event)
    case .liquidationEnded(let account): writer.write(account)
    case .positionMoved(let from, let to, let instrument, let quantity, let price, let entry):
      writer.write(from)
      writer.write(to)
      writer.write(instrument)
      writer.write(quantity)
      writer.write(price)
      writer.write(entry)
    case .waterfall(let debtor, let layer, let payer, let amount):
      writer.write(debtor)
      writer.write(layer)
      writer.write(payer)
      writer.write(amount)
    case .fundShare(let account, let change, let amount):
      writer.write(account)
      writer.write(change)
      writer.write(amount)
    case .claimPaid(let account, let amount):
      writer.write(account)
      writer.write(amount)
    case .quotesProtected(let account, let underlying):
      writer.write(account)
      writer.write(underlying)
    case .leaseEnded(let account): writer.write(account)
    case .auctionCalled(let instrument, let reason, let until):
      writer.write(instrument)
      writer.write(reason)
      writer.write(until)
    case .auctionEnded(let instrument, let price, let quantity):
      writer.write(instrument)
      writer.write(price)
      writer.write(quantity)
    case .comboCreated(let combo, let legs):
      writer.write(combo)
      writer.write(legs)
    case .comboRetired(let combo): writer.write(combo)
    case .comboTrade(let trade): writer.write(trade)
    case .negotiatedTrade(let trade): writer.write(trade)
    case .triggerFired(let id, let account, let instrument, let price):
      writer.write(id)
      writer.write(account)
      writer.write(instrument)
      writer.write(price)
    case .triggerRetrying(let id, let account, let instrument, let remaining):
      writer.write(id)
      writer.write(account)
      writer.write(instrument)
      writer.write(remaining)
    case .triggerChanged(let id, let account, let instrument, let terms):
      writer.write(id)
      writer.write(account)
      writer.write(instrument)
      writer.write(terms)
    case .triggerRejected(let id, let account, let instrument, let code):
      writer.write(id)
      writer.write(account)
      writer.write(instrument)
      writer.write(code)
    case .triggerCancelled(let id, let account, let instrument, let reason):
      writer.write(id)
      writer.write(account)
      writer.write(instrument)
      writer.write(reason)
    case .subAccountOpened(let owner, let number, let account):
      writer.write(owner)
      writer.write(number)
      writer.write(account)
    case .positionsTransferred(let transfer): writer.write(transfer)
    case .gainPaid(let account, let instrument, let amount):
      writer.write(account)
      writer.write(instrument)
      writer.write(amount)
    case .bond(let account, let change, let amount):
      writer.write(account)
      writer.write(change)
      writer.write(amount)
    case .offence(let offence): writer.write(offence)
    case .funding(let funding): writer.write(funding)
    case .outageAddOn(let underlying, let rate, let next, let time):
      writer.write(underlying)
      for value in [rate, next, time] { writer.write(value) }
    case .sealQueued(let transaction, let account, let fee):
      writer.write(transaction)
      writer.write(account)
      writer.write(fee)
    case .sealClosed(let key, let envelopes):
      writer.write(key)
      writer.write(envelopes)
    case .sealOpened(let height, let envelopes), .sealAbandoned(let height, let envelopes):
      writer.write(height)
      writer.write(envelopes)
    case .sealResolved(let transaction, let account, let state, let fee, let refund):
      writer.write(transaction)
      writer.write(account)
      writer.write(state)
      writer.write(fee)
      writer.write(refund)
    case .interchain(let event): writer.write(event)
    case .privateBook(let event): writer.write(event)
    case .measure(let event): writer.write(event)
    case .marketChange(let event): writer.write(event)
    case .validatorChange(let outcome): writer.write(outcome)
    }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    guard let tag = EventTag(rawValue: try reader.read()) else { throw reader.invalid("event") }
    switch tag {
    case .accountOpened: self = .accountOpened(try reader.readBytes32())
    case .deposit:
      self = .deposit(
        account: try reader.readBytes32(), amount: try reader.read(), reference: try reader.readBytes32())
    case .depositWaiting:
      self = .depositWaiting(
        account: try reader.readBytes32(), amount: try reader.read(), reference: try reader.readBytes32(),
        due: try reader.read())
    case .withdrawalRequested:
      self = .withdrawalRequested(
        number: try reader.read(), account: try reader.readBytes32(), amount: try reader.read())
    case .withdrawalClosed:
      self = .withdrawalClosed(
        number: try reader.read(), account: try reader.readBytes32(), amount: try reader.read(),
        paid: try reader.readBool())
    case .transfer:
      self = .transfer(from: try reader.readBytes32(), to: try reader.readBytes32(), amount: try reader.read())
    case .listed: self = .listed(try InstrumentID(from: &reader))
    case .stateChanged: self = .stateChanged(try InstrumentID(from: &reader), try InstrumentState(from: &reader))
    case .trade: self = .trade(try TradeEvent(from: &reader))
    case .book: self = .book(try BookEvent(from: &reader))
    case .orderCancelled:
      self = .orderCancelled(
        try reader.read(), account: try reader.readBytes32(), instrument: try InstrumentID(from: &reader),
        remaining: try reader.read(), try CancelReason(from: &reader))
    case .price:
      self = .price(
        underlying: try reader.read(), expiry: try reader.read(), round: try reader.read(), price: try reader.read())
    case .expirySettled:
      self = .expirySettled(
        underlying: try reader.read(), expiry: try reader.read(), price: try reader.read(),
        observations: try reader.read(), positions: try reader.read())
    case .settlementSpread:
      self = .settlementSpread(
        underlying: try reader.read(), expiry: try reader.read(), price: try reader.read(), won: try reader.read())
    case .settled:
      self = .settled(
        account: try reader.readBytes32(), instrument: try InstrumentID(from: &reader), quantity: try reader.read(),
        amount: try reader.read())
    case .marginCall:
      self = .marginCall(
        account: try reader.readBytes32(), equity: try reader.read(), maintenance: try reader.read())
    case .marginRestored: self = .marginRestored(account: try reader.readBytes32())
    case .liquidation: self = .liquidation(try LiquidationEvent(from: &reader))
    case .liquidationEnded: self = .liquidationEnded(account: try reader.readBytes32())
    case .positionMoved:
      self = .positionMoved(
        from: try reader.readBytes32(), to: try reader.readBytes32(), instrument: try InstrumentID(from: &reader),
        quantity: try reader.read(), price: try reader.read(), entry: try reader.read())
    case .waterfall:
      self = .waterfall(
        debtor: try reader.readBytes32(), layer: try reader.read(), payer: try reader.readBytes32(),
        amount: try reader.read())
    case .fundShare:
      self = .fundShare(account: try reader.readBytes32(), change: try reader.read(), amount: try reader.read())
    case .claimPaid: self = .claimPaid(account: try reader.readBytes32(), amount: try reader.read())
    case .quotesProtected: self = .quotesProtected(account: try reader.readBytes32(), underlying: try reader.read())
    case .leaseEnded: self = .leaseEnded(account: try reader.readBytes32())
    case .auctionCalled:
      self = .auctionCalled(
        try InstrumentID(from: &reader), try AuctionReason(from: &reader), until: try reader.read())
    case .auctionEnded:
      self = .auctionEnded(try InstrumentID(from: &reader), price: try reader.read(), quantity: try reader.read())
    case .comboCreated:
      self = .comboCreated(try InstrumentID(from: &reader), try reader.readArray(limit: Limits.maxComboLegs))
    case .comboRetired: self = .comboRetired(try InstrumentID(from: &reader))
    case .comboTrade: self = .comboTrade(try ComboTradeEvent(from: &reader))
    case .negotiatedTrade: self = .negotiatedTrade(try NegotiatedTradeEvent(from: &reader))
    case .triggerFired:
      self = .triggerFired(
        try reader.read(), account: try reader.readBytes32(), instrument: try InstrumentID(from: &reader),
        price: try reader.read())
    case .triggerRetrying:
      self = .triggerRetrying(
        try reader.read(), account: try reader.readBytes32(), instrument: try InstrumentID(from: &reader),
        remaining: try reader.read())
    case .triggerChanged:
      self = .triggerChanged(
        try reader.read(), account: try reader.readBytes32(), instrument: try InstrumentID(from: &reader),
        try TriggerTerms(from: &reader))
    case .triggerRejected:
      self = .triggerRejected(
        try reader.read(), account: try reader.readBytes32(), instrument: try InstrumentID(from: &reader),
        try RejectionCode(from: &reader))
    case .triggerCancelled:
      self = .triggerCancelled(
        try reader.read(), account: try reader.readBytes32(), instrument: try InstrumentID(from: &reader),
        try CancelReason(from: &reader))
    case .bond: self = .bond(account: try reader.readBytes32(), change: try reader.read(), amount: try reader.read())
    case .offence: self = .offence(try OffenceEvent(from: &reader))
    case .funding: self = .funding(try FundingEvent(from: &reader))
    case .outageAddOn:
      self = .outageAddOn(
        underlying: try reader.read(), addOnPpm: try reader.read(), nextAddOnPpm: try reader.read(),
        nextAt: try reader.read())
    case .sealQueued:
      self = .sealQueued(
        transaction: try reader.readBytes32(), account: try reader.readBytes32(), fee: try reader.read())
    case .sealClosed: self = .sealClosed(key: try reader.readBytes32(), envelopes: try reader.read())
    case .sealOpened: self = .sealOpened(closedHeight: try reader.readOrdinal(), envelopes: try reader.read())
    case .sealAbandoned: self = .sealAbandoned(closedHeight: try reader.readOrdinal(), envelopes: try reader.read())
    case .sealResolved:
      self = .sealResolved(
        transaction: try reader.readBytes32(), account: try reader.readBytes32(), state: try SealState(from: &reader),
        fee: try reader.read(), refund: try reader.read())
    case .interchain: self = .interchain(try InterchainEvent(from: &reader))
    case .privateBook: self = .privateBook(try PrivateBookEvent(from: &reader))
    case .measure: self = .measure(try MeasureEvent(from: &reader))
    case .marketChange: self = .marketChange(try MarketChangeEvent(from: &reader))
    case .validatorChange: self = .validatorChange(try ChangeOutcome(from: &reader))
    case .subAccountOpened:
      self = .subAccountOpened(
        owner: try reader.readBytes32(), number: try reader.read(), account: try reader.readBytes32())
    case .positionsTransferred: self = .positionsTransferred(try PositionTransferEvent(from: &reader))
    case .gainPaid:
      self = .gainPaid(
        account: try reader.readBytes32(), instrument: try InstrumentID(from: &reader), amount: try reader.read())
    }
  }
}
