// Changing a stored trigger, at its owner's request (AMEND-2) or for a reason of the engine's.
//
// For example, Alice's future has gained, and she moves its stop from 90,000 to 98,000. The stop keeps its number, its
// quantity and its partner, and her position is never without it.

import Ledger
import MarketState
import Primitives

extension Trading {
  // MARK: At the owner's request

  /// The trigger that an amendment names, if it names one of the account's.
  func trigger(toAmend reference: OrderReference, _ account: AccountIndex, in market: MarketState)
    -> (id: OrderID, record: TriggerRecord)?
  {
    guard market.era.amendsNamedTerms else { return nil }
    guard let id = Self.resolve(reference, account, in: market), let record = tables.triggers[OrderKey(id)],
      record.account == market.portfolios[account].id
    else { return nil }
    return (id, record)
  }

  /// Gives a trigger the terms that the amendment names. Nothing has changed when this throws.
  mutating func amendTrigger(
    _ amendment: AmendOrder, at actionIndex: UInt16, account: AccountIndex, in market: inout MarketState
  ) throws(Rejection) {
    guard let (id, stored) = trigger(toAmend: amendment.order, account, in: market),
      let number = market.marks.numbers[stored.order.instrument]
    else { throw Rejection(.unknownOrder) }
    let instrument = record(of: number, in: market)
    var record = stored
    if amendment.isTotal || amendment.quantity != 0 {
      guard tables.links[OrderKey(stored.parent)]?.kind != .oneTriggersOther else { throw Rejection(.linkedOrder) }
      record.order.quantity = amendment.remainder(of: stored)
      guard record.order.quantity != 0 else { return cancel(all: [id], at: actionIndex, in: &market) }
      try Self.checkOrderQuantity(record.order.quantity, lot: instrument.lot)
      try checkDisplay(record.order, lot: instrument.lot)
    }
    if let level = amendment.level { try Self.move(&record, to: level, number, tick: instrument.tick, in: market) }
    if let price = amendment.price {
      record.order.price = price
      record.isMarket = false
    }
    guard record.order.allows(price: record.order.price), record.order.price.isMultiple(of: instrument.tick) else {
      throw Rejection(.badPrice)
    }
    record.attempts.endPause()
    changeTrigger(id, in: &market) { $0 = record }
    report(record, id, .waiting, at: actionIndex, in: &market)
  }

  /// Lets a trigger wait for a new level, even if it has fired.
  private static func move(
    _ record: inout TriggerRecord, to level: Price, _ number: InstrumentIndex, tick: Price, in market: MarketState
  ) throws(Rejection) {
    guard (1...Limits.maxPrice).contains(level) else { throw Rejection(.badTrigger) }
    guard let price = market.referencePrice(of: number, record.source) else { throw Rejection(.noMark) }
    guard !record.condition.isMet(by: price, level: level) else { throw Rejection(.wouldTrigger) }
    // The limit that a market trigger carries was derived from its level, so it keeps its proportion to the level.
    if record.isMarket, record.source == .mark || !market.marks[number].kind.isOption {
      let moved = Int128(record.order.price) * Int128(level) / Int128(max(1, record.level))
      record.order.price = max(1, Price(clamping: moved) / tick) * tick
    }
    record.level = level
    record.fired = nil
  }

  // MARK: Storing and announcing

  /// Changes a trigger, if it exists, and announces its terms.
  mutating func changeTrigger(_ id: OrderID, in market: inout MarketState, _ change: (inout TriggerRecord) -> Void) {
    guard let stored = tables.triggers[OrderKey(id)] else { return }
    var record = stored
    change(&record)
    if record != stored { replaceTrigger(id, stored, with: record) }
    announceTerms(of: id, in: &market)
  }

  mutating func replaceTrigger(_ id: OrderID, _ stored: TriggerRecord, with record: TriggerRecord) {
    tables.triggers.put(record, for: OrderKey(id))
    triggerQueues.move(id, from: stored, to: record)
  }

  /// Says with which terms a trigger waits or keeps trying, if it exists.
  func announceTerms(of id: OrderID, in market: inout MarketState) {
    guard market.era.guardsPositions else { return }
    guard let record = tables.triggers[OrderKey(id)] else { return }
    market.emit(.triggerChanged(id, account: record.account, instrument: record.order.instrument, TriggerTerms(record)))
    if record.fired != nil { Self.announceRetry(of: id, record, in: &market) }
  }

  static func announceRetry(of id: OrderID, _ stop: TriggerRecord, in market: inout MarketState) {
    market.emit(
      .triggerRetrying(id, account: stop.account, instrument: stop.order.instrument, remaining: stop.order.quantity))
  }
}
