// The latest change of every record that a run of blocks has touched.

package import Ledger

package struct ChangeSet: Sendable {
  /// By table number and key. The bytes are copied, because a `RecordChange` keeps those of its whole block alive.
  private var values: [[UInt8]: [UInt8]?] = [:]
  /// At least the size of these changes in a segment.
  private(set) var bytes: Int = 0

  package init() {}

  package mutating func add(_ changes: [RecordChange]) {
    for change in changes {
      let (name, value): ([UInt8], [UInt8]?) = change.withBytes { key, value in
        ([change.table.rawValue] + key, value.map { Array($0) })
      }
      bytes += value?.count ?? 0
      if let former = values.updateValue(value, forKey: name) {
        bytes -= former?.count ?? 0
      } else {
        bytes += name.count + 9
      }
    }
  }

  /// Ascending by table and key.
  package var sorted: [RecordChange] {
    values.sorted { bytesPrecede($0.key, $1.key) }.map {
      RecordChange(table: TableID($0.key[0]), key: Array($0.key[1...]), value: $0.value)
    }
  }
}
