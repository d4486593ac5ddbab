// A change in any of the lists through which it passes: the pending changes, the outcomes, and the market's notices and events.

import APIModel
import Governance
import Primitives

protocol ListedChange {
  var id: ChangeID { get }
  var kind: String { get }
  var summary: String { get }
  var state: String { get }
  /// The block in which it entered this list.
  var height: Height { get }
  /// Nil for an outcome, which does not repeat them.
  var changedValues: [ChangedValue]? { get }
}

extension ValidatorsDocument.Change: ListedChange {
  var height: Height { proposedAt }
  var changedValues: [ChangedValue]? { values }
}

extension ChangeOutcomeDocument: ListedChange {
  var changedValues: [ChangedValue]? { nil }
}

extension MarketChangeDocument: ListedChange {
  var changedValues: [ChangedValue]? { values }
}
