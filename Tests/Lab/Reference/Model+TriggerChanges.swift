// Changes of triggers that stay: amendments (AMEND-2), following a partner (TRIG-6), and the upgrade to version 7.

package import Clearing
package import Primitives

extension Model {
  /// Says which terms a trigger has now, if it exists.
  mutating func announce(_ id: OrderID) {
    guard state.hasExitRules, let trigger = state.triggers[id] else { return }
    let order = trigger.order
    let terms = TriggerTerms(
      remaining: order.quantity, price: order.price, level: trigger.level, isMarket: trigger.isMarket,
      reduceOnly: order.reduceOnly)
    state.emit(.triggerChanged(id, account: trigger.account, instrument: order.instrument, terms))
    announceRetry(id)
  }

  mutating func announceRetry(_ id: OrderID) {
    guard let stop = state.triggers[id], stop.fired != nil else { return }
    state.emit(
      .triggerRetrying(id, account: stop.account, instrument: stop.order.instrument, remaining: stop.order.quantity))
  }

  mutating func shrinkTrigger(_ id: OrderID, by lots: Quantity) {
    guard let trigger = state.triggers[id] else { return }
    guard lots < trigger.order.quantity else { return drop(id, .linked) }
    state.triggers[id]?.order.quantity -= lots
    announce(id)
  }

  // MARK: AMEND-2

  /// The triggers that the account could amend, ascending by number.
  package func amendableTriggers(of account: AccountID) -> [(id: OrderID, terms: TriggerOrder)] {
    let own = state.triggers.filter { state.hasExitRules && $0.value.account == account }
    return own.sorted { $0.key < $1.key }.map { id, trigger in
      (
        id,
        TriggerOrder(order: trigger.order, source: trigger.source, condition: trigger.condition, level: trigger.level)
      )
    }
  }

  func findTrigger(_ reference: OrderReference, _ account: AccountID) -> (id: OrderID, trigger: Trigger)? {
    let found = amendableTriggers(of: account).first { id, terms in
      reference == .order(id) || terms.order.clientID.map { reference == .client($0) } == true
    }
    return found.flatMap { found in state.triggers[found.id].map { (found.id, $0) } }
  }

  /// The lots that the amendment leaves to the trigger.
  func remainder(of trigger: Trigger, after amend: AmendOrder) -> Quantity {
    guard amend.isTotal else { return amend.quantity == 0 ? trigger.order.quantity : amend.quantity }
    return amend.quantity < 0 ? amend.quantity : max(0, amend.quantity - trigger.filled)
  }

  mutating func amendTrigger(_ id: OrderID, _ old: Trigger, _ amend: AmendOrder, _ place: UInt16) throws(Rejection) {
    guard let instrument = state.instruments[old.order.instrument] else { throw Rejection(.unknownOrder) }
    var new = old
    if amend.isTotal || amend.quantity != 0 {
      if old.parent != 0, old.kind == .oneTriggersOther { throw Rejection(.linkedOrder) }
      new.order.quantity = remainder(of: old, after: amend)
      if new.order.quantity == 0 { return try cancel(.order(id), place, old.account) }
      try checkQuantity(new.order, instrument)
    }
    if let level = amend.level {
      guard (1...Self.maxPrice).contains(level) else { throw Rejection(.badTrigger) }
      guard let price = watched(old.order.instrument, old.source) else { throw Rejection(.noMark) }
      if isReached(old.condition, level, price) { throw Rejection(.wouldTrigger) }
      if old.isMarket, old.source == .mark || old.order.instrument.kind == .future {
        let ticks = Int128(old.order.price) * Int128(level) / Int128(old.level) / Int128(instrument.tick)
        new.order.price = Price(clamping: max(1, ticks) * Int128(instrument.tick))
      }
      (new.level, new.fired) = (level, nil)
    }
    if let price = amend.price { (new.order.price, new.isMarket) = (price, false) }
    guard (1...Self.maxPrice).contains(new.order.price), new.order.price % instrument.tick == 0 else {
      throw Rejection(.badPrice)
    }
    (new.refusals, new.pausedUntil) = (0, 0)
    state.triggers[id] = new
    announce(id)
    report(id, new, .waiting, place)
  }

  // MARK: The upgrade

  /// In the first block of version 7 that is not locked, triggers become exits and leases pass to keys.
  mutating func beginExitRules() {
    guard protocolRules.guardsPositions, !state.hasExitRules else { return }
    state.hasExitRules = true
    // In the order of their table's keys, which are little-endian.
    for id in state.triggers.keys.sorted(by: { $0.byteSwapped < $1.byteSwapped }) {
      guard let old = state.triggers[id] else { continue }
      var new = old
      let position = closable(old.order, by: old.account)
      let isInBracket = old.parent != 0 && old.kind == .oneTriggersOther
      if isInBracket { new.order.quantity = min(old.order.quantity, position) }
      if new.order.quantity <= position { new.order.reduceOnly = true }
      if old.isTakeProfit { new.fired = nil }
      if new.order.reduceOnly, position == 0, old.fired != nil || !awaitsPosition(new) {
        drop(id, .reduceOnly)
      } else if new != old {
        state.triggers[id] = new
        announce(id)
      }
    }
    for (account, lease) in state.leases {
      let traders = (state.delegations[account] ?? [:]).keys.filter {
        delegation(account, $0)?.scope.contains(.trade) == true
      }
      let open = state.ordersOf(account).map(\.id) + state.triggers.filter { $0.value.account == account }.keys
      let signers = open.compactMap { state.orderSigners[$0] }
      for key in traders + signers + [PublicKey(words: owner(account).words)] {
        state.keyLeases[account, default: [:]][key] = lease
      }
    }
    state.leases = [:]
  }
}
