// Puts the records of a ledger into empty tables, and derives the indices from them.

import Clearing
import Ledger
import Wire

/// Takes records ascending by table, as a store gives them.
struct RecordLoader {
  private var run: RecordRun = RecordRun(of: TableID(0))
  private var fault: WireError?

  /// False when there is no use in going on.
  mutating func load(
    _ table: TableID, _ key: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer, into state: inout ClearingHouse,
    _ system: inout SystemState
  ) -> Bool {
    if table != run.table {
      flush(isLast: true, &state, &system)
      run = RecordRun(of: table)
    } else if run.isFull {
      flush(isLast: false, &state, &system)
    }
    run.add(key: key, value: value)
    return fault == nil
  }

  mutating func finish(_ state: inout ClearingHouse, _ system: inout SystemState) throws(StoreError) {
    flush(isLast: true, &state, &system)
    if let fault { throw LedgerState.inconsistent("A record of the ledger does not decode: \(fault).") }
    state.rebuildIndices()
    system.rebuild()
  }

  private mutating func flush(isLast: Bool, _ state: inout ClearingHouse, _ system: inout SystemState) {
    guard fault == nil, !run.isEmpty else { return }
    run.isLast = isLast
    state.load(&run)
    if !run.isEmpty { system.visitTables(&run) }
    fault = run.isEmpty ? run.error : WireError(.invalid("table \(run.table.rawValue)"), at: 0)
  }
}
