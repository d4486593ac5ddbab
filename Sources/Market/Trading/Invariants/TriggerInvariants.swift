// The audit of the triggers' indices. It walks every trigger, so it is for tests and audits.

import Ledger
import MarketState

extension Trading {
  /// Describes each way in which the indices do not hold exactly the stored triggers (INV-6).
  package func triggerIndexFaults() -> [String] {
    var faults: [String] = []
    var queuedCount = 0
    tables.triggers.forEach { key, _, record in
      if triggerQueues.ids(of: record.order.instrument).contains(key.id) { queuedCount += 1 }
    }
    if queuedCount != tables.triggers.count || queuedCount != triggerQueues.count {
      faults.append("\(tables.triggers.count) triggers, \(queuedCount) of \(triggerQueues.count) known")
    }
    let ownedCount = triggerQueues.owned.values.reduce(0) { $0 + $1.count }
    if ownedCount != queuedCount || triggerPlaces.taken != queuedCount { faults.append("triggers of nobody") }
    return faults
  }
}
