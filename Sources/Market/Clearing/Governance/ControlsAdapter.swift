// Connects the engine to `RiskControls`: stores what it decides, and reopens an underlying after a halt (HALT-1 to HALT-7).

import Governance
import Ledger
import Primitives

extension ClearingHouse {
  /// HALT-2. The action stands alone in its transaction, so no savepoint has to restore the terms.
  mutating func changeMeasure(_ change: MeasureChange, signer: PublicKey) throws(Rejection) {
    guard let source = terms.controls.source(of: change, signer: signer, listingAuthority: terms.listingAuthority)
    else {
      throw Rejection(.notAuthorized)
    }
    do { carryOut(try measureEvents(of: change, by: source)) } catch { throw Rejection(error.code) }
  }

  func measureEvents(of change: MeasureChange, by source: ActiveMeasure.Source) throws(RiskControls.Refusal)
    -> [MeasureEvent]
  {
    try terms.controls.events(of: change, by: source, underlyings: terms.underlyings.count, at: totals.timestamp)
  }

  mutating func appointRiskManager(_ key: PublicKey) {
    terms.controls.appoint(key)
    storeControls()
  }

  /// HALT-3. A shard waits for its anchor's word.
  mutating func lapseMeasures() {
    guard tables.controls.count > 0, !isShard else { return }
    carryOut(terms.controls.advance(to: totals.timestamp, after: block.outage))
  }

  mutating func carryOut(_ events: [MeasureEvent]) {
    for event in events {
      let measure = event.entry.measure
      let wasHalted = terms.controls.halts(measure.underlying)
      var new = terms
      new.controls.apply(event, at: totals.timestamp)
      if measure.kind == .margin { adopt(new) } else { terms = new }
      emit(.measure(event))
      if wasHalted, !terms.controls.halts(measure.underlying) { reopen(measure.underlying) }
      if event.state == .lifted || event.state == .lapsed { cancelStaleOrders(after: measure) }
    }
    storeControls()
  }

  private mutating func storeControls() {
    if tables.controls[SingletonKey()] != terms.controls { tables.controls.put(terms.controls, for: SingletonKey()) }
  }

  /// HALT-7: resting orders are as old as the halt, so they meet in an auction.
  private mutating func reopen(_ underlying: UnderlyingID) {
    let span = max(terms.trading.outageAuction, terms.trading.volatilityAuction)
    guard span > 0 else { return }
    let until = totals.timestamp.saturatingAdding(span)
    for number in marks.sorted(marks.groups.filter { $0.key.underlying == underlying }.flatMap(\.instruments)) {
      let id = marks[number].id
      if tables.instruments[id]?.state == .open || tables.auctions[id]?.until ?? .max < until {
        callAuction(number, .called, until: until)
      }
    }
  }

  /// HALT-7: the mark has passed these orders while their owners may have been unable to move them.
  private mutating func cancelStaleOrders(after measure: Measure) {
    var stale: [OrderID] = []
    for (id, number) in marks.numbers where id.underlying == measure.underlying && !record(of: number).state.mayCross {
      guard let mark = marks[number].price else { continue }
      for side in [Side.buy, .sell] {
        for level in orderBooks[number, side].levels where side.sign * (level.price - mark) > 0 {
          for order in level.queue {
            let lots = portfolios.lots(order.account, number)
            if measure.kind == .halt || lots.open(side) > -side.sign * lots.quantity { stale.append(order.id) }
          }
        }
      }
    }
    cancelOrders(stale, .band)
  }

  /// HALT-9: a crossed book cannot trade continuously, so it waits for the anchor's next word.
  mutating func follow(_ update: ControlUpdate) {
    guard rules.hasRiskControls, !Mutant.has(.shardIgnoresHalt) else { return }
    switch update {
    case .state(let id, let state): if (try? setState(id, state)) == nil { try? setState(id, .cancelOnly) }
    case .measure(let event): carryOut([event])
    }
  }
}
