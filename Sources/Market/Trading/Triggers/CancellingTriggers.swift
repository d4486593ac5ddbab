// Selecting and removing triggers, and keeping the indices in step with their table (TRIG-3).

import Ledger
public import MarketState
import Primitives

extension Trading {
  // MARK: Selection

  /// The numbers of an account's triggers that satisfy a condition, ascending.
  func triggers(of account: AccountIndex, in market: MarketState, where matches: (TriggerRecord) -> Bool) -> [OrderID] {
    guard tables.triggers.count > 0 else { return [] }
    let accountID = market.portfolios[account].id
    var selected: [OrderID] = []
    for id in triggerQueues.owned[accountID, default: []].sorted() {
      if let record = tables.triggers[OrderKey(id)], matches(record) { selected.append(id) }
    }
    return selected
  }

  /// The triggers that a mass cancel covers, ascending. Selectors of a single order, of quotes or of resting orders cover none.
  func triggers(of account: AccountIndex, _ selector: CancelSelector, in market: MarketState) -> [OrderID] {
    triggers(of: account, in: market) { record in
      let id = record.order.instrument
      switch selector {
      case .order, .client, .quotes, .resting: return false
      case .instrument(let instrument): return id == instrument
      case .underlying(let underlying): return id.underlying == underlying
      case .expiry(let underlying, let expiry): return id.underlying == underlying && id.expiry == expiry
      case .side(let side): return record.order.side == side
      case .label(let label): return record.order.label == label
      case .all, .triggers: return true
      }
    }
  }

  // MARK: Removal

  /// Cancels the triggers in the given order, and skips those that no longer exist.
  public mutating func cancelTriggers(_ ids: [OrderID], _ reason: CancelReason, in market: inout MarketState) {
    for id in ids {
      if let record = tables.triggers[OrderKey(id)] { cancelTrigger(id, record, reason, in: &market) }
    }
  }

  /// Removes a trigger without firing it. The order or trigger that it was linked to stays.
  mutating func cancelTrigger(
    _ id: OrderID, _ record: TriggerRecord, _ reason: CancelReason, in market: inout MarketState
  ) {
    removeTrigger(id, record, in: market)
    releaseNames(of: id, record, in: &market)
    market.emit(.triggerCancelled(id, account: record.account, instrument: record.order.instrument, reason))
  }

  /// Takes a trigger out of the table, the indices and its links. Its client id and its signer stay, because the order of
  /// a fired trigger inherits them.
  mutating func removeTrigger(_ id: OrderID, _ record: TriggerRecord, in market: MarketState) {
    tables.triggers.remove(OrderKey(id))
    unindexTrigger(id, record, in: market)
    tables.triggers.update(OrderKey(record.partner)) { $0.partner = 0 }

    guard record.parent != 0, var link = tables.links[OrderKey(record.parent)] else { return }
    link.triggers.removeAll { $0 == id }
    if link.triggers.isEmpty {
      tables.links.remove(OrderKey(record.parent))
    } else {
      tables.links.put(link, for: OrderKey(record.parent))
    }
  }

  /// Forgets the signer and the client id of a trigger that has ended.
  mutating func releaseNames(of id: OrderID, _ record: TriggerRecord, in market: inout MarketState) {
    tables.signers.forget(id)
    releaseClientID(record.order.clientID, of: id, by: record.account, placed: record.placed, in: &market)
  }

  // MARK: Indices

  /// The indices of a trigger's account and instrument. It is nil only for a damaged record.
  static func place(of record: TriggerRecord, in market: MarketState) -> OrderPlace? {
    guard let account = market.portfolios.find(record.account),
      let number = market.marks.numbers[record.order.instrument]
    else { return nil }
    return (account, number)
  }

  /// Enters a stored trigger in its queue, and counts it against its owner's limit.
  mutating func indexTrigger(_ id: OrderID, _ record: TriggerRecord, in market: MarketState) {
    triggerQueues.insert(id, record)
    changeTriggerCount(of: record.account, by: 1, in: market)
  }

  /// Undoes `indexTrigger`.
  mutating func unindexTrigger(_ id: OrderID, _ record: TriggerRecord, in market: MarketState) {
    triggerQueues.remove(id, record)
    changeTriggerCount(of: record.account, by: -1, in: market)
  }

  private mutating func changeTriggerCount(of id: AccountID, by change: Int, in market: MarketState) {
    guard let account = market.portfolios.find(id) else { return }
    triggerPlaces.change(market.portfolios[account].owner, by: change)
  }
}
