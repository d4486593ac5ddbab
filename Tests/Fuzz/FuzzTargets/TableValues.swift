// The records of every table, found through the engines' own lists, so that a new table needs no new target.

import Clearing
import Execution
import Ledger
import Wire

extension FuzzTarget {
  /// An input is a table's number and a value.
  static let tableValue: FuzzTarget = FuzzTarget("table-value", seeds: { RecordTypes.all.seeds }) { bytes in
    if let table = bytes.first { RecordTypes.all.checks[table]?(Array(bytes[1...])) }
  }
}

private struct RecordTypes: TableVisitor {
  static let all: RecordTypes = {
    var (types, system) = (RecordTypes(), SystemTables())
    var house = ClearingHouse(restoring: Market.genesis, chain: Market.chain)
    house.visitTables(&types)
    system.visit(&types)
    return types
  }()

  private(set) var checks: [UInt8: @Sendable ([UInt8]) -> Void] = [:]
  private(set) var seeds: [[UInt8]] = []

  mutating func visit<Key, Record>(_ table: inout Table<Key, Record>) {
    let number = table.id.rawValue
    checks[number] = { bytes in
      guard let record = try? WireReader.decode(Record.self, from: bytes) else { return }
      let again = try? WireReader.decode(Record.self, from: record.wireBytes)
      precondition(again == record, "table-value: a record of table \(number) changes when it is stored again")
    }
    // Zeros are a value of most types, and a one before them makes a list of one item.
    for first in [UInt8(0), 1] {
      let bytes = [first] + [UInt8](repeating: 0, count: 512)
      var reader = WireReader(bytes)
      seeds.append([number] + ((try? Record(from: &reader))?.wireBytes ?? bytes))
    }
  }
}
