// What the API may ask about triggers.

import Ledger
public import Primitives

extension ClearingHouse {
  /// Every trigger of an account, ascending by number.
  public func triggers(of id: AccountID) -> [TriggerView] {
    (live.triggers.owned[id] ?? []).sorted().compactMap { trigger($0) }
  }

  public func trigger(_ id: OrderID) -> TriggerView? {
    tables.triggers[OrderKey(id)].map { TriggerView(id, $0) }
  }
}
