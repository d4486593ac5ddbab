// A network's records as a store would hold them, with enough history to read any earlier block's state.

import Ledger
import Primitives

struct RecordHistory {
  private struct Name: Hashable {
    let table: TableID
    let key: [UInt8]
  }

  private var values: [Name: [UInt8]] = [:]
  /// For each block, oldest first, what takes back its own changes, and then what was overwritten before it.
  private var undo: [(block: [RecordChange], overwritten: [RecordChange])] = []
  /// Takes back what was overwritten since the newest block.
  private var overwritten: [RecordChange] = []

  init(_ records: [RecordChange]) { write(records) }

  func value(_ table: TableID, key: [UInt8]) -> [UInt8]? { values[Name(table: table, key: key)] }

  /// Ascending by table and key.
  var all: [RecordChange] {
    values.sorted { $0.key.table != $1.key.table ? $0.key.table < $1.key.table : bytesPrecede($0.key.key, $1.key.key) }
      .map { RecordChange(table: $0.key.table, key: $0.key.key, value: $0.value) }
  }

  /// Changes records between two blocks.
  mutating func overwrite(_ changes: [RecordChange]) {
    overwritten = inverse(of: changes) + overwritten
    write(changes)
  }

  mutating func append(block changes: [RecordChange]) {
    undo.append((inverse(of: changes), overwritten))
    overwritten = []
    write(changes)
  }

  /// Keeps what was overwritten before that block.
  mutating func removeLastBlock() {
    precondition(overwritten.isEmpty, "records were overwritten after the newest block")
    let last: (block: [RecordChange], overwritten: [RecordChange]) = undo.removeLast()
    write(last.block)
    overwritten = last.overwritten
  }

  /// The changes that lead to the state `blocks` before the newest block. Of several for one record, the last counts.
  func changes(back blocks: Int) -> [RecordChange] {
    overwritten + undo.suffix(blocks).reversed().flatMap { $0.block + $0.overwritten }
  }

  /// The same history with other records, for reading only.
  func applying(_ changes: [RecordChange]) -> RecordHistory {
    var copy: RecordHistory = self
    copy.write(changes)
    return copy
  }

  private func inverse(of changes: [RecordChange]) -> [RecordChange] {
    changes.map {
      let key: [UInt8] = $0.key
      return RecordChange(table: $0.table, key: key, value: value($0.table, key: key))
    }
  }

  private mutating func write(_ changes: [RecordChange]) {
    for change in changes { values[Name(table: change.table, key: change.key)] = change.value }
  }
}
