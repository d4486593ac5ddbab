// Puts the records of a ledger into empty tables. Finding a table costs as much as decoding a record, so they go in runs.

import Clearing
import Ledger
import Wire

struct RecordLoader {
  /// Consecutive records of one table, which takes them when it is visited.
  private struct Run: TableVisitor {
    var id: TableID = TableID(0)
    var records: [(key: [UInt8], value: [UInt8])] = []
    var fault: WireError?

    @inline(__always) mutating func visit<Key, Record>(_ table: inout Table<Key, Record>) {
      if table.id == id { load(into: &table) }
    }

    @inline(never) @_semantics("optimize.sil.specialize.generic.never")
    private mutating func load<Key, Record>(into table: inout Table<Key, Record>) {
      do throws(WireError) {
        for (key, value) in records { try table.load(keyBytes: key, valueBytes: value) }
      } catch {
        fault = error
      }
      records.removeAll(keepingCapacity: true)
    }
  }

  private static let runLength: Int = 64
  private var run: Run = Run()

  /// False when there is no use in going on.
  mutating func load(
    _ table: TableID, _ key: [UInt8], _ value: [UInt8], into state: inout ClearingHouse, _ system: inout SystemState
  ) -> Bool {
    if table != run.id || run.records.count == Self.runLength { flush(&state, &system) }
    run.id = table
    run.records.append((key, value))
    return run.fault == nil
  }

  mutating func finish(_ state: inout ClearingHouse, _ system: inout SystemState) throws(StoreError) {
    flush(&state, &system)
    if let fault = run.fault { throw LedgerState.inconsistent("A record of the ledger does not decode: \(fault).") }
    state.rebuildIndices()
    system.rebuild()
  }

  private mutating func flush(_ state: inout ClearingHouse, _ system: inout SystemState) {
    guard run.fault == nil, !run.records.isEmpty else { return }
    state.visitTables(&run)
    if !run.records.isEmpty { system.visitTables(&run) }
    if !run.records.isEmpty { run.fault = WireError(.invalid("table \(run.id.rawValue)"), at: 0) }
  }
}
