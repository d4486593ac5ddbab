/// Makes the state tree of one ledger again and again, as a simulated machine does at every restart: records that are the same
/// as the last time are compared, and only the others are hashed. The tree is always that of the records given.
public final class TreeMemory {
  private var tree = StateTree()
  private var records: [RecordChange] = []

  public init() {}

  /// The tree over these records, which ascend by table and key as `LedgerStore.records` gives them.
  public func tree(over new: [RecordChange]) -> StateTree {
    var changes: [RecordChange] = []
    var next = 0
    for record in new {
      while next < records.count, records[next].precedes(record) {
        changes.append(RecordChange(table: records[next].table, key: records[next].key, value: nil))
        next += 1
      }
      let isKnown = next < records.count && !record.precedes(records[next])
      if !isKnown || records[next] != record { changes.append(record) }
      if isKnown { next += 1 }
    }
    changes += records[next...].map { RecordChange(table: $0.table, key: $0.key, value: nil) }
    tree.update(changes)
    records = new
    return tree
  }
}
