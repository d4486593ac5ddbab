// Finds records in memory by their table number and the bytes of their key.

public import ChainModel
public import Ledger
import Wire

public struct RecordLookup: TableVisitor {
  private let names: [RecordName]
  private let places: [TableID: [Int]]
  private let bytesMax: Int
  /// In the order of the names. Incomplete once `bytes` exceeds `bytesMax`.
  public private(set) var values: [[UInt8]?]
  public private(set) var bytes: Int = 0

  public init(_ names: [RecordName], bytesMax: Int) {
    self.names = names
    self.bytesMax = bytesMax
    places = Dictionary(grouping: names.indices) { names[$0].table }
    values = Array(repeating: nil, count: names.count)
  }

  /// Copies no record but those found.
  public mutating func search(_ tables: some StateTables) {
    var tables: some StateTables = tables
    tables.list(&self)
  }

  public mutating func visit<Key, Record>(_ table: inout Table<Key, Record>) {
    for place in places[table.id] ?? [] where bytes <= bytesMax {
      // The state tree knows a record only by the canonical bytes of its key.
      guard let key = try? WireReader.decode(Key.self, from: names[place].key), key.wireBytes == names[place].key,
        let value: [UInt8] = table[key]?.wireBytes
      else { continue }
      values[place] = value
      bytes += value.count
    }
  }
}
